package sweep

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/dstkit/dst/sched"
)

// compareFile compares the trace of a seed with the one that lies in dir from an
// earlier run, in this process or another. If there is none, it leaves its own.
func (r *runner) compareFile(dir string, w *Outcome) {
	path := filepath.Join(dir, fmt.Sprintf("%s_seed=%d.trace", inPackage(storedName(r.t.Name(), r.call)), w.Seed()))
	earlier, err := readTrace(path)
	// Format version 1 had two other ways to name the file.
	old := fmt.Sprintf("%s %s_seed=%d.trace", PackagePath(), r.t.Name(), w.Seed())
	for _, name := range []string{fileName(old), spacedName(old)} {
		if r.call > 0 || !errors.Is(err, fs.ErrNotExist) {
			break
		}
		oldPath := filepath.Join(dir, name)
		if t, oldErr := readTrace(oldPath); !errors.Is(oldErr, fs.ErrNotExist) && (t == nil || t.Version() == 1) {
			path, earlier, err = oldPath, t, oldErr
		}
	}
	switch {
	case errors.Is(err, fs.ErrNotExist):
		if err := os.MkdirAll(dir, 0o777); err != nil {
			w.Fail(fmt.Sprintf("the trace cannot be kept: %v", err), "")
			return
		}
		err := writeFile(path, func(f *os.File) error { return w.Trace().WriteText(f) })
		if err != nil {
			w.Fail(fmt.Sprintf("the trace cannot be kept: %v", err), "")
		}
	case err != nil:
		w.Fail(fmt.Sprintf("the trace of an earlier run cannot be read; remove it: %s: %v", path, err), "")
	default:
		if d := w.Trace().DiffText(earlier); d != nil {
			note := "\nthe earlier run is in " + path
			if earlier.Version() == 1 {
				note += "\nan older version of dst wrote it, and a seed may run differently in this one; remove the file to record it again"
			}
			w.parted(d, note)
		}
	}
}

func readTrace(path string) (*sched.TraceText, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return sched.ReadTrace(f)
}

// writeFile writes a file whole or not at all.
func writeFile(path string, write func(f *os.File) error) error {
	f, err := os.CreateTemp(filepath.Dir(path), ".dst-*")
	if err != nil {
		return err
	}
	err = write(f)
	if cerr := f.Close(); err == nil {
		err = cerr
	}
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if err != nil {
		os.Remove(f.Name())
	}
	return err
}
