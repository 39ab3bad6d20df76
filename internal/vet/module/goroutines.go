package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
)

// launched returns what n runs in a new goroutine, if it starts one: a call, or a function value.
func (p *program) launched(n node) (code node, ok bool) {
	switch n.Node().(type) {
	case *ast.GoStmt:
		return first(n), true
	case *ast.CallExpr:
		switch p.calleeName(n) {
		case "sync.WaitGroup.Go", "golang.org/x/sync/errgroup.Group.Go", "time.AfterFunc", "context.AfterFunc":
			return n.LastChild()
		}
	}
	return node{}, false
}

// launches returns the places where the declaration that contains n starts goroutines.
func (p *program) launches(n node) []node {
	var found []node
	for declaration := range n.Enclosing((*ast.FuncDecl)(nil)) {
		for launch := range declaration.Preorder((*ast.GoStmt)(nil), (*ast.CallExpr)(nil)) {
			if _, ok := p.launched(launch); ok {
				found = append(found, launch)
			}
		}
	}
	return found
}

// isAwaited reports whether the declaration that starts a goroutine waits for something afterwards.
func (p *program) isAwaited(launch node) bool {
	for declaration := range launch.Enclosing((*ast.FuncDecl)(nil)) {
		for n := range declaration.Preorder((*ast.CallExpr)(nil), (*ast.UnaryExpr)(nil), (*ast.RangeStmt)(nil)) {
			_, waits := p.received(n)
			if _, isCall := n.Node().(*ast.CallExpr); isCall && p.callee(n) != nil {
				waits = p.callee(n).Name() == "Wait"
			}
			if waits && n.Node().Pos() > launch.Node().End() {
				return true
			}
		}
	}
	return false
}

// isDetached reports whether n is the code of a goroutine that its function does not wait for.
func (p *program) isDetached(n node) bool {
	if n.ParentEdgeKind() == edge.CallExpr_Fun && n.Parent().ParentEdgeKind() == edge.GoStmt_Call {
		n = n.Parent()
	}
	code, ok := p.launched(n.Parent())
	return ok && code == n && !p.isAwaited(n.Parent())
}

// received returns the channel that n receives from or ranges over.
func (p *program) received(n node) (channel node, ok bool) {
	switch x := n.Node().(type) {
	case *ast.UnaryExpr:
		return first(n), x.Op == token.ARROW
	case *ast.RangeStmt:
		channel = n.Child(x.X)
		_, ok = p.typeOf(channel).Underlying().(*types.Chan)
	}
	return channel, ok
}

// loopAround returns the innermost loop around n in its function.
func loopAround(n node) (loop node, ok bool) {
	for outer := range n.Enclosing((*ast.ForStmt)(nil), (*ast.RangeStmt)(nil), (*ast.FuncLit)(nil)) {
		_, isFunction := outer.Node().(*ast.FuncLit)
		return outer, !isFunction
	}
	return node{}, false
}

// areRivals reports whether several of the goroutines run at once and share the variable v.
func (p *program) areRivals(launches []node, v types.Object) bool {
	sharing := 0
	for _, launch := range launches {
		if variable, ok := v.(*types.Var); !ok || !p.mentions(launch, variable) {
			continue
		}
		sharing++
		loop, repeated := loopAround(launch)
		if repeated && (v.Pos() < loop.Node().Pos() || v.Pos() > loop.Node().End()) {
			return true
		}
	}
	return sharing > 1
}

// finishingOrder follows the order in which the goroutines that launch starts change what they share.
func (p *program) finishingOrder(launch node) *flow {
	f := p.newFlow(launch)
	scope := launch
	if loop, ok := loopAround(launch); ok {
		scope = loop
	}
	code, _ := p.launched(launch)
	statement := &ast.ExprStmt{X: code.Node().(ast.Expr)}
	block := &ast.BlockStmt{List: []ast.Stmt{statement}}
	body := order.Body{Scope: scope.Node(), Block: block, Stack: stack(scope), Form: order.Goroutine}
	launches := p.launches(launch)
	for _, trace := range order.Traces(p.info(launch), body) {
		shared := trace.Expr
		if call, ok := shared.(*ast.CallExpr); ok && len(trace.Roles) > 0 {
			shared = order.Operands(p.info(launch), call)[0]
		}
		if trace.Kind != order.Effect && p.areRivals(launches, effect.Root(p.info(launch), shared)) {
			f.trace(scope, trace)
		}
	}
	return f
}

// arrivalOrder follows the order in which values arrive at a receive. It returns nil if the receive
// is not known to have several senders.
func (p *program) arrivalOrder(receive, channel node) *flow {
	f := p.newFlow(receive)
	v := p.variable(channel)
	if v == nil {
		return nil
	}
	launches := p.launches(receive)
	senders := slices.DeleteFunc(launches, func(launch node) bool { return !p.sendsOn(launch, v) || launch.Contains(receive) })
	loop, repeated := loopAround(receive)
	switch rivals := p.areRivals(senders, v); {
	case rivals && repeated:
		var body order.Body
		if position := p.counter(loop); position != nil {
			body.Position = position
		}
		for _, trace := range p.loopTraces(loop, body) {
			if trace.Kind != order.Effect {
				f.trace(loop, trace)
			}
		}
	case rivals, v.IsField(), isGlobal(v):
		f.expression(receive, taint{aspect: content})
	}
	return f
}

// sendsOn reports whether a goroutine sends on the channel v, or passes it to a function.
func (p *program) sendsOn(launch node, v *types.Var) bool {
	return slices.ContainsFunc(p.uses[v], func(use node) bool {
		kind := use.ParentEdgeKind()
		if kind == edge.CallExpr_Args {
			_, builtin := p.callee(use.Parent()).(*types.Builtin)
			return !builtin && contains(launch, use)
		}
		return kind == edge.SendStmt_Chan && contains(launch, use)
	})
}

// choice follows the choice of a select statement among its cases.
func (p *program) choice(statement node) *flow {
	f := p.newFlow(statement)
	if cases := statement.Node().(*ast.SelectStmt).Body; len(cases.List) > 1 && !p.obeysStop(statement) {
		f.subject = "the choice"
		f.controlled(statement.Child(cases), "decides a branch")
	}
	return f
}

// obeysStop reports whether a select statement ends the work at the request of a framework, which
// then discards the result.
func (p *program) obeysStop(statement node) bool {
	for name := range statement.Preorder((*ast.Ident)(nil)) {
		if v := p.variable(name); v != nil && p.frameworkOf(v.Pkg()).stopped == v.Name() {
			return true
		}
	}
	return false
}
