package order

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
)

// count notes n++ and n += e on an outer integer: harmless, unless the loop reads n.
func (b *loopBody) count(x ast.Expr) {
	var obj types.Object
	switch x := ast.Unparen(x).(type) {
	case *ast.Ident:
		obj = b.info.Uses[x]
	case *ast.SelectorExpr:
		obj = b.info.Uses[x.Sel]
	}
	if obj != nil && b.outer(x) && !slices.Contains(b.counters, obj) {
		b.counters = append(b.counters, obj)
	}
}

// numbering reports counters whose value goes somewhere: the entries are numbered
// in the order in which they come. So does the length of what the loop fills.
func (b *loopBody) numbering() {
	info := b.info
	done := len(b.seen)
	ast.Inspect(b.body, func(n ast.Node) bool {
		as, ok := n.(*ast.AssignStmt)
		if !ok || len(b.seen) > done {
			return true
		}
		if as.Tok != token.ASSIGN || len(as.Lhs) != len(as.Rhs) {
			return true
		}
		for i, l := range as.Lhs {
			if !b.dep(l) && !b.perEntry(l) {
				continue
			}
			for _, obj := range b.counters {
				if ix, ok := l.(*ast.IndexExpr); ok && b.mentions(ix.Index, obj) {
					continue // filling a slice, judged as an append
				}
				if effect.Root(info, l) != obj && b.mentions(as.Rhs[i], obj) {
					b.carry(Fold, l, "it numbers the entries with "+obj.Name())
					return false
				}
			}
			if call, ok := ast.Unparen(as.Rhs[i]).(*ast.CallExpr); ok && isLenCall(info, call) && b.grows(call.Args[0], l) {
				b.carry(Fold, l, "it numbers the entries with "+types.ExprString(call))
				return false
			}
		}
		return true
	})
}

// grows reports whether the loop adds an entry to x each time: by l, which is assigned to, or by append.
func (b *loopBody) grows(x, l ast.Expr) bool {
	name := types.ExprString(x)
	ix, ok := l.(*ast.IndexExpr)
	return ok && types.ExprString(ix.X) == name || slices.ContainsFunc(b.appends, func(t target) bool { return types.ExprString(t.expr) == name })
}

func (b *loopBody) assign(s *ast.AssignStmt, p place) {
	for _, r := range s.Rhs {
		b.expr(r, p)
	}
	if s.Tok == token.DEFINE {
		b.define(s)
		return
	}
	for i, l := range s.Lhs {
		r := s.Rhs[0]
		if len(s.Rhs) == len(s.Lhs) {
			r = s.Rhs[i]
		}
		b.assignOne(s, l, r, p)
	}
}

// define notes loop variables that stand for outer memory: q := s.queue
func (b *loopBody) define(s *ast.AssignStmt) {
	if len(s.Lhs) != len(s.Rhs) {
		return
	}
	for i, l := range s.Lhs {
		id, ok := l.(*ast.Ident)
		if !ok || b.dep(s.Rhs[i]) {
			continue
		}
		switch ast.Unparen(s.Rhs[i]).(type) {
		case *ast.SelectorExpr, *ast.UnaryExpr, *ast.Ident:
			if obj := b.info.Defs[id]; obj != nil && b.outer(s.Rhs[i]) && isRef(obj.Type()) {
				b.aliases[obj] = true
			}
		}
	}
}

func isRef(t types.Type) bool {
	switch t.Underlying().(type) {
	case *types.Pointer, *types.Map, *types.Chan, *types.Interface:
		return true
	}
	return false
}

func (b *loopBody) assignOne(s *ast.AssignStmt, l, r ast.Expr, p place) {
	info := b.info
	if id, ok := l.(*ast.Ident); ok && id.Name == "_" {
		return
	}
	root := effect.Root(info, l)
	if root == nil || b.inside(root) && !b.aliases[root] {
		return // the entry's own
	}
	name := types.ExprString(l)
	keyed := b.keyed(l)
	if s.Tok != token.ASSIGN { // an operator
		switch {
		case keyed:
			if b.tracing() {
				b.partial = append(b.partial, write{l, p.block})
			}
		case s.Tok == token.QUO_ASSIGN || s.Tok == token.REM_ASSIGN || s.Tok == token.SHL_ASSIGN || s.Tok == token.SHR_ASSIGN:
			b.carryIf(b.dep(r), Fold, l, "it divides or shifts "+name)
		case isString(info.TypeOf(l)):
			b.carryIf(b.dep(r), Fold, l, "it concatenates strings in "+name)
		case !effect.IsIntegral(info.TypeOf(l)):
			b.carryIf(b.dep(r) && isFloat(info.TypeOf(l)), Fold, l, "it adds up floats in "+name+", whose rounding depends on the order")
		default:
			b.count(l)
			if b.dep(r) {
				b.partial = append(b.partial, write{l, p.block})
			}
		}
		return
	}
	if call, ok := ast.Unparen(r).(*ast.CallExpr); ok && effect.IsBuiltin(info, call, "append") {
		if len(call.Args) > 0 && types.ExprString(call.Args[0]) == name {
			dep := false
			for _, a := range call.Args[1:] {
				dep = dep || b.dep(a)
			}
			if dep && !keyed {
				b.carryIf(b.limited(name, p), Winner, l, "it takes whichever entries come first into "+name)
				b.appends = append(b.appends, target{l, l.Pos()})
			}
			if dep {
				b.partial = append(b.partial, write{l, p.block})
			}
			return
		}
	}
	if ix, ok := ast.Unparen(l).(*ast.IndexExpr); ok {
		if types.ExprString(ix.X) == types.ExprString(b.m) {
			b.mutates = true
		}
		if b.mentions(ix.Index, b.position) {
			b.appends = append(b.appends, target{expr: ix.X, pos: l.Pos()})
			return
		}
		if b.dep(ix.Index) {
			b.partial = append(b.partial, write{l, p.block})
			if b.tracing() && MapType(info.TypeOf(ix.X)) != nil {
				b.overwrites(ix, r, p)
			}
			return // a slot of its own, or one that somebody chose to be unique
		}
		if obj := effect.Root(info, ix.Index); obj != nil && b.isCounter(obj) {
			if b.dep(r) {
				b.appends = append(b.appends, target{ix.X, l.Pos()})
			}
			return
		}
	}
	if _, ok := l.(*ast.Ident); ok && b.dep(r) && !containsString(r, name) && !b.guardedByFirst(l, p) && b.scratch(root) {
		b.taken[root] = true
		return
	}
	if b.perEntry(l) || !b.dep(r) {
		if b.dep(r) {
			b.partial = append(b.partial, write{l, p.block})
		}
		return
	}
	if b.commutes(l, r) || b.extreme(l, r, p) {
		b.partial = append(b.partial, write{l, p.block})
		return
	}
	if containsString(r, name) {
		b.carry(Fold, l, "it folds the entries into "+name)
		return
	}
	what := "the last entry decides " + name
	if b.guardedByFirst(l, p) || b.exitsIn(p.block) {
		what = "the first entry that comes decides " + name
	}
	b.seen = append(b.seen, Seen{Pos: l.Pos(), What: what, Kind: Winner, Expr: l, Match: b.searchedBy(p.conds)})
}

// limited reports whether a condition sets a limit to the length of what the loop fills: if len(keys) < n
func (b *loopBody) limited(name string, p place) bool {
	isLen := func(x ast.Expr) bool {
		call, ok := ast.Unparen(x).(*ast.CallExpr)
		return ok && isLenCall(b.info, call) && types.ExprString(call.Args[0]) == name
	}
	isLimit := func(x ast.Expr) bool {
		v := b.info.Types[x].Value
		return v == nil && !b.dep(x) || v != nil && constant.Sign(v) > 0
	}
	found := false
	for _, c := range p.conds {
		ast.Inspect(c, func(n ast.Node) bool {
			if e, ok := n.(*ast.BinaryExpr); ok && (e.Op == token.LSS || e.Op == token.GEQ) { // the latter before a continue
				found = found || isLen(e.X) && isLimit(e.Y)
			}
			return !found
		})
	}
	return found
}

// isCounter reports whether the body counts with obj, also further down.
func (b *loopBody) isCounter(obj types.Object) bool {
	if b.inside(obj) {
		return false
	}
	found := false
	ast.Inspect(b.body, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.IncDecStmt:
			found = found || effect.Root(b.info, n.X) == obj
		case *ast.AssignStmt:
			found = found || n.Tok == token.ADD_ASSIGN && effect.Root(b.info, n.Lhs[0]) == obj
		}
		return !found
	})
	return found
}

// keyed reports whether l goes through an index with the range key in it, so that
// each entry has a slot of its own.
func (b *loopBody) keyed(l ast.Expr) bool {
	for ; l != nil; l = effect.Operand(l) {
		if e, ok := l.(*ast.IndexExpr); ok && b.key != nil && b.mentions(e.Index, b.key) {
			return true
		}
	}
	return false
}

// commutes reports whether l = r folds in a way that does not depend on the order:
// n = n + v, ok = ok && f(v), t = max(t, v).
func (b *loopBody) commutes(l, r ast.Expr) bool {
	info := b.info
	name := types.ExprString(l)
	switch e := ast.Unparen(r).(type) {
	case *ast.BinaryExpr:
		x, y := types.ExprString(e.X) == name, types.ExprString(e.Y) == name
		if x == y {
			// a || b || l and the like
			return (e.Op == token.LOR || e.Op == token.LAND) && containsString(e, name)
		}
		switch e.Op {
		case token.LOR, token.LAND:
			return true
		case token.ADD, token.MUL, token.OR, token.XOR, token.AND:
			return effect.IsIntegral(info.TypeOf(l))
		case token.SUB, token.AND_NOT:
			return x && effect.IsIntegral(info.TypeOf(l))
		}
	case *ast.CallExpr:
		callee := typeutil.Callee(info, e)
		if callee == nil || !containsString(e, name) {
			return false
		}
		n := strings.ToLower(callee.Name())
		for _, w := range []string{"max", "min", "union", "merge", "intersect", "latest", "earliest", "gcd", "lcm"} {
			if strings.Contains(n, w) {
				return true
			}
		}
		// d = d.Add(v) on durations, counts, sets
		return false
	}
	return false
}

// extreme reports whether an assignment keeps the least or greatest: a condition
// compares what is assigned with what is kept, or the key breaks ties.
func (b *loopBody) extreme(l, r ast.Expr, p place) bool {
	ls, rs := types.ExprString(l), types.ExprString(r)
	for _, c := range p.conds {
		found := false
		ast.Inspect(c, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.BinaryExpr:
				switch n.Op {
				case token.LSS, token.GTR, token.LEQ, token.GEQ:
					x, y := types.ExprString(n.X), types.ExprString(n.Y)
					if x == ls && y == rs || x == rs && y == ls {
						found = true
					}
					if b.key != nil && (b.isKeyIdent(n.X) && !b.dep(n.Y) || b.isKeyIdent(n.Y) && !b.dep(n.X)) {
						found = true // ties go to the least key
					}
					// int64(v) > max, len(v) > n: the conversion or call assigned as well
					if x == "len("+rs+")" && y == "len("+ls+")" {
						return true
					}
				}
			case *ast.CallExpr: // v.After(latest), bytes.Compare(v, best) < 0
				if isComparison(b.info, n) {
					var args []string
					if sel, ok := n.Fun.(*ast.SelectorExpr); ok {
						args = append(args, types.ExprString(sel.X))
					}
					for _, a := range n.Args {
						args = append(args, strings.TrimPrefix(types.ExprString(a), "&"))
					}
					hasL, hasR := false, false
					for _, a := range args {
						hasL, hasR = hasL || a == ls, hasR || a == rs
					}
					found = found || hasL && hasR
				}
			}
			return !found
		})
		if found {
			return true
		}
	}
	return false
}

func (b *loopBody) isKeyIdent(x ast.Expr) bool {
	id, ok := ast.Unparen(x).(*ast.Ident)
	return ok && b.info.Uses[id] == b.key
}

func isComparison(info *types.Info, call *ast.CallExpr) bool {
	callee := typeutil.Callee(info, call)
	if callee == nil {
		return false
	}
	n := strings.ToLower(callee.Name())
	for _, w := range []string{"after", "before", "compare", "cmp", "less", "greater", "newer", "older", "higher", "lower"} {
		if strings.Contains(n, w) {
			return true
		}
	}
	return false
}

// guardedByFirst reports whether the assignment is made once: if err == nil { err = e }
func (b *loopBody) guardedByFirst(l ast.Expr, p place) bool {
	ls := types.ExprString(l)
	for _, c := range p.conds {
		if e, ok := ast.Unparen(c).(*ast.BinaryExpr); ok && e.Op == token.EQL && types.ExprString(e.X) == ls {
			return true
		}
	}
	return false
}

func (b *loopBody) exitsIn(block ast.Node) bool {
	if bs, ok := block.(*ast.BlockStmt); ok {
		return leaves(bs)
	}
	return false
}

// scratch reports whether an outer variable serves one iteration at a time: nothing
// reads what the loop has left in it, because the first mention after the loop, and
// after the start of each loop around it, sets it anew.
func (b *loopBody) scratch(obj types.Object) bool {
	v, ok := obj.(*types.Var)
	if !ok || v.Pkg() == nil || v.Parent() == v.Pkg().Scope() || b.isResult(v) || b.readBefore(b.node, v) {
		return false
	}
	for _, n := range b.stack {
		switch n := n.(type) {
		case *ast.FuncLit:
			if n.Pos() > v.Pos() {
				return false
			}
		case *ast.ForStmt, *ast.RangeStmt:
			if n.Pos() > v.Pos() && b.readBefore(n, v) {
				return false
			}
		}
	}
	first, write := b.firstMention(b.fn.Node, b.after, v)
	return !first.IsValid() || write
}

// readBefore reports whether an iteration of a loop reads v before it sets it.
func (b *loopBody) readBefore(loop ast.Node, v types.Object) bool {
	first, write := b.firstMention(loop, loop.Pos(), v)
	return first.IsValid() && !write
}

// firstMention finds where n first names v, from a position on, and whether that sets v. The
// right side of an assignment comes before its left one. Other branches than the one in
// which the position is do not come after it.
func (b *loopBody) firstMention(n ast.Node, from token.Pos, v types.Object) (at token.Pos, write bool) {
	info := b.info
	other := map[ast.Node]bool{}
	ast.Inspect(n, func(n ast.Node) bool {
		if n == nil || at.IsValid() || n.End() <= from || other[n] {
			return false
		}
		switch n := n.(type) {
		case *ast.IfStmt:
			if n.Else != nil && n.Body.Pos() < from && from <= n.Body.End() {
				other[n.Else] = true
			}
		case *ast.SwitchStmt:
			otherCases(n.Body, from, other)
		case *ast.TypeSwitchStmt:
			otherCases(n.Body, from, other)
		case *ast.SelectStmt:
			otherCases(n.Body, from, other)
		case *ast.AssignStmt:
			if n.Pos() < from || n.Tok != token.ASSIGN && n.Tok != token.DEFINE {
				return true
			}
			for _, r := range n.Rhs {
				if b.mentions(r, v) {
					at = r.Pos()
					return false
				}
			}
			for _, l := range n.Lhs {
				if id, ok := l.(*ast.Ident); ok && info.Uses[id] == v {
					at, write = id.Pos(), true
					return false
				}
			}
		case *ast.Ident:
			if n.Pos() >= from && info.Uses[n] == v {
				at = n.Pos()
			}
		}
		return true
	})
	return at, write
}

// otherCases adds the cases that come after the one that a position is in.
func otherCases(cases *ast.BlockStmt, from token.Pos, other map[ast.Node]bool) {
	for i, c := range cases.List {
		if i == 0 || c.Pos() < from || cases.List[0].Pos() >= from {
			continue
		}
		before, _ := cases.List[i-1].(*ast.CaseClause)
		if before != nil && len(before.Body) > 0 {
			if last, ok := before.Body[len(before.Body)-1].(*ast.BranchStmt); ok && last.Tok == token.FALLTHROUGH && !other[before] {
				continue
			}
		}
		other[c] = true
	}
}

func (b *loopBody) isResult(v *types.Var) bool {
	for _, n := range append([]ast.Node{b.fn.Node}, b.stack...) {
		var ft *ast.FuncType
		switch n := n.(type) {
		case *ast.FuncDecl:
			ft = n.Type
		case *ast.FuncLit:
			ft = n.Type
		}
		if ft == nil || ft.Results == nil {
			continue
		}
		for _, f := range ft.Results.List {
			for _, id := range f.Names {
				if b.info.Defs[id] == v {
					return true
				}
			}
		}
	}
	return false
}

func isString(t types.Type) bool {
	bt, ok := t.Underlying().(*types.Basic)
	return ok && bt.Info()&types.IsString != 0
}

func isFloat(t types.Type) bool {
	bt, ok := t.Underlying().(*types.Basic)
	return ok && bt.Info()&(types.IsFloat|types.IsComplex) != 0
}

func containsString(x ast.Node, s string) bool {
	found := false
	ast.Inspect(x, func(n ast.Node) bool {
		if e, ok := n.(ast.Expr); ok && types.ExprString(e) == s {
			found = true
		}
		return !found
	})
	return found
}
