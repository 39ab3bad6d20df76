package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/order"
)

// mapOrder follows the order of a map, if n goes over one. It returns the flow and the map.
func (p *program) mapOrder(n node) (f *flow, m node) {
	switch x := n.Node().(type) {
	case *ast.RangeStmt:
		m = n.ChildAt(edge.RangeStmt_X, -1)
		if order.MapType(p.typeOf(m)) == nil || x.Key == nil {
			return nil, m
		}
		f = p.newFlow(n)
		key := n.Child(x.Key)
		f.keys = mapKeys{of: order.MapType(p.typeOf(m)), name: written(m), variable: p.variable(key)}
		f.loop(n, order.Body{Over: x.X, Key: p.object(key)})
	case *ast.CallExpr:
		switch {
		case p.isMapOrder(n):
			f, m = p.newFlow(n), p.operands(n)[0]
			f.keys = mapKeys{of: order.MapType(p.typeOf(m)), name: written(m)}
			f.subject = subjects[order.List]
			f.expression(n, taint{aspect: sequence})
		case p.calleeName(n) == "encoding/gob.Encoder.Encode":
			f, m = p.newFlow(n), p.operands(n)[1]
			if f.inRoot && p.mayHoldMap(m) {
				f.subject = "it"
				f.arrive(n, "is encoded by package gob, which does not sort keys")
			}
		case order.MarshalsProto(p.info(n), x):
			f, m = p.newFlow(n), p.operands(n)[0]
			if f.inRoot && p.mayHoldMap(m) {
				f.subject = "the unsorted encoding"
				f.result(n, 0, taint{aspect: sequence})
			}
		case p.calleeName(n) == "sync.Map.Range":
			f, m = p.newFlow(n), p.operands(n)[0]
			for _, callee := range p.functionsIn(p.operands(n)[1]) {
				f.repeatedBody(callee, order.Body{})
			}
		}
	}
	return f, m
}

func (p *program) isMapOrder(call node) bool {
	return order.ListsMap(p.info(call), call.Node().(*ast.CallExpr))
}

// mayHoldMap reports whether a message, which may be behind an interface, has a map.
func (p *program) mayHoldMap(message node) bool {
	messages := concreteTypes{program: p, seen: map[node]bool{}}
	messages.expression(message)
	return slices.ContainsFunc(messages.found, func(t types.Type) bool { return holdsMap(t, map[types.Type]bool{}) })
}

// holdsMap reports whether t is a map, or has one in its elements or encoded fields.
func holdsMap(t types.Type, seen map[types.Type]bool) bool {
	if seen[t] {
		return false
	}
	seen[t] = true
	switch t := t.Underlying().(type) {
	case *types.Map:
		return true
	case *types.Struct:
		return slices.ContainsFunc(slices.Collect(t.Fields()), func(field *types.Var) bool {
			isEncoded := field.Exported() || strings.HasPrefix(field.Name(), "xxx_hidden_") // protobuf's opaque API
			return isEncoded && holdsMap(field.Type(), seen)
		})
	case interface{ Elem() types.Type }:
		return holdsMap(t.Elem(), seen)
	}
	return false
}

// ranged follows a value into a loop that ranges over it.
func (f *flow) ranged(loop node, t taint) (sorted bool) {
	x := loop.Node().(*ast.RangeStmt)
	if t == (taint{aspect: content}) && effect.IsIntegral(f.info(loop).TypeOf(x.X)) {
		f.controlled(loop.Child(x.Body), "decides how often a loop runs")
	}
	if x.Key == nil {
		return false
	}
	position, item := f.rangeVariables(loop)
	if !t.isUnordered() {
		t, differs := t.part(element)
		if item == nil && t == (taint{aspect: content}) && order.MapType(f.info(loop).TypeOf(x.X)) != nil {
			item = position // the keys of a map count as its elements
		}
		return differs && item != nil && f.later(item, loop, t, x.Body.Pos())
	}
	body := order.Body{Over: x.X}
	if position != nil {
		body.Position = position
	}
	if item != nil {
		body.Key = item
	}
	f.loop(loop, body)
	return false
}

// rangeVariables returns the variables of a range loop for the index or key, and for the element.
// Either may be nil.
func (p *program) rangeVariables(loop node) (position, item *types.Var) {
	x := loop.Node().(*ast.RangeStmt)
	position = p.variable(loop.Child(x.Key))
	switch p.typeOf(loop.Child(x.X)).Underlying().(type) {
	case *types.Signature, *types.Chan:
		return nil, position
	}
	if x.Value != nil {
		item = p.variable(loop.Child(x.Value))
	}
	return position, item
}

// indexed follows a value into n, which is one of its elements.
func (f *flow) indexed(n node, t taint) (sorted bool) {
	if !t.isUnordered() {
		return f.part(n, t, element)
	}
	if position := f.variable(n.ChildAt(edge.IndexExpr_Index, -1)); position != nil {
		for loop := range n.Enclosing((*ast.ForStmt)(nil), (*ast.RangeStmt)(nil)) {
			if f.counter(loop) == position {
				f.loop(loop, order.Body{Position: position})
				return false
			}
		}
	}
	if !f.hasOneElement(first(n)) {
		f.expression(n, taint{aspect: content})
	}
	return false
}

// truncates reports whether a slice expression drops elements at the end. A bound that is counted
// up, as in list[:filled], drops only unused room, and a loop over list[from:to] makes batches.
func (p *program) truncates(slice node) bool {
	x := slice.Node().(*ast.SliceExpr)
	if x.High == nil || x.Slice3 {
		return false
	}
	_, inLoop := loopAround(slice)
	isBatch := inLoop && x.Low != nil
	isEmpty := types.ExprString(x.High) == "0"
	if isBatch || isEmpty {
		return false
	}
	bound := p.variable(slice.Child(x.High))
	return !slices.ContainsFunc(p.uses[bound], func(use node) bool { return use.ParentEdgeKind() == edge.IncDecStmt_X })
}

// hasOneElement reports whether the function that contains list compares its length with 1.
func (f *flow) hasOneElement(list node) bool {
	holder := f.enclosing(list)
	if holder == nil {
		return false
	}
	for test := range holder.syntax.Preorder((*ast.BinaryExpr)(nil)) {
		x := test.Node().(*ast.BinaryExpr)
		excludesMore := x.Op == token.EQL || x.Op == token.NEQ || x.Op == token.GTR
		if excludesMore && types.ExprString(x.X) == "len("+written(list)+")" && types.ExprString(x.Y) == "1" {
			return true
		}
	}
	return false
}

// counter returns the variable that counts the iterations of a loop, or nil.
func (p *program) counter(loop node) *types.Var {
	switch x := loop.Node().(type) {
	case *ast.ForStmt:
		if _, ok := x.Post.(*ast.IncDecStmt); ok {
			return p.variable(first(loop.Child(x.Post)))
		}
	case *ast.RangeStmt:
		_, overChannel := p.info(loop).TypeOf(x.X).Underlying().(*types.Chan)
		if x.Key != nil && !overChannel {
			return p.variable(loop.Child(x.Key))
		}
	}
	return nil
}

// loop follows the order of a loop's iterations.
func (f *flow) loop(loop node, body order.Body) {
	key := visit{at: loop}
	if f.seen[key] {
		return
	}
	f.seen[key] = true
	for _, trace := range f.loopTraces(loop, body) {
		f.trace(loop, trace)
	}
}

// loopTraces completes body from the syntax of a loop, and returns its traces.
func (p *program) loopTraces(loop node, body order.Body) []order.Seen {
	block, _ := loop.LastChild()
	body.Scope, body.Block, body.Stack = loop.Node(), block.Node().(*ast.BlockStmt), stack(loop)
	return order.Traces(p.info(loop), body)
}

// stack returns the nodes around n, from the top-level declaration inwards.
func stack(n node) []ast.Node {
	var nodes []ast.Node
	for ; n.ParentEdgeKind() != edge.File_Decls; n = n.Parent() {
		nodes = append(nodes, n.Parent().Node())
	}
	slices.Reverse(nodes)
	return nodes
}

// subjects says what carries the order, for a message.
var subjects = map[order.Kind]string{
	order.Effect:      "for each entry,",
	order.Partial:     "the choice of entries",
	order.Interrupted: "what is done before the return",
	order.List:        "the unsorted list",
	order.Fold:        "the value that it builds",
	order.Winner:      "the entry that it picks",
	order.Returned:    "the entry that it picks",
	order.Call:        "each entry in turn",
}

// trace follows one way in which an order outlives scope, which is a loop or a repeated function.
func (f *flow) trace(scope node, trace order.Seen) {
	if f.matchesOne(scope, trace.Match) {
		return
	}
	subject := f.subject // later loops only pass on what the first one has made
	if subject == "" || subject == subjects[order.Call] {
		subject = subjects[trace.Kind]
	}
	f.about(subject, func() { f.traceKind(scope, trace) })
}

func (f *flow) traceKind(scope node, trace order.Seen) {
	if trace.Kind == order.Effect {
		if f.inRoot {
			at, _ := scope.FindByPos(trace.Pos, trace.Pos+1)
			f.arrive(at, trace.What)
		}
		return
	}
	n, end := find(scope, trace.Expr), scope.Node().End()
	switch trace.Kind {
	case order.List:
		f.store(n, taint{aspect: sequence}, end)
	case order.Fold:
		f.fold(n, end)
	case order.Winner:
		f.store(n, taint{aspect: content}, end)
	case order.Returned:
		f.expression(n, taint{aspect: content})
	case order.Interrupted:
		// What a function has made for itself is given up when it returns.
		base, _ := f.base(n, taint{})
		v := f.variable(base)
		if f.inRoot && v != nil && !f.owns(v) {
			f.arrive(n, "is left in "+written(n))
		}
	case order.Partial:
		// Outside of a root, it is usually meant that any entries will do, as in a cache's eviction.
		if _, isList := f.typeOf(n).Underlying().(*types.Slice); isList || f.inRoot {
			f.store(n, taint{aspect: content}, end)
		}
	case order.Call:
		f.repeated(n, trace.Roles)
	}
}

// fold follows a value that is computed from all entries. Types of their own, such as amounts of
// money and sets, are taken to add up alike in every order.
func (f *flow) fold(target node, after token.Pos) {
	switch t := types.Unalias(f.typeOf(target)).(type) {
	case *types.Slice:
		f.store(target, f.derived(target, taint{aspect: sequence}), after)
	default:
		basic, ok := t.Underlying().(*types.Basic)
		// Outside of a root, the last digit of a sum does not matter.
		if ok && (f.inRoot || basic.Info()&types.IsFloat == 0) {
			f.store(target, taint{aspect: content}, after)
		}
	}
}

// repeated follows the order into a call that is made once for each entry.
func (f *flow) repeated(call node, roles []order.Role) {
	passesEntry := slices.ContainsFunc(roles, func(r order.Role) bool { return r != order.Shared })
	if f.isTelemetry(call) || !passesEntry && !f.runsEntry(call) {
		return
	}
	if iterator := f.enclosing(call); iterator != nil && f.yields(iterator, call) {
		f.iterator(iterator)
	}
	if f.inRoot && f.isCommand(call) {
		f.arrive(call, "leads to a call of "+written(first(call)))
	}
	for _, callee := range f.callees(call) {
		if callee.body == nil {
			f.repeatedExternal(call, callee.object, roles)
			continue
		}
		parameters := f.parameters(callee, call)
		body := order.Body{Roles: map[types.Object]order.Role{}}
		for i, role := range roles[:min(len(roles), len(parameters))] {
			body.Roles[parameters[i]] = role
			if role == order.Key {
				body.Key = parameters[i]
			}
		}
		f.enter(call, callee, func() { f.repeatedBody(callee, body) })
	}
}

// runsEntry reports whether a call in a root is one of a function value, or lies below one. That
// value may be the entry itself.
func (f *flow) runsEntry(call node) bool {
	callsValue := func(call node) bool { return f.holder(first(call)) != nil }
	below := slices.ContainsFunc(f.frames, func(outer frame) bool { return callsValue(outer.call) })
	return f.inRoot && (callsValue(call) || below)
}

// yields reports whether fn is an iterator, and call is a call of its yield function.
func (p *program) yields(fn *function, call node) bool {
	parameters := fn.signature.Params()
	if parameters.Len() != 1 || fn.signature.Results().Len() > 0 {
		return false
	}
	return p.callee(call) == parameters.At(0) && isBoolean(p.typeOf(call))
}

// iterator follows a function that yields values in the order, as if it were a list of them.
func (f *flow) iterator(fn *function) {
	values := f.asValue[fn.object]
	if fn.object == nil {
		values = []node{fn.syntax}
	}
	for _, value := range values {
		f.about("the unsorted sequence", func() { f.expression(value, taint{aspect: sequence}) })
	}
}

// repeatedBody follows the order through a function that is called once for each entry. It
// completes body from the function's syntax.
func (f *flow) repeatedBody(callee *function, body order.Body) {
	const deepest = 4 // calls below the loop
	key := visit{at: callee.syntax}
	if callee.body == nil || f.seen[key] || len(f.frames) > deepest {
		return
	}
	f.seen[key] = true
	body.Scope, body.Block, body.Stack = callee.syntax.Node(), callee.body, stack(callee.syntax)
	body.Form = order.Callee
	for _, trace := range order.Traces(f.info(callee.syntax), body) {
		// A function that remembers its last argument, or notifies somebody, usually means no order.
		if trace.Kind == order.List || trace.Kind == order.Fold || trace.Kind == order.Call {
			f.trace(callee.syntax, trace)
		}
	}
}

func (f *flow) repeatedExternal(call node, fn *types.Func, roles []order.Role) {
	operands := f.operands(call)
	destination, writes := writtenOperand(fn, len(roles))
	switch {
	case f.inRoot && f.own[fn.Pkg()] && !hasValue(fn):
		// The module leaves this interface for others to implement.
		f.arrive(call, "is passed to "+effect.Name(fn))
	case writes && roles[destination] == order.Shared:
		f.write(call, operands[destination])
	}
}

// isCommand reports whether a framework records a call in its order, as it does an activity of a
// workflow or an access to a chain's store.
func (f *flow) isCommand(call node) bool {
	operands := f.operands(call)
	if f.hasReceiver(call) && f.isOrdered(f.typeOf(operands[0])) {
		// A context's own methods only describe it, and so do those without arguments.
		return f.contextOf(f.typeOf(operands[0])) == nil && len(operands) > 1
	}
	callees := f.callees(call)
	isFollowed := !f.isDynamic(call) && len(callees) > 0 && callees[0].body != nil
	if isFollowed || f.contextOf(f.typeOf(call)) != nil {
		return false
	}
	// A framework that can unwrap its context hides it in a standard one.
	framework := f.enclosing(f.origin).root.framework
	return slices.ContainsFunc(operands, func(operand node) bool {
		return f.isOrdered(f.typeOf(operand)) || framework.unwrap != "" && isStandardContext(f.typeOf(operand))
	})
}
