// Causes counts the distinct failures that sweeps of clustered systems find in a budget of CPU time.
// Run it from the repository root:
//
//	go run ./benchmarks/causes [-dst DIR] [-run REGEXP] [-column before] [-cpu 10m]
//
// README.md describes the method and holds the results.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"path"
	"path/filepath"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

const home = "benchmarks/causes"

var (
	columnFlag  = flag.String("column", string(after), "record the results in the `column` before or after")
	cpuFlag     = flag.Duration("cpu", 10*time.Minute, "the CPU `time` for each system")
	recountFlag = flag.Bool("recount", false, "match the labels against the failures of the last run, without running seeds")
)

func main() { lab.Main("causes", "systems", run) }

func run(ctx context.Context, o lab.Options) error {
	col := column(*columnFlag)
	if col != before && col != after {
		return fmt.Errorf("expected -column before or after, found %q", col)
	}
	if *cpuFlag <= 0 {
		return fmt.Errorf("expected a positive -cpu, found %v", *cpuFlag)
	}
	all, err := loadSystems(home)
	if err != nil {
		return err
	}
	if !o.TableOnly {
		err = measureAll(ctx, o, all, col)
	}
	return errors.Join(err, lab.ReplaceTable(home+"/README.md", "go run ./"+home, tables(all)))
}

func measureAll(ctx context.Context, o lab.Options, all []*system, col column) error {
	name := func(s *system) string { return s.Name }
	selected, err := lab.Select(o, all, name)
	if err != nil {
		return err
	}
	w, err := o.Workspace(ctx)
	if err != nil {
		return err
	}
	fmt.Println("raw output is in", filepath.Join(w.Dir, "output"))
	return lab.Each(ctx, selected, name, func(s *system) error { return s.measure(ctx, w, col) })
}

// A sweep stays in the work directory, so that it can be counted again.
type sweep struct {
	CPU   time.Duration `json:"cpu"`
	Seeds []report.Seed `json:"seeds"`
}

// measure sweeps the system, unless -recount is set, and records its tally.
func (s *system) measure(ctx context.Context, w *lab.Workspace, col column) error {
	c, err := w.Copy(lab.Subject{Dir: cmp.Or(s.Dir, s.Path), Package: ".", Test: s.Test}, path.Join("causes", s.Name))
	if err != nil {
		return err
	}
	file := filepath.Join(c.Output, "seeds.json")
	if !*recountFlag {
		if err := sweepInto(ctx, c, file); err != nil {
			return err
		}
	}
	var last sweep
	if err := lab.ReadJSON(file, &last); err != nil {
		return err
	}
	s.results[col] = s.count(last)
	return lab.WriteJSON(s.ResultsFile(), s.results)
}

func sweepInto(ctx context.Context, c *lab.Copy, file string) error {
	if err := c.Build(ctx, false); err != nil {
		return err
	}
	seeds, cpu, err := c.SweepFor(ctx, *cpuFlag)
	if err != nil {
		return err
	}
	return lab.WriteJSON(file, sweep{CPU: cpu, Seeds: seeds})
}
