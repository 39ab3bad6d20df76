package wallclock

import (
	"go/ast"
	"go/types"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
)

// deadlines returns the names in a file that only serve to compute a deadline: those in an argument
// of SetDeadline and the like, and in the value of a variable that is used nowhere else.
func deadlines(info *types.Info, file *ast.File) map[ast.Node]bool {
	serving := map[ast.Node]bool{}
	mark := func(x ast.Expr) {
		for n := range ast.Preorder(x) {
			serving[n] = true
		}
	}
	var assignments []*ast.AssignStmt
	for n := range ast.Preorder(file) {
		switch n := n.(type) {
		case *ast.CallExpr:
			if fn, ok := typeutil.Callee(info, n).(*types.Func); ok && effect.SetsDeadline(fn) {
				for _, argument := range n.Args {
					mark(argument)
				}
			}
		case *ast.AssignStmt:
			if len(n.Lhs) == 1 {
				assignments = append(assignments, n)
			}
		}
	}
	assigned := map[ast.Node]bool{}
	for _, a := range assignments {
		assigned[a.Lhs[0]] = true
	}
	forDeadline, forMore := map[types.Object]bool{}, map[types.Object]bool{}
	for n := range ast.Preorder(file) {
		if id, ok := n.(*ast.Ident); ok && serving[id] {
			forDeadline[info.Uses[id]] = true
		} else if ok && !assigned[id] {
			forMore[info.Uses[id]] = true
		}
	}
	for _, a := range assignments {
		id, _ := a.Lhs[0].(*ast.Ident)
		if v, ok := info.ObjectOf(id).(*types.Var); ok && v.Kind() == types.LocalVar && forDeadline[v] && !forMore[v] {
			mark(a.Rhs[0])
		}
	}
	return serving
}
