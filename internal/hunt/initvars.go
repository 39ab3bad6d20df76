package hunt

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

var quotedVariable = regexp.MustCompile("^[\"`][A-Z][A-Z0-9_]*[\"`]$")

// readAtInit returns the names of variables that the initializers of the package's test files pass to
// a function. A run observes only the variables that are read after initialization.
func (p *pkg) readAtInit() (names []string) {
	visit := func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			return n.Name.Name == "init" && n.Recv == nil
		case *ast.CallExpr:
			for _, arg := range n.Args {
				if lit, ok := arg.(*ast.BasicLit); ok && quotedVariable.MatchString(lit.Value) {
					names = append(names, strings.Trim(lit.Value, "\"`"))
				}
			}
		}
		return true
	}
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		if file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution); err == nil {
			ast.Inspect(file, visit)
		}
	}
	return names
}
