package module

import (
	"cmp"
	"go/ast"
	"go/types"
	"slices"

	"golang.org/x/tools/go/ast/edge"

	"github.com/dstkit/dst/internal/vet/report"
)

// findRoots returns the functions that must be deterministic, in the order of the source.
func (p *program) findRoots() []*function {
	isRoot := p.frameworkMethods()
	for _, f := range p.marked() {
		isRoot[f] = cmp.Or(isRoot[f], new(framework))
	}
	var roots []*function
	for _, f := range p.functions {
		framework := p.contextIn(f)
		if isRoot[f] == nil && (framework == nil || p.within(f, p.exempt)) {
			continue
		}
		f.framework = cmp.Or(framework, isRoot[f])
		roots = append(roots, f)
	}
	return roots
}

// frameworkMethods returns the methods that implement an interface of a framework.
func (p *program) frameworkMethods() map[*function]*framework {
	found := map[*function]*framework{}
	add := func(pkg *types.Package, methods []*function) {
		for _, f := range methods {
			found[f] = p.frameworkOf(pkg)
		}
	}
	seen := map[*types.Package]bool{}
	var visit func(*types.Package)
	visit = func(pkg *types.Package) {
		if seen[pkg] {
			return
		}
		seen[pkg] = true
		for name, methods := range p.frameworkOf(pkg).methods {
			if declared := pkg.Scope().Lookup(name); declared != nil && types.IsInterface(declared.Type()) {
				for _, method := range methods {
					add(pkg, p.required(declared.Type(), method))
				}
			}
		}
		for _, imported := range pkg.Imports() {
			visit(imported)
		}
	}
	for _, pkg := range p.packages {
		visit(pkg.Types)
		for _, imported := range pkg.Types.Imports() {
			if service := pkg.Types.Scope().Lookup(p.frameworkOf(imported).service); service != nil {
				add(imported, p.methodsOf(service.Type()))
			}
		}
	}
	return found
}

// required returns the implementations of a method, if this version of the interface has it.
func (p *program) required(iface types.Type, name string) []*function {
	if object, _, _ := types.LookupFieldOrMethod(iface, false, nil, name); object == nil {
		return nil
	}
	return p.implementations(iface, name)
}

// marked returns the functions that a //dst:deterministic directive applies to.
func (p *program) marked() []*function {
	var found []*function
	for _, file := range p.files {
		marks, _ := report.Marks(file.Node().(*ast.File))
		for _, mark := range marks {
			switch mark := mark.(type) {
			case *ast.FuncDecl:
				found = append(found, p.bySyntax[file.Child(mark)])
			case *ast.TypeSpec:
				found = append(found, p.methodsOf(p.info(file).Defs[mark.Name].Type())...)
			case *ast.File:
				for declaration := range file.Inspector().Root().Preorder((*ast.FuncDecl)(nil)) {
					found = append(found, p.bySyntax[declaration])
				}
			}
		}
	}
	return found
}

// methodsOf returns the methods of a type. For an interface, it returns their implementations.
func (p *program) methodsOf(t types.Type) []*function {
	if !types.IsInterface(t) {
		t = types.NewPointer(t)
	}
	var found []*function
	for method := range types.NewMethodSet(t).Methods() {
		found = append(found, p.dispatch(method.Obj().(*types.Func))...)
	}
	return found
}

// contextIn returns the framework whose context f takes or unwraps, or nil.
func (p *program) contextIn(f *function) *framework {
	parameters := slices.Collect(f.signature.Params().Variables())
	if slices.ContainsFunc(parameters, func(v *types.Var) bool { return p.isFree(v.Type()) }) {
		return nil
	}
	takesStandardContext := false
	for _, parameter := range parameters {
		if framework := p.contextOf(parameter.Type()); framework != nil {
			return framework
		}
		takesStandardContext = takesStandardContext || isStandardContext(parameter.Type())
	}
	if !takesStandardContext {
		return nil
	}
	for call := range f.syntax.Preorder((*ast.CallExpr)(nil)) {
		if callee := p.callee(call); callee != nil && p.frameworkOf(callee.Pkg()).unwrap == callee.Name() {
			return p.frameworkOf(callee.Pkg())
		}
	}
	return nil
}

func isStandardContext(t types.Type) bool {
	return qualifiedType(t) == "context.Context"
}

// exemptCallbacks returns the functions that are handed to a framework to run outside of a root.
func (p *program) exemptCallbacks() map[*function]bool {
	var operands []node
	for _, file := range p.files {
		for call := range file.Preorder((*ast.CallExpr)(nil)) {
			if p.exempts(call) {
				operands = append(operands, p.operands(call)...)
			}
		}
	}
	for v, values := range p.values { //dst:ignore escape the operands only fill a set
		if slices.Contains(p.frameworkOf(v.Pkg()).exempt, v.Name()) {
			operands = append(operands, values...)
		}
	}
	exempt := map[*function]bool{}
	for _, f := range p.functionsIn(operands...) {
		exempt[f] = true
	}
	return exempt
}

func (p *program) exempts(call node) bool {
	callee := p.callee(call)
	return callee != nil && slices.Contains(p.frameworkOf(callee.Pkg()).exempt, callee.Name())
}

// within reports whether f or a function around it is in the set.
func (p *program) within(f *function, set map[*function]bool) bool {
	return f != nil && (set[f] || p.within(p.enclosing(f.syntax), set))
}

// reach marks the functions that the roots reach, each with a shortest path from one of them. A
// literal inside a root is part of that root.
func (p *program) reach(roots []*function) {
	isRoot := map[*function]bool{}
	var queue []*function
	for _, f := range roots {
		isRoot[f] = true
		if f.root == nil && !p.within(p.enclosing(f.syntax), isRoot) {
			f.root = f
			queue = append(queue, f)
		}
	}
	for i := 0; i < len(queue); i++ {
		from := queue[i]
		for n := range from.own() {
			for _, f := range p.leadsTo(n) {
				_, called := n.Node().(*ast.CallExpr)
				if f.body != nil && f.root == nil && (called || !p.exempt[f]) {
					f.root, f.parent, f.via = from.root, from, n
					queue = append(queue, f)
				}
			}
		}
	}
}

// leadsTo returns the functions that run on behalf of the function that contains n.
//
// A callback runs on behalf of the function that passes it, not of the one that calls it. Otherwise
// one helper that takes a callback would connect the roots to the callbacks of all its callers.
func (p *program) leadsTo(n node) []*function {
	if p.isDetached(n) {
		return nil // the goroutine itself is the finding
	}
	switch n.Node().(type) {
	case *ast.CallExpr:
		callback := p.holder(first(n))
		if callback != nil && isParameter(callback) || p.isTelemetry(n) {
			return nil
		}
		// A directive on a call through an interface or a table says that it leads out of the root.
		if p.isDynamic(n) && p.isHidden(n, n.Node(), deterministic) {
			return nil
		}
		return p.callees(n)
	case *ast.FuncLit:
		if !p.goesToTelemetry(n) {
			return []*function{p.bySyntax[n]}
		}
	case *ast.Ident:
		passed := whole(n).ParentEdgeKind() == edge.CallExpr_Args
		if fn, ok := p.object(n).(*types.Func); ok && passed && !p.goesToTelemetry(whole(n)) {
			return p.dispatch(fn)
		}
	}
	return nil
}

// path returns the names of the functions from the root to f.
func (p *program) path(f *function) []string {
	var names []string
	for ; f != nil; f = f.parent {
		switch {
		case f.object != nil:
			names = append(names, p.name(f.syntax))
		case f.parent == nil || f.parent != p.enclosing(f.syntax):
			names = append(names, "func in "+p.name(f.syntax))
		}
	}
	slices.Reverse(names)
	return names
}
