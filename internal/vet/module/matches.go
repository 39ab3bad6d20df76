package module

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"
)

// matchesOne reports whether the parts by which a loop picks an entry are taken to identify it.
// Several parts usually do, such as a host and a port.
func (f *flow) matchesOne(loop node, parts []ast.Expr) bool {
	if len(parts) == 1 && f.keys.of != nil && !f.overHeader(loop) {
		return !f.isShared(find(loop, parts[0]))
	}
	return len(parts) > 0
}

// overHeader reports whether a loop ranges over a header, whose keys have only one spelling.
func (p *program) overHeader(loop node) bool {
	x, ok := loop.Node().(*ast.RangeStmt)
	return ok && slices.Contains([]string{"net/http.Header", "net/textproto.MIMEHeader"}, qualifiedType(p.typeOf(loop.Child(x.X))))
}

// lossy matches the functions that exist to give one result for different arguments.
var lossy = regexp.MustCompile(`^((strings|bytes)\.(ToLower|ToUpper|TrimSpace)|path(/filepath)?\.(Base|Dir|Ext)|net/.*\.Canonical\w+|time\.Time\.(Round|Truncate))$`)

// isShared reports whether several entries are likely to be equal in a part.
func (f *flow) isShared(part node) bool {
	if _, isCall := part.Node().(*ast.CallExpr); isCall {
		isGetter := len(f.callees(part)) == 1 && f.hasReceiver(part) && len(f.operands(part)) == 1
		return lossy.MatchString(f.calleeName(part)) || isGetter && slices.ContainsFunc(f.callees(part)[0].results(), f.isSharedField)
	}
	values := f.values[f.variable(part)]
	if isIdent(part) && len(values) == 1 && values[0].ParentEdgeKind() == edge.AssignStmt_Rhs {
		return values[0].Node().End() < part.Node().Pos() && f.isShared(values[0])
	}
	return f.isSharedField(part)
}

// isSharedField reports whether n is a field that neither holds the map's key nor identifies its struct.
// A search by a plain integer, unlike one by an enumeration, is usually for a serial number.
func (f *flow) isSharedField(n node) bool {
	v := f.variable(n)
	if v == nil || !v.IsField() || !isBasic(v.Type()) {
		return false
	}
	plain, ok := types.Unalias(v.Type()).(*types.Basic)
	isNumber := ok && plain.Info()&types.IsInteger != 0
	isUnique := (isNumber || identifier.MatchString(v.Name())) && !f.isReference(n)
	return !isUnique && !f.holdsKey(v)
}

// prefixedID matches a name such as CustomerID.
var prefixedID = regexp.MustCompile(`^(.*[a-z])I[Dd]$`)

// isReference reports whether n selects the ID of something else, in a struct that has an ID of its own. The
// field is named after a type of the module, or after what usually has many things. ExternalID is neither.
func (f *flow) isReference(n node) bool {
	name := prefixedID.FindStringSubmatch(f.variable(n).Name())
	if _, isSelector := n.Node().(*ast.SelectorExpr); !isSelector || name == nil {
		return false
	}
	owner, other := typeName(f.typeOf(first(n))), name[1]
	if owner == nil || strings.EqualFold(other, owner.Name()) {
		return false
	}
	has := func(field string) bool {
		found, _, _ := types.LookupFieldOrMethod(owner.Type(), true, owner.Pkg(), field)
		return found != nil
	}
	hasOwnID := slices.ContainsFunc([]string{"ID", "Id", "id", owner.Name() + "ID", owner.Name() + "Id"}, has)
	isRole := slices.Contains([]string{"owner", "parent", "user", "tenant", "group"}, strings.ToLower(other))
	return hasOwnID && (isRole || f.declaresType(other))
}

// declaresType reports whether one of the packages has a type with a name, in any case.
func (p *program) declaresType(name string) bool {
	for _, pkg := range p.packages {
		scope := pkg.Types.Scope()
		for _, declared := range scope.Names() {
			if _, isType := scope.Lookup(declared).(*types.TypeName); isType && strings.EqualFold(declared, name) {
				return true
			}
		}
	}
	return false
}
