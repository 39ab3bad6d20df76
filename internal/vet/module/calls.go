package module

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/order"
)

// resolveCalls finds the functions that each call may call. Calls through interfaces and function
// values come last, because such a value may be the argument or the result of another call.
func (p *program) resolveCalls() {
	var ofInterfaces, ofValues []node
	for _, file := range p.files {
		for call := range file.Preorder((*ast.CallExpr)(nil)) {
			switch callee := p.callee(call).(type) {
			case *types.Func:
				if p.isDynamic(call) {
					ofInterfaces = append(ofInterfaces, call)
				} else {
					p.connect(call, p.dispatch(callee))
				}
			case *types.Builtin, *types.TypeName:
			default:
				ofValues = append(ofValues, call)
			}
		}
	}
	for _, call := range ofInterfaces {
		p.connect(call, p.narrow(call))
	}
	for _, call := range ofValues {
		if !p.isConversion(call) {
			p.connect(call, p.functionsIn(first(call)))
		}
	}
}

func (p *program) connect(call node, targets []*function) {
	p.targets[call] = targets
	for _, f := range targets {
		if f.body != nil {
			f.callers = append(f.callers, call)
		}
	}
}

// callee returns the function, built-in or variable that a call names, or nil.
func (p *program) callee(call node) types.Object {
	return typeutil.Callee(p.info(call), call.Node().(*ast.CallExpr))
}

// calleeName returns the qualified name of what n calls, or "" if n is no call of something named.
func (p *program) calleeName(n node) string {
	if _, isCall := n.Node().(*ast.CallExpr); !isCall {
		return ""
	}
	return qualified(p.callee(n))
}

// hasReceiver reports whether a call selects a method of a value.
func (p *program) hasReceiver(call node) bool {
	syntax := call.Node().(*ast.CallExpr)
	return len(order.Operands(p.info(call), syntax)) > len(syntax.Args)
}

// callees returns the functions that a call may call.
func (p *program) callees(call node) []*function { return p.targets[call] }

// isDynamic reports whether a call goes through an interface or a function value.
func (p *program) isDynamic(call node) bool {
	return typeutil.StaticCallee(p.info(call), call.Node().(*ast.CallExpr)) == nil
}

func (p *program) isConversion(call node) bool {
	return p.info(call).Types[call.Node().(*ast.CallExpr).Fun].IsType()
}

func (p *program) functionOf(object *types.Func) *function {
	object = object.Origin()
	if p.byObject[object] == nil {
		p.byObject[object] = &function{object: object, signature: object.Signature()}
	}
	return p.byObject[object]
}

func (p *program) indexMethods(declared types.Object) {
	if declared == nil || types.IsInterface(declared.Type()) {
		return
	}
	pointer := types.NewPointer(declared.Type())
	for method := range types.NewMethodSet(pointer).Methods() {
		name := method.Obj().Name()
		p.methods[name] = append(p.methods[name], pointer)
	}
}

// dispatch returns the functions that run when fn is called. For a method of one of the program's
// interfaces, those are its implementations. Other interfaces, such as io.Writer, are not followed:
// they would connect code that has nothing to do with each other.
func (p *program) dispatch(fn *types.Func) []*function {
	receiver := fn.Signature().Recv()
	if receiver == nil || !types.IsInterface(receiver.Type()) {
		return []*function{p.functionOf(fn)}
	}
	if _, done := p.dynamic[fn]; !done {
		var targets []*function
		if p.own[fn.Pkg()] {
			targets = p.implementations(receiver.Type(), fn.Name())
		}
		if len(targets) == 0 {
			targets = append(targets, p.functionOf(fn))
		}
		p.dynamic[fn] = targets
	}
	return p.dynamic[fn]
}

// implementations returns the methods of that name of the program's types that implement iface.
func (p *program) implementations(iface types.Type, name string) []*function {
	var found []*function
	for _, t := range p.methods[name] {
		if !implements(t, iface) {
			continue
		}
		object, _, _ := types.LookupFieldOrMethod(t, true, typeName(t).Pkg(), name)
		method, ok := object.(*types.Func)
		if !ok || types.IsInterface(method.Signature().Recv().Type()) {
			continue // promoted from an embedded interface
		}
		if f := p.functionOf(method); !slices.Contains(found, f) {
			found = append(found, f)
		}
	}
	return found
}

// implements is like [types.Implements], but compares only the names of methods if either type is
// generic.
func implements(t, iface types.Type) bool {
	methods := iface.Underlying().(*types.Interface)
	if typeName(t) == nil {
		return false
	}
	if !isGeneric(t) && !isGeneric(iface) {
		return types.Implements(t, methods)
	}
	for method := range methods.Methods() {
		if object, _, _ := types.LookupFieldOrMethod(t, true, method.Pkg(), method.Name()); object == nil {
			return false
		}
	}
	return true
}

func isGeneric(t types.Type) bool {
	named, ok := types.Unalias(pointee(t)).(*types.Named)
	return ok && named.TypeParams().Len() > 0
}

// functionsIn returns the functions that the expressions may hold.
func (p *program) functionsIn(expressions ...node) []*function {
	search := origins{program: p, seen: map[node]bool{}}
	for _, n := range expressions {
		search.expression(n)
	}
	return search.found
}

// An origins searches backwards for the functions that an expression may hold. It does not tell a
// table from its elements, or the fields of one object from those of another of its type.
type origins struct {
	*program
	seen  map[node]bool
	found []*function
}

func (o *origins) expression(n node) {
	_, isEntry := n.Node().(*ast.KeyValueExpr)
	if o.seen[n] || !isEntry && !holdsFunction(o.typeOf(n), 0) {
		return
	}
	o.seen[n] = true
	switch x := n.Node().(type) {
	case *ast.FuncLit:
		o.add(o.bySyntax[n])
	case *ast.Ident, *ast.SelectorExpr:
		if fn, ok := o.object(n).(*types.Func); ok {
			o.add(o.dispatch(fn)...)
		} else if v := o.variable(n); v != nil {
			o.contents(v)
		}
	case *ast.ParenExpr, *ast.StarExpr, *ast.UnaryExpr, *ast.IndexExpr, *ast.IndexListExpr, *ast.SliceExpr, *ast.TypeAssertExpr:
		o.expression(first(n))
	case *ast.KeyValueExpr:
		o.expression(n.ChildAt(edge.KeyValueExpr_Value, -1))
	case *ast.CompositeLit:
		for i := range x.Elts {
			o.expression(n.ChildAt(edge.CompositeLit_Elts, i))
		}
	case *ast.CallExpr:
		o.results(n)
	}
}

// holdsFunction reports whether t is a function or a table of them. A struct is none, since each of
// its fields is searched as a variable of its own.
func holdsFunction(t types.Type, depth int) bool {
	const deepest = 4 // tables in tables, which ends a recursive type
	if _, isParameter := t.(*types.TypeParam); isParameter {
		return true
	}
	switch t := t.Underlying().(type) {
	case *types.Signature:
		return true
	case *types.Tuple:
		return t.Len() > 0 && holdsFunction(t.At(0).Type(), depth)
	case interface{ Elem() types.Type }:
		return depth < deepest && holdsFunction(t.Elem(), depth+1)
	}
	return false
}

func (o *origins) add(functions ...*function) {
	for _, f := range functions {
		if !slices.Contains(o.found, f) {
			o.found = append(o.found, f)
		}
	}
}

func (o *origins) contents(v *types.Var) {
	for _, value := range o.values[v] {
		o.expression(value)
	}
	for _, argument := range o.arguments(v) {
		o.expression(argument)
	}
}

func (o *origins) results(call node) {
	_, builtin := o.callee(call).(*types.Builtin)
	if builtin || o.isConversion(call) || strings.HasPrefix(o.calleeName(call), "sync.Once") {
		for _, operand := range o.operands(call) {
			o.expression(operand)
		}
	}
	for _, f := range o.callees(call) {
		for _, result := range f.results() {
			o.expression(result)
		}
	}
}

// results returns the operands of the return statements of f.
func (f *function) results() []node {
	if f.body == nil {
		return nil
	}
	var found []node
	for n := range f.own() {
		if n.ParentEdgeKind() == edge.ReturnStmt_Results {
			found = append(found, n)
		}
	}
	return found
}

// arguments returns what callers pass for v, if it is a parameter.
func (p *program) arguments(v *types.Var) []node {
	declaration, ok := p.declared[v]
	if !ok || !isParameter(v) || p.enclosing(declaration) == nil {
		return nil
	}
	var found []node
	f := p.enclosing(declaration)
	for _, call := range f.callers {
		found = append(found, p.passed(f, v, call)...)
	}
	return found
}

// passed returns the operands of a call that the parameter v of f receives.
func (p *program) passed(f *function, v *types.Var, call node) []node {
	parameters := p.parameters(f, call)
	var found []node
	for i, operand := range p.operands(call) {
		if len(parameters) > 0 && parameters[min(i, len(parameters)-1)] == v {
			found = append(found, operand)
		}
	}
	return found
}

func isParameter(v *types.Var) bool { return v.Kind() == types.ParamVar || v.Kind() == types.RecvVar }
