package escape

import (
	"go/ast"
	"go/token"
	"go/types"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/report"
)

// conversion judges uintptr(unsafe.Pointer(p)): an address as a number.
func (c *checker) conversion(call *ast.CallExpr, to types.Type, stack []ast.Node) {
	if !isBasic(to, types.Uintptr) || len(call.Args) != 1 || c.fx.Std() || !isBasic(c.pass.TypesInfo.TypeOf(call.Args[0]), types.UnsafePointer) {
		return
	}
	c.numericAddress(call, stack)
}

// numericAddress judges the use of a call that returns an address as a number.
func (c *checker) numericAddress(call *ast.CallExpr, stack []ast.Node) {
	if what := c.numberUse(call, stack); what != "" {
		c.found(call, report.Always, what+": addresses differ from run to run")
	}
}

func isBasic(t types.Type, kind types.BasicKind) bool {
	b, ok := t.Underlying().(*types.Basic)
	return ok && b.Kind() == kind
}

// numberUse says what becomes of an address, outwards from its conversion; "" for
// what does not depend on where things lie: pointers again, alignment, distances
// within an object, arguments of system calls.
func (c *checker) numberUse(call *ast.CallExpr, stack []ast.Node) string {
	const taken = "takes an address as a number"
	info := c.pass.TypesInfo
	number := false // shifted, mixed or of another type: no pointer any more
	var child ast.Node = call
	for i := len(stack) - 1; i >= 0; i-- {
		switch p := stack[i].(type) {
		case *ast.ParenExpr:
		case *ast.BinaryExpr:
			switch p.Op {
			case token.SHR, token.SHL, token.MUL, token.QUO, token.XOR:
				number = number || p.X == child
			case token.REM:
				if info.Types[p.Y].Value == nil || number {
					return taken
				}
				return "" // alignment
			case token.AND:
				if !number {
					return ""
				}
			case token.LSS, token.GTR, token.LEQ, token.GEQ:
				if c.wholeObject(p.X) && c.wholeObject(p.Y) {
					return "puts objects in the order of their addresses"
				}
				return ""
			case token.SUB, token.EQL, token.NEQ:
				return ""
			}
		case *ast.CallExpr:
			if tv := info.Types[p.Fun]; tv.IsType() {
				if isBasic(tv.Type, types.UnsafePointer) {
					return "" // arithmetic on pointers
				}
				number = number || !isBasic(tv.Type, types.Uintptr)
				break
			}
			fn, ok := typeutil.Callee(info, p).(*types.Func)
			switch {
			case ok && hashes(fn.Name()):
				return "hashes an address"
			case ok && fn.Pkg() != nil && (fn.Pkg().Path() == "fmt" || fn.Pkg().Path() == "strconv"):
				return "prints an address"
			}
			return "" // system calls, and functions that take one
		case *ast.IndexExpr:
			if _, ok := info.TypeOf(p.X).Underlying().(*types.Map); !ok && p.Index == child {
				return "an address decides an index"
			}
			return ""
		case *ast.ReturnStmt:
			if number {
				return taken
			}
			return ""
		default:
			return ""
		}
		child = stack[i]
	}
	return ""
}

// wholeObject reports whether x is uintptr(unsafe.Pointer(p)), with p a variable that
// points to a struct. Where memory is tested for overlap it points to an element.
func (c *checker) wholeObject(x ast.Expr) bool {
	for range 2 {
		call, ok := ast.Unparen(x).(*ast.CallExpr)
		if !ok || len(call.Args) != 1 || !c.pass.TypesInfo.Types[call.Fun].IsType() {
			return false
		}
		x = call.Args[0]
	}
	switch ast.Unparen(x).(type) {
	case *ast.Ident, *ast.SelectorExpr:
	default:
		return false
	}
	p, ok := c.pass.TypesInfo.TypeOf(x).Underlying().(*types.Pointer)
	if !ok {
		return false
	}
	_, ok = p.Elem().Underlying().(*types.Struct)
	return ok
}

func hashes(name string) bool {
	n := strings.ToLower(name)
	return strings.Contains(n, "hash") || strings.Contains(n, "mix") || strings.Contains(n, "seed") || strings.Contains(n, "newsource")
}
