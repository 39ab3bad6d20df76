package module

import (
	"go/ast"
	"go/types"
	"iter"
	"slices"

	"golang.org/x/tools/go/ast/edge"
	"golang.org/x/tools/go/ast/inspector"
	"golang.org/x/tools/go/packages"

	"github.com/dstkit/dst/internal/vet/effect"
	"github.com/dstkit/dst/internal/vet/report"
)

// A node is a place in the syntax of a program. Unlike an [ast.Node], it belongs to one package: the
// copy of a package that is loaded with its tests shares the syntax of the original.
type node = inspector.Cursor

// A program is a set of packages with syntax, indexed for following calls and values.
type program struct {
	packages  map[*inspector.Inspector]*packages.Package
	own       map[*types.Package]bool
	files     []node
	functions []*function // those with a body, in the order of the source

	bySyntax map[node]*function
	byObject map[*types.Func]*function
	declared map[*types.Var]node
	uses     map[*types.Var][]node  // names and selectors, in the order of the source
	values   map[*types.Var][]node  // expressions that are assigned to a variable or its elements
	asValue  map[*types.Func][]node // names and selectors of a function that do not call it

	targets map[node][]*function
	methods map[string][]types.Type // pointers to the program's types, by the names of their methods
	dynamic map[*types.Func][]*function
	exempt  map[*function]bool // callbacks that a framework runs outside of a root

	// Answers that take a while to find.
	framework  map[*types.Package]*framework
	telemetry  map[types.Object]bool
	directives map[*packages.Package]*report.Index
	parts      map[*types.Var][]node
}

// A function is a declared function, a function literal, or a function outside the program.
type function struct {
	syntax    node        // not valid outside the program
	object    *types.Func // nil for a literal
	signature *types.Signature
	body      *ast.BlockStmt // nil outside the program
	callers   []node

	root   *function // the root that reaches it, which may be the function itself, or nil
	parent *function // the previous function on the path from that root
	via    node      // the place in parent that leads here

	framework *framework // of a root; the zero framework if only a directive marks it
}

func newProgram(pkgs []*packages.Package) *program {
	p := &program{
		packages: map[*inspector.Inspector]*packages.Package{},
		own:      map[*types.Package]bool{},
		bySyntax: map[node]*function{},
		byObject: map[*types.Func]*function{},
		declared: map[*types.Var]node{},
		uses:     map[*types.Var][]node{},
		values:   map[*types.Var][]node{},
		asValue:  map[*types.Func][]node{},
		targets:  map[node][]*function{},
		methods:  map[string][]types.Type{},
		dynamic:  map[*types.Func][]*function{},

		framework:  map[*types.Package]*framework{},
		telemetry:  map[types.Object]bool{},
		directives: map[*packages.Package]*report.Index{},
		parts:      map[*types.Var][]node{},
	}
	for _, pkg := range pkgs {
		in := inspector.New(pkg.Syntax)
		p.packages[in] = pkg
		p.own[pkg.Types] = true
		for file := range in.Root().Children() {
			p.files = append(p.files, file)
			for n := range file.Preorder() {
				p.index(n, pkg.TypesInfo)
			}
		}
	}
	p.resolveCalls()
	p.exempt = p.exemptCallbacks()
	return p
}

func (p *program) index(n node, info *types.Info) {
	switch syntax := n.Node().(type) {
	case *ast.FuncDecl:
		if object, ok := info.Defs[syntax.Name].(*types.Func); ok && syntax.Body != nil {
			p.byObject[object] = &function{syntax: n, object: object, signature: object.Signature(), body: syntax.Body}
			p.add(p.byObject[object])
		}
	case *ast.FuncLit:
		p.add(&function{syntax: n, signature: info.TypeOf(syntax).(*types.Signature), body: syntax.Body})
	case *ast.TypeSpec:
		if !isMock(p.files[len(p.files)-1].Node().(*ast.File)) {
			p.indexMethods(info.Defs[syntax.Name])
		}
	case *ast.Ident:
		if v, ok := info.Defs[syntax].(*types.Var); ok {
			p.declared[v] = n
		} else {
			p.indexUse(n, info.Uses[syntax])
		}
	}
	if v := p.assignedTo(n); v != nil {
		p.values[v] = append(p.values[v], n)
	}
}

func (p *program) indexUse(name node, object types.Object) {
	switch object := object.(type) {
	case *types.Var:
		if !p.namesField(name) {
			p.uses[object.Origin()] = append(p.uses[object.Origin()], whole(name))
		}
	case *types.Func:
		if whole(name).ParentEdgeKind() != edge.CallExpr_Fun {
			p.asValue[object.Origin()] = append(p.asValue[object.Origin()], whole(name))
		}
	}
}

func (p *program) add(f *function) {
	p.functions = append(p.functions, f)
	p.bySyntax[f.syntax] = f
}

// namesField reports whether n is the key of a field in a struct literal.
func (p *program) namesField(n node) bool {
	v := p.variable(n)
	return n.ParentEdgeKind() == edge.KeyValueExpr_Key && v != nil && v.IsField() && isIdent(n)
}

// assignedTo returns the variable or field that the expression n is stored in, or nil.
func (p *program) assignedTo(n node) *types.Var {
	switch kind, i := n.ParentEdge(); kind {
	case edge.AssignStmt_Rhs:
		return p.holder(n.Parent().ChildAt(edge.AssignStmt_Lhs, i))
	case edge.ValueSpec_Values:
		return p.variable(n.Parent().ChildAt(edge.ValueSpec_Names, i))
	case edge.KeyValueExpr_Value, edge.CompositeLit_Elts:
		return p.fieldOf(n)
	case edge.RangeStmt_X:
		if n.Parent().Node().(*ast.RangeStmt).Value != nil {
			return p.variable(n.Parent().ChildAt(edge.RangeStmt_Value, -1))
		}
	}
	return nil
}

// fieldOf returns the field that n initializes in a struct literal, or nil.
func (p *program) fieldOf(n node) *types.Var {
	kind, i := n.ParentEdge()
	if kind == edge.KeyValueExpr_Value {
		if key := n.Parent().ChildAt(edge.KeyValueExpr_Key, -1); p.namesField(key) {
			return p.variable(key)
		}
		return nil
	}
	_, keyed := n.Node().(*ast.KeyValueExpr)
	if fields, ok := pointee(p.typeOf(n.Parent())).Underlying().(*types.Struct); ok && !keyed {
		return fields.Field(i).Origin()
	}
	return nil
}

// holder returns the variable or field that n names, or whose element it names.
func (p *program) holder(n node) *types.Var {
	switch n.Node().(type) {
	case *ast.IndexExpr, *ast.ParenExpr, *ast.StarExpr:
		return p.holder(first(n))
	}
	return p.variable(n)
}

// object returns what a name or a selector refers to, or nil.
func (p *program) object(n node) types.Object {
	switch x := n.Node().(type) {
	case *ast.Ident:
		return p.info(n).ObjectOf(x)
	case *ast.SelectorExpr:
		return p.info(n).ObjectOf(x.Sel)
	}
	return nil
}

// variable returns the variable or field that n names, or nil.
func (p *program) variable(n node) *types.Var {
	if v, ok := p.object(n).(*types.Var); ok {
		return v.Origin()
	}
	return nil
}

func (p *program) info(n node) *types.Info { return p.packages[n.Inspector()].TypesInfo }

// typeOf returns the type of an expression. It is never nil.
func (p *program) typeOf(n node) types.Type {
	if x, ok := n.Node().(ast.Expr); ok {
		if t := p.info(n).TypeOf(x); t != nil {
			return t
		}
	}
	return types.Typ[types.Invalid]
}

// enclosing returns the innermost function that contains n, or nil.
func (p *program) enclosing(n node) *function {
	for outer := range n.Enclosing((*ast.FuncDecl)(nil), (*ast.FuncLit)(nil)) {
		if outer != n {
			return p.bySyntax[outer]
		}
	}
	return nil
}

// own yields the nodes of f, without those inside its function literals.
func (f *function) own() iter.Seq[node] {
	return func(yield func(node) bool) {
		more := true
		f.syntax.Child(f.body).Inspect(nil, func(n node) bool {
			more = more && yield(n)
			_, literal := n.Node().(*ast.FuncLit)
			return more && !literal
		})
	}
}

// operands returns the arguments of a call, after the receiver if it calls a method.
func (p *program) operands(call node) []node {
	var operands []node
	if p.hasReceiver(call) {
		operands = append(operands, first(first(call).Unparen()))
	}
	for i := range call.Node().(*ast.CallExpr).Args {
		operands = append(operands, call.ChildAt(edge.CallExpr_Args, i))
	}
	return operands
}

// parameters returns the variables of f that receive the operands of a call.
func (p *program) parameters(f *function, call node) []*types.Var {
	list := slices.Collect(f.signature.Params().Variables())
	// A call of a method value, as in s.handler(x), does not name the method's receiver.
	selected := p.hasReceiver(call)
	called, _ := p.typeOf(first(call)).Underlying().(*types.Signature)
	methodExpression := called != nil && called.Params().Len() > len(list)
	if receiver := f.signature.Recv(); receiver != nil && (selected || methodExpression) {
		return append([]*types.Var{receiver}, list...)
	}
	return list
}

// name returns how messages call the function that contains n. A literal has no name of its own.
func (p *program) name(n node) string {
	for outer := range n.Enclosing((*ast.FuncDecl)(nil), (*ast.ValueSpec)(nil)) {
		if f := p.bySyntax[outer]; f != nil {
			return effect.Key(f.object)
		}
		if spec, ok := outer.Node().(*ast.ValueSpec); ok && outer.Parent().ParentEdgeKind() == edge.File_Decls {
			return "var " + spec.Names[0].Name
		}
	}
	return ""
}

// whole returns the selector expression that the name n ends, or else n.
func whole(n node) node {
	if n.ParentEdgeKind() == edge.SelectorExpr_Sel {
		return n.Parent()
	}
	return n
}

// first returns the first child of n, such as the operand of a selector or the function of a call.
func first(n node) node {
	child, _ := n.FirstChild()
	return child
}

// find returns the node of x, which is in the same file as near.
func find(near node, x ast.Node) node {
	for outer := range near.Enclosing() {
		if n, ok := outer.FindNode(x); ok {
			return n
		}
	}
	return near
}

// contains reports whether inner is outer or lies below it. They may be in different packages.
func contains(outer, inner node) bool {
	return outer.Inspector() == inner.Inspector() && outer.Contains(inner)
}

func isIdent(n node) bool {
	_, ok := n.Node().(*ast.Ident)
	return ok
}

func isGlobal(v *types.Var) bool { return v.Kind() == types.PackageVar }

func isError(t types.Type) bool {
	return types.Implements(t, types.Universe.Lookup("error").Type().Underlying().(*types.Interface))
}

func pointee(t types.Type) types.Type {
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		return pointer.Elem()
	}
	return t
}

// typeName returns the declaration of a named type or of what a pointer points to, or nil.
func typeName(t types.Type) *types.TypeName {
	if named, ok := types.Unalias(pointee(t)).(*types.Named); ok {
		return named.Obj()
	}
	return nil
}

// qualified returns a name such as "time.Now" or "net/http.Client.Do", or "" for a predeclared one.
func qualified(object types.Object) string {
	if object == nil || object.Pkg() == nil {
		return ""
	}
	return object.Pkg().Path() + "." + effect.Key(object)
}

// qualifiedType returns the qualified name of a type or of what a pointer points to, or "".
func qualifiedType(t types.Type) string {
	name := typeName(t)
	if name == nil {
		return ""
	}
	return qualified(name)
}
