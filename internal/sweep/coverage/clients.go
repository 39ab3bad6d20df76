package coverage

import (
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

var recordedClients = sync.OnceValue(rerun.RecordedClients)

// OnlyForClients reports whether the binary has coverage only because dst test added it for [Meter.Clients].
func OnlyForClients() bool { return recordedClients().AddsCoverage }

// Clients returns the test's clients, with the methods that no run so far has called.
func (m *Meter) Clients() (clients []report.Client) {
	covered := map[string]bool{}
	ran := map[rerun.Function]bool{} // false if a function is covered, and has not run
	for _, p := range m.packages {
		// A program has its own copy of a package, which may be covered although the test's is not.
		covered[p.meta.path] = covered[p.meta.path] || p.boots == 0
		for i, fn := range p.meta.functions {
			f := rerun.Function{Package: p.meta.path, Name: strings.TrimPrefix(fn.name, "*")}
			ran[f] = ran[f] || p.reached[counter{function: i, block: 0}] // a function starts with its first block
		}
	}
	for _, recorded := range recordedClients().ByTest[testbin.Package()] {
		c := report.Client{Package: recorded.Package, Type: recorded.Type, Methods: len(recorded.Methods)}
		for _, method := range slices.Sorted(maps.Keys(recorded.Methods)) {
			functions := recorded.Methods[method]
			uncalled := len(functions) > 0
			for _, f := range functions {
				called, counted := ran[f]
				c.Used = c.Used || called
				uncalled = uncalled && covered[f.Package] && counted && !called
				if !covered[f.Package] && !slices.Contains(c.Uncovered, f.Package) {
					c.Uncovered = append(c.Uncovered, f.Package)
				}
			}
			if uncalled {
				c.Uncalled = append(c.Uncalled, method)
			}
		}
		slices.Sort(c.Uncovered)
		clients = append(clients, c)
	}
	return clients
}
