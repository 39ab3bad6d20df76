package artifact

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report/export"
)

// WriteEvents adds a run to an event file that has n runs; the first run replaces the file. The
// file's extension selects the format.
func WriteEvents(path string, n int, run *event.Run) error {
	flags := os.O_WRONLY | os.O_CREATE | os.O_APPEND
	if n == 0 {
		flags |= os.O_TRUNC
	}
	f, err := os.OpenFile(path, flags, 0o666)
	if err == nil {
		out := &secret.Writer{To: f, Filter: secret.Set.JSON}
		b := bufio.NewWriter(out)
		switch filepath.Ext(path) {
		case ".trace":
			err = export.Perfetto(b, run, n)
		case ".shiviz":
			out.Filter = secret.Set.Text
			if n == 0 {
				fmt.Fprint(b, export.ShivizHeader)
			}
			err = export.Shiviz(b, run)
		default:
			err = run.WriteJSON(b)
		}
		err = errors.Join(err, b.Flush(), out.Close(), f.Close())
	}
	if err != nil {
		return fmt.Errorf("the events cannot be written: %w", err)
	}
	return nil
}

// CompareEvents describes the first difference between a run and its counterpart in an event
// file. It must not be called concurrently.
func CompareEvents(path string, run *event.Run) (string, error) {
	other, err := recordedRun(path, run.Head)
	if err != nil {
		return "", fmt.Errorf("there is nothing to compare with: %s: %w", path, err)
	}
	if !secret.Known().Empty() { // the file may be with or without them
		run, other = withoutSecrets(run), withoutSecrets(other)
	}
	if d := event.Compare(run, other); d != nil {
		return fmt.Sprintf("seed %d first differs from seed %d of %s:\nhere:  %s\nthere: %s", run.Head.Seed, other.Head.Seed, path, d.Here, d.There), nil
	}
	return fmt.Sprintf("seed %d has the same events as seed %d of %s", run.Head.Seed, other.Head.Seed, path), nil
}

// withoutSecrets returns a run as an event file would have it.
func withoutSecrets(run *event.Run) *event.Run {
	filtered := *run
	filtered.Events = make([]*event.Event, len(run.Events))
	set := secret.Known()
	for i, e := range run.Events {
		data, _ := json.Marshal(e) // events hold plain data
		_ = json.Unmarshal([]byte(set.JSON(string(data))), &filtered.Events[i])
	}
	return &filtered
}

// recorded caches event files by path, since -dst.events may overwrite the one that is compared.
var recorded = map[string][]*event.Run{}

func recordedRun(path string, h event.Head) (*event.Run, error) {
	if recorded[path] == nil {
		data, err := limit.Recording.ReadFile(path)
		if err == nil {
			recorded[path], err = event.ParseRuns(data)
		}
		if err != nil {
			return nil, err
		}
	}
	return event.FindRun(recorded[path], h)
}
