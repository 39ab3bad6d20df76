package swap_test

import (
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/swap"
	"github.com/dstkit/dst/internal/swap/load"
)

// A tree holds the contents of files by name.
type tree map[string]string

// Dstrewrite of commit 85bd736 made the second directory from the first. Never regenerate them.
const v1Original, v1Swapped = "testdata/v1/original", "testdata/v1/swapped"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readTree(t *testing.T, dir string) tree {
	entries, err := os.ReadDir(dir)
	must(t, err)
	files := tree{}
	for _, e := range entries {
		data, err := os.ReadFile(filepath.Join(dir, e.Name()))
		must(t, err)
		files[strings.TrimSuffix(e.Name(), ".txt")] = string(data)
	}
	delete(files, "go.mod")
	return files
}

// module writes the files to a new module, and returns its directory.
func (files tree) module(t *testing.T) string {
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module p\n"), 0o666))
	for name, text := range files {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	return dir
}

// replace returns the files with a replacement in those whose name has the prefix.
func (files tree) replace(prefix, old, with string) tree {
	files = maps.Clone(files)
	for name, text := range files {
		if strings.HasPrefix(name, prefix) {
			files[name] = strings.ReplaceAll(text, old, with)
		}
	}
	return files
}

type planner func(dir string, patterns []string) (*swap.Plan, error)

func swapDst(dir string, patterns []string) (*swap.Plan, error) {
	return load.Swap(dir, "dst", patterns)
}

// after returns the files as they are once a plan is applied.
func (files tree) after(t *testing.T, do planner) tree {
	t.Helper()
	dir := files.module(t)
	plan, err := do(dir, []string{"."})
	must(t, err)
	must(t, plan.Apply())
	return readTree(t, dir)
}

func TestFormat1(t *testing.T) {
	original, swapped := readTree(t, v1Original), readTree(t, v1Swapped)
	crlf := swapped.replace("plain", "\n", "\r\n")
	lf := swapped.replace("", "\r\n", "\n")
	bom := swapped.replace("plain.go", "// Builds", "\ufeff// Builds")
	odd := tree{"my file.go": original["plain.go"], ".DS_Store": "\x00", "._a.go": "\x00", "a.go.orig": swapped["plain_dst.go"]}
	for _, c := range []struct {
		name       string
		do         planner
		from, want tree
	}{
		{"current", swapDst, swapped, swapped},
		{"update", swapDst, swapped.replace("plain.go", "before", "after"), swapped.replace("plain", "before", "after")},
		{"undo", load.Undo, swapped, original},
		{"checked out with CRLF", swapDst, crlf, crlf},
		{"checked out with LF", swapDst, lf, lf},
		{"saved with a BOM", swapDst, bom, bom},
		{"undo with CRLF", load.Undo, crlf, original.replace("plain", "\n", "\r\n")},
		{"odd names", load.Undo, odd.after(t, swapDst), odd},
	} {
		t.Run(c.name, func(t *testing.T) {
			if diff := cmp.Diff(c.want, c.from.after(t, c.do)); diff != "" {
				t.Errorf("-want +got:\n%s", diff)
			}
		})
	}
}

// A file that cannot be understood stops the command. Skipping it would leave half a swap.
func TestUnreadable(t *testing.T) {
	swapped := readTree(t, v1Swapped)
	for _, c := range []struct {
		files         tree
		pattern, want string
	}{
		{swapped.replace("plain.go", "dstrewrite swap", "dstrewrite swap (format 2)"), ".", "plain.go:1: expected swap format 1, found 2"},
		{swapped.replace("plain_dst.go", "dstrewrite swap", "dstrewrite swap (format 2)"), ".", "plain_dst.go:1: expected swap format 1, found 2"},
		{swapped.replace("plain.go", "// Builds", "\n// Builds"), ".", "plain.go:2: expected this comment"},
		{swapped.replace("plain.go", "this file.", "this file. "), ".", "plain.go:1: expected this comment"},
		{swapped.replace("plain_dst.go", "// Code", "// A license.\n\n// Code"), ".", "plain_dst.go:3: expected this comment"},
		{swapped.replace("plain.go", "Builds with", "Builds\u00a0with"), ".", "plain.go:1: expected this comment"},
		{tree{"a.go": "\xff\xfep\x00"}, ".", "UTF-16"},
		{swapped, "p/typo/...", `no packages match "p/typo/..."`},
	} {
		dir := c.files.module(t)
		for _, do := range []planner{swapDst, load.Undo} {
			if _, err := do(dir, []string{".", c.pattern}); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want an error with %q", err, c.want)
			}
		}
	}
}

func TestCheck(t *testing.T) {
	swapped := readTree(t, v1Swapped)
	with := func(name, text string) tree {
		files := maps.Clone(swapped)
		files[name] = text
		maps.DeleteFunc(files, func(_, text string) bool { return text == "" })
		return files
	}
	edited := swapped.replace("plain.go", "before", "after")
	for _, c := range []struct {
		name  string
		files tree
		tag   string
		found bool
		want  string // in the error
	}{
		{name: "current", files: swapped, tag: "dst", found: true},
		{name: "checked out with CRLF", files: swapped.replace("plain", "\n", "\r\n"), tag: "dst", found: true},
		{name: "a new file", files: with("new.go", "package p\n\nimport _ \"os\"\n"), tag: "dst", found: true},
		{name: "a new file that cannot be swapped", files: with("gen.go", "//go:build ignore\n\n{{.}}"), tag: "dst", found: true},
		{name: "not swapped", files: readTree(t, v1Original), tag: "dst"},
		{name: "not in the build", files: edited, tag: "other"},
		{name: "original edited", files: edited, tag: "dst", want: "plain_dst.go"},
		{name: "twin edited", files: swapped.replace("plain_dst.go", "before", "after"), tag: "dst", want: "plain_dst.go"},
		{name: "original broken", files: with("plain.go", swapped["plain.go"]+"}"), tag: "dst", want: "plain_dst.go"},
		{name: "original removed", files: with("plain.go", ""), tag: "dst", want: "plain_dst.go"},
		{name: "twin removed", files: with("plain_dst.go", ""), tag: "dst", want: "plain_dst.go"},
	} {
		t.Run(c.name, func(t *testing.T) {
			found, err := swap.Check(c.files.module(t), []string{"netgo", c.tag})
			switch {
			case c.want == "" && (err != nil || found != c.found):
				t.Errorf("got %v and %v, want %v and no error", found, err, c.found)
			case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
				t.Errorf("got %v, want an error with %q", err, c.want)
			}
		})
	}
}
