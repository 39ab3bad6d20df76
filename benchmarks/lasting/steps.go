package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

const (
	maxSeeds = 3000            // to find a failure
	maxCPU   = 5 * time.Minute // for one run of a test
)

var errNotFound = fmt.Errorf("none of %d seeds has the failure", maxSeeds)

// A variant is a set of changes to a case's sources.
type variant struct{ added, renamed, timing, fixed bool }

// A step runs the saved failure with a variant.
type step struct {
	title string
	variant
	continues bool // it starts from the files that the previous step left, not from those first saved
}

var (
	unedited    = []step{{title: "unedited"}}
	singleEdits = []step{
		{title: "added", variant: variant{added: true}},
		{title: "renamed", variant: variant{renamed: true}},
		{title: "timing", variant: variant{timing: true}},
	}
	allEdits = variant{added: true, renamed: true, timing: true}
	history  = []step{
		{title: "all edits", variant: allEdits},
		{title: "fixed", variant: variant{added: true, renamed: true, timing: true, fixed: true}, continues: true},
		{title: "reverted", variant: allEdits, continues: true},
	}
)

// copy returns a copy of the sources, with the variant's changes to them.
func (f failure) copy(w *lab.Workspace, v variant) (*lab.Copy, error) {
	name, changes := "test", slices.Clone(f.setup)
	for _, part := range []struct {
		wanted bool
		name   string
		edit   edit
	}{{v.added, "added", f.added}, {v.renamed, "renamed", nil}, {v.timing, "timing", f.timing}, {v.fixed, "fixed", f.fix}} {
		if part.wanted {
			name, changes = name+"-"+part.name, append(changes, part.edit...)
		}
	}
	c, err := w.Copy(f.Subject, filepath.Join("lasting", f.name, name))
	if err == nil {
		err = errors.Join(changes.apply(c.Root), os.RemoveAll(c.SavedDir()))
	}
	if err == nil && v.renamed {
		err = rename(c)
	}
	return c, err
}

func (f failure) build(ctx context.Context, w *lab.Workspace, v variant) (*lab.Copy, error) {
	c, err := f.copy(w, v)
	if err == nil && v.fixed && f.patch != "" {
		err = patchDependency(ctx, w, c, f.patch)
	}
	if err != nil {
		return nil, err
	}
	return c, c.Build(ctx, v.fixed)
}

// find returns the first seed with the failure, and the first of the passing seeds just before it.
func find(ctx context.Context, c *lab.Copy) (from, seed uint64, err error) {
	from = 1
	for next := uint64(1); next <= maxSeeds; {
		runs, _, err := c.Sweep(ctx, maxCPU, next, min(next+next/2+1, maxSeeds), "DST_V=1")
		if err = errors.Join(err, os.RemoveAll(c.SavedDir())); err != nil {
			return 0, 0, err
		}
		for _, run := range runs {
			if next = run.Seed + 1; c.Shows(run) {
				return from, run.Seed, nil
			} else if run.Verdict != report.Passed {
				from = next
			}
		}
	}
	return 0, 0, errNotFound
}

// save sweeps until dst has minimized and saved the failure, and copies its testdata/dst to dir.
func save(ctx context.Context, c *lab.Copy, dir string) error {
	from, seed, err := find(ctx, c)
	if err != nil {
		return err
	}
	if _, _, err := c.Run(ctx, maxCPU, fmt.Sprintf("DST_SEEDS=%d-%d", from, seed)); err != nil {
		return err
	}
	if _, _, err := readSaved(c.SavedDir()); err != nil {
		return fmt.Errorf("seed %d: %w; see %s", seed, err, c.Output)
	}
	return replaceDir(dir, c.SavedDir())
}

func replaceDir(dir, source string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	return os.CopyFS(dir, os.DirFS(source))
}

var (
	pointLine = regexp.MustCompile(`(?m)^(before|after) `)
	drawLine  = regexp.MustCompile(`(?m)^keep fault`)
)

// readSaved returns the name of the saved failure in a copy of testdata/dst, and whether it is a
// scenario without draws of Chaos.
func readSaved(dir string) (name string, scenario bool, err error) {
	files, _ := fs.Glob(os.DirFS(dir), "*/[0-9]*") // the pattern is valid
	if len(files) != 1 {
		return "", false, fmt.Errorf("expected one saved failure in %s, found %d", dir, len(files))
	}
	data, err := os.ReadFile(filepath.Join(dir, files[0]))
	return filepath.Base(files[0]), pointLine.Match(data) && !drawLine.Match(data), err
}

// replay runs the steps with the saved failure in dir.
func (f failure) replay(ctx context.Context, w *lab.Workspace, dir string, steps []step) (outcomes []outcome, err error) {
	built := map[variant]*lab.Copy{}
	previous := dir
	for _, s := range steps {
		if built[s.variant] == nil {
			if built[s.variant], err = f.build(ctx, w, s.variant); err != nil {
				return nil, fmt.Errorf("%s: %w", s.title, err)
			}
		}
		c := built[s.variant]
		if !s.continues {
			previous = dir
		}
		if err := replaceDir(c.SavedDir(), previous); err != nil {
			return nil, err
		}
		runs, cpu, err := c.Run(ctx, maxCPU, "DST_SEEDS=kept")
		if err != nil {
			return nil, err
		}
		outcomes, previous = append(outcomes, judge(f.Subject, runs, cpu)), c.SavedDir()
	}
	return outcomes, nil
}
