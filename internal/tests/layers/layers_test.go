// Package layers checks the module's imports against the table of layers in CONTRIBUTING.md.
package layers

import (
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const (
	module = "github.com/dstkit/dst"
	page   = "CONTRIBUTING.md"
	header = "| layer | packages | may import |\n|---|---|---|\n"
)

var root = os.DirFS("../../..")

type layer struct {
	name    string
	imports []string
}

// layers maps the directories in the table to their layers.
type layers map[string]*layer

func readTable(t *testing.T) layers {
	data, err := fs.ReadFile(root, page)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, found := strings.Cut(strings.ReplaceAll(string(data), "\r\n", "\n"), header)
	if !found {
		t.Fatalf("expected a table in %s that starts with\n%s", page, header)
	}
	rows, _, _ := strings.Cut(rest, "\n\n")
	table := layers{}
	var names, wanted []string
	for row := range strings.Lines(rows) {
		cells := strings.Split(row, "|")
		if len(cells) != 5 {
			t.Fatalf("%s: expected three cells, found %q", page, row)
		}
		l := &layer{name: strings.TrimSpace(cells[1]), imports: strings.Split(strings.TrimSpace(cells[3]), ", ")}
		for _, name := range l.imports {
			if slices.Contains([]string{"", "other modules", "anything"}, name) || slices.Contains(names, name) {
				continue
			}
			wanted = append(wanted, name)
		}
		names = append(names, l.name)
		for dir := range strings.FieldsSeq(strings.ReplaceAll(cells[2], "`", "")) {
			if !strings.HasPrefix(dir, ".") {
				dir = "internal/" + dir
			}
			if _, err := fs.Stat(root, path.Clean(dir)); err != nil {
				t.Errorf("%s: layer %s: %v", page, l.name, err)
			}
			table[path.Clean(dir)] = l
		}
	}
	if len(wanted) > 0 {
		t.Errorf("%s: expected layers to import only layers in earlier rows, found %q", page, wanted)
	}
	return table
}

// of returns the layer of a package's directory, or nil.
func (table layers) of(dir string) *layer {
	for table[dir] == nil {
		if dir = path.Dir(dir); dir == "." {
			return nil
		}
	}
	return table[dir]
}

// allows reports whether the package in dir may import the given path.
func (table layers) allows(dir, imported string) bool {
	from := table.of(dir)
	may := func(name string) bool { return slices.Contains(from.imports, name) }
	first, _, _ := strings.Cut(imported, "/")
	switch {
	case may("anything") || !strings.Contains(first, "."):
		return true
	case imported == module || strings.HasPrefix(imported, module+"/"):
		to := table.of(path.Clean("." + strings.TrimPrefix(imported, module)))
		return to == from || to != nil && may(to.name)
	}
	exception, ok := map[string]string{
		"oracle":                  "github.com/google/go-cmp/",
		"internal/server/s3store": "github.com/johannesboyne/gofakes3",
	}[dir]
	return may("other modules") || ok && strings.HasPrefix(imported, exception)
}

// TestImports reads the files of every platform and build tag, except tests.
func TestImports(t *testing.T) {
	table := readTable(t)
	err := fs.WalkDir(root, ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		if d.IsDir() {
			if _, err := fs.Stat(root, name+"/go.mod"); err == nil || d.Name() == "testdata" || strings.HasPrefix(d.Name(), ".") {
				return fs.SkipDir
			}
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		from := table.of(path.Dir(name))
		if from == nil {
			t.Errorf("%s is in no layer; add its package to the table in %s", name, page)
			return nil
		}
		file, err := parser.ParseFile(token.NewFileSet(), path.Join("../../..", name), nil, parser.ImportsOnly)
		if err != nil {
			return err
		}
		for _, spec := range file.Imports {
			if imported, _ := strconv.Unquote(spec.Path.Value); !table.allows(path.Dir(name), imported) {
				t.Errorf("%s imports %s, but the layer %q may import only %q; see %s", name, imported, from.name, from.imports, page)
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestTableForbids(t *testing.T) {
	table := readTable(t)
	for _, edge := range [][2]string{
		{"probe", module + "/sched"},
		{"simfs/ioutil", module + "/internal/kernel"},
		{"internal/kernel", module},
		{"internal/diagnose", module + "/internal/kernel"},
		{".", module + "/internal/gocmd"},
		{".", "golang.org/x/sys/unix"},
		{"simpostgres", "github.com/google/go-cmp/cmp"},
		{"cmd/dst", module + "/internal/tests/child"},
	} {
		if table.allows(edge[0], edge[1]) {
			t.Errorf("%s may import %s", edge[0], edge[1])
		}
	}
}
