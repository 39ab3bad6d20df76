// Lasting measures whether saved failures survive edits, their fix and new versions of dst. Run it
// from the repository root:
//
//	go run ./benchmarks/lasting [-run REGEXP] [-saver DIR] [-saved DIR]
//
// README.md describes the method and the flags.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

var (
	saverFlag = flag.String("saver", "", "save the failures with the dst checkout in this `directory`, and run them unedited")
	savedFlag = flag.String("saved", "", "keep the saved failures in this `directory`, and reuse those that are there")
	eachFlag  = flag.Bool("each", true, "also try each edit alone")
)

// errUnbuilt marks a case that needs a newer dst than the saver.
var errUnbuilt = errors.New("skipped, since it does not build with the saver")

func main() { lab.Main("lasting", "failures", run) }

// An experiment holds the settings for all cases.
type experiment struct {
	this, saver *lab.Workspace
	saved       string // has a copy of testdata/dst for each case
	steps       []step
}

func newExperiment(ctx context.Context, o lab.Options) (e experiment, err error) {
	if e.this, err = o.Workspace(ctx); err != nil {
		return e, err
	}
	e.saver, e.saved, e.steps = e.this, *savedFlag, history
	if *saverFlag != "" {
		if e.saver, err = lab.OtherWorkspace(ctx, *saverFlag); err != nil {
			return e, err
		}
		e.steps = unedited
	} else if *eachFlag {
		e.steps = slices.Concat(singleEdits, history)
	}
	if e.saved == "" {
		e.saved = filepath.Join(e.this.Dir, "saved")
	}
	return e, nil
}

func run(ctx context.Context, o lab.Options) error {
	if o.TableOnly {
		return errors.New("-table is not supported, since this benchmark only prints its table")
	}
	name := func(f failure) string { return f.name }
	failures, err := loadFailures()
	if err == nil {
		failures, err = lab.Select(o, failures, name)
	}
	if err != nil {
		return err
	}
	e, err := newExperiment(ctx, o)
	if err != nil {
		return err
	}
	fmt.Printf("saved failures are in %s, and raw output in %s\n\n", e.saved, filepath.Join(e.this.Dir, "output", "lasting"))
	t := table{steps: e.steps}
	fmt.Print(t.header())
	err = lab.Each(ctx, failures, name, func(f failure) error {
		r, err := e.measure(ctx, f)
		if errors.Is(err, errUnbuilt) || errors.Is(err, errNotFound) && e.saver != e.this {
			fmt.Fprintf(os.Stderr, "%s: %v\n", f.name, err)
			return nil
		} else if err == nil {
			fmt.Print(t.add(r))
		}
		return err
	})
	fmt.Print(t.totals())
	return err
}

func (e experiment) measure(ctx context.Context, f failure) (r row, err error) {
	dir := filepath.Join(e.saved, f.name)
	if _, err := os.Stat(dir); err != nil || *savedFlag == "" {
		c, err := f.build(ctx, e.saver, variant{})
		if err != nil && c != nil && e.saver != e.this {
			return r, fmt.Errorf("%w: %w", errUnbuilt, err)
		} else if err != nil {
			return r, err
		}
		if err := save(ctx, c, dir); err != nil {
			return r, err
		}
	}
	r.name = f.name
	if r.seed, r.scenario, err = readSaved(dir); err != nil {
		return r, err
	}
	r.outcomes, err = f.replay(ctx, e.this, dir, e.steps)
	return r, err
}
