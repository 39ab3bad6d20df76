package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A kind is a family of calls that release something.
type kind string

const (
	closeCall    kind = "Close"
	cancelCall   kind = "cancel"
	unlockCall   kind = "Unlock"
	rollbackCall kind = "Rollback"
	stopCall     kind = "Stop"
)

var kinds = []kind{closeCall, cancelCall, unlockCall, rollbackCall, stopCall}

// kindOf classifies a call by the function's name. It returns "" for other calls.
func kindOf(call *ast.CallExpr) kind {
	var name string
	switch f := call.Fun.(type) {
	case *ast.SelectorExpr:
		name = strings.ToLower(f.Sel.Name)
	case *ast.Ident:
		if types.Universe.Lookup(f.Name) == nil { // not the built-in close
			name = strings.ToLower(f.Name)
		}
	}
	switch {
	case name == "close":
		return closeCall
	case strings.HasSuffix(name, "cancel"):
		return cancelCall
	case name == "unlock" || name == "runlock":
		return unlockCall
	case name == "rollback":
		return rollbackCall
	case name == "stop":
		return stopCall
	}
	return ""
}

// A site is a call that can be removed.
type site struct {
	Program string `json:"program"`
	Place   string `json:"place"` // file:line:column in the module
	Kind    kind   `json:"kind"`
	Call    string `json:"call"`
}

func (s site) name() string { return s.Program + "/" + s.Place }

// An instrumenter puts each site of a program behind a switch.
type instrumenter struct {
	program
	sites []site // in the order of their switches
}

// tree instruments the module in dir, and adds the package of the switches.
func (in *instrumenter) tree(dir string) error {
	root := os.DirFS(dir)
	err := fs.WalkDir(root, ".", func(file string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		source, err := fs.ReadFile(root, file)
		if err != nil {
			return err
		}
		if source, err = in.file(file, source); err != nil {
			return err
		}
		return os.WriteFile(filepath.Join(dir, file), source, 0o666)
	})
	if err != nil {
		return err
	}
	return writeSwitches(dir, len(in.sites))
}

// file returns the instrumented source. It keeps the line numbers and adds no stack frames, since
// the checks identify goroutines and descriptors by their stacks.
func (in *instrumenter) file(name string, source []byte) ([]byte, error) {
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, name, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	inserts := map[token.Pos]string{}
	ast.PreorderStack(f, nil, func(n ast.Node, stack []ast.Node) bool {
		call, ok := n.(*ast.CallExpr)
		if !ok || kindOf(call) == "" {
			return true
		}
		k, removed := kindOf(call), fmt.Sprintf("%s.Removed%d()", switchPackage, len(in.sites))
		switch parent := stack[len(stack)-1]; {
		case discardsResult(parent):
			inserts[parent.Pos()] += "if !" + removed + " { "
			inserts[parent.End()] += " }"
		case (k == closeCall || k == rollbackCall) && len(call.Args) == 0:
			inserts[call.Pos()] += switchPackage + ".Unless(" + removed + ", "
			inserts[call.Lparen] += ")"
		default:
			return true // no neutral value can replace the result
		}
		place := fset.Position(call.Pos()).String()
		in.sites = append(in.sites, site{in.name, place, k, types.ExprString(call)})
		return true
	})
	if len(inserts) > 0 {
		inserts[f.Name.End()] = fmt.Sprintf("; import %q", path.Join(in.module, switchPackage))
	}
	for _, pos := range slices.Backward(slices.Sorted(maps.Keys(inserts))) {
		source = slices.Insert(source, fset.Position(pos).Offset, []byte(inserts[pos])...)
	}
	return source, nil
}

func discardsResult(parent ast.Node) bool {
	switch parent.(type) {
	case *ast.ExprStmt, *ast.DeferStmt, *ast.GoStmt:
		return true
	}
	return false
}
