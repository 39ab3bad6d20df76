package module

import (
	"go/ast"
	"go/types"
	"slices"
)

// narrow returns the methods that a call through an interface may call. If all types that the
// receiver may hold are known, only theirs count: a state machine that is given a logical clock does
// not read the wall clock, although the module has one of those too.
func (p *program) narrow(call node) []*function {
	method := p.callee(call).(*types.Func)
	targets := p.dispatch(method)
	operands := p.operands(call)
	search := concreteTypes{program: p, seen: map[node]bool{}}
	if len(targets) == 1 || len(operands) == 0 || !search.expression(operands[0]) {
		return targets
	}
	var narrowed []*function
	for _, t := range search.found {
		object, _, _ := types.LookupFieldOrMethod(t, true, method.Pkg(), method.Name())
		implementation, ok := object.(*types.Func)
		if !ok || !slices.Contains(targets, p.functionOf(implementation)) {
			return targets
		}
		if !slices.Contains(narrowed, p.functionOf(implementation)) {
			narrowed = append(narrowed, p.functionOf(implementation))
		}
	}
	if len(narrowed) == 0 {
		return targets
	}
	return narrowed
}

// A concreteTypes searches backwards for the types that an interface value may hold. Its methods
// report whether they found all of them.
type concreteTypes struct {
	*program
	seen  map[node]bool
	found []types.Type
}

func (c *concreteTypes) expression(n node) bool {
	if c.seen[n] {
		return true
	}
	c.seen[n] = true
	if t := c.typeOf(n); !types.IsInterface(t) {
		c.found = append(c.found, t)
		return typeName(t) != nil
	}
	if _, isCall := n.Node().(*ast.CallExpr); isCall {
		return !c.isDynamic(n) && c.all(c.callees(n)[0].results())
	}
	v := c.variable(n)
	if v == nil || isParameter(v) && !c.knowsCallers(c.declared[v]) {
		return false
	}
	return c.all(slices.Concat(c.values[v], c.arguments(v)))
}

func (c *concreteTypes) all(values []node) bool {
	for _, value := range values {
		if !c.expression(value) {
			return false
		}
	}
	return len(values) > 0
}

// knowsCallers reports whether a parameter belongs to a function that is only called by its name.
func (p *program) knowsCallers(parameter node) bool {
	f := p.enclosing(parameter)
	if f == nil || f.object == nil {
		return false
	}
	isMethod := f.signature.Recv() != nil
	return !isMethod && len(p.asValue[f.object]) == 0
}
