package module

import (
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
)

// A mapKeys describes the keys of a map, which are the one thing known to differ among its entries.
type mapKeys struct {
	of       *types.Map // nil if the order is not a map's
	name     string     // the map as it is written, or ""
	variable *types.Var // of the loop over the map, or nil
}

// sorts reports whether fn sorts a list or returns it sorted. The bodies of other modules' functions
// are not known, so their names have to do.
func sorts(fn *types.Func) bool {
	name := strings.ToLower(fn.Name())
	if isStandard(fn) {
		_, inPlace := effect.Sorts(fn)
		return inPlace || strings.HasPrefix(name, "sort")
	}
	return strings.Contains(name, "sort") || name == "newcoins"
}

// reverses reports whether n is a call of sort.Reverse, which only wraps its operand.
func (p *program) reverses(n node) bool {
	return p.calleeName(n) == "sort.Reverse"
}

// sort follows an unordered list through a call that sorts it.
func (f *flow) sort(call node, fn *types.Func, t taint) (sorted bool) {
	if slices.Contains(t.path[:], element) {
		f.expression(call, t) // the unordered lists are inside the elements
		return false
	}
	if f.leavesTies(call) {
		f.tie = call
		f.expression(call, t)
		return false
	}
	return !strings.HasPrefix(fn.Name(), "Sorted")
}

// leavesTies reports whether a sort's comparison looks only at things that two elements may share.
func (f *flow) leavesTies(call node) bool {
	comparisons := f.comparisons(call)
	for _, comparison := range comparisons {
		if comparison.body == nil {
			return false
		}
		reads := f.elementsIn(comparison)
		if len(reads) == 0 || slices.ContainsFunc(f.throughCopies(reads), f.tellsApart) {
			return false
		}
	}
	return len(comparisons) > 0
}

// comparisons returns the functions by which a call may sort: its last operand, or a Less method.
func (f *flow) comparisons(call node) []*function {
	operands := f.operands(call)
	last := operands[len(operands)-1]
	if f.reverses(last) {
		return f.comparisons(last)
	}
	if isFunction(f.typeOf(last)) && len(operands) > 1 {
		return f.functionsIn(last)
	}
	less, _, _ := types.LookupFieldOrMethod(f.typeOf(last), true, nil, "Less")
	if less, ok := less.(*types.Func); ok {
		return f.dispatch(less)
	}
	return nil
}

// elementsIn returns the places where a comparison reads its first element, which is its first
// parameter, or the element at that index.
func (f *flow) elementsIn(comparison *function) []node {
	reads := slices.Clone(f.uses[comparison.signature.Params().At(0)])
	byIndex := isBoolean(comparison.signature.Results().At(0).Type())
	for i, use := range reads {
		if byIndex && use.ParentEdgeKind() == edge.IndexExpr_Index {
			reads[i] = use.Parent()
		}
	}
	return reads
}

// throughCopies replaces each read that only copies an element by the uses of the copy.
func (p *program) throughCopies(reads []node) []node {
	var found []node
	copies := map[*types.Var]bool{}
	for i := 0; i < len(reads); i++ {
		switch read := reads[i]; read.ParentEdgeKind() {
		case edge.ParenExpr_X, edge.StarExpr_X, edge.UnaryExpr_X:
			reads = append(reads, read.Parent())
		case edge.AssignStmt_Rhs, edge.ValueSpec_Values:
			if v := p.assignedTo(read); !copies[v] {
				copies[v] = true
				reads = append(reads, p.uses[v]...)
			}
		default:
			found = append(found, read)
		}
	}
	return found
}

// tellsApart reports whether a comparison's read of an element can differ for any two elements.
func (f *flow) tellsApart(read node) bool {
	parent := read.Parent()
	switch read.ParentEdgeKind() {
	case edge.AssignStmt_Lhs:
		return false // no read
	case edge.IndexExpr_Index:
		return false // ordered by what a table holds for it, as in counts[a] < counts[b]
	case edge.CallExpr_Args:
		_, builtin := f.callee(parent).(*types.Builtin)
		name := f.calleeName(parent)
		return !builtin && name != "strings.ToLower" && name != "strings.ToUpper"
	case edge.SelectorExpr_X:
		if field := f.variable(parent); field != nil {
			return f.identifies(field, read)
		}
		getter, ok := f.typeOf(parent).(*types.Signature)
		if ok && getter.Params().Len() == 0 && getter.Results().Len() == 1 {
			return f.keys.mayBe(getter.Results().At(0).Type())
		}
	}
	return true
}

// identifies reports whether a field of an element holds the map's key, as far as one can tell.
func (f *flow) identifies(field *types.Var, read node) bool {
	fields, ok := pointee(f.typeOf(read)).Underlying().(*types.Struct)
	if !ok || f.keys.of == nil {
		return true
	}
	if key, ok := f.keys.of.Key().Underlying().(*types.Struct); ok && slices.Contains(slices.Collect(key.Fields()), field) {
		// It takes all parts of a key to tell two apart.
		comparison := f.enclosing(read).syntax
		isOmitted := func(part *types.Var) bool { return !f.mentions(comparison, part) }
		return !slices.ContainsFunc(slices.Collect(key.Fields()), isOmitted)
	}
	candidates := slices.Collect(fields.Fields())
	switch {
	case slices.ContainsFunc(candidates, f.holdsKey):
		return f.holdsKey(field)
	case slices.ContainsFunc(candidates, f.isNamedLikeKey):
		return f.isNamedLikeKey(field)
	}
	return f.keys.mayBe(field.Type())
}

// identifier matches the usual names of a field that identifies its struct.
var identifier = regexp.MustCompile(`(^id|ID|Id|(?i:key|name|addr|address|path|url|hash|index))$`)

func (f *flow) isNamedLikeKey(field *types.Var) bool {
	return identifier.MatchString(field.Name()) && f.keys.mayBe(field.Type())
}

// holdsKey reports whether a field is set from the loop's key, or is the key under which its struct
// is stored in a map of that type, as in users[u.name] = u.
func (f *flow) holdsKey(field *types.Var) bool {
	field = field.Origin()
	fromKey := slices.ContainsFunc(f.values[field], func(value node) bool {
		return f.keys.variable != nil && f.variable(value) == f.keys.variable
	})
	return fromKey || slices.ContainsFunc(f.uses[field], func(use node) bool {
		entry := use.Parent()
		isStored := use.ParentEdgeKind() == edge.IndexExpr_Index && entry.ParentEdgeKind() == edge.AssignStmt_Lhs
		return isStored && !f.inMapLoop(use) && types.Identical(f.typeOf(first(entry)).Underlying(), f.keys.of)
	})
}

// inMapLoop reports whether n is in a loop over a map. A copy that is made there may lose entries.
func (p *program) inMapLoop(n node) bool {
	for loop := range n.Enclosing((*ast.RangeStmt)(nil)) {
		return order.MapType(p.typeOf(loop.ChildAt(edge.RangeStmt_X, -1))) != nil
	}
	return false
}

// mayBe reports whether a value of type t may be the key, or be made from it. A count or a time
// cannot stand for a key that is a name.
func (k mapKeys) mayBe(t types.Type) bool {
	if k.of == nil || isString(t) || types.Identical(t.Underlying(), k.of.Key().Underlying()) {
		return true
	}
	isTime := qualifiedType(t) == "time.Time"
	return !isBasic(k.of.Key()) || !isBasic(t) && !isTime
}
