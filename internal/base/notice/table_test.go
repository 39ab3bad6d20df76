package notice

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestIDs(t *testing.T) {
	wellFormed := regexp.MustCompile(`^[a-z]+(-[a-z]+)*$`)
	for _, k := range kinds {
		if !wellFormed.MatchString(string(k.ID)) || k.ID == all || lookup(k.ID) != k {
			t.Errorf("expected a unique ID of lowercase words and hyphens, found %q", k.ID)
		}
	}
}

// TestCalls does what go vet cannot, since the formats are not at the calls.
func TestCalls(t *testing.T) {
	byName := kindsByName(t)
	used := map[*Kind]bool{}
	kindOf := func(e ast.Expr) *Kind {
		name, ok := e.(*ast.SelectorExpr)
		if !ok || fmt.Sprint(name.X) != "notice" {
			return nil
		}
		return byName[name.Sel.Name]
	}
	check := func(path string, k *Kind, args []ast.Expr) {
		if k == nil {
			return
		}
		message := k.With(slices.Repeat([]any{anyVerb{}}, len(args))...).Message
		if strings.Contains(message, "%!") {
			t.Errorf("%s: the arguments do not fit %s: %s", path, k.ID, message)
		}
	}
	inspectSource(t, func(path string, n ast.Node) {
		if e, ok := n.(ast.Expr); ok {
			used[kindOf(e)] = true
		}
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return
		}
		method, ok := call.Fun.(*ast.SelectorExpr)
		switch {
		case ok && method.Sel.Name == "With":
			check(path, kindOf(method.X), call.Args)
		case ok && method.Sel.Name == "notice" && len(call.Args) > 1: // of package cluster, with a detail
			check(path, kindOf(call.Args[0]), call.Args[2:])
		}
	})
	for name, k := range byName {
		if !used[k] {
			t.Errorf("nothing gives the notice %s", name)
		}
	}
}

// anyVerb is an argument that suits every verb.
type anyVerb struct{}

func (anyVerb) Format(fmt.State, rune) {}

// kindsByName returns the rows of the table by the names of their variables.
func kindsByName(t *testing.T) map[string]*Kind {
	t.Helper()
	table, err := os.ReadFile("table.go")
	if err != nil {
		t.Fatal(err)
	}
	byName := map[string]*Kind{}
	for _, row := range regexp.MustCompile(`(\w+) += define\(("[^"]*")`).FindAllStringSubmatch(string(table), -1) {
		id, _ := strconv.Unquote(row[2])
		byName[row[1]] = lookup(ID(id))
	}
	if len(byName) != len(kinds) {
		t.Fatalf("found %d rows in table.go, want %d", len(byName), len(kinds))
	}
	return byName
}

// inspectSource visits the nodes of the module's files that import this package, apart from tests.
func inspectSource(t *testing.T, visit func(path string, n ast.Node)) {
	t.Helper()
	module := os.DirFS(filepath.Join("..", "..", ".."))
	err := fs.WalkDir(module, ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{".git", "testdata", "examples"}, entry.Name()) && entry.IsDir():
			return fs.SkipDir
		case !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(module, path)
		if err != nil || !strings.Contains(string(source), `/base/notice"`) {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			visit(path, n)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}
