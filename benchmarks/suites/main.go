// Suites measures how many integration tests of public modules pass under dst hunt, unchanged. Run
// it as root, from the repository root:
//
//	go run ./benchmarks/suites [-run REGEXP] [-baseline | -seeds N | -table]
//
// README.md describes the method and holds the results.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const (
	suitesDir     = "benchmarks/suites/testdata"
	serversScript = "benchmarks/suites/servers.sh"
	page          = "benchmarks/suites/README.md"

	maxCPU = 10 * time.Minute // for a suite, without builds
)

var (
	baselineFlag = flag.Bool("baseline", false, "record which tests pass without dst, and do not hunt")
	seedsFlag    = flag.Int("seeds", 0, "run each test under this `number` of seeds (default: as many as dst hunt chooses)")
)

func main() { lab.Main("suites", "suites", run) }

func run(ctx context.Context, o lab.Options) error {
	suites, err := loadSuites(suitesDir)
	if err != nil {
		return err
	}
	if o.TableOnly {
		return lab.ReplaceTable(page, tableCommand, tables(suites))
	}
	selected := slices.DeleteFunc(slices.Clone(suites), func(s *suite) bool { return !o.Wanted.MatchString(s.name) })
	if len(selected) == 0 {
		return fmt.Errorf("no suite in %s matches -run %q", suitesDir, o.Wanted)
	}
	if os.Geteuid() != 0 {
		return errors.New("expected to run as root, which mounting /run and starting real servers need")
	}
	// C is not simulated. Dendrite then uses SQLite in Go.
	if err := os.Setenv("CGO_ENABLED", "0"); err != nil {
		return err
	}
	w, err := o.Workspace(ctx)
	if err != nil {
		return err
	}
	var errs []error
	for _, s := range selected {
		output := filepath.Join(w.Dir, "output", s.name)
		if err := s.measure(ctx, w, output); ctx.Err() != nil {
			return errors.New("interrupted")
		} else if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w; see %s", s.name, err, output))
			continue
		}
		fmt.Print(s.results.counts().row(s.name))
	}
	return errors.Join(append(errs, lab.ReplaceTable(page, tableCommand, tables(suites)))...)
}

// measure records the baseline or a hunt, and keeps the raw output in a directory.
func (s *suite) measure(ctx context.Context, w *lab.Workspace, output string) error {
	tests := lab.Tests{Packages: s.Packages, Tags: s.Tags}
	if s.Program != "" {
		tests.Packages = append([]string{s.Program}, s.Packages...)
	}
	dir, err := w.Download(ctx, s.Module, tests)
	if err := errors.Join(err, os.MkdirAll(output, 0o777)); err != nil {
		return err
	}
	r := &s.results
	switch {
	case *baselineFlag && s.Docker != "":
		r.Baseline, err = s.assumedBaseline(ctx, dir)
	case *baselineFlag:
		r.Baseline, err = s.realBaseline(ctx, dir, filepath.Join(output, "baseline"))
	case len(r.Baseline) == 0:
		err = errors.New("expected a baseline; run with -baseline first")
	default:
		if r.Last, err = s.hunt(ctx, w, dir, filepath.Join(output, "hunt"), *seedsFlag); r.First == nil {
			r.First, r.Last = r.Last, nil
		}
	}
	if err != nil {
		return err
	}
	if len(r.Baseline) == 0 {
		return errors.New("no test passes against real servers")
	}
	slices.Sort(r.Baseline)
	return s.save()
}
