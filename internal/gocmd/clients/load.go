package clients

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// Fields is the value of go list -json that fills a [Package].
const Fields = "ImportPath,Dir,GoFiles,CgoFiles,Deps,ImportMap,Standard"

// A Package is a package as go list -deps -test describes it.
type Package struct {
	ImportPath, Dir         string
	GoFiles, CgoFiles, Deps []string
	ImportMap               map[string]string
	Standard                bool

	checked *types.Package
	info    types.Info // only of a package with test files
}

// A graph holds packages that are checked from source, since export data lacks the unexported types
// behind an interface. Package go/packages would add x/tools to the first build of the command.
type graph struct {
	fset     *token.FileSet
	packages map[string]*Package
	external map[*types.Package]bool // neither in the standard library nor in the simulator
}

// check type-checks a package whose imports are in g. It continues after errors, which go test reports.
func (g *graph) check(p *Package) {
	var files []*ast.File
	for _, name := range slices.Concat(p.GoFiles, p.CgoFiles) {
		file, err := parser.ParseFile(g.fset, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err == nil {
			files = append(files, file)
		}
	}
	config := types.Config{Importer: importer{g, p}, FakeImportC: true, IgnoreFuncBodies: true, Error: func(error) {}}
	if slices.ContainsFunc(p.GoFiles, isTestFile) {
		config.IgnoreFuncBodies = false
		p.info.Selections = map[*ast.SelectorExpr]*types.Selection{}
	}
	path, _, _ := strings.Cut(p.ImportPath, " ") // a copy for a test is named "p [p.test]"
	p.checked, _ = config.Check(path, g.fset, files, &p.info)
	if path == "unsafe" { // its source is only documentation
		p.checked = types.Unsafe
	}
	g.packages[p.ImportPath] = p
}

// An importer resolves the imports of one package.
type importer struct {
	graph *graph
	from  *Package
}

func (i importer) Import(path string) (*types.Package, error) {
	p := i.graph.packages[cmp.Or(i.from.ImportMap[path], path)]
	if p == nil {
		return nil, os.ErrNotExist
	}
	return p.checked, nil
}

func isTestFile(name string) bool { return strings.HasSuffix(name, "_test.go") }

func (g *graph) inTestFile(pos token.Pos) bool { return isTestFile(g.fset.Position(pos).Filename) }

// isExternal reports whether obj is declared outside of the standard library, the simulator and test files.
func (g *graph) isExternal(obj types.Object) bool {
	return g.external[obj.Pkg()] && !g.inTestFile(obj.Pos())
}
