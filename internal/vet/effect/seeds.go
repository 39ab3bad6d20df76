package effect

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"
)

// ClockSeeds lists the calls that seed a generator from the clock: they are one
// finding, of globalrand, and not two.
func (in *Info) ClockSeeds() []*ast.CallExpr {
	var calls []*ast.CallExpr
	info := in.pass.TypesInfo
	for _, file := range in.pass.Files {
		var fromClock map[types.Object]bool // variables set from the clock; made when a seed needs it
		ast.Inspect(file, func(n ast.Node) bool {
			call, ok := n.(*ast.CallExpr)
			if !ok {
				return true
			}
			fn, ok := typeutil.Callee(info, call).(*types.Func)
			if !ok || fn.Pkg() == nil || fn.Pkg().Path() != "math/rand" && fn.Pkg().Path() != "math/rand/v2" {
				return true
			}
			switch fn.Name() {
			case "NewSource", "NewPCG", "NewChaCha8", "Seed":
				if fromClock == nil {
					fromClock = clockVariables(info, file)
				}
				for _, a := range call.Args {
					if readsClock(info, a, fromClock) {
						calls = append(calls, call)
						return false
					}
				}
			}
			return true
		})
	}
	return calls
}

// clockVariables finds variables that a declaration sets from the clock: seed := time.Now().UnixNano()
func clockVariables(info *types.Info, file *ast.File) map[types.Object]bool {
	vars := make(map[types.Object]bool)
	ast.Inspect(file, func(n ast.Node) bool {
		as, ok := n.(*ast.AssignStmt)
		if !ok || as.Tok != token.DEFINE || len(as.Lhs) != len(as.Rhs) {
			return true
		}
		for i, l := range as.Lhs {
			if id, ok := l.(*ast.Ident); ok && readsClock(info, as.Rhs[i], nil) {
				if obj := info.Defs[id]; obj != nil && IsIntegral(obj.Type()) {
					vars[obj] = true
				}
			}
		}
		return true
	})
	return vars
}

func readsClock(info *types.Info, x ast.Expr, vars map[types.Object]bool) (found bool) {
	ast.Inspect(x, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && info.Uses[id] != nil {
			k, ok := Source(info.Uses[id])
			found = found || ok && k == Clock || vars[info.Uses[id]]
		}
		return !found
	})
	return found
}

// generatesKey reports whether a call asks package crypto for a key without a source: ed25519.GenerateKey(nil)
func generatesKey(info *types.Info, call *ast.CallExpr, fn *types.Func) bool {
	if fn.Pkg() == nil || !strings.HasPrefix(fn.Pkg().Path(), "crypto/") || !strings.HasPrefix(fn.Name(), "Generate") {
		return false
	}
	for _, a := range call.Args {
		if info.Types[a].IsNil() {
			return true
		}
	}
	return false
}
