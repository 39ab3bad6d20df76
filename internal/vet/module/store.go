package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/effect"
)

// store follows a value that is assigned to target to its uses after a position.
func (f *flow) store(target node, t taint, after token.Pos) {
	v := f.variable(target)
	switch {
	case f.sink != nil || isError(f.typeOf(target)) || written(target) == "_":
	case t.isUnordered() && isSet(f.object(target)):
	case v != nil && isIdent(target) && !isGlobal(v):
		f.later(v, target, t, after)
	case f.isField(target):
		f.through(target, written(target), func() { f.storeThrough(target, t, after) })
	default:
		f.storeThrough(target, t, after)
	}
}

// isSet reports whether a field holds a list whose order means nothing: the Env of an exec.Cmd.
func isSet(field types.Object) bool { return qualified(field) == "os/exec.Env" }

func (p *program) isField(n node) bool { return p.holder(n) != nil && p.holder(n).IsField() }

// storeThrough follows a value that is stored in the memory that target refers to.
func (f *flow) storeThrough(target node, t taint, after token.Pos) {
	base, t := f.base(target, t)
	if slices.ContainsFunc(t.path[:], f.isUnchecked) {
		f.logged = true
		return
	}
	v := f.variable(base)
	if v == nil {
		f.arrive(target, "is stored in "+written(target))
		return
	}
	private := f.owns(v)
	if private || t.aspect == sequence {
		if sorted := f.later(v, base, t, after); sorted || private {
			return
		}
	}
	holder := f.enclosing(target)
	_, entered := f.enteredBy(holder)
	field, within := t.field()
	switch {
	case isParameter(v) && entered:
		f.storeInCallers(holder, v, target, t)
	case field != nil:
		f.shared(field, target, within)
	case isGlobal(v):
		f.shared(v, target, t)
	case isParameter(v):
		f.storeInCallers(holder, v, target, t)
	default:
		f.arrive(target, "is stored in "+written(target))
	}
}

// base returns the expression at the left end of target, and its taint if target has taint t.
func (f *flow) base(target node, t taint) (node, taint) {
	switch target.Node().(type) {
	case *ast.ParenExpr, *ast.StarExpr, *ast.SliceExpr, *ast.UnaryExpr, *ast.TypeAssertExpr:
		return f.base(first(target), t)
	case *ast.IndexExpr:
		return f.base(first(target), t.inside(element))
	case *ast.SelectorExpr:
		if field := f.variable(target); field != nil && field.IsField() {
			return f.base(first(target), t.inside(field))
		}
	}
	return target, t
}

// owns reports whether v is local, and refers only to memory that its function has made.
func (p *program) owns(v *types.Var) bool {
	if isGlobal(v) {
		return false
	}
	switch v.Type().Underlying().(type) {
	case *types.Struct, *types.Array, *types.Basic:
		return !isParameter(v) || v.Kind() == types.ParamVar
	}
	return !isParameter(v) && !slices.ContainsFunc(p.values[v], func(value node) bool {
		toElement := value.ParentEdgeKind() == edge.AssignStmt_Rhs && !isIdent(first(value.Parent()))
		return !toElement && !p.allocates(value)
	})
}

func (p *program) allocates(n node) bool {
	switch n.Node().(type) {
	case *ast.CompositeLit:
		return true
	case *ast.UnaryExpr:
		return p.allocates(first(n))
	case *ast.CallExpr:
		_, builtin := p.callee(n).(*types.Builtin)
		return builtin || p.calleeName(n) == "bytes.NewBuffer"
	}
	return false
}

// storeInCallers follows a value that holder stores through its parameter v.
func (f *flow) storeInCallers(holder *function, v *types.Var, target node, t taint) {
	inCaller := func(call node) {
		for _, argument := range f.passed(holder, v, call) {
			_, temporary := argument.Node().(*ast.CallExpr)
			if key := (visit{at: argument, call: call, taint: t}); !f.seen[key] && !temporary {
				f.seen[key] = true
				f.storeThrough(argument, t, call.Node().End())
			}
		}
	}
	if call, ok := f.enteredBy(holder); ok {
		f.outside(func() { inCaller(call) })
		return
	}
	callers := f.callersOf(holder)
	if len(callers) == 0 || len(f.passed(holder, v, callers[0])) == 0 {
		f.arrive(target, "is stored in "+written(target))
	}
	for _, call := range callers {
		inCaller(call)
	}
}

// shared follows a value that is stored in a field or a package variable to all that read it.
func (f *flow) shared(v *types.Var, target node, t taint) {
	readers := map[*function][]node{}
	var order []*function
	for _, use := range f.uses[v] {
		if f.assigns(use, v) {
			continue
		}
		reader := f.enclosing(use)
		if readers[reader] == nil {
			order = append(order, reader)
		}
		readers[reader] = append(readers[reader], use)
	}
	// Encoders and other modules can read what is exported. What nothing reads is the result itself.
	if v.Exported() || len(order) == 0 {
		f.arrive(target, "is stored in "+written(target))
	}
	if f.goal == toRoots {
		return
	}
	if f.kept == nil && f.inRoot && t.aspect == content {
		f.kept = &sink{at: target, what: "is stored in " + written(target)}
	}
	frames := f.frames
	f.frames = nil
	for _, reader := range order {
		f.scan(readers[reader], t)
	}
	f.frames = frames
}

// assigns reports whether a use of v is part of an assignment to v or to one of its elements.
func (p *program) assigns(use node, v *types.Var) bool {
	for statement := range use.Enclosing((*ast.AssignStmt)(nil)) {
		return p.holder(first(statement)) == v
	}
	return false
}

// later follows a variable to its uses after a position, in the declaration that contains near.
func (f *flow) later(v *types.Var, near node, t taint, after token.Pos) (sorted bool) {
	declaration := near
	for declaration.ParentEdgeKind() != edge.File_Decls {
		declaration = declaration.Parent()
	}
	var uses []node
	for _, use := range f.uses[v] {
		if use.Node().Pos() >= after && contains(declaration, use) {
			uses = append(uses, use)
		}
	}
	ended, sorted := f.scan(uses, t)
	if !ended && v.Kind() == types.ResultVar {
		results := f.enclosing(f.declared[v]).signature.Results()
		f.returned(f.declared[v], slices.Index(slices.Collect(results.Variables()), v), t)
	}
	return sorted
}

// scan follows the uses of a variable in their order. It ends at one that sorts or replaces it.
func (f *flow) scan(uses []node, t taint) (ended, sorted bool) {
	var skipTo token.Pos
	for i, use := range uses {
		if use.Node().Pos() < skipTo || t.isUnordered() && f.isShort(use) {
			continue
		}
		replaced := isReplaced(use)
		if replaced {
			// The right side still reads the old value, and may store it again.
			for _, read := range uses[i+1:] {
				if contains(use.Parent(), read) {
					f.expression(read, t)
				}
			}
		} else if !f.expression(use, t) {
			if contains(f.tie, use) {
				skipTo = f.tie.Node().End() // the comparison's own reads
			}
			continue
		}
		branch, conditional := f.branchAround(use)
		if !conditional {
			return true, !replaced
		}
		skipTo = branch.Node().End()
	}
	return false, false
}

func isReplaced(use node) bool {
	assignment, ok := use.Parent().Node().(*ast.AssignStmt)
	if !ok || use.ParentEdgeKind() != edge.AssignStmt_Lhs {
		return false
	}
	return assignment.Tok == token.ASSIGN || assignment.Tok == token.DEFINE
}

// branchAround returns the innermost branch that contains a use of a variable, and that may be
// skipped although the variable is tainted. A test of the variable, as in len(list) > 1, is none.
func (f *flow) branchAround(use node) (branch node, ok bool) {
	v := f.variable(use)
	for outer := range use.Enclosing() {
		if contains(outer, f.origin) || outer.ParentEdgeKind() == edge.FuncDecl_Body {
			break
		}
		if contains(outer, f.declared[v]) {
			break
		}
		switch outer.ParentEdgeKind() {
		case edge.IfStmt_Body, edge.IfStmt_Else:
			if !f.mentions(outer.Parent().ChildAt(edge.IfStmt_Cond, -1), v) || isReplaced(use) {
				return outer, true
			}
		case edge.CaseClause_Body, edge.CommClause_Body:
			return outer.Parent(), true
		}
	}
	return node{}, false
}

func (p *program) mentions(n node, v *types.Var) bool {
	for name := range n.Preorder((*ast.Ident)(nil)) {
		if p.variable(name) == v {
			return true
		}
	}
	return false
}

// write follows a value that a call writes to destination.
func (f *flow) write(call, destination node) {
	switch name := qualifiedType(f.typeOf(destination)); {
	case name == "strings.Builder", name == "bytes.Buffer":
		f.storeThrough(destination, taint{aspect: content}, call.Node().End())
	case f.inRoot && qualified(f.object(destination)) == "os.Stdout":
		f.logged = true
	default:
		f.arrive(call, "is written to "+written(destination)+" by "+effect.Name(f.callee(call)))
	}
}
