package main

import (
	"context"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/gocmd"
)

// realBaseline returns the tests that pass with go test against real servers.
func (s *suite) realBaseline(ctx context.Context, dir, output string) ([]test, error) {
	script, err := filepath.Abs(serversScript)
	if err != nil {
		return nil, err
	}
	j := lab.Job{
		Dir: dir, Env: slices.Clone(s.Env), Budget: maxCPU, Output: output,
		// Packages run one at a time, since they may share a database.
		Args: slices.Concat([]string{script, "go", "test", "-json", "-vet=off", "-count=1", "-p=1", "-tags=" + s.Tags}, s.Flags, s.Packages),
	}
	for _, name := range slices.Sorted(maps.Keys(s.Servers)) {
		j.Env = append(j.Env, "WITH_"+string(name)+"="+s.Servers[name])
	}
	if s.Program != "" {
		if _, err := lab.Execute(ctx, dir, "go", "build", "-o", output+".program", s.Program); err != nil {
			return nil, err
		}
		j.Env = append(j.Env, "WITH_program="+output+".program")
	}
	stdout, _, err := j.Run(ctx)
	events, err := gocmd.Decode[struct{ Action, Package, Test string }](stdout, err)
	var passed []test
	for _, e := range events {
		if e.Action == "pass" && e.Test != "" && !strings.Contains(e.Test, "/") {
			passed = append(passed, s.test(e.Package, e.Test))
		}
	}
	return passed, err
}

// assumedBaseline returns the tests in the source, except those that always skip. It runs nothing,
// since even TestMain may start a container.
func (s *suite) assumedBaseline(ctx context.Context, dir string) ([]test, error) {
	type listed struct {
		Dir, ImportPath           string
		TestGoFiles, XTestGoFiles []string
	}
	packages, err := gocmd.Decode[listed](lab.Execute(ctx, dir, "go", append([]string{"list", "-json", "-tags=" + s.Tags}, s.Packages...)...))
	var tests []test
	for _, pkg := range packages {
		for _, name := range slices.Concat(pkg.TestGoFiles, pkg.XTestGoFiles) {
			file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(pkg.Dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				return nil, err
			}
			for _, decl := range file.Decls {
				f, ok := decl.(*ast.FuncDecl)
				if ok && f.Recv == nil && strings.HasPrefix(f.Name.Name, "Test") && f.Name.Name != "TestMain" && !slices.Contains(s.Skips, f.Name.Name) {
					tests = append(tests, s.test(pkg.ImportPath, f.Name.Name))
				}
			}
		}
	}
	return tests, err
}
