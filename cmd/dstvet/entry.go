package main

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"go/types"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
)

// entriesOf returns the baseline entry of each finding.
func entriesOf(list []finding) (entries []entry) {
	const longest = 200 // characters of code
	files, counts := map[string]*source{}, map[entry]int{}
	for _, f := range list {
		if files[f.file] == nil {
			files[f.file] = parseSource(f.file)
		}
		function, code := files[f.file].site(f.line, f.col)
		code = text.Printable(strings.Join(strings.Fields(cmp.Or(code, f.Message)), " "))
		e := entry{analyzer: f.analyzer, pkg: f.importPath(), function: cmp.Or(function, "-"), code: text.Shorten(code, longest)}
		counts[e.key()]++
		e.nth = counts[e.key()]
		entries = append(entries, e)
	}
	return entries
}

// A source is a parsed file. Its syntax is nil if the file cannot be parsed, as when a //line
// directive names one in another language.
type source struct {
	fset   *token.FileSet
	syntax *ast.File
}

func parseSource(path string) *source {
	s := &source{fset: token.NewFileSet()}
	if syntax, err := parser.ParseFile(s.fset, path, nil, parser.SkipObjectResolution); err == nil {
		s.syntax = syntax
	}
	return s
}

// site returns the name of the function or variable that is declared around a position, and the
// innermost statement or element there, up to its first brace. Either may be "".
func (s *source) site(line, col int) (function, code string) {
	if s.syntax == nil || line < 1 || line > s.fset.File(s.syntax.Pos()).LineCount() {
		return "", ""
	}
	pos := s.fset.File(s.syntax.Pos()).LineStart(line) + token.Pos(max(col, 1)-1)
	var innermost ast.Node
	ast.Inspect(s.syntax, func(n ast.Node) bool {
		if n == nil || pos < n.Pos() || pos >= n.End() {
			return false
		}
		switch n := n.(type) {
		case *ast.FuncDecl:
			function = functionName(n)
		case *ast.ValueSpec:
			function, innermost = cmp.Or(function, n.Names[0].Name), n
		case *ast.CaseClause:
			innermost = &ast.CaseClause{List: n.List}
		case *ast.BlockStmt:
		case ast.Stmt, *ast.KeyValueExpr:
			innermost = n
		}
		return true
	})
	var b strings.Builder
	if innermost == nil || printer.Fprint(&b, s.fset, innermost) != nil {
		return function, ""
	}
	code, _, _ = strings.Cut(b.String(), "{")
	return function, code
}

// functionName returns a name such as "dial" or "Client.dial".
func functionName(f *ast.FuncDecl) string {
	if f.Recv.NumFields() == 0 {
		return f.Name.Name
	}
	receiver, _, _ := strings.Cut(types.ExprString(f.Recv.List[0].Type), "[")
	return strings.Trim(receiver, "(*)") + "." + f.Name.Name
}
