package hunt

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/customary"
)

var quotedVariable = regexp.MustCompile("^[\"`][A-Z][A-Z0-9_]*[\"`]$")

// unsetAtInit returns the names of unset variables that the initializers of the package's test files
// pass to a function. A run observes only the variables that are read after initialization.
func (p *pkg) unsetAtInit() (names []string) {
	var addresses []customary.Address
	for _, s := range p.settings.With.Servers {
		addresses = append(addresses, s.Address)
	}
	set := slices.Concat(customary.Variables(addresses), inherited(p.settings.Env...))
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
	return slices.DeleteFunc(names, func(name string) bool {
		return slices.ContainsFunc(set, func(v string) bool { return strings.HasPrefix(v, name+"=") })
	})
}
