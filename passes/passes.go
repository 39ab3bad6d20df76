package passes

import (
	"flag"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/ignore"
)

// All returns the analyzers of dstvet, in the order of their names.
func All() []*analysis.Analyzer {
	all := append([]*analysis.Analyzer(nil), ignore.Ignorable...)
	for i, a := range all {
		if a.Name > ignore.Analyzer.Name {
			all = append(all[:i], append([]*analysis.Analyzer{ignore.Analyzer}, all[i:]...)...)
			break
		}
	}
	return all
}

// Facts returns analyzers of the same names that report nothing, and only compute what packages
// tell those that import them. They are for dependencies.
func Facts() []*analysis.Analyzer {
	all := All()
	for i, a := range all {
		all[i] = &analysis.Analyzer{Name: a.Name, Doc: a.Doc, Requires: []*analysis.Analyzer{order.Analyzer},
			Run: func(*analysis.Pass) (any, error) { return nil, nil }}
	}
	return all
}

// Relay returns analyzers of the same names that look at nothing, and only hand on what packages
// tell. They are for dependencies that have nothing to tell themselves.
func Relay() []*analysis.Analyzer {
	all := Facts()
	for _, a := range all {
		a.Requires = nil
	}
	all[0].FactTypes = order.Analyzer.FactTypes // to be read, they have to be known
	return all
}

// HasFacts reports whether a package of std has any.
func HasFacts(path string) bool { return effect.HasFacts(path) }

// AddFlags declares the flags that all analyzers share, -sim, -test and -every.
func AddFlags(fs *flag.FlagSet) { report.AddFlags(fs) }

// Configure sets what the flags would set, for drivers that have none. It is for
// the start of a program: the analyzers read it while they run.
func Configure(sim, tests bool) { report.Sim, report.Tests = sim, tests }
