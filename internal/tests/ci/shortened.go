package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
)

var testName = regexp.MustCompile(`^(Test|Fuzz|Example)`)

// shortened returns the tests of p that -short may affect: those that lead, through declarations of
// the test files, to testing.Short or to a package that calls it. It compares only names, so it may
// return too many.
func (g graph) shortened(p *pkg, callers []string) []string {
	users, tests := references(p)
	queue := []string{"Short"}
	for _, name := range p.testImports() {
		if g.importsAny(name, callers) {
			queue = append(queue, path.Base(name))
		}
	}
	affected := map[string]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; !affected[name] {
			affected[name] = true
			queue = append(queue, users[name]...)
		}
	}
	if affected["init"] || affected["TestMain"] || g.importsAny(p.ImportPath, callers) {
		return tests
	}
	return slices.DeleteFunc(tests, func(name string) bool { return !affected[name] })
}

// importsAny reports whether a package is one of the targets or depends on one, without its tests.
func (g graph) importsAny(importPath string, targets []string) bool {
	reached := g.distances(&pkg{Imports: []string{importPath}})
	return slices.ContainsFunc(targets, func(name string) bool { return reached[name] > 0 })
}

// references returns, for each identifier in p's test files, the functions and variables that use it.
func references(p *pkg) (users map[string][]string, tests []string) {
	users = map[string][]string{}
	note := func(user string, body ast.Node) {
		for n := range ast.Preorder(body) {
			if id, ok := n.(*ast.Ident); ok {
				users[id.Name] = append(users[id.Name], user)
			}
		}
	}
	for _, name := range p.testFiles() {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			continue // go test reports it
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				note(n.Name.Name, n)
				if testName.MatchString(n.Name.Name) {
					tests = append(tests, n.Name.Name)
				}
				return false
			case *ast.ValueSpec:
				for _, id := range n.Names {
					note(id.Name, n)
				}
				return false
			}
			return true
		})
	}
	return users, tests
}
