package module

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"

	"golang.org/x/tools/go/ast/edge"
)

// captured follows what a function literal assigns to the variables around it. In a replay, which
// does not call the literal, they keep their old values.
func (p *program) captured(literal node) *flow {
	f := p.newFlow(literal)
	for target := range literal.Preorder() {
		if kind := target.ParentEdgeKind(); kind != edge.AssignStmt_Lhs && kind != edge.IncDecStmt_X {
			continue
		}
		base, _ := f.base(target, taint{})
		v := p.variable(base)
		if v == nil || isGlobal(v) || contains(literal, p.declared[v]) {
			continue
		}
		// The variable may get the recorded result too, as in Get(&id).
		if !slices.ContainsFunc(p.uses[v], isAddressed) {
			f.about(written(target), func() { f.store(target, taint{aspect: content}, literal.Node().End()) })
		}
	}
	return f
}

func isAddressed(n node) bool {
	operator, ok := n.Parent().Node().(*ast.UnaryExpr)
	return ok && operator.Op == token.AND
}

// guarded follows a block that runs either in a replay or outside of one. Unlike other branches, it
// may act outside the workflow, for example to write a log of its own.
func (f *flow) guarded(block node) {
	f.commands(block, 0)
	for range block.Preorder((*ast.ReturnStmt)(nil), (*ast.BranchStmt)(nil)) {
		for rest, ok := block.Parent().NextSibling(); ok; rest, ok = rest.NextSibling() {
			f.commands(rest, 0)
		}
	}
}

// command matches the functions and methods of a workflow engine that add to the history, or wait.
var command = regexp.MustCompile(`^(Await|Create|Execute|GetVersion|Get$|MutableSideEffect|NewTimer|Receive|RequestCancel|ScheduleTimer|Select$|Send|SideEffect|Signal|Sleep|Upsert)`)

// commands notes a command below n, or in the functions that it calls, as a use of the value.
func (f *flow) commands(n node, depth int) {
	const deepest = 4 // calls between the branch and the command
	for call := range n.Preorder((*ast.CallExpr)(nil)) {
		for _, callee := range f.callees(call) {
			switch {
			case callee.body != nil && depth < deepest:
				f.commands(callee.syntax, depth+1)
			case callee.body == nil && f.frameworkOf(callee.object.Pkg()).replays && command.MatchString(callee.object.Name()):
				f.arrive(call, "decides on a call of "+written(first(call)))
			}
		}
	}
}
