package hunt

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/text"
)

var placed = regexp.MustCompile(`^(\S+\.go):(\d+): `)

// locate gives each finding its place and its baseline entries.
func (r *Result) locate() {
	for _, k := range r.kinds() {
		for _, f := range k.findings {
			f.locate()
			for i, w := range f.Tests {
				f.Tests[i].Entry = canonical(strings.Join([]string{k.name, w.Package, w.Test, f.site}, " "))
			}
		}
	}
}

// locate finds the source line of a finding, and names it in ways that survive edits elsewhere in
// the file. A finding with no line in the module is placed at its first test and named by its
// message.
func (f *Finding) locate() {
	message := number.ReplaceAllString(f.Cause, "#")
	f.ID, f.site = f.pkg.ImportPath+": "+message, message
	f.File, f.Line = f.pkg.find(f.Tests[0].Test)
	m := placed.FindStringSubmatch(f.Cause)
	if m == nil {
		return
	}
	path := f.pkg.source(m[1])
	data, err := os.ReadFile(path)
	if err != nil {
		return // a file of a dependency
	}
	lines := strings.Split(string(data), "\n")
	line, err := strconv.Atoi(m[2])
	if err != nil || line < 1 || line > len(lines) {
		return
	}
	f.File, f.Line = f.pkg.relative(path), line
	f.ID = f.pkg.ImportPath + ": " + m[1] + ": " + strings.TrimSpace(lines[line-1])

	function, start := enclosing(data, line)
	code, nth := canonical(lines[line-1]), 0
	for _, l := range lines[start-1 : line] {
		if canonical(l) == code {
			nth++
		}
	}
	f.site = fmt.Sprintf("%s %s#%d: %s", filepath.ToSlash(f.File), function, nth, code)
}

// canonical removes differences in spacing, and escapes control characters.
func canonical(s string) string { return text.Printable(strings.Join(strings.Fields(s), " ")) }

// enclosing returns the name and first line of the function declaration around a line of source.
// Outside of functions it returns "" and 1.
func enclosing(source []byte, line int) (name string, start int) {
	fset := token.NewFileSet()
	file, err := parser.ParseFile(fset, "", source, parser.SkipObjectResolution)
	if err != nil {
		return "", 1
	}
	for _, decl := range file.Decls {
		fn, ok := decl.(*ast.FuncDecl)
		start := fset.PositionFor(decl.Pos(), false).Line
		if !ok || line < start || line > fset.PositionFor(decl.End(), false).Line {
			continue
		}
		if fn.Recv.NumFields() > 0 {
			name = strings.TrimPrefix(types.ExprString(fn.Recv.List[0].Type), "*") + "."
		}
		return name + fn.Name.Name, start
	}
	return "", 1
}

// source returns the path of a file that a test has named without its directory: the package's
// own, or else the first of that name in the module.
func (p *pkg) source(name string) string {
	found := filepath.Join(p.Dir, name)
	if _, err := os.Stat(found); err == nil {
		return found
	}
	// The callback returns no errors: an unreadable directory was not part of the build.
	_ = filepath.WalkDir(p.Module.Dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Name() == name {
			found = path
			return fs.SkipAll
		}
		return nil
	})
	return found
}

// find returns the file, relative to the module, and the line where a test is declared.
func (p *pkg) find(test string) (file string, line int) {
	declared := regexp.MustCompile(`(?m)^func ` + regexp.QuoteMeta(test) + `\(`)
	for _, name := range slices.Concat(p.TestGoFiles, p.XTestGoFiles) {
		path := filepath.Join(p.Dir, name)
		data, err := os.ReadFile(path)
		if at := declared.FindIndex(data); err == nil && at != nil {
			return p.relative(path), 1 + strings.Count(string(data[:at[0]]), "\n")
		}
	}
	return "go.mod", 1
}

// relative returns a path in the module without the module's directory.
func (p *pkg) relative(path string) string {
	return strings.TrimPrefix(strings.TrimPrefix(path, p.Module.Dir), string(filepath.Separator))
}
