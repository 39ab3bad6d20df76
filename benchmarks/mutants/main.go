// Mutants removes single cleanup calls from public programs, and counts the removals that their
// tests with AllChecks catch. Run it from the repository root:
//
//	go run ./benchmarks/mutants [-dst DIR] [-run REGEXP] [-record COLUMN]
//
// README.md describes the method and the flags.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const (
	home    = "benchmarks/mutants"
	command = "go run ./" + home
)

var (
	recordFlag = flag.String("record", "", "record the results in this `column` of the tables")
	seedsFlag  = flag.Int("seeds", defaultSeeds, "give each mutant this `number` of seeds")
	sampleFlag = flag.Bool("sample", false, "only replace the list of mutants with a new, unlabelled sample")
)

func main() { lab.Main("mutants", "mutants", run) }

func run(ctx context.Context, o lab.Options) error {
	switch {
	case *seedsFlag < 1:
		return fmt.Errorf("expected a positive number for -seeds, found %d", *seedsFlag)
	case *recordFlag != "" && *seedsFlag != defaultSeeds:
		return fmt.Errorf("the tables are for %d seeds; omit -seeds or -record", defaultSeeds)
	case *recordFlag != "" && !slices.Contains(columns, *recordFlag):
		return fmt.Errorf("expected one of %q for -record, found %q", columns, *recordFlag)
	case *sampleFlag:
		return writeSample(ctx, o)
	}
	r, err := readRecord(home)
	if err != nil {
		return fmt.Errorf("%w; run from the repository root", err)
	}
	switch {
	case o.TableOnly:
	case *recordFlag == "":
		return measure(ctx, o, r.mutants, column{})
	default:
		results := r.results[*recordFlag]
		err = measure(ctx, o, r.mutants, results)
		err = errors.Join(err, lab.WriteJSON(dataFile(home, *recordFlag), results))
	}
	return errors.Join(err, lab.ReplaceTable(filepath.Join(home, "README.md"), command, r.tables()))
}

func writeSample(ctx context.Context, o lab.Options) error {
	w, err := o.Workspace(ctx)
	if err != nil {
		return err
	}
	var reached []site
	for _, p := range programs {
		b, err := p.build(ctx, w)
		if err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		fmt.Printf("%s: %d of %d calls run\n", p.name, len(b.reached), len(b.sites))
		reached = append(reached, b.reached...)
	}
	return lab.WriteJSON(dataFile(home, "mutants"), sample(reached, sampleSize))
}

// measure replaces the results of the wanted mutants. It continues after an error, and leaves the
// affected mutants without a result.
func measure(ctx context.Context, o lab.Options, mutants []mutant, results column) error {
	wanted, err := lab.Select(o, mutants, func(m mutant) string { return string(m.Label) + "/" + m.name() })
	if err != nil {
		return fmt.Errorf("%w; names have the form LABEL/PROGRAM/FILE:LINE:COLUMN", err)
	}
	w, err := o.Workspace(ctx)
	if err != nil {
		return err
	}
	return lab.Each(ctx, programs, func(p program) string { return p.name }, func(p program) error {
		return p.measure(ctx, w, slices.DeleteFunc(slices.Clone(wanted), func(m mutant) bool { return m.Program != p.name }), results)
	})
}

func (p program) measure(ctx context.Context, w *lab.Workspace, mutants []mutant, results column) error {
	if len(mutants) == 0 {
		return nil
	}
	for _, m := range mutants {
		delete(results, m.name())
	}
	b, err := p.build(ctx, w)
	if err != nil {
		return err
	}
	return lab.Each(ctx, mutants, mutant.name, func(m mutant) error {
		index := slices.Index(b.sites, m.site)
		if index < 0 {
			return fmt.Errorf("expected %s there; a new version needs -sample", m.Call)
		}
		if !slices.Contains(b.reached, m.site) {
			fmt.Printf("%s: no seed reaches the call with this checkout\n", m.name())
		}
		r, err := b.sweep(ctx, m.name(), index)
		if err == nil {
			results[m.name()] = r
		}
		return err
	})
}
