package coverage

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

// These names and signatures indicate handlers.
var (
	registersHandler = matcher(`^(Handle|On[A-Z]|Register|AddHandler|\w*Subscribe|Consume|(?i:get|post|put|patch|delete)$)`)
	isHTTPMethod     = matcher(`^(GET|POST|PUT|PATCH|DELETE)$`)
	isHandlerName    = matcher(`^handle[A-Z]`)
	areHandlerParams = matcher(`^(\w+\.ResponseWriter,\*\w+\.(Request|Msg)(,\w+\.Params)?|\*gin\.Context|\*?echo\.Context|\*?fiber\.Ctx|\*fasthttp\.RequestCtx)$`)
)

// matcher returns a test for a regular expression, which only tests that use it compile.
func matcher(expr string) func(string) bool {
	re := sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expr) })
	return func(s string) bool { return re().MatchString(s) }
}

// A codeSite is a site with the counters that tell how close a run came to it.
type codeSite struct {
	report.Site
	body             counter
	entry, condition counter // of an error branch: the start of its function, and the block of its condition
}

// A codeFile is a source file of a covered package. Like a [sourcePackage], it is read by syntax alone.
type codeFile struct {
	*codePackage
	name   string // below the import path
	tree   *ast.File
	source []byte
	blocks []fileBlock // in the order of their positions
}

type fileBlock struct {
	block
	counter
}

// A codePackage holds what the files of a package need to know about each other.
type codePackage struct {
	fset       *token.FileSet
	internal   bool
	interfaces map[string]bool         // the methods of exported interfaces
	services   map[string]bool         // the types that implement a service of gRPC or Connect
	routes     map[string]string       // by name, the functions and methods that are registered as handlers
	closures   map[*ast.FuncLit]string // likewise
	sites      []codeSite
}

// findSites reads the source of a package. It leaves out generated files and test helpers.
func findSites(meta metadata, dir string) ([]codeSite, error) {
	p := &codePackage{
		fset: token.NewFileSet(), internal: strings.Contains(meta.path+"/", "/internal/"),
		interfaces: map[string]bool{}, services: map[string]bool{}, routes: map[string]string{}, closures: map[*ast.FuncLit]string{},
	}
	byName := map[string][]fileBlock{}
	for i, fn := range meta.functions {
		for j, b := range fn.blocks {
			byName[path.Base(fn.file)] = append(byName[path.Base(fn.file)], fileBlock{b, counter{i, j}})
		}
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var files []*codeFile
	for _, e := range entries {
		// A file without functions may still declare an interface.
		if !builtHere(e.Name()) || strings.HasSuffix(e.Name(), "_test.go") {
			continue
		}
		f := &codeFile{codePackage: p, name: meta.path + "/" + e.Name(), blocks: byName[e.Name()]}
		if f.source, err = os.ReadFile(filepath.Join(dir, e.Name())); err == nil {
			f.tree, err = parser.ParseFile(p.fset, e.Name(), f.source, parser.ParseComments|parser.SkipObjectResolution)
		}
		if err != nil && f.blocks != nil {
			return nil, err
		} else if err != nil {
			continue
		}
		ast.Inspect(f.tree, p.survey)
		if f.blocks != nil && !ast.IsGenerated(f.tree) && !slices.ContainsFunc(f.tree.Imports, isForTests) {
			files = append(files, f)
		}
	}
	for _, f := range files {
		slices.SortFunc(f.blocks, func(a, b fileBlock) int { return a.start.compare(b.start) })
		for _, decl := range f.tree.Decls {
			if !f.declaration(decl, meta) {
				return nil, fmt.Errorf("%s is not the file that was compiled; build the test again, without -overlay", filepath.Join(dir, path.Base(f.name)))
			}
		}
	}
	return p.sites, nil
}

func isForTests(spec *ast.ImportSpec) bool { return importPath(spec) == simulator }

func (p position) compare(q position) int {
	return cmp.Or(cmp.Compare(p.line, q.line), cmp.Compare(p.column, q.column))
}

// survey notes interfaces, services and the registrations of handlers.
func (p *codePackage) survey(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.TypeSpec:
		if t, ok := n.Type.(*ast.InterfaceType); ok && n.Name.IsExported() {
			for _, method := range t.Methods.List {
				for _, name := range method.Names {
					p.interfaces[name.Name] = true
				}
			}
		} else if t, ok := n.Type.(*ast.StructType); ok {
			p.services[n.Name.Name] = slices.ContainsFunc(t.Fields.List, func(f *ast.Field) bool {
				return f.Names == nil && strings.HasPrefix(lastName(f.Type), "Unimplemented")
			})
		}
	case *ast.CallExpr:
		if len(n.Args) == 0 || !registersHandler(lastName(n.Fun)) {
			break
		}
		route := ""
		if first, ok := n.Args[0].(*ast.BasicLit); ok && first.Kind == token.STRING {
			route, _ = strconv.Unquote(first.Value)
		}
		if method := strings.ToUpper(lastName(n.Fun)); isHTTPMethod(method) {
			if !strings.HasPrefix(route, "/") {
				break
			}
			route = method + " " + route
		}
		p.register(n.Args[len(n.Args)-1], route)
	}
	return true
}

// register notes a handler, which may be wrapped in middleware.
func (p *codePackage) register(handler ast.Expr, route string) {
	switch h := handler.(type) {
	case *ast.FuncLit:
		p.closures[h] = cmp.Or(p.closures[h], route)
	case *ast.Ident, *ast.SelectorExpr:
		if route != "" {
			p.routes[lastName(h)] = route
		}
	case *ast.CallExpr:
		if len(h.Args) > 0 {
			p.register(h.Args[len(h.Args)-1], route)
		}
	}
}

// lastName returns the name in an expression such as *pkg.T[int] or x.f(), or "".
func lastName(e ast.Expr) string {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	case *ast.IndexExpr:
		return lastName(e.X)
	case *ast.IndexListExpr:
		return lastName(e.X)
	case *ast.CallExpr:
		return lastName(e.Fun)
	}
	return ""
}

// The ranks of functions.
const (
	handlerRank = iota
	fallibleRank
	otherRank
	hiddenRank // added if other modules cannot call it, or should not
)

// declaration adds the sites of a declaration. It reports whether that agrees with the metadata.
func (f *codeFile) declaration(decl ast.Decl, meta metadata) bool {
	name := f.tree.Name.Name
	fn, ok := decl.(*ast.FuncDecl)
	if !ok {
		f.closuresIn(decl, name)
		return true
	} else if fn.Body == nil || fn.Name.Name == "_" {
		return true
	}
	blocks := f.within(fn.Body.Pos(), fn.Body.End())
	if len(blocks) == 0 || !strings.HasSuffix(meta.functions[blocks[0].function].name, fn.Name.Name) {
		return false
	}
	receiver := ""
	if fn.Recv != nil && len(fn.Recv.List) == 1 {
		receiver = lastName(fn.Recv.List[0].Type)
		name += "." + receiver
	}
	name += "." + fn.Name.Name
	s := report.Site{Function: name, Rank: otherRank}
	route, registered := f.routes[fn.Name.Name]
	switch {
	case registered && fn.Type.Params.NumFields() > 0 || f.servesHTTP(fn.Type) || isHandlerName(fn.Name.Name) && !fn.Name.IsExported() ||
		f.services[receiver] && fn.Name.IsExported() && returnsError(fn.Type) && fn.Type.Params.NumFields() > 0:
		s.Kind, s.Rank, s.Text = report.Handler, handlerRank, route
	case fn.Name.IsExported():
		if s.Kind = report.Function; returnsError(fn.Type) {
			s.Rank = fallibleRank
		}
		public := receiver == "" || token.IsExported(receiver) || f.interfaces[fn.Name.Name]
		if !public || f.internal || strings.Contains(fn.Doc.Text(), "Deprecated:") {
			s.Rank += hiddenRank
		}
	}
	if s.Kind != "" {
		f.add(codeSite{Site: s}, fn.Pos(), blocks)
	}
	f.errorBranches(name, fn.Type, fn.Body)
	f.closuresIn(fn.Body, name)
	return true
}

// closuresIn adds the sites of the function literals below a node.
func (f *codeFile) closuresIn(root ast.Node, name string) {
	for n := range ast.Preorder(root) {
		if lit, ok := n.(*ast.FuncLit); ok {
			if route, registered := f.closures[lit]; registered || f.servesHTTP(lit.Type) {
				s := report.Site{Kind: report.Handler, Function: name, Text: cmp.Or(route, "a handler")}
				f.add(codeSite{Site: s}, lit.Pos(), f.within(lit.Body.Pos(), lit.Body.End()))
			}
			f.errorBranches(name, lit.Type, lit.Body)
		}
	}
}

// servesHTTP reports whether a function has the parameters of a handler of net/http or a common framework.
func (f *codeFile) servesHTTP(t *ast.FuncType) bool {
	var types []string
	for _, param := range t.Params.List {
		types = append(types, f.text(param.Type))
	}
	return areHandlerParams(strings.Join(types, ","))
}

func returnsError(t *ast.FuncType) bool {
	return t.Results.NumFields() > 0 && lastName(t.Results.List[len(t.Results.List)-1].Type) == "error"
}

// add adds a site that consists of some blocks.
func (f *codeFile) add(s codeSite, at token.Pos, blocks []fileBlock) {
	if len(blocks) == 0 {
		return
	}
	p := f.position(at)
	s.File, s.Line, s.Column, s.body = f.name, p.line, p.column, blocks[0].counter
	s.Text = text.OneLine(text.Shorten(s.Text, 60))
	for _, b := range blocks {
		s.Statements += b.statements
	}
	f.sites = append(f.sites, s)
}

func (f *codeFile) position(pos token.Pos) position {
	p := f.fset.PositionFor(pos, false)
	return position{p.Line, p.Column}
}

// within returns the blocks that start at from or later, and before to.
func (f *codeFile) within(from, to token.Pos) []fileBlock { return f.blocks[f.index(from):f.index(to)] }

// index returns the number of blocks that start before pos.
func (f *codeFile) index(pos token.Pos) int {
	i, _ := slices.BinarySearchFunc(f.blocks, f.position(pos), func(b fileBlock, p position) int { return b.start.compare(p) })
	return i
}

// text returns the source of a node on one line.
func (f *codeFile) text(n ast.Node) string {
	file := f.fset.File(n.Pos())
	return strings.Join(strings.Fields(string(f.source[file.Offset(n.Pos()):file.Offset(n.End())])), " ")
}
