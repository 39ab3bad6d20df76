package globalrand

import (
	_ "embed"
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
	"github.com/dstkit/dst/internal/vet/report"
	"github.com/dstkit/dst/passes/internal/doc"
	"github.com/dstkit/dst/passes/internal/site"
)

//go:embed doc.go
var text string

// Analyzer reports randomness that does not follow from a seed of the program.
var Analyzer = &analysis.Analyzer{
	Name:     "globalrand",
	Doc:      doc.Of(text),
	URL:      doc.URL("globalrand"),
	Run:      run,
	Requires: []*analysis.Analyzer{order.Analyzer, report.Ignores},
}

func run(pass *analysis.Pass) (any, error) {
	fx := pass.ResultOf[order.Analyzer].(*order.Result)
	rep := report.New(pass)
	seeds := fx.ClockSeeds()
	check := site.Check{
		Kind:  effect.Rand,
		Does:  "draws randomness that is not seeded",
		Holds: "holds randomness that is not seeded",
		Quiet: func(s effect.Site) bool {
			// Package crypto/rand makes keys, which must differ. A site without an object generates one.
			return s.Far || s.Obj == nil || s.Obj.Pkg().Path() == "crypto/rand"
		},
		Skip: func(s effect.Site) bool {
			for _, c := range seeds {
				if c.Pos() <= s.Node.Pos() && s.Node.Pos() < c.Args[0].Pos() {
					return true // rand.Seed(time.Now()…): told below
				}
			}
			return false
		},
	}
	check.Report(pass, rep, fx.Info)
	for _, call := range seeds {
		rep.Report(analysis.Diagnostic{Pos: call.Pos(), End: call.End(),
			Message: "seeds a generator from the clock: " + effect.Name(typeutil.Callee(pass.TypesInfo, call))}, report.Production)
	}
	hashes(pass, rep)
	return nil, nil
}

// hashes reports variables of type maphash.Hash that draw their own seed.
func hashes(pass *analysis.Pass, rep *report.Reporter) {
	seeded := make(map[types.Object]bool)
	var used []*ast.Ident
	for _, file := range pass.Files {
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
			if !ok {
				return true
			}
			fn, ok := pass.TypesInfo.Uses[sel.Sel].(*types.Func)
			if !ok || fn.Pkg() == nil || fn.Pkg().Path() != "hash/maphash" || fn.Signature().Recv() == nil {
				return true
			}
			id := lastIdent(sel.X)
			if id == nil {
				return true
			}
			if fn.Name() == "SetSeed" {
				seeded[pass.TypesInfo.Uses[id]] = true
			} else if fn.Name() != "Reset" && fn.Name() != "Size" && fn.Name() != "BlockSize" {
				used = append(used, id)
			}
			return true
		})
	}
	for _, id := range used {
		if obj := pass.TypesInfo.Uses[id]; !seeded[obj] {
			seeded[obj] = true
			rep.Report(analysis.Diagnostic{Pos: id.Pos(), End: id.End(), Message: "draws randomness that is not seeded: " + id.Name +
				" is a maphash.Hash without SetSeed"}, report.Production)
		}
	}
}

func lastIdent(x ast.Expr) *ast.Ident {
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		return x
	case *ast.SelectorExpr:
		return x.Sel
	case *ast.UnaryExpr:
		return lastIdent(x.X)
	}
	return nil
}
