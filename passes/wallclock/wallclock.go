package wallclock

import (
	_ "embed"
	"go/ast"
	"maps"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
	"github.com/dstkit/dst/passes/internal/site"
)

//go:embed doc.go
var text string

// Analyzer reports uses of the wall clock.
var Analyzer = &analysis.Analyzer{
	Name:     "wallclock",
	Doc:      doc.Of(text),
	URL:      doc.URL("wallclock"),
	Run:      run,
	Requires: []*analysis.Analyzer{order.Analyzer, report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	fx := pass.ResultOf[order.Analyzer].(*order.Result)
	rep := report.New(pass)
	seeds := fx.ClockSeeds()
	forDeadline := map[ast.Node]bool{}
	for _, file := range pass.Files {
		maps.Copy(forDeadline, deadlines(pass.TypesInfo, file))
	}
	check := site.Check{
		Kind:  effect.Clock,
		Does:  "reads the clock",
		Holds: "holds the clock",
		Quiet: func(s effect.Site) bool { return s.Far || forDeadline[s.Node] },
		Skip: func(s effect.Site) bool {
			for _, c := range seeds {
				if c.Pos() <= s.Node.Pos() && s.Node.Pos() < c.End() {
					return true // globalrand's
				}
			}
			return false
		},
	}
	check.Report(pass, rep, fx.Info)
	return nil, nil
}
