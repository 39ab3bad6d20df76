// Package clients finds the types through which tests call a service, and the functions that their
// methods run, so that -dst.points can list the methods that no seed called.
package clients

import (
	"go/token"
	"go/types"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/rerun"
)

// Find returns the clients by the import path of their test, given all packages in the order of their
// imports. External reports whether a package outside the standard library can have clients.
func Find(listed []*Package, external func(importPath string) bool) map[string][]rerun.Client {
	g := &graph{fset: token.NewFileSet(), packages: map[string]*Package{}, external: map[*types.Package]bool{}}
	byTest := map[string][]rerun.Client{}
	for _, p := range listed {
		if test, isMain := strings.CutSuffix(p.ImportPath, ".test"); isMain {
			byTest[test] = g.clientsOf(p)
			continue
		}
		g.check(p)
		g.external[p.checked] = !p.Standard && external(p.checked.Path())
	}
	return byTest
}

// clientsOf returns the clients whose methods the test files of a binary name.
func (g *graph) clientsOf(main *Package) (clients []rerun.Client) {
	var declared, used []*types.Named
	for _, path := range main.Deps {
		p := g.packages[path]
		if p == nil {
			continue
		}
		for _, name := range p.checked.Scope().Names() {
			obj := p.checked.Scope().Lookup(name)
			if t, ok := obj.Type().(*types.Named); ok && t.Obj() == obj {
				declared = append(declared, t)
			}
		}
		for expr, selection := range p.info.Selections {
			method, isMethod := selection.Obj().(*types.Func)
			if !isMethod || !g.inTestFile(expr.Pos()) {
				continue
			}
			t := named(selection.Recv())
			if t == nil || !g.isExternal(t.Obj()) { // a type of the test may embed the client
				t = receiver(method)
			}
			if t != nil && g.isExternal(t.Obj()) && !slices.Contains(used, t.Origin()) && isClient(t) {
				used = append(used, t.Origin())
			}
		}
	}
	slices.SortFunc(used, func(a, b *types.Named) int { return strings.Compare(a.String(), b.String()) })
	for _, t := range used {
		pkg := t.Obj().Pkg()
		client := rerun.Client{Package: pkg.Path(), Type: pkg.Name() + "." + t.Obj().Name(), Methods: map[string][]rerun.Function{}}
		for _, method := range exportedMethods(t) {
			client.Methods[method.Name()] = g.functionsOf(method, declared)
		}
		clients = append(clients, client)
	}
	return clients
}

// isClient reports whether many methods of t are operations, which take a context or return an error.
// Those of messages and option builders are not.
func isClient(t *types.Named) bool {
	if lookup(t, "RecvMsg") != nil { // a stream of gRPC is a single call
		return false
	}
	methods := exportedMethods(t)
	operations := 0
	for _, method := range methods {
		params, results := method.Signature().Params(), method.Signature().Results()
		takesContext := params.Len() > 0 && params.At(0).Type().String() == "context.Context"
		returnsError := results.Len() > 0 && results.At(results.Len()-1).Type().String() == "error"
		if takesContext || returnsError {
			operations++
		}
	}
	// A large client may have more accessors than operations. A message has fewer than ten codecs.
	return operations >= 10 || operations >= 2 && 2*operations >= len(methods)
}

// functionsOf returns the functions that a call of a method may run, or nil if coverage cannot count
// them all. For an interface, those are the methods of the declared types that implement it.
func (g *graph) functionsOf(method *types.Func, declared []*types.Named) (functions []rerun.Function) {
	targets := []*types.Func{method}
	if iface := receiver(method); iface != nil && types.IsInterface(iface) {
		targets = nil
		for _, t := range declared {
			// A type that gets the method by embedding the interface only passes the call on.
			own := lookup(t, method.Name())
			if own != nil && own.Origin() != method.Origin() && !types.IsInterface(t) && mayImplement(t, iface) {
				targets = append(targets, own)
			}
		}
	}
	for _, target := range targets {
		t := receiver(target)
		if t == nil || types.IsInterface(t) || !g.isExternal(target) {
			return nil
		}
		name := target.Name()
		if t.TypeParams() == nil { // coverage metadata leaves out a generic receiver
			name = t.Obj().Name() + "." + name
		}
		functions = append(functions, rerun.Function{Package: target.Pkg().Path(), Name: name})
	}
	return functions
}

// mayImplement reports whether t has the exported methods of an interface. If either is generic, their
// names suffice.
func mayImplement(t, iface *types.Named) bool {
	isGeneric := t.TypeParams() != nil || iface.TypeParams() != nil
	for _, want := range exportedMethods(iface) {
		have := lookup(t, want.Name())
		if have == nil || !isGeneric && !types.Identical(have.Type(), want.Type()) {
			return false
		}
	}
	return true
}

// exportedMethods returns the exported methods of a variable of type t.
func exportedMethods(t *types.Named) (methods []*types.Func) {
	set := types.NewMethodSet(t)
	if !types.IsInterface(t) {
		set = types.NewMethodSet(types.NewPointer(t))
	}
	for selection := range set.Methods() {
		if method, ok := selection.Obj().(*types.Func); ok && method.Exported() {
			methods = append(methods, method)
		}
	}
	return methods
}

// lookup returns an exported method of a variable of type t, or nil.
func lookup(t *types.Named, name string) *types.Func {
	obj, _, _ := types.LookupFieldOrMethod(t, true, nil, name)
	method, _ := obj.(*types.Func)
	return method
}

// receiver returns the type that declares a method, or nil if that has no name.
func receiver(method *types.Func) *types.Named { return named(method.Signature().Recv().Type()) }

// named returns the named type that t is or points to, or nil.
func named(t types.Type) *types.Named {
	if pointer, ok := types.Unalias(t).(*types.Pointer); ok {
		t = pointer.Elem()
	}
	n, _ := types.Unalias(t).(*types.Named)
	return n
}
