package effect

import (
	"go/ast"
	"go/types"
	"slices"
	"strings"
	"sync"

	"golang.org/x/tools/go/analysis"
)

// An Info holds the effects of the package under analysis.
type Info struct {
	Funcs []*Func // in the order of the source
	pass  *analysis.Pass
	mod   string
	nodes map[types.Object]*Func
	facts map[*types.Package]*Fact // of direct imports

	mu    sync.Mutex          // the passes that use the result run at the same time
	waits map[types.Type]bool // of canWait
}

// A Func is a top-level function or method, or one side of a package variable: what
// its initialisation does, or what its value holds.
type Func struct {
	Obj   types.Object // nil for init, and for a variable's initialisation
	Name  string       // for messages: dial, T.read, init, var start
	Node  ast.Node
	Sites []Site

	edges []edge
	calls []argCall
	sum   Summary
}

// Holds reports whether f is what a variable's value holds. Its code is that of the variable's initialisation.
func (f *Func) Holds() bool {
	_, isVar := f.Node.(*ast.ValueSpec)
	return isVar && f.Obj != nil
}

// A Site is one place where a function reaches an effect through another module or std: there it is
// reported. Effects of functions of its own module are reported in those.
type Site struct {
	Node  ast.Node
	Obj   types.Object // nil for a statement: go
	Reach Reach        // Path begins with Obj
	Value bool         // Obj is not called here, but used as a value
	Far   bool         // Obj is not a source itself, but calls one
}

// New computes the effects of a package, from its source and from what the packages that it
// imports have exported.
func New(pass *analysis.Pass) *Info {
	in := &Info{
		pass:  pass,
		mod:   moduleOf(pass.Pkg.Path(), pass.Module),
		nodes: make(map[types.Object]*Func),
		facts: make(map[*types.Package]*Fact),
		waits: make(map[types.Type]bool),
	}
	for _, imp := range pass.Pkg.Imports() {
		f := new(Fact)
		if pass.ImportPackageFact(imp, f) {
			in.facts[imp] = f
		}
	}
	in.collect()
	in.solve()
	return in
}

// Export finds the sites, and exports what importers may see.
func (in *Info) Export() {
	fact := &Fact{Module: in.mod}
	for _, f := range in.Funcs {
		in.sites(f)
		if f.Obj != nil && f.Obj.Exported() && (!in.Std() || HasFacts(in.pass.Pkg.Path())) {
			if s := f.sum.exported(in.Std()); !s.empty() {
				fact.Funcs = append(fact.Funcs, Named{Key(f.Obj), s})
			}
		}
	}
	slices.SortStableFunc(fact.Funcs, func(a, b Named) int { return strings.Compare(a.Key, b.Key) })
	in.pass.ExportPackageFact(fact)
}

// moduleOf names the module of a package. Without a module, the first element of
// the path stands for it.
func moduleOf(path string, m *analysis.Module) string {
	path = strings.TrimSuffix(path, "_test")
	switch {
	case m != nil && m.Path != "":
		return m.Path
	case IsStd(path):
		return "std"
	}
	top, _, _ := strings.Cut(path, "/")
	return top
}

// Std reports whether the package under analysis belongs to the standard library.
func (in *Info) Std() bool { return in.mod == "std" }

// fact returns what a directly imported package exports, or nil. What other
// packages export depends on the driver, and is not asked for.
func (in *Info) fact(pkg *types.Package) *Fact { return in.facts[pkg] }

// Summary returns what a function or package variable does, or nil when nothing
// is known of it.
func (in *Info) Summary(obj types.Object) *Summary {
	if fn, ok := obj.(*types.Func); ok {
		obj = fn.Origin()
	}
	if obj == nil || obj.Pkg() == nil {
		return nil
	}
	if f, ok := in.nodes[obj]; ok {
		return &f.sum
	}
	if obj.Pkg() == in.pass.Pkg {
		return nil
	}
	if f := in.fact(obj.Pkg()); f != nil {
		return f.summary(Key(obj))
	}
	return nil
}

// foreign reports whether obj belongs to another module.
func (in *Info) foreign(obj types.Object) bool {
	if obj.Pkg() == nil || obj.Pkg() == in.pass.Pkg {
		return false
	}
	if f := in.fact(obj.Pkg()); f != nil {
		return f.Module != in.mod
	}
	return moduleOf(obj.Pkg().Path(), nil) != moduleOf(in.pass.Pkg.Path(), nil)
}

// sites lists where f reaches something outside of its module.
func (in *Info) sites(f *Func) {
	for _, e := range f.edges {
		if e.elsewhere {
			continue
		}
		for _, r := range in.through(e) {
			source := e.obj == nil || strings.HasPrefix(e.obj.Name(), "_Cfunc_")
			if !source {
				_, source = Source(e.obj)
			}
			if !source && !in.foreign(e.obj) {
				continue
			}
			f.Sites = append(f.Sites, Site{Node: e.node, Obj: e.obj, Reach: r, Value: e.value, Far: !source})
		}
	}
}
