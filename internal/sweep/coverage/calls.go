package coverage

import (
	"go/ast"
	"go/token"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// A probeFunc describes a function whose calls are probes.
type probeFunc struct {
	kind     probing.Kind
	arg      int  // index of the argument that names the site
	required bool // some seed must reach it
}

const antithesisPackage = "github.com/antithesishq/antithesis-sdk-go/assert"

// probeFuncs lists those functions by package.
var probeFuncs = map[string]map[string]probeFunc{
	probing.Package: {
		"Always": {probing.Always, 1, false}, "Unreachable": {probing.Unreachable, 0, false},
		"Sometimes": {probing.Sometimes, 1, true}, "Reached": {probing.Reached, 0, true},
		"Buggify": {probing.Buggify, 0, false}, "Knob": {probing.Knob, 0, false},
	},
	antithesisPackage: {
		"AlwaysOrUnreachable": {probing.Always, 1, false}, "Unreachable": {probing.Unreachable, 0, false},
		"Reachable": {probing.Reached, 0, true},
		"Always":    {probing.Always, 1, true}, "AlwaysSome": {probing.Always, 1, true},
		"AlwaysGreaterThan": {probing.Always, 2, true}, "AlwaysGreaterThanOrEqualTo": {probing.Always, 2, true},
		"AlwaysLessThan": {probing.Always, 2, true}, "AlwaysLessThanOrEqualTo": {probing.Always, 2, true},
		"Sometimes": {probing.Sometimes, 1, true}, "SometimesAll": {probing.Sometimes, 1, true},
		"SometimesGreaterThan": {probing.Sometimes, 2, true}, "SometimesGreaterThanOrEqualTo": {probing.Sometimes, 2, true},
		"SometimesLessThan": {probing.Sometimes, 2, true}, "SometimesLessThanOrEqualTo": {probing.Sometimes, 2, true},
	},
}

// A sourceSite is a probe found in the source.
type sourceSite struct {
	trial.Site
	required, antithesis bool
}

// A sourcePackage holds the parsed files of one package. It resolves names by syntax alone:
// with go/types in the test binary, every simulated process would have to initialize it.
type sourcePackage struct {
	fset  *token.FileSet
	files []*ast.File
}

func (p *sourcePackage) inTest(n ast.Node) bool {
	return strings.HasSuffix(p.fset.File(n.Pos()).Name(), "_test.go")
}

// declaration returns the declaration of id, or nil.
func (p *sourcePackage) declaration(id *ast.Ident) (decl ast.Node, constant bool) {
	obj := id.Obj
	for i := 0; obj == nil && i < len(p.files); i++ {
		obj = p.files[i].Scope.Lookup(id.Name) //nolint:staticcheck // see sourcePackage
	}
	if obj == nil {
		return nil, false
	}
	decl, _ = obj.Decl.(ast.Node)
	return decl, obj.Kind == ast.Con
}

// constant evaluates a string constant. Depth ends cycles in source edited since the build.
func (p *sourcePackage) constant(e ast.Expr, depth int) (string, bool) {
	switch e := ast.Unparen(e).(type) {
	case *ast.BasicLit:
		s, err := strconv.Unquote(e.Value)
		return s, err == nil
	case *ast.BinaryExpr:
		if x, ok := p.constant(e.X, depth); ok {
			y, ok := p.constant(e.Y, depth)
			return x + y, ok
		}
	case *ast.Ident:
		decl, constant := p.declaration(e)
		if spec, ok := decl.(*ast.ValueSpec); ok && constant && depth < 20 {
			for i, name := range spec.Names {
				if name.Name == e.Name && i < len(spec.Values) {
					return p.constant(spec.Values[i], depth+1)
				}
			}
		}
	}
	return "", false
}

// site reports whether n is the call of a probe with a constant name, and returns that probe.
func (p *sourcePackage) site(n ast.Node) (sourceSite, bool) {
	call, ok := n.(*ast.CallExpr)
	if !ok {
		return sourceSite{}, false
	}
	fun := call.Fun
	if index, ok := fun.(*ast.IndexExpr); ok { // probe.Knob[int]
		fun = index.X
	}
	var qualifier, name string
	switch fun := fun.(type) {
	case *ast.Ident:
		qualifier, name = ".", fun.Name
	case *ast.SelectorExpr:
		if x, ok := fun.X.(*ast.Ident); ok && x.Obj == nil {
			qualifier, name = x.Name, fun.Sel.Name
		}
	}
	file := slices.IndexFunc(p.files, func(f *ast.File) bool { return f.FileStart <= n.Pos() && n.Pos() <= f.FileEnd })
	for _, spec := range p.files[file].Imports {
		pkg := importPath(spec)
		local := path.Base(pkg)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		if f, ok := probeFuncs[pkg][name]; ok && local == qualifier && f.arg < len(call.Args) {
			text, ok := p.constant(call.Args[f.arg], 0)
			return sourceSite{trial.Site{Kind: f.kind, Name: text}, f.required, pkg == antithesisPackage}, ok
		}
	}
	return sourceSite{}, false
}

func importPath(spec *ast.ImportSpec) string { return strings.Trim(spec.Path.Value, "\"`") }

// programSites returns the probes outside of test files.
func (p *sourcePackage) programSites() (sites []sourceSite) {
	for _, f := range p.files {
		if p.inTest(f) {
			continue
		}
		for n := range ast.Preorder(f) {
			if s, ok := p.site(n); ok {
				sites = append(sites, s)
			}
		}
	}
	return sites
}

// testSites returns the probes in test files that belong to the call at frame: those in its
// arguments, and in the functions and variables that these name. Other tests have their own.
func (p *sourcePackage) testSites(frame event.Frame) (sites []sourceSite) {
	seen := map[ast.Node]bool{}
	var visit func(ast.Node) bool
	visit = func(n ast.Node) bool {
		if s, ok := p.site(n); ok {
			sites = append(sites, s)
		}
		switch n := n.(type) {
		case *ast.SelectorExpr:
			ast.Inspect(n.X, visit)
			return false
		case *ast.KeyValueExpr:
			ast.Inspect(n.Value, visit)
			return false
		case *ast.UnaryExpr: // a loop variable stands for one row of a table, not for all
			return n.Op != token.RANGE
		case *ast.IndexExpr: // likewise
			return false
		case *ast.Ident:
			if decl, _ := p.declaration(n); decl != nil && !seen[decl] && p.inTest(decl) {
				seen[decl] = true
				ast.Inspect(decl, visit)
			}
		}
		return true
	}
	for _, f := range p.files {
		if !p.inTest(f) || filepath.Base(p.fset.File(f.Pos()).Name()) != path.Base(frame.File) {
			continue
		}
		for n := range ast.Preorder(f) {
			if call, ok := n.(*ast.CallExpr); ok && p.fset.Position(call.Lparen).Line == frame.Line {
				for _, arg := range call.Args {
					ast.Inspect(arg, visit)
				}
			}
		}
	}
	return sites
}
