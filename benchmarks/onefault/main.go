// Onefault runs dst hunt -faults on the tests of public modules. Run it as root, from the
// repository root:
//
//	go run ./benchmarks/onefault [-run REGEXP] [-time DURATION]
//
// README.md describes the method and holds the results.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/hunt"
)

const (
	modulesFile = "benchmarks/onefault/testdata/modules.json"
	resultsFile = "benchmarks/onefault/testdata/results.json"
	page        = "benchmarks/onefault/README.md"
)

var timeFlag = flag.Duration("time", 2*time.Minute, "the `budget` of each hunt")

// A module is an entry of modulesFile.
type module struct {
	Name     string   `json:"name"`
	Module   string   `json:"module"` // module@version
	Service  bool     `json:"service"`
	Packages []string `json:"packages"`
	Tags     string   `json:"tags"`
	Require  []string `json:"require"` // other versions of dependencies
	Flags    []string `json:"flags"`   // of dst hunt
}

// A result is what the hunt of a module has reported.
type result struct {
	Tests    int              `json:"tests"`
	Passing  int              `json:"passing"`
	Faults   hunt.FaultTotals `json:"faults"`
	CPU      time.Duration    `json:"cpu"` // without builds
	Findings []string         `json:"findings,omitempty"`
}

func main() { lab.Main("onefault", "modules", run) }

func run(ctx context.Context, o lab.Options) error {
	var sets struct{ Development, Evaluation, Second, Third, UDP, SecondUDP []module }
	if err := lab.ReadJSON(modulesFile, &sets); err != nil {
		return err
	}
	results := map[string]result{}
	if err := lab.ReadResults(resultsFile, &results); err != nil {
		return err
	}
	var err error
	if !o.TableOnly {
		err = measure(ctx, o, slices.Concat(sets.Development, sets.Evaluation, sets.Second, sets.Third, sets.UDP, sets.SecondUDP), results)
	}
	return errors.Join(err, lab.ReplaceTable(page, "go run ./benchmarks/onefault -table", "First set:\n\n"+table(sets.Evaluation, results)+
		"\nSecond set:\n\n"+table(sets.Second, results)+"\nThird set:\n\n"+table(sets.Third, results)+
		"\nFirst set of UDP modules:\n\n"+table(sets.UDP, results)+"\nSecond set of UDP modules:\n\n"+table(sets.SecondUDP, results)+
		"\nUsed in development:\n\n"+table(sets.Development, results)))
}

func measure(ctx context.Context, o lab.Options, modules []module, results map[string]result) error {
	name := func(m module) string { return m.Name }
	selected, err := lab.Select(o, modules, name)
	if err != nil {
		return err
	}
	w, err := o.RootWorkspace(ctx)
	if err != nil {
		return err
	}
	return lab.Each(ctx, selected, name, func(m module) error { return m.measure(ctx, w, results) })
}

// measure hunts a module, prints its findings and records its result.
func (m module) measure(ctx context.Context, w *lab.Workspace, results map[string]result) error {
	dir, err := w.Download(ctx, m.Module, lab.Tests{Packages: m.Packages, Tags: m.Tags, Require: m.Require})
	if err != nil {
		return err
	}
	report, cpu, err := w.Hunt(ctx, lab.Job{
		Dir: dir, Budget: time.Hour, Output: filepath.Join(w.Dir, "output", "onefault", m.Name),
		Args: slices.Concat([]string{"-faults", "-tags=" + m.Tags, fmt.Sprint("-time=", *timeFlag)}, m.Flags, m.Packages),
	})
	if err != nil {
		return err
	}
	r := result{Tests: report.Totals.Tests, Passing: report.Totals.Clean, Faults: *report.Totals.Faults, CPU: cpu}
	for _, f := range report.Faults {
		r.Findings = append(r.Findings, f.Cause)
		fmt.Printf("%s: %s\n%s\n\n", m.Name, f.Cause, f.Tests[0].Summary())
	}
	fmt.Print(r.row(m))
	if err := lab.ReadResults(resultsFile, &results); err != nil { // another run may have added to them
		return err
	}
	results[m.Name] = r
	return lab.WriteJSON(resultsFile, results)
}

func table(modules []module, results map[string]result) string {
	s := "| module | kind | tests passing | points tried | call chains tried | CPU s | findings |\n|---|---|---|---|---|---|---|\n"
	for _, m := range modules {
		if r, ok := results[m.Name]; ok {
			s += r.row(m)
		}
	}
	return s
}

func (r result) row(m module) string {
	kind, f := "library", r.Faults
	if m.Service {
		kind = "service"
	}
	return fmt.Sprintf("| %s | %s | %d of %d | %d of %d | %d of %d | %.0f | %d |\n",
		m.Name, kind, r.Passing, r.Tests, f.Tried, f.Points, f.ChainsTried, f.Chains, r.CPU.Seconds(), len(r.Findings))
}
