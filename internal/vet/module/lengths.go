package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ast/edge"
)

// isShort reports whether a use of a list is below a test that the list, or the map that it comes
// from, has one element at most.
func (f *flow) isShort(list node) bool {
	lengths := []string{"len(" + written(list) + ")"}
	if f.keys.name != "" && f.enclosing(list) == f.enclosing(f.origin) {
		lengths = append(lengths, "len("+f.keys.name+")")
	}
	for outer := range list.Enclosing() {
		switch outer.ParentEdgeKind() {
		case edge.IfStmt_Body:
			if limitsToOne(outer.Parent().Node().(*ast.IfStmt).Cond, lengths) {
				return true
			}
		case edge.CaseClause_Body:
			if selectsOne(outer.Parent(), lengths) {
				return true
			}
		}
	}
	return false
}

// limitsToOne reports whether a condition holds only if one of the lengths is 0 or 1.
func limitsToOne(condition ast.Expr, lengths []string) bool {
	test, ok := ast.Unparen(condition).(*ast.BinaryExpr)
	if !ok {
		return false
	}
	if test.Op == token.LOR {
		return limitsToOne(test.X, lengths) && limitsToOne(test.Y, lengths)
	}
	if !slices.Contains(lengths, types.ExprString(test.X)) {
		return false
	}
	switch bound := types.ExprString(test.Y); test.Op {
	case token.EQL, token.LEQ:
		return bound == "0" || bound == "1"
	case token.LSS:
		return bound == "1" || bound == "2"
	}
	return false
}

// selectsOne reports whether a case of a switch runs only if one of the lengths is 0 or 1.
func selectsOne(clause node, lengths []string) bool {
	statement, ok := clause.Parent().Parent().Node().(*ast.SwitchStmt)
	if !ok {
		return false
	}
	values := clause.Node().(*ast.CaseClause).List
	for _, condition := range values {
		if statement.Tag != nil {
			condition = &ast.BinaryExpr{X: statement.Tag, Op: token.EQL, Y: condition}
		}
		if !limitsToOne(condition, lengths) {
			return false
		}
	}
	return len(values) > 0
}
