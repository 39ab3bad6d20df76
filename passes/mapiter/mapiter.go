package mapiter

import (
	_ "embed"
	"fmt"

	"golang.org/x/tools/go/analysis"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
)

//go:embed doc.go
var text string

var Analyzer = &analysis.Analyzer{
	Name:     "mapiter",
	Doc:      doc.Of(text),
	URL:      doc.URL("mapiter"),
	Run:      run,
	Requires: []*analysis.Analyzer{order.Analyzer, report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	rep := report.New(pass)
	result := pass.ResultOf[order.Analyzer].(*order.Result)
	for _, pos := range result.Unsure {
		rep.Ignored(pos) // a directive there may be for dstvet -ci
	}
	for _, l := range result.Loops {
		if l.PointerKeys {
			continue // escape's
		}
		seen := l.Seen[0]
		msg := fmt.Sprintf("the order of iteration over map %s can be seen: %s", l.Name, seen.What)
		if seen.Chain != "" {
			msg += " (" + effect.Link(l.Func.Name, seen.Chain) + ")"
		}
		d := analysis.Diagnostic{Pos: l.Node.Pos(), End: l.HeadEnd, Message: msg}
		if seen.Pos.IsValid() {
			d.Related = []analysis.RelatedInformation{{Pos: seen.Pos, Message: seen.What}}
		}
		if fix, ok := sortedFix(pass, l); ok {
			d.SuggestedFixes = []analysis.SuggestedFix{fix}
		}
		rep.Report(d, report.Production)
	}
	return nil, nil
}
