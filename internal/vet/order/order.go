// Package order finds the loops over maps whose order of iteration can be seen
// outside of them, and by which calls a function comes to them. It reports nothing: mapiter and
// escape do.
package order

import (
	"go/ast"
	"go/token"
	"go/types"
	"reflect"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/dstkit/dst/internal/vet/effect"
)

// A Loop goes over the entries of a map, and its order can be seen.
type Loop struct {
	Node        ast.Node // a *ast.RangeStmt, *ast.ForStmt (reflect), or *ast.CallExpr
	HeadEnd     token.Pos
	Name        string // the map, as written
	Func        *effect.Func
	PointerKeys bool   // keys are pointers or hold some: the order depends on addresses
	Mutates     bool   // the body inserts into the map or deletes from it
	Seen        []Seen // at least one
}

// Seen is one way in which the order comes out.
type Seen struct {
	Pos   token.Pos
	What  string
	Chain string // of the function called, if one is to blame

	Kind  Kind
	Expr  ast.Expr // nil for an Effect
	Roles []Role   // of a Call's operands

	// Match holds the parts of an entry by which the loop searches for it or stores it. If there are
	// any, the order matters only among entries that are equal in all of them.
	Match []ast.Expr
}

// A Result is what the passes build upon.
type Result struct {
	*effect.Info
	Loops []*Loop // in the order of the source

	// Unsure holds the other uses of a map's order that the analysis of the whole module follows. Only
	// that can tell whether they can be seen.
	Unsure []token.Pos
}

// Analyzer's result is a *[Result].
var Analyzer = &analysis.Analyzer{
	Name:       "dsteffects",
	Doc:        "find map iterations whose order can be seen, and chains of calls to what differs from run to run (for the other passes)",
	Run:        run,
	FactTypes:  []analysis.Fact{(*effect.Fact)(nil)},
	ResultType: reflect.TypeFor[*Result](),
}

func run(pass *analysis.Pass) (any, error) {
	res := &Result{Info: effect.New(pass)}
	for _, f := range res.Funcs {
		if f.Holds() {
			continue
		}
		v := &finder{info: pass.TypesInfo, fx: res.Info, fn: f}
		ast.PreorderStack(f.Node, nil, func(n ast.Node, stack []ast.Node) bool {
			if l := v.loop(n, stack); l != nil {
				res.Loops = append(res.Loops, l)
			} else if isUnsure(v.info, n, stack) {
				res.Unsure = append(res.Unsure, n.Pos())
			}
			return true
		})
	}
	res.Export()
	return res, nil
}

type finder struct {
	info *types.Info
	fx   *effect.Info
	fn   *effect.Func
}

// loop judges n if it goes over a map, and returns nil if its order cannot be seen.
func (v *finder) loop(n ast.Node, stack []ast.Node) *Loop {
	info := v.info
	switch n := n.(type) {
	case *ast.RangeStmt:
		x, keys, ok := v.overMap(n.X)
		if !ok || n.Key == nil {
			return nil // without variables each iteration is the same
		}
		l := &Loop{Node: n, HeadEnd: n.X.End(), Name: types.ExprString(x), Func: v.fn, PointerKeys: HoldsPointer(keys)}
		return v.judge(l, &loopBody{node: n, body: n.Body, m: x, key: v.keyObj(n)}, stack)
	case *ast.ForStmt:
		// for it.Next() { with it := reflect.Value.MapRange()
		call, ok := n.Cond.(*ast.CallExpr)
		if !ok || n.Init != nil || n.Post != nil || !isMethod(info, call, "reflect", "MapIter", "Next") {
			return nil
		}
		it := call.Fun.(*ast.SelectorExpr).X
		l := &Loop{Node: n, HeadEnd: n.Cond.End(), Name: "iterator " + types.ExprString(it), Func: v.fn}
		return v.judge(l, &loopBody{node: n, body: n.Body, m: it, iter: effect.Root(info, it)}, stack)
	case *ast.CallExpr:
		if isMethod(info, n, "sync", "Map", "Range") && len(n.Args) == 1 {
			x := n.Fun.(*ast.SelectorExpr).X
			l := &Loop{Node: n, HeadEnd: n.Lparen, Name: types.ExprString(x), Func: v.fn}
			switch arg := ast.Unparen(n.Args[0]).(type) {
			case *ast.FuncLit:
				b := &loopBody{node: arg, body: arg.Body, m: x, isFunc: true, after: n.End()}
				if p := arg.Type.Params.List; len(p) > 0 && len(p[0].Names) > 0 {
					b.key = info.Defs[p[0].Names[0]]
				}
				return v.judge(l, b, stack)
			case *ast.Ident:
				if obj, ok := info.Uses[arg].(*types.Var); ok && isParam(stack, info, obj) {
					l.Seen = []Seen{{Pos: arg.Pos(), What: "it hands the entries to " + arg.Name}}
					return l
				}
			}
			return nil
		}
		return v.collected(n, stack)
	}
	return nil
}

// overMap reports whether ranging over x goes over a map, and which keys it has.
func (v *finder) overMap(x ast.Expr) (m ast.Expr, key types.Type, ok bool) {
	info := v.info
	t := info.TypeOf(x)
	if t == nil {
		return nil, nil, false
	}
	if mt, ok := t.Underlying().(*types.Map); ok {
		return x, mt.Key(), true
	}
	switch e := ast.Unparen(x).(type) {
	case *ast.CallExpr:
		if fn, ok := typeutil.Callee(info, e).(*types.Func); ok && fn.Pkg() != nil && fn.Pkg().Path() == "maps" && len(e.Args) == 1 {
			switch fn.Name() {
			case "Keys", "Values", "All":
				if mt, ok := info.TypeOf(e.Args[0]).Underlying().(*types.Map); ok {
					return e.Args[0], mt.Key(), true
				}
			}
		}
		if m, key, ok := v.inMapOrder(e); ok {
			return m, key, true
		}
	case *ast.SelectorExpr: // range m.Range, a sync.Map's
		if fn, ok := info.Uses[e.Sel].(*types.Func); ok && isMethodOf(fn, "sync", "Map", "Range") {
			return e.X, nil, true
		}
	}
	return nil, nil, false
}

// inMapOrder reports whether a call gives a slice in the order of a map: slices.Collect(maps.Keys(m)),
// reflect's MapKeys, and what x/exp's maps had before there were iterators.
func (v *finder) inMapOrder(call *ast.CallExpr) (m ast.Expr, key types.Type, ok bool) {
	fn, ok := typeutil.Callee(v.info, call).(*types.Func)
	if !ok || fn.Pkg() == nil {
		return nil, nil, false
	}
	switch {
	case fn.Pkg().Path() == "slices" && (fn.Name() == "Collect" || fn.Name() == "AppendSeq"):
		return v.overMap(call.Args[len(call.Args)-1])
	case isMethodOf(fn, "reflect", "Value", "MapKeys"):
		sel, ok := ast.Unparen(call.Fun).(*ast.SelectorExpr)
		return sel.X, nil, ok
	case fn.Pkg().Path() == "golang.org/x/exp/maps" && (fn.Name() == "Keys" || fn.Name() == "Values") && len(call.Args) == 1:
		mt, ok := v.info.TypeOf(call.Args[0]).Underlying().(*types.Map)
		if _, slice := v.info.TypeOf(call).(*types.Slice); !ok || !slice {
			return nil, nil, false
		}
		return call.Args[0], mt.Key(), true
	}
	return nil, nil, false
}

// keyObj is the loop's variable for the map's key, nil if it has none.
func (v *finder) keyObj(n *ast.RangeStmt) types.Object {
	info := v.info
	x := n.Key
	if _, ok := info.TypeOf(n.X).Underlying().(*types.Slice); ok {
		x = n.Value // of slices.Collect(maps.Keys(m))
	}
	id, ok := x.(*ast.Ident)
	if !ok || id.Name == "_" {
		return nil
	}
	values := false
	ast.Inspect(n.X, func(n ast.Node) bool {
		if call, ok := n.(*ast.CallExpr); ok {
			fn, ok := typeutil.Callee(info, call).(*types.Func)
			values = values || ok && fn.Name() == "Values" // range maps.Values(m): no key
		}
		return true
	})
	if values {
		return nil
	}
	if obj := info.Defs[id]; obj != nil {
		return obj
	}
	return info.Uses[id]
}

// judge walks the body, then looks at what becomes of the slices that it fills.
func (v *finder) judge(l *Loop, b *loopBody, stack []ast.Node) *Loop {
	if b.after == token.NoPos {
		b.after = b.node.End()
	}
	if single(v.info, b, stack) {
		return nil
	}
	b.finder, b.stack = v, stack
	b.lits = localFuncs(v.info, v.fn.Node)
	b.run()
	l.Mutates = b.mutates
	l.Seen = b.seen
	if len(l.Seen) == 0 {
		return nil
	}
	return l
}

// collected judges slices.Collect(maps.Keys(m)), slices.AppendSeq and reflect's
// MapKeys: a slice in the map's order; and maps.Keys(m) where it is returned or pulled from.
func (v *finder) collected(call *ast.CallExpr, stack []ast.Node) *Loop {
	info := v.info
	m, key, ok := v.inMapOrder(call)
	if !ok {
		return v.handedOut(call, stack)
	}
	if len(stack) == 0 {
		return nil
	}
	l := &Loop{Node: call, HeadEnd: call.End(), Name: types.ExprString(m), Func: v.fn, PointerKeys: HoldsPointer(key)}
	var target ast.Expr
	switch p := stack[len(stack)-1].(type) {
	case *ast.AssignStmt:
		for i, r := range p.Rhs {
			if r == call && len(p.Lhs) == len(p.Rhs) {
				target = p.Lhs[i]
			}
		}
	case *ast.ValueSpec:
		if len(p.Names) == 1 && len(stack) > 1 {
			target = p.Names[0]
		}
	case *ast.CallExpr: // sorted at once, or only counted
		if outer, ok := typeutil.Callee(info, p).(*types.Func); ok {
			if _, ok := effect.Sorts(outer); ok || insensitive(outer) {
				return nil
			}
			l.Seen = []Seen{{Pos: call.Pos(), What: "it passes the unsorted slice to " + effect.Name(outer)}}
			return l
		}
		if effect.IsBuiltin(info, p, "len") || effect.IsBuiltin(info, p, "append") {
			return nil
		}
	case *ast.ReturnStmt:
		l.Seen = []Seen{{Pos: call.Pos(), What: "it returns the unsorted slice"}}
		return l
	case *ast.RangeStmt:
		return nil // judged as a loop
	}
	if target == nil {
		return nil
	}
	if id, ok := target.(*ast.Ident); ok && id.Name == "_" {
		return nil
	}
	b := &loopBody{finder: v, node: call, after: call.End(), stack: stack}
	if what, ok := b.unsorted(target); ok {
		l.Seen = []Seen{{Pos: call.Pos(), What: what}}
		return l
	}
	return nil
}

// handedOut judges maps.Keys(m) and its kin where others get the iterator.
func (v *finder) handedOut(call *ast.CallExpr, stack []ast.Node) *Loop {
	info := v.info
	if fn, ok := typeutil.Callee(info, call).(*types.Func); !ok || fn.Pkg() == nil || fn.Pkg().Path() != "maps" || len(stack) == 0 {
		return nil
	}
	if _, isMap := info.TypeOf(call).Underlying().(*types.Map); isMap {
		return nil // maps.Clone, maps.Collect
	}
	m, key, ok := v.overMap(call)
	if !ok {
		return nil
	}
	what := ""
	switch p := stack[len(stack)-1].(type) {
	case *ast.ReturnStmt:
		what = "it returns the entries unsorted"
	case *ast.CallExpr:
		if fn, ok := typeutil.Callee(info, p).(*types.Func); ok && fn.Pkg() != nil && fn.Pkg().Path() == "iter" {
			what = "it pulls the entries one by one"
		}
	}
	if what == "" {
		return nil
	}
	return &Loop{Node: call, HeadEnd: call.End(), Name: types.ExprString(m), Func: v.fn, PointerKeys: HoldsPointer(key), Seen: []Seen{{Pos: call.Pos(), What: what}}}
}
