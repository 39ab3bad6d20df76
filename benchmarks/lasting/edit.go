package main

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// An edit changes the sources of a test.
type edit []replacement

// A replacement replaces text that occurs exactly once in a file.
type replacement struct{ file, from, to string }

func remove(file, text string) replacement { return replacement{file, text, ""} }

func before(file, anchor, statement string) replacement {
	return replacement{file, anchor, statement + "\n" + anchor}
}

func importOS(file string) replacement { return replacement{file, "import (", `import ("os"`} }

func (e edit) apply(root string) error {
	for _, r := range e {
		file := filepath.Join(root, r.file)
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		if n := strings.Count(string(data), r.from); n != 1 {
			return fmt.Errorf("expected %q once in %s, found it %d times; update cases.go", r.from, r.file, n)
		}
		if err := os.WriteFile(file, []byte(strings.Replace(string(data), r.from, r.to, 1)), 0o666); err != nil {
			return err
		}
	}
	return nil
}

// rename renames the unexported functions and methods, and moves each function down. It needs no
// type information, since it renames all identifiers that have such a name.
func rename(c *lab.Copy) error {
	declared, reserved := map[string]bool{}, map[string]bool{"main": true, "init": true, "_": true}
	files := map[string]*ast.File{}
	err := c.Rewrite(func(file, source string) (string, error) {
		f, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
		if err != nil {
			return "", err
		}
		files[file], reserved[f.Name.Name] = f, true
		for _, spec := range f.Imports {
			for element := range strings.SplitSeq(strings.Trim(spec.Path.Value, `"`), "/") {
				reserved[element] = true
			}
		}
		for _, d := range f.Decls {
			if fn, ok := d.(*ast.FuncDecl); ok && !fn.Name.IsExported() && types.Universe.Lookup(fn.Name.Name) == nil {
				declared[fn.Name.Name] = true
			}
		}
		return source, nil
	})
	if err != nil {
		return err
	}
	return c.Rewrite(func(file, source string) (string, error) {
		var ends []int
		for n := range ast.Preorder(files[file]) {
			if id, ok := n.(*ast.Ident); ok && declared[id.Name] && !reserved[id.Name] {
				ends = append(ends, int(id.End()-files[file].FileStart))
			}
		}
		slices.Sort(ends)
		for _, end := range slices.Backward(ends) {
			source = source[:end] + "Renamed" + source[end:]
		}
		return strings.ReplaceAll(source, "\nfunc ", "\n//\n//\n//\nfunc "), nil
	})
}

// patchDependency applies a finding's fix to a copy of the module that the patch names.
func patchDependency(ctx context.Context, w *lab.Workspace, c *lab.Copy, patch string) error {
	patch = filepath.Join(c.Root, c.Package, patch)
	data, err := os.ReadFile(patch)
	if err != nil {
		return err
	}
	module, _, _ := strings.Cut(string(data), ":")
	if _, err := lab.Execute(ctx, c.Dir, "go", "mod", "download", module); err != nil {
		return err
	}
	cached, err := lab.Execute(ctx, c.Dir, "go", "list", "-m", "-f={{.Dir}}", module)
	if err != nil {
		return err
	}
	dir, err := w.CopySource(strings.TrimSpace(string(cached)), path.Join("patched", module, filepath.Base(patch)))
	if err != nil {
		return err
	}
	if _, err := lab.Execute(ctx, dir, "env", "GIT_CEILING_DIRECTORIES="+filepath.Dir(dir), "git", "apply", "--unidiff-zero", patch); err != nil {
		return err
	}
	_, err = lab.Execute(ctx, c.Root, "go", "mod", "edit", "-replace="+module+"="+dir)
	return err
}
