package module

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/base/text"
)

// A flow follows one source forwards, until its value reaches data.
//
// Most methods report whether the value was sorted in place. That cures the variable that it came
// from, for all later statements.
type flow struct {
	*program
	origin node
	inRoot bool
	keys   mapKeys // of the map whose order is followed

	frames []frame // the calls that the value has entered as an argument
	seen   map[visit]bool

	subject string // what is followed, for a message
	sink    *sink  // the first use as data
	kept    *sink  // the first store in a root's state
	logged  bool   // the value has reached telemetry or a deadline
	tie     node   // a sort on the way that leaves ties, if valid
	exits   []exit // the calls at which the value leaves its package
	goal    goal
}

// A goal says where a flow ends.
type goal int

const (
	toData          goal = iota
	toDataOrPackage      // also where the value is returned to another package, noted in exits
	toRoots              // only where a root returns the value, noted in exits
	toCommands           // like toData, but a branch counts only if it decides on a workflow's commands
)

type frame struct {
	call   node
	callee *function
}

type visit struct {
	at, call node
	taint    taint
	result   int // the index of a call's result, from 1
}

// A sink is a use of a value as data.
type sink struct {
	at   node
	what string // completes a sentence about the flow's subject
}

// An exit is a return from a function to a call in another package, or from a root.
type exit struct {
	from *function
	call node // not valid for a root
}

func (p *program) newFlow(origin node) *flow {
	f := p.enclosing(origin)
	return &flow{program: p, origin: origin, inRoot: f != nil && f.root != nil, seen: map[visit]bool{}}
}

// arrive notes that the value is used as data.
func (f *flow) arrive(at node, what string) {
	if f.sink == nil && f.goal != toRoots {
		f.sink = &sink{at: at, what: what}
	}
}

// use returns the use of the value as data, or nil. State that a root keeps only for itself counts,
// unless it is kept for a log.
func (f *flow) use() *sink {
	if f.sink == nil && !f.logged {
		return f.kept
	}
	return f.sink
}

func (f *flow) visit(n node, t taint) visit {
	key := visit{at: n, taint: t}
	if len(f.frames) > 0 {
		key.call = f.frames[len(f.frames)-1].call
	}
	return key
}

// through runs follow, which follows a value that is put into a field. If that reaches data, the
// message names the field, since the way from there is often long and of no interest.
func (f *flow) through(at node, field string, follow func()) {
	if f.sink != nil {
		return
	}
	follow()
	if f.sink != nil {
		f.sink = &sink{at: at, what: "is stored in " + field}
	}
}

// about runs follow, and keeps the new subject only if that reaches data.
func (f *flow) about(subject string, follow func()) {
	if f.sink != nil {
		return
	}
	outer := f.subject
	f.subject = subject
	follow()
	if f.sink == nil {
		f.subject = outer
	}
}

// expression follows the value of n.
func (f *flow) expression(n node, t taint) (sorted bool) {
	key := f.visit(n, t)
	sorted, seen := f.seen[key]
	if seen || f.sink != nil {
		return sorted
	}
	if isError(f.typeOf(n)) || slices.ContainsFunc(t.path[:], f.isUnchecked) {
		f.logged = true // an error's text is read by people, like a log
		return false
	}
	if t.isTooDeep() {
		f.arrive(n, "is stored in "+written(n))
		return false
	}
	f.seen[key] = false
	f.seen[key] = f.parent(n, t)
	return f.seen[key]
}

// parent follows the value of n into the expression or statement around it.
func (f *flow) parent(n node, t taint) (sorted bool) {
	parent := n.Parent()
	switch kind, i := n.ParentEdge(); kind {
	case edge.ParenExpr_X, edge.StarExpr_X, edge.TypeAssertExpr_X, edge.CallExpr_Fun:
		return f.expression(parent, t)
	case edge.SliceExpr_X:
		if !t.isUnordered() || !f.truncates(parent) {
			return f.expression(parent, t)
		}
		// No later sort brings back the other elements.
		f.about("the part "+written(parent), func() { f.expression(parent, taint{aspect: content}) })
	case edge.UnaryExpr_X:
		if parent.Node().(*ast.UnaryExpr).Op == token.ARROW {
			return f.part(parent, t, element)
		}
		return f.expression(parent, t)
	case edge.SelectorExpr_X:
		return f.selector(parent, t)
	case edge.IndexExpr_X:
		return f.indexed(parent, t)
	case edge.IndexExpr_Index:
		if isTarget(parent) {
			f.arrive(n, "is a key of "+written(first(parent)))
		}
		f.expression(parent, taint{aspect: content})
	case edge.SliceExpr_Low, edge.SliceExpr_High:
		f.expression(parent, taint{aspect: content})
	case edge.BinaryExpr_X, edge.BinaryExpr_Y:
		x := parent.Node().(*ast.BinaryExpr)
		if !f.info(n).Types[x.X].IsNil() && !f.info(n).Types[x.Y].IsNil() {
			f.expression(parent, taint{aspect: content})
		}
	case edge.CallExpr_Args:
		return f.operand(parent, slices.Index(f.operands(parent), n), t)
	case edge.CompositeLit_Elts, edge.KeyValueExpr_Key, edge.KeyValueExpr_Value:
		return f.literal(n, t)
	case edge.AssignStmt_Rhs, edge.ValueSpec_Values, edge.ReturnStmt_Results:
		f.assign(n, i, t)
	case edge.RangeStmt_X:
		return f.ranged(parent, t)
	case edge.SendStmt_Value:
		f.send(n, first(parent), t)
	case edge.IfStmt_Cond, edge.ForStmt_Cond, edge.SwitchStmt_Tag:
		f.branch(parent)
	case edge.CaseClause_List:
		f.branch(parent.Parent().Parent())
	}
	return false
}

// isTarget reports whether n, or one of its fields or elements, is changed by its statement.
func isTarget(n node) bool {
	switch n.ParentEdgeKind() {
	case edge.AssignStmt_Lhs, edge.IncDecStmt_X:
		return true
	case edge.SelectorExpr_X, edge.IndexExpr_X:
		return isTarget(n.Parent())
	}
	return false
}

// part follows n, which is a field or an element of a value with taint t.
func (f *flow) part(n node, t taint, step *types.Var) (sorted bool) {
	t, differs := t.part(step)
	return differs && f.expression(n, t)
}

func (f *flow) selector(n node, t taint) (sorted bool) {
	if field := f.variable(n); field != nil {
		return f.part(n, t, field)
	}
	if n.ParentEdgeKind() == edge.CallExpr_Fun {
		return f.operand(n.Parent(), 0, t)
	}
	return f.expression(n, taint{aspect: content})
}

func (f *flow) literal(n node, t taint) (sorted bool) {
	literal := n.Parent()
	if n.ParentEdgeKind() != edge.CompositeLit_Elts {
		literal = literal.Parent()
	}
	if name := typeName(f.typeOf(literal)); name != nil && isTelemetryPackage(name.Pkg()) {
		f.logged = true
		return false
	}
	if n.ParentEdgeKind() == edge.KeyValueExpr_Key || f.fieldOf(n) == nil {
		return f.expression(literal, t.inside(element))
	}
	field := f.fieldOf(n)
	if t.isUnordered() && isSet(field) {
		return false
	}
	f.through(n, "field "+field.Name(), func() { sorted = f.expression(literal, t.inside(field)) })
	return sorted
}

// send follows a value into a channel. What a root sends is its output, whoever receives it.
func (f *flow) send(value, channel node, t taint) {
	if v := f.variable(channel); v != nil && !f.inRoot && !isParameter(v) {
		f.shared(v, channel, t.inside(element))
	} else {
		f.arrive(value, "is sent on "+written(channel))
	}
}

// branch follows a condition into what depends on it: an if, for or switch statement.
func (f *flow) branch(statement node) {
	for body := range statement.Children() {
		switch body.ParentEdgeKind() {
		case edge.IfStmt_Body, edge.IfStmt_Else, edge.ForStmt_Body, edge.SwitchStmt_Body:
			if f.goal == toCommands {
				f.guarded(body)
			} else {
				f.controlled(body, "decides a branch")
			}
		}
	}
}

// controlled follows the effects of a statement that runs in some runs only.
func (f *flow) controlled(statement node, what string) {
	switch statement.Node().(type) {
	case *ast.BlockStmt, *ast.IfStmt, *ast.CaseClause, *ast.CommClause:
		for child := range statement.Children() {
			if _, ok := child.Node().(ast.Stmt); ok && child.ParentEdgeKind() != edge.CommClause_Comm {
				f.controlled(child, what)
			}
		}
	case *ast.AssignStmt, *ast.IncDecStmt:
		for target := range statement.Children() {
			if target.ParentEdgeKind() == edge.AssignStmt_Rhs {
				break
			}
			if isError(f.typeOf(target)) {
				f.arrive(statement, what)
			}
			f.store(target, taint{aspect: content}, statement.Node().End())
		}
	default:
		if f.onlyReports(statement, 0) {
			f.logged = true
		} else {
			f.arrive(statement, what)
		}
	}
}

// result follows the result with index i of a call.
func (f *flow) result(call node, i int, t taint) {
	key := f.visit(call, t)
	key.result = i + 1
	if f.seen[key] {
		return
	}
	f.seen[key] = true
	if _, several := f.typeOf(call).(*types.Tuple); !several {
		f.expression(call, t)
	} else if call.ParentEdgeKind() == edge.CallExpr_Args {
		f.operand(call.Parent(), len(f.operands(call.Parent()))-1+i, t)
	} else {
		f.deliver(call.Parent(), i, t)
	}
}

// assign follows n, which is the value with index i of an assignment, a declaration or a return.
func (f *flow) assign(n node, i int, t taint) {
	several, ok := f.typeOf(n).(*types.Tuple)
	if !ok {
		f.deliver(n.Parent(), i, t)
		return
	}
	for j := range several.Len() {
		if j == 0 || t == (taint{aspect: content}) {
			f.deliver(n.Parent(), j, t)
		}
	}
}

// deliver follows a value into the target with index i of a statement.
func (f *flow) deliver(statement node, i int, t taint) {
	end := statement.Node().End()
	switch statement.Node().(type) {
	case *ast.AssignStmt:
		f.store(statement.ChildAt(edge.AssignStmt_Lhs, i), t, end)
	case *ast.ValueSpec:
		f.store(statement.ChildAt(edge.ValueSpec_Names, i), t, end)
	case *ast.ReturnStmt:
		f.returned(statement, i, t)
	}
}

// returned follows the result with index i out of the function that contains n.
func (f *flow) returned(n node, i int, t taint) {
	from := f.enclosing(n)
	if isError(from.signature.Results().At(i).Type()) || describesItself(from) {
		return
	}
	if f.servesTelemetry(from) {
		f.logged = true
		return
	}
	if call, ok := f.enteredBy(from); ok {
		f.outside(func() { f.result(call, i, t) })
		return
	}
	callers := f.callersOf(from)
	switch {
	case f.goal == toRoots && from.root == from:
		f.exits = append(f.exits, exit{from: from})
	case len(callers) == 0, from.root == from && f.goal == toDataOrPackage:
		f.arrive(n, "reaches the result of "+f.name(n))
	}
	for _, call := range callers {
		// The mistake is to call a helper such as uuid.New here, and not to have one.
		if f.goal == toDataOrPackage && t.isWhole() && call.Inspector() != n.Inspector() {
			f.exits = append(f.exits, exit{from: from, call: call})
		} else {
			f.result(call, i, t)
		}
	}
}

// callersOf returns the calls of a function. Below a root, only those on its behalf count.
func (f *flow) callersOf(callee *function) []node {
	if !f.inRoot || callee.root == nil {
		return callee.callers
	}
	return slices.DeleteFunc(slices.Clone(callee.callers), func(call node) bool {
		caller := f.enclosing(call)
		return caller == nil || caller.root == nil
	})
}

// enteredBy returns the call by which the value entered callee, if it did.
func (f *flow) enteredBy(callee *function) (call node, ok bool) {
	if len(f.frames) == 0 || f.frames[len(f.frames)-1].callee != callee {
		return node{}, false
	}
	return f.frames[len(f.frames)-1].call, true
}

// enter runs follow inside a call of callee.
func (f *flow) enter(call node, callee *function, follow func()) {
	outer := f.frames
	f.frames = append(slices.Clip(outer), frame{call: call, callee: callee})
	follow()
	f.frames = outer
}

// outside runs follow in the caller of the innermost frame.
func (f *flow) outside(follow func()) {
	inner := f.frames
	f.frames = inner[:len(inner)-1]
	follow()
	f.frames = inner
}

// written returns an expression as it is written, or the start of a long one.
func written(n node) string {
	const longest = 40
	return text.Shorten(types.ExprString(n.Node().(ast.Expr)), longest)
}
