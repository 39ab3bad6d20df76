package straygo

import (
	_ "embed"
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
)

//go:embed doc.go
var text string

// Analyzer reports goroutines that nobody looks after.
var Analyzer = &analysis.Analyzer{
	Name:     "straygo",
	Doc:      doc.Of(text),
	URL:      doc.URL("straygo"),
	Run:      run,
	Requires: []*analysis.Analyzer{order.Analyzer, report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	fx := pass.ResultOf[order.Analyzer].(*order.Result)
	rep := report.New(pass)
	for _, f := range fx.Funcs {
		if f.Holds() || pass.Pkg.Name() == "main" && f.Name == "main" {
			continue
		}
		ast.Inspect(f.Node, func(n ast.Node) bool {
			if g, ok := n.(*ast.GoStmt); ok && !looked(pass, fx, g) {
				rep.Report(analysis.Diagnostic{
					Pos: g.Pos(), End: g.Call.Fun.Pos(),
					Message: "nobody can wait for this goroutine or stop it: it has no channel, context, WaitGroup or anything that can be closed",
				}, report.Production)
			}
			return true
		})
	}
	return nil, nil
}

// looked reports whether somebody may look after a goroutine.
func looked(pass *analysis.Pass, fx *order.Result, g *ast.GoStmt) bool {
	switch callee := typeutil.Callee(pass.TypesInfo, g.Call).(type) {
	case *types.Var:
		return true // a function value
	case *types.Func:
		if recv := callee.Signature().Recv(); recv != nil && types.IsInterface(recv.Type()) {
			return true
		}
	case nil:
		if _, ok := ast.Unparen(g.Call.Fun).(*ast.FuncLit); !ok {
			return true // f()()
		}
	}
	return fx.CanWait(g.Call)
}
