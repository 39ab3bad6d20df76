package firsttest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/gosource"
)

// entryNames are the functions that may run a library as a service, in order of preference.
var entryNames = []string{"Run", "Serve", "ListenAndServe", "Main", "Start"}

// A string parameter or field gets a value if its name says what it is for.
var (
	addressName   = regexp.MustCompile(`(?i)listen|addr|bind|http|grpc|serve|port`)
	directoryName = regexp.MustCompile(`(?i)dir$|folder|data($|_?path)|director|storage`)
)

// An entry is the call that runs a library.
type entry struct {
	name    string
	args    []argument
	fails   bool   // it returns an error
	dataDir string // among the arguments, or ""
}

// An argument is an expression. For a struct of the library, it follows the name of the type.
type argument struct{ structType, expr string }

// call returns the Go expression, with a prefix before the library's identifiers.
func (e *entry) call(prefix string) string {
	var args []string
	for _, a := range e.args {
		if a.structType != "" {
			a.expr = prefix + a.structType + a.expr
		}
		args = append(args, a.expr)
	}
	return prefix + e.name + "(" + strings.Join(args, ", ") + ")"
}

// findEntry returns the first entry function of a library whose parameters it can fill.
func findEntry(t *target) (*entry, error) {
	structs, funcs := map[string]*ast.StructType{}, map[string]*ast.FuncType{}
	for _, name := range t.GoFiles {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(t.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		ast.Inspect(file, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl:
				if n.Recv == nil {
					funcs[n.Name.Name] = n.Type
				}
				return false
			case *ast.TypeSpec:
				if n.Name.IsExported() {
					structs[n.Name.Name], _ = n.Type.(*ast.StructType)
				}
			}
			return true
		})
	}
	for _, name := range entryNames {
		f := funcs[name]
		if f == nil || f.Results.NumFields() > 1 {
			continue
		}
		e := &entry{name: name, fails: f.Results.NumFields() == 1}
		if e.fails && gosource.Expr(f.Results.List[0].Type) != "error" {
			continue
		}
		for _, p := range f.Params.List {
			for _, n := range p.Names {
				e.args = append(e.args, e.argument(n.Name, gosource.Expr(p.Type), structs, "/var/lib/"+t.shortName()))
			}
		}
		if len(e.args) == f.Params.NumFields() && !slices.Contains(e.args, argument{}) {
			return e, nil
		}
	}
	return nil, fmt.Errorf("package %s has no function that could be run as a service: expected main, or one of %s that takes a context, an address, a directory or a struct of these, and returns nothing or an error; write the test of another library by hand, as docs/choosing.md describes",
		t.ImportPath, strings.Join(entryNames, ", "))
}

// argument returns the value for a parameter or field, or zero if there is no obvious one.
func (e *entry) argument(name, typ string, structs map[string]*ast.StructType, dataDir string) argument {
	switch {
	case typ == "context.Context":
		return argument{expr: "context.Background()"}
	case typ == "string" && directoryName.MatchString(name):
		e.dataDir = dataDir
		return argument{expr: strconv.Quote(dataDir)}
	case typ == "string" && addressName.MatchString(name):
		return argument{expr: `":7000"`}
	case structs[typ] == nil:
		return argument{}
	}
	var fields []string
	for _, f := range structs[typ].Fields.List {
		for _, n := range f.Names {
			if !n.IsExported() {
				continue
			}
			if a := e.argument(n.Name, gosource.Expr(f.Type), nil, dataDir); a.expr != "" {
				fields = append(fields, n.Name+": "+a.expr)
			}
		}
	}
	return argument{typ, "{" + strings.Join(fields, ", ") + "}"}
}
