package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"regexp"
	"slices"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/order"
)

// matchesOne reports whether the parts by which a loop picks an entry are taken to identify it.
// Several parts usually do, such as a host and a port.
func (f *flow) matchesOne(loop node, parts []ast.Expr) bool {
	return len(parts) > 1 || len(parts) == 1 && !f.isShared(find(loop, parts[0]))
}

// lossy matches the functions that exist to give one result for different arguments.
var lossy = regexp.MustCompile(`^((strings|bytes)\.(ToLower|ToUpper|TrimSpace)|path(/filepath)?\.(Base|Dir|Ext)|net/.*\.Canonical\w+|time\.Time\.(Round|Truncate))$`)

// isShared reports whether several entries are likely to be equal in a part.
func (f *flow) isShared(part node) bool {
	switch x := part.Node().(type) {
	case *ast.BinaryExpr:
		return x.Op == token.QUO || x.Op == token.REM
	case *ast.CallExpr:
		if f.isConversion(part) {
			return f.isShared(f.operands(part)[0])
		}
		if callees := f.callees(part); len(callees) == 1 && len(callees[0].results()) == 1 && len(x.Args) == 0 {
			return f.isShared(callees[0].results()[0])
		}
		return lossy.MatchString(f.calleeName(part))
	}
	v := f.variable(part)
	switch {
	case v == nil || !isBasic(v.Type()):
		return false
	case v.IsField():
		return f.keys.of != nil && !identifier.MatchString(v.Name()) && !slices.ContainsFunc(f.uses[v], f.addsEntry)
	}
	values := f.values[v]
	return len(values) == 1 && values[0].ParentEdgeKind() == edge.AssignStmt_Rhs && f.isShared(values[0])
}

// addsEntry reports whether key is the index of a new entry in a map like the one that is followed, as
// in users[u.email] = u. A copy from another map is no evidence, since it may be the mistake.
func (f *flow) addsEntry(key node) bool {
	slot := key.Parent()
	if key.ParentEdgeKind() != edge.IndexExpr_Index || slot.ParentEdgeKind() != edge.AssignStmt_Lhs {
		return false
	}
	for loop := range key.Enclosing((*ast.RangeStmt)(nil)) {
		if order.MapType(f.typeOf(loop.ChildAt(edge.RangeStmt_X, -1))) != nil {
			return false
		}
	}
	return types.Identical(f.typeOf(first(slot)).Underlying(), f.keys.of)
}
