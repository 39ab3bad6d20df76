package onefault

import (
	"go/ast"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// A Package is a package of the module or a dependency of one, as go list describes it.
type Package struct {
	ImportPath, Name, Dir string
	Deps                  []string // without those of its tests
	DepOnly               bool     // it is not in the module
}

// isLibrary reports whether non-test code of other modules can be expected to import p.
func (p Package) isLibrary() bool {
	return !slices.Contains(strings.Split(p.ImportPath, "/"), "internal") && !slices.Contains(p.Deps, "testing")
}

// NewCode returns the Code for the tests of one package of the module in a directory. Production
// code is that package, the module's commands and libraries, and all that those import.
func NewCode(module, tested string, packages []Package) *Code {
	used := map[string]bool{}
	for _, p := range packages {
		if p.ImportPath == tested || !p.DepOnly && (p.Name == "main" || p.isLibrary()) {
			used[p.ImportPath] = true
			for _, dep := range p.Deps {
				used[dep] = true
			}
		}
	}
	c := &Code{module: module, production: map[string]bool{}, files: map[string]*source{}}
	for _, p := range packages {
		c.production[p.Dir] = used[p.ImportPath]
	}
	return c
}

// isTest reports whether a frame belongs to a test, a test helper or a test framework.
func (c *Code) isTest(f event.Frame) bool {
	switch production, listed := c.production[path.Dir(f.File)]; {
	case strings.HasSuffix(f.File, "_test.go"):
		return true
	case production:
		return slices.ContainsFunc(c.source(f.File).helpers, func(s span) bool { return s.contains(f.Line) })
	case listed && c.inModule(f):
		return true
	}
	// A dependency that only tests import may be a driver that they pass to production code.
	return c.source(f.File).usesTesting
}

// helperFuncs returns the functions of a file that only a test can call, because a parameter or a
// field of the receiver has a type of package testing.
func helperFuncs(file *ast.File) (list []*ast.FuncDecl) {
	holders := map[string]bool{}
	needsTest := func(field *ast.Field) bool {
		t := field.Type
		if pointer, ok := t.(*ast.StarExpr); ok {
			t = pointer.X
		}
		if qualified, ok := t.(*ast.SelectorExpr); ok {
			return lastName(qualified.X) == "testing"
		}
		return holders[lastName(t)]
	}
	anyNeedsTest := func(l *ast.FieldList) bool { return l != nil && slices.ContainsFunc(l.List, needsTest) }
	for n := range ast.Preorder(file) {
		if spec, ok := n.(*ast.TypeSpec); ok {
			if s, ok := spec.Type.(*ast.StructType); ok && anyNeedsTest(s.Fields) {
				holders[spec.Name.Name] = true
			}
		}
	}
	for _, d := range file.Decls {
		if f, ok := d.(*ast.FuncDecl); ok && (anyNeedsTest(f.Recv) || anyNeedsTest(f.Type.Params)) {
			list = append(list, f)
		}
	}
	return list
}

// LeftOut counts the fault points that [Plan] omits. Helpers are the files that make such calls and
// count as test code, although their names do not end in _test.go.
func LeftOut(tests []Test) (points int, helpers []string) {
	for _, t := range tests {
		for _, p := range t.Clean.Points {
			if t.Code.eligible(p) {
				continue
			}
			points++
			if _, test := t.Code.split(p.Stack); len(test) > 0 && !strings.HasSuffix(test[0].File, "_test.go") {
				helpers = append(helpers, strings.TrimPrefix(test[0].File, t.Code.module+"/"))
			}
		}
	}
	slices.Sort(helpers)
	return points, slices.Compact(helpers)
}
