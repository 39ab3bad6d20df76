package mapiter

import (
	"bytes"
	"fmt"
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"go/types"
	"go/version"
	"strconv"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/ast/astutil"

	"github.com/dstkit/dst/internal/vet/order"
)

// sortedFix iterates in the order of the keys, where that is a plain change: a range
// statement over a map that the loop does not change, with keys that have an
// order and are equal to themselves (floats may be NaN).
func sortedFix(pass *analysis.Pass, l *order.Loop) (analysis.SuggestedFix, bool) {
	var none analysis.SuggestedFix
	rng, ok := l.Node.(*ast.RangeStmt)
	if !ok || rng.Tok == token.ASSIGN {
		return none, false
	}
	m, ok := pass.TypesInfo.TypeOf(rng.X).Underlying().(*types.Map)
	if !ok || !plain(rng.X) || !ordered(m.Key()) || l.Mutates {
		return none, false
	}
	file := enclosing(pass, rng.Pos())
	if v := pass.TypesInfo.FileVersions[file]; v != "" && version.Compare(v, "go1.23") < 0 {
		return none, false
	}
	key, ok := name(rng.Key)
	if !ok {
		// for _, v := range m: the key needs a name that nothing in the loop uses.
		if key = freeName(pass, rng); key == "" {
			return none, false
		}
	}
	for _, id := range []string{"slices", "maps"} {
		if !importable(pass, file, rng, id) {
			return none, false
		}
	}
	x := types.ExprString(rng.X)
	head := fmt.Sprintf("_, %s := range slices.Sorted(maps.Keys(%s))", key, x)
	edits := []analysis.TextEdit{{Pos: rng.Key.Pos(), End: rng.X.End(), NewText: []byte(head)}}
	if v, ok := name(rng.Value); ok {
		at := bodyStart(pass, file, rng.Body)
		indent := "\n"
		for range pass.Fset.Position(rng.Pos()).Column {
			indent += "\t"
		}
		edits = append(edits, analysis.TextEdit{Pos: at, End: at, NewText: fmt.Appendf(nil, "%s := %s[%s]%s", v, x, key, indent)})
	}
	added, ok := addImports(pass, file, "maps", "slices")
	return analysis.SuggestedFix{Message: "Iterate in the order of the keys", TextEdits: append(edits, added...)}, ok
}

// bodyStart is where the body's first line of its own begins, be it a statement or a
// comment. An empty body shows nothing of its order and has no fix.
func bodyStart(pass *analysis.Pass, file *ast.File, body *ast.BlockStmt) token.Pos {
	at := body.List[0].Pos()
	line := func(p token.Pos) int { return pass.Fset.Position(p).Line }
	for _, g := range file.Comments {
		if body.Lbrace < g.Pos() && g.Pos() < at && line(g.Pos()) > line(body.Lbrace) {
			return g.Pos()
		}
	}
	return at
}

func name(x ast.Expr) (string, bool) {
	id, ok := x.(*ast.Ident)
	if !ok || id.Name == "_" {
		return "", false
	}
	return id.Name, true
}

// plain reports whether evaluating x again gives the same and does nothing.
func plain(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.Ident:
		return true
	case *ast.SelectorExpr:
		return plain(x.X)
	}
	return false
}

func ordered(t types.Type) bool {
	b, ok := t.Underlying().(*types.Basic)
	if _, param := types.Unalias(t).(*types.TypeParam); param {
		return false
	}
	return ok && b.Info()&(types.IsInteger|types.IsString) != 0
}

func enclosing(pass *analysis.Pass, pos token.Pos) *ast.File {
	for _, f := range pass.Files {
		if f.FileStart <= pos && pos < f.FileEnd {
			return f
		}
	}
	return nil
}

func freeName(pass *analysis.Pass, rng *ast.RangeStmt) string {
	used := make(map[string]bool)
	ast.Inspect(rng, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok {
			used[id.Name] = true
		}
		return true
	})
	for _, n := range []string{"k", "key"} {
		if !used[n] {
			return n
		}
	}
	return ""
}

// importable reports whether name means the package of that path at n, or is free.
func importable(pass *analysis.Pass, file *ast.File, n ast.Node, path string) bool {
	for _, s := range file.Imports {
		if p, _ := strconv.Unquote(s.Path.Value); p == path {
			return s.Name == nil && !shadowed(pass, n.Pos(), path, true)
		}
	}
	return !shadowed(pass, n.Pos(), path, false)
}

func shadowed(pass *analysis.Pass, pos token.Pos, id string, imported bool) bool {
	scope := pass.Pkg.Scope().Innermost(pos)
	if scope == nil {
		return true
	}
	_, obj := scope.LookupParent(id, pos)
	if obj == nil {
		return false
	}
	pkg, ok := obj.(*types.PkgName)
	return !ok || !imported || pkg.Imported().Path() != id
}

// addImports is a change that imports paths too: of all from the package clause to the line of the last
// import. All fixes of a file have the same, which drivers apply once.
func addImports(pass *analysis.Pass, file *ast.File, paths ...string) (edits []analysis.TextEdit, ok bool) {
	tok := pass.Fset.File(file.FileStart)
	src, err := pass.ReadFile(tok.Name())
	if err != nil || len(src) != tok.Size() {
		return nil, false
	}
	end := file.Name.End()
	for _, d := range file.Decls {
		if g, ok := d.(*ast.GenDecl); ok && g.Tok == token.IMPORT {
			end = g.End()
		}
	}
	if n := bytes.IndexByte(src[tok.Offset(end):], '\n'); n >= 0 {
		end += token.Pos(n)
	}
	fset := token.NewFileSet()
	head, err := parser.ParseFile(fset, "", src[tok.Offset(file.Package):tok.Offset(end)], parser.ParseComments)
	if err != nil {
		return nil, false // there is more on that line
	}
	added := false
	for _, p := range paths {
		added = astutil.AddImport(fset, head, p) || added
	}
	if !added {
		return nil, true
	}
	var text bytes.Buffer
	if err := format.Node(&text, fset, head); err != nil {
		return nil, false
	}
	return []analysis.TextEdit{{Pos: file.Package, End: end, NewText: bytes.TrimSuffix(text.Bytes(), []byte("\n"))}}, true
}
