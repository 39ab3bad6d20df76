package ignore

import (
	"slices"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/passes/sharedstate" //nolint:staticcheck // to keep its name valid
)

// Retired lists the analyzers that report nothing any more. Their names stay valid in directives,
// flags and settings.
var Retired = []*analysis.Analyzer{sharedstate.Analyzer}

func retired(name string) bool {
	return slices.ContainsFunc(Retired, func(a *analysis.Analyzer) bool { return a.Name == name })
}
