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
)

const modulesFile = "benchmarks/onefault/testdata/modules.json"

var timeFlag = flag.Duration("time", 2*time.Minute, "the `budget` of each hunt")

// A module is an entry of modulesFile.
type module struct {
	Name     string   `json:"name"`
	Module   string   `json:"module"` // module@version
	Packages []string `json:"packages"`
	Tags     string   `json:"tags"`
	Require  []string `json:"require"` // other versions of dependencies
	Flags    []string `json:"flags"`   // of dst hunt
}

func main() { lab.Main("onefault", "modules", run) }

func run(ctx context.Context, o lab.Options) error {
	if o.TableOnly {
		return errors.New("-table is not supported, since this benchmark only prints its findings")
	}
	var sets struct{ Development, Evaluation, Second, Third, UDP, SecondUDP []module }
	if err := lab.ReadJSON(modulesFile, &sets); err != nil {
		return err
	}
	modules := slices.Concat(sets.Development, sets.Evaluation, sets.Second, sets.Third, sets.UDP, sets.SecondUDP)
	name := func(m module) string { return m.Name }
	selected, err := lab.Select(o, modules, name)
	if err != nil {
		return err
	}
	w, err := o.RootWorkspace(ctx)
	if err != nil {
		return err
	}
	return lab.Each(ctx, selected, name, func(m module) error { return m.measure(ctx, w) })
}

// measure hunts a module, and prints its findings.
func (m module) measure(ctx context.Context, w *lab.Workspace) error {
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
	for _, f := range report.Faults {
		fmt.Printf("%s: %s\n%s\n\n", m.Name, f.Cause, f.Tests[0].Summary())
	}
	faults := report.Totals.Faults
	fmt.Printf("%s: tried %d of %d points in %.0f CPU seconds\n", m.Name, faults.Tried, faults.Points, cpu.Seconds())
	return nil
}
