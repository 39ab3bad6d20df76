package artifact

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// CompareTrace compares the trace of a run with the one that an earlier run saved in dir, and fails
// the run if they differ. If there is none, it saves this one.
func (t Test) CompareTrace(dir string, o *trial.Outcome) error {
	path := filepath.Join(dir, fmt.Sprintf("%s_seed=%d.trace", inPackage(t.StoredName()), o.Seed()))
	earlier, err := readTrace(path, o)
	// Format version 1 had two other ways to name the file.
	old := fmt.Sprintf("%s %s_seed=%d.trace", testbin.Package(), t.Name, o.Seed())
	for _, name := range []string{FileName(old), spacedName(old)} {
		if t.Call > 0 || !errors.Is(err, fs.ErrNotExist) {
			break
		}
		oldPath := filepath.Join(dir, name)
		if trace, oldErr := readTrace(oldPath, o); !errors.Is(oldErr, fs.ErrNotExist) && (trace == nil || trace.Version() == 1) {
			path, earlier, err = oldPath, trace, oldErr
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		if err := Write(path, 0o600, o.Trace().WriteText); err != nil {
			return fmt.Errorf("the trace cannot be saved: %w", err)
		}
	} else if err != nil {
		return fmt.Errorf("the trace of an earlier run cannot be read; remove it: %s: %w", path, err)
	} else if d := o.Trace().DiffText(earlier); d != nil {
		note := "\nthe earlier run is in " + path + "; a rerun compares with it only under the same -dst.trace"
		if earlier.Version() == 1 {
			note += "\nan older version of dst wrote it, and a seed may run differently in this one; remove the file to record it again"
		}
		o.Diverged(d, note)
	}
	return nil
}

// readTrace reads the trace with which that of a run is compared, so its limit grows with the run.
func readTrace(path string, o *trial.Outcome) (*sched.TraceText, error) {
	data, err := (limit.Recording + limit.TraceStep*limit.Size(len(o.Trace().Steps))).ReadFile(path)
	if err != nil {
		return nil, err
	}
	return sched.ReadTrace(bytes.NewReader(data))
}
