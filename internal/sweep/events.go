package sweep

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report/export"
)

// head says which run the events are of.
func (r *runner) head(w *Outcome, seeds string) event.Head {
	return event.Head{Test: r.t.Name(), Seed: w.Seed(), Rerun: r.rerun(seeds), Debug: r.debug(seeds), Fingerprint: fmt.Sprintf("%#016x", w.Fingerprint()),
		Steps: w.Steps(), Schedule: fmt.Sprint(w.Strategy()), End: w.Elapsed(),
		Package: PackagePath(), Call: r.call, Saved: seeds == keptSeeds}
}

// writeEvents adds the events of a seed to a file, which the first seed makes anew. Its name says
// for whom it is. Seeds is the flag that asks for the run.
func (r *runner) writeEvents(path string, w *Outcome, seeds string) {
	w.Events.Head = r.head(w, seeds)
	flags, runs := os.O_WRONLY|os.O_CREATE|os.O_APPEND, sweeps.countEvents(path)
	if runs == 0 {
		flags |= os.O_TRUNC
	}
	f, err := os.OpenFile(path, flags, 0o666)
	if err == nil {
		b := bufio.NewWriter(f)
		switch {
		case strings.HasSuffix(path, ".trace"):
			err = export.Perfetto(b, w.Events, runs)
		case strings.HasSuffix(path, ".shiviz"):
			if runs == 0 {
				_, err = b.WriteString(export.ShivizHeader)
			}
			err = errors.Join(err, export.Shiviz(b, w.Events))
		default:
			err = w.Events.WriteJSON(b)
		}
		err = errors.Join(err, b.Flush(), f.Close())
	}
	if err != nil {
		w.Fail(fmt.Sprintf("the events cannot be written: %v", err), "")
	}
}

// compareEvents says how a seed differs from a run whose events are in a file.
func (r *runner) compareEvents(t *testing.T, path string, w *Outcome) {
	t.Helper()
	other, err := recordedRun(path, r.head(w, ""))
	if err != nil {
		w.Fail(fmt.Sprintf("there is nothing to compare with: %s: %v", path, err), "")
		return
	}
	d := event.Compare(w.Events, other)
	if d == nil {
		r.notice(t, fmt.Sprintf("seed %d: the same happens as under seed %d of %s", w.Seed(), other.Head.Seed, path))
		return
	}
	r.notice(t, fmt.Sprintf("seed %d does first what seed %d of %s does not:\nhere:  %s\nthere: %s", w.Seed(), other.Head.Seed, path, d.Here, d.There))
}

// recorded caches event files by path, since -dst.events may overwrite the one that is compared.
// It is guarded by running.
var recorded = map[string][]*event.Run{}

// recordedRun returns the run in an event file that corresponds to h.
func recordedRun(path string, h event.Head) (*event.Run, error) {
	if recorded[path] == nil {
		data, err := os.ReadFile(path)
		if err == nil {
			recorded[path], err = event.ParseRuns(data)
		}
		if err != nil {
			return nil, err
		}
	}
	return event.FindRun(recorded[path], h)
}

// countEvents records that a run is added to an event file, and returns how many it had, also from
// before a crash.
func (r *record) countEvents(path string) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.events == nil {
		r.events = map[string]int{}
	}
	key := fileName(path)
	r.add("events %s\n", key)
	r.events[key]++
	return r.events[key] - 1
}
