package hunt

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/gosource"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report/ci"
)

var number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)

// withoutNumbers returns the first line of a failure's message, with "#" for each number. Baselines hold it.
func withoutNumbers(f *event.Failure) string { return number.ReplaceAllString(f.Headline(), "#") }

// siteOf returns a text that is equal for the failures that one entry of a baseline covers.
func siteOf(f *event.Failure) string {
	if !f.NamesPlace() {
		return withoutNumbers(f)
	}
	return fmt.Sprint(f.Place.File, ":", f.Place.Line)
}

// finding returns the finding for a failure, named in ways that survive edits elsewhere in the file.
// A failure with no line in the module is placed at its test and named by its message.
func (p *pkg) finding(test string, failure *event.Failure) *ci.Finding {
	f := &ci.Finding{Cause: failure.Message, Site: withoutNumbers(failure)}
	f.ID = p.ImportPath + ": " + f.Site
	f.File, f.Line = p.find(test)
	if failure.NamesPlace() {
		p.locate(f, failure.Place.File, failure.Place.Line)
	}
	f.Artifact = p.root.Artifact(filepath.Join(p.Module.Dir, f.File))
	return f
}

// locate moves a finding to a source line, unless that belongs to a dependency.
func (p *pkg) locate(f *ci.Finding, path string, line int) {
	data, err := os.ReadFile(path)
	lines := strings.Split(string(data), "\n")
	if err != nil || !within(path, p.Module.Dir) || line < 1 || line > len(lines) {
		return
	}
	f.File, f.Line = p.relative(path), line
	f.ID = p.ImportPath + ": " + filepath.Base(path) + ": " + strings.TrimSpace(lines[line-1])

	function, start := enclosing(data, line)
	code, nth := canonical(lines[line-1]), 0
	for _, l := range lines[start-1 : line] {
		if canonical(l) == code {
			nth++
		}
	}
	f.Site = fmt.Sprintf("%s %s#%d: %s", filepath.ToSlash(f.File), function, nth, code)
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
			name = strings.TrimPrefix(gosource.Expr(fn.Recv.List[0].Type), "*") + "."
		}
		return name + fn.Name.Name, start
	}
	return "", 1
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

// within reports whether path is dir or lies below it.
func within(path, dir string) bool {
	rel, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(rel)
}

// relative returns a path in the module without the module's directory.
func (p *pkg) relative(path string) string {
	return strings.TrimPrefix(strings.TrimPrefix(path, p.Module.Dir), string(filepath.Separator))
}
