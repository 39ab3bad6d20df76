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
	suites, err := lab.LoadCases(suitesDir, suiteFile, loadSuite)
	if err != nil {
		return err
	}
	if o.TableOnly {
		return lab.ReplaceTable(page, tableCommand, tables(suites))
	}
	name := func(s *suite) string { return s.Name }
	selected, err := lab.Select(o, suites, name)
	if err != nil {
		return err
	}
	w, err := o.RootWorkspace(ctx)
	if err != nil {
		return err
	}
	err = lab.Each(ctx, selected, name, func(s *suite) error {
		output := filepath.Join(w.Dir, "output", s.Name)
		if err := s.measure(ctx, w, output); err != nil {
			return fmt.Errorf("%w; see %s", err, output)
		}
		fmt.Print(s.results.counts().row(s.Name))
		return nil
	})
	return errors.Join(err, lab.ReplaceTable(page, tableCommand, tables(suites)))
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
	return lab.WriteJSON(s.ResultsFile(), s.results)
}
