package schedules

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
)

// GoBugs is where a Go installation has 63 blocking bugs of public programs: the tests of
// its own profile of leaked goroutines.
const GoBugs = "src/runtime/testdata/testgoroutineleakprofile/goker"

const gobugsTest = `package main

import (
	"flag"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/schedules"
)

var measure = flag.Uint64("measure", 0, "")

type profile struct{}

func (profile) WriteTo(...any) {}

func noProfile(any) profile { return profile{} }

func programs() (all []schedules.Program) {
	for _, name := range slices.Sorted(maps.Keys(cmds)) {
		all = append(all, schedules.Program{Name: name, Run: func() error { cmds[name](); return nil }})
	}
	return all
}

func TestMeasure(t *testing.T) { schedules.Measure(os.Stdout, programs(), *measure) }

func TestRecall(t *testing.T) {
	for _, strategy := range []string{"default", schedules.Hunt} {
		missed := schedules.Missed(programs(), strategy, 20)
		found := len(cmds) - len(missed)
		if t.Logf("%s: found %d of %d, missed %v", strategy, found, len(cmds), missed); found < 60 {
			t.Errorf("want at least 60")
		}
	}
}
`

// WriteGoBugs writes a module to dir whose test measures the bugs below goroot, one attempt
// at a time. Toolkit is this repository's folder.
func WriteGoBugs(dir, goroot, toolkit string) error {
	files, err := filepath.Glob(filepath.Join(goroot, GoBugs, "*.go"))
	if err != nil || len(files) < 60 {
		return fmt.Errorf("%s has %d files, more than 60 were expected: %v", filepath.Join(goroot, GoBugs), len(files), err)
	}
	for _, file := range files {
		text, err := once(file)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, filepath.Base(file)), text, 0o666)
		}
		if err != nil {
			return err
		}
	}
	sums, err := os.ReadFile(filepath.Join(toolkit, "go.sum"))
	if err != nil {
		return err
	}
	// By its name it may import what is internal.
	mod := "module github.com/dstkit/dst/examples/gobugs\n\ngo 1.26\n\nrequire github.com/dstkit/dst v0.0.0\n\nreplace github.com/dstkit/dst => " + toolkit + "\n"
	for _, file := range [...]struct{ name, text string }{{"go.mod", mod}, {"go.sum", string(sums)}, {"measure_test.go", gobugsTest}} {
		if err := os.WriteFile(filepath.Join(dir, file.name), []byte(file.text), 0o666); err != nil {
			return err
		}
	}
	return nil
}

// once returns a file in which a program makes one attempt, where it made hundreds side by
// side, and does not ask for a profile.
func once(file string) ([]byte, error) {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, file, nil, parser.ParseComments)
	if err != nil {
		return nil, err
	}
	for _, d := range f.Decls {
		fn, ok := d.(*ast.FuncDecl)
		if !ok || !profiles(fn) {
			continue
		}
		for _, s := range fn.Body.List {
			loop, ok := s.(*ast.ForStmt)
			if !ok {
				continue
			}
			// The second of them: one waits for as many milliseconds as its number.
			from, ok1 := loop.Init.(*ast.AssignStmt)
			to, ok2 := loop.Cond.(*ast.BinaryExpr)
			if ok1 && ok2 {
				from.Rhs[0] = &ast.BasicLit{Kind: token.INT, Value: "1", ValuePos: from.Rhs[0].Pos()}
				to.Op, to.Y = token.LSS, &ast.BasicLit{Kind: token.INT, Value: "2", ValuePos: to.Y.Pos()}
			}
		}
	}
	var b bytes.Buffer
	err = format.Node(&b, fset, f)
	return b.Bytes(), err
}

// profiles reports whether fn is the one that asks for the profile, and changes that to none.
func profiles(fn *ast.FuncDecl) (found bool) {
	ast.Inspect(fn, func(n ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok {
			return true
		}
		if sel, ok := call.Fun.(*ast.SelectorExpr); ok && sel.Sel.Name == "Lookup" && len(call.Args) == 1 {
			call.Fun, call.Args[0] = ast.NewIdent("noProfile"), sel
			found = true
		}
		return true
	})
	return found
}
