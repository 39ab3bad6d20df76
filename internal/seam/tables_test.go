package seam

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// sharedTables returns, by package, a regular expression for the names in the compiler's tables.go.
func sharedTables(t *testing.T) map[string]string {
	file, err := parser.ParseFile(token.NewFileSet(), "files/cmd/compile/internal/dst/tables.go.txt", nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	tables := map[string]string{}
	for node := range ast.Preorder(file) {
		if row, ok := node.(*ast.KeyValueExpr); ok {
			pkg, _ := strconv.Unquote(row.Key.(*ast.BasicLit).Value)
			names, _ := strconv.Unquote(row.Value.(*ast.BasicLit).Value)
			tables[pkg] = strings.ReplaceAll(strings.Join(strings.Fields(names), "|"), "*", `\w+`)
		}
	}
	return tables
}

// modified returns the variable that a statement or call modifies, or nil.
func modified(node ast.Node) *ast.Ident {
	var target ast.Expr
	switch n := node.(type) {
	case *ast.AssignStmt:
		target = n.Lhs[0]
	case *ast.IncDecStmt:
		target = n.X
	case *ast.CallExpr:
		if f, ok := n.Fun.(*ast.Ident); ok && (f.Name == "delete" || f.Name == "clear" || f.Name == "copy") {
			target = n.Args[0]
		}
	}
	if target != nil {
		for n := range ast.Preorder(target) {
			if name, ok := n.(*ast.Ident); ok {
				return name
			}
		}
	}
	return nil
}

// A new Go release may start to modify a variable that processes share, or export it by linkname.
// This test does not see modifications through other references.
func TestSharedTablesAreConstant(t *testing.T) {
	uses := 0
	for path, names := range sharedTables(t) {
		pkg, err := build.Import(path, "", 0)
		if err != nil || path == "net/textproto" { // of another release, or filled by dst_shared.go
			continue
		}
		listed, linked := regexp.MustCompile("^("+names+")$"), regexp.MustCompile(`//go:linkname (`+names+`)\s`)
		for _, name := range pkg.GoFiles {
			source, _ := os.ReadFile(filepath.Join(pkg.Dir, name)) // an empty file does not parse
			file, err := parser.ParseFile(token.NewFileSet(), name, source, 0)
			if err != nil {
				t.Fatal(err)
			}
			if directive := linked.Find(source); directive != nil {
				t.Errorf("%s/%s has %s", path, name, directive)
			}
			for node := range ast.Preorder(file) {
				if v, ok := node.(*ast.Ident); ok && listed.MatchString(v.Name) {
					uses++
				}
				//nolint:staticcheck // syntactic resolution is enough to recognize local variables
				if v := modified(node); v != nil && listed.MatchString(v.Name) && v.Obj == file.Scope.Lookup(v.Name) {
					t.Errorf("%s/%s modifies %s", path, name, v.Name)
				}
			}
		}
	}
	if uses == 0 {
		t.Error("found none of the tables")
	}
}
