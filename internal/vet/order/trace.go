package order

import (
	"go/ast"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
)

// A Kind says how the order of a loop's iterations outlives the loop.
type Kind int

const (
	Effect      Kind = iota // a send or a new goroutine
	Partial                 // Expr is changed for those entries that come before a break or a limit
	Interrupted             // the same, before a return
	List                    // Expr is a slice that gets its elements in that order
	Fold                    // Expr is computed from the entries in that order
	Winner                  // Expr is assigned from one of the entries
	Returned                // Expr is returned from one of the entries
	Call                    // Expr is a call that the loop repeats
)

// A Role says how an operand of a repeated call relates to the iterations.
type Role int

const (
	Shared Role = iota // the same in all iterations
	Entry              // depends on the iteration
	Key                // different in every iteration
)

// A Body is code that runs many times, in an order that differs from run to run.
type Body struct {
	Scope ast.Node // variables that are declared in it belong to one iteration
	Block *ast.BlockStmt
	Stack []ast.Node // the nodes around Scope, from the top-level declaration inwards

	Over     ast.Expr              // what a loop ranges over, or nil
	Position types.Object          // the variable that counts the iterations, or nil
	Key      types.Object          // a variable that differs in every iteration, or nil
	Roles    map[types.Object]Role // of a callee's parameters

	Form Form
}

// A Form says what makes a [Body] run many times.
type Form int

const (
	LoopBody  Form = iota
	Callee         // a function that a loop calls; a return does not end the loop
	Goroutine      // a function that runs beside others, so that all it does depends on the order
)

// Traces lists the ways in which the order can outlive a body. Unlike [Analyzer], it judges neither
// calls nor what becomes of a list, which the caller follows through the module.
func Traces(info *types.Info, body Body) []Seen {
	outermost := body.Scope
	if len(body.Stack) > 0 {
		outermost = body.Stack[0]
	}
	b := &loopBody{
		finder:   &finder{info: info, fn: &effect.Func{Node: outermost}},
		node:     body.Scope,
		body:     body.Block,
		m:        body.Over,
		after:    body.Scope.End(),
		stack:    body.Stack,
		lits:     localFuncs(info, outermost),
		form:     body.Form,
		position: body.Position,
		key:      body.Key,
		roles:    body.Roles,
	}
	if b.m != nil && single(info, b, b.stack) {
		return nil
	}
	b.run()
	b.rationed()
	return b.seen
}

// tracing reports whether the body is walked for [Traces], which has no summaries of functions.
func (b *loopBody) tracing() bool { return b.fx == nil }

// carry notes that the value of x depends on the order.
func (b *loopBody) carry(kind Kind, x ast.Expr, what string) {
	b.seen = append(b.seen, Seen{Pos: x.Pos(), What: what, Kind: kind, Expr: x})
}

func (b *loopBody) carryIf(cond bool, kind Kind, x ast.Expr, what string) {
	if cond {
		b.carry(kind, x, what)
	}
}

// repeats notes a call, with the roles of its operands.
func (b *loopBody) repeats(call *ast.CallExpr) {
	seen := Seen{Pos: call.Pos(), Kind: Call, Expr: call}
	for _, x := range Operands(b.info, call) {
		role := Entry
		switch {
		case b.key != nil && b.isKeyIdent(x):
			role = Key
		case b.outer(x), !b.dep(x):
			role = Shared
		}
		seen.Roles = append(seen.Roles, role)
	}
	b.seen = append(b.seen, seen)
}

// Operands returns the arguments of a call, after the receiver if it calls a method.
func Operands(info *types.Info, call *ast.CallExpr) []ast.Expr {
	if sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr); ok {
		if s := info.Selections[sel]; s != nil && s.Kind() == types.MethodVal {
			return append([]ast.Expr{sel.X}, call.Args...)
		}
	}
	return call.Args
}

// rationed notes the changes that depend on a running total, as in if amount <= budget. Which
// entries get a share depends on which came before.
func (b *loopBody) rationed() {
	for n := range ast.Preorder(b.body) {
		end := b.influenceOfTotal(n)
		for _, change := range b.partial {
			influenced := n.Pos() < change.expr.Pos() && change.expr.Pos() < end
			b.carryIf(influenced, Partial, change.expr, "a running total decides which entries count")
		}
	}
}

// influenceOfTotal returns the end of the code that depends on n, if n reads a running total.
func (b *loopBody) influenceOfTotal(n ast.Node) token.Pos {
	readsTotal := func(x ast.Expr) bool {
		return slices.ContainsFunc(b.counters, func(total types.Object) bool { return b.mentions(x, total) })
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		name, isName := n.Lhs[0].(*ast.Ident)
		if isName && b.inside(b.info.ObjectOf(name)) && slices.ContainsFunc(n.Rhs, readsTotal) {
			return b.body.End()
		}
	case *ast.IfStmt:
		switch {
		case !readsTotal(n.Cond):
		case continues(n.Body):
			return b.body.End()
		case !leaves(n.Body): // which is judged as an exit
			return n.End()
		}
	}
	return token.NoPos
}

func continues(block *ast.BlockStmt) bool {
	if len(block.List) == 0 {
		return false
	}
	last, ok := block.List[len(block.List)-1].(*ast.BranchStmt)
	return ok && last.Tok == token.CONTINUE
}

// afterFailure reports whether the innermost condition is err != nil. What a failed operation
// leaves behind is usually rolled back, or ends the process.
func (b *loopBody) afterFailure(conds []ast.Expr) bool {
	if len(conds) == 0 {
		return false
	}
	test, ok := conds[len(conds)-1].(*ast.BinaryExpr)
	return ok && test.Op == token.NEQ && types.Identical(b.info.TypeOf(test.X), types.Universe.Lookup("error").Type())
}

// searchedBy returns the parts of the entry that the conditions compare for equality with a variable
// from outside the loop, such as v.ID in v.ID == id.
func (b *loopBody) searchedBy(conds []ast.Expr) (parts []ast.Expr) {
	fromOutside := func(x ast.Expr) bool {
		value := b.info.Types[x]
		return !b.dep(x) && value.Value == nil && !value.IsNil()
	}
	if b.takesLongestPrefix(conds) {
		return conds
	}
	searches := func(x, y ast.Expr) bool { return b.dep(x) && fromOutside(y) }
	for _, cond := range conds {
		for n := range ast.Preorder(cond) {
			switch n := n.(type) {
			case *ast.BinaryExpr:
				isEquality := n.Op == token.EQL || n.Op == token.NEQ
				if isEquality && searches(n.X, n.Y) {
					parts = append(parts, n.X)
				} else if isEquality && searches(n.Y, n.X) {
					parts = append(parts, n.Y)
				}
			case *ast.CallExpr:
				x := Operands(b.info, n)
				if len(x) == 2 && testsEquality(b.info, n) && (searches(x[0], x[1]) || searches(x[1], x[0])) {
					parts = append(parts, n) // the function decides what is equal
				}
			}
		}
	}
	return parts
}

// overwrites notes that slot = value keeps the last of the entries that have equal indexes.
func (b *loopBody) overwrites(slot *ast.IndexExpr, value ast.Expr, p place) {
	// A loop that also looks into the table merges such entries, or rejects them.
	for n := range ast.Preorder(b.body) {
		other, ok := n.(*ast.IndexExpr)
		if ok && other != slot && types.ExprString(other.X) == types.ExprString(slot.X) {
			return
		}
	}
	match := append(b.searchedBy(p.conds), slot.Index)
	ownSlot := b.perEntry(slot.X) || b.isKeyIdent(slot.Index)
	if !ownSlot && !b.followsFrom(value, match) {
		b.seen = append(b.seen, Seen{Pos: slot.Pos(), Kind: Winner, Expr: slot, Match: match})
	}
}

// followsFrom reports whether x is the same for all entries that are equal in the parts.
func (b *loopBody) followsFrom(x ast.Expr, parts []ast.Expr) bool {
	follows := true
	ast.Inspect(x, func(n ast.Node) bool {
		e, ok := n.(ast.Expr)
		if ok && slices.ContainsFunc(parts, func(part ast.Expr) bool { return types.ExprString(part) == types.ExprString(e) }) {
			return false
		}
		if name, ok := n.(*ast.Ident); ok && b.dep(name) {
			follows = false
		}
		return follows
	})
	return follows
}

// takesLongestPrefix reports whether the conditions ask for a key that is a prefix or a suffix of
// something, and look at its length. No two such keys are equally long.
func (b *loopBody) takesLongestPrefix(conds []ast.Expr) bool {
	matches, measures := false, false
	for _, cond := range conds {
		for n := range ast.Preorder(cond) {
			call, ok := n.(*ast.CallExpr)
			if !ok || len(call.Args) == 0 || !b.mentions(call.Args[len(call.Args)-1], b.key) {
				continue
			}
			name := types.ExprString(call.Fun)
			matches = matches || name == "strings.HasPrefix" || name == "strings.HasSuffix"
			measures = measures || name == "len"
		}
	}
	return matches && measures
}

// testsEquality reports whether a call is one like bytes.Equal(a, b) or a.Equals(b).
func testsEquality(info *types.Info, call *ast.CallExpr) bool {
	callee := typeutil.Callee(info, call)
	return callee != nil && strings.Contains(callee.Name(), "Equal")
}
