package cluster

import (
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"slices"
	"strings"
	"testing"
)

func importPackage(t *testing.T) *build.Package {
	t.Helper()
	pkg, err := build.ImportDir(".", 0)
	if err != nil {
		t.Fatal(err)
	}
	return pkg
}

// A user has to be able to copy any part of the package, except for the few calls in simulator.go.
// The arguments of one of those come from the table of notices.
func TestImportsOnlyTheExportedAPI(t *testing.T) {
	allowed := []string{"github.com/dstkit/dst", "github.com/dstkit/dst/oracle", "github.com/dstkit/dst/internal/base/notice"}
	for path, places := range importPackage(t).ImportPos {
		if len(places) == 1 && places[0].Filename == "simulator.go" {
			continue
		}
		root, _, _ := strings.Cut(path, "/")
		standard := !strings.Contains(root, ".") && path != "unsafe"
		if !standard && !slices.Contains(allowed, path) {
			t.Errorf("the package imports %s, want only the standard library and %v", path, allowed)
		}
	}
}

func TestExportsFewNames(t *testing.T) {
	const limit = 90 // most are the fields of the calls
	var names []string
	for _, name := range importPackage(t).GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		ast.FileExports(file)
		names = append(names, declaredNames(file)...)
	}
	if len(names) == 0 || len(names) > limit {
		t.Errorf("the package exports %d names, want at most %d: %v", len(names), limit, names)
	}
	t.Log(len(names), names)
}

// declaredNames returns the names of a file's declarations, methods and named fields.
func declaredNames(file *ast.File) (names []string) {
	add := func(identifiers ...*ast.Ident) {
		for _, identifier := range identifiers {
			if identifier.IsExported() {
				names = append(names, identifier.Name)
			}
		}
	}
	addFields := func(fields *ast.FieldList) {
		for _, field := range fields.List {
			add(field.Names...)
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			add(node.Name)
			return false
		case *ast.ValueSpec:
			add(node.Names...)
			return false
		case *ast.TypeSpec:
			add(node.Name)
		case *ast.StructType:
			addFields(node.Fields)
		case *ast.InterfaceType:
			addFields(node.Methods)
		}
		return true
	})
	return names
}

// The check for unused code does not follow calls through a generic interface.
var _ = []func(driver[string]) Plan{
	MapCalls[string]{}.start, StoreCalls[string]{}.start, LogCalls[string]{}.start, QueueCalls[string]{}.start,
	CounterCalls[string]{}.start, IDCalls[string]{}.start, LeaseCalls[string]{}.start, TransactionCalls[string]{}.start,
	logCalls[string]{}.start, machineCalls[string]{}.start, feedCalls[string]{}.start, gossipCalls[string]{}.start,
}

var (
	_ = (*Cluster[string]).vouchFor
	_ = (*Cluster[string]).hasSeveralJudges
	_ = (*Cluster[string]).followerGrace
)
