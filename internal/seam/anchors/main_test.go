package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/seam"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func tryInstalled(t *testing.T) *trial {
	t.Helper()
	toolchain, err := seam.Find("")
	must(t, err)
	installed, err := try("", toolchain.GOROOT)
	must(t, err)
	return installed
}

// Another minor version, or a vendor's, may have other hashes.
func TestRecordHasAllPatchedDeclarations(t *testing.T) {
	installed := tryInstalled(t)
	recorded, err := installed.recorded()
	must(t, err)
	if recorded.Version != installed.Version {
		t.Skipf("the record is for %s", recorded.Version)
	}
	current := newRecord(installed.goroot, installed.Version, installed.Patched)
	anyHash := cmp.Comparer(func(_, _ string) bool { return true })
	if diff := cmp.Diff(recorded.Files, current.Files, anyHash); diff != "" {
		t.Errorf("run go run ./internal/seam/anchors -record %s (-recorded +patched):\n%s", installed.goroot, diff)
	}
}

func TestPlantedChanges(t *testing.T) {
	installed := tryInstalled(t)
	goroot := t.TempDir()
	for file := range installed.Patched {
		must(t, os.MkdirAll(filepath.Join(goroot, "src", filepath.Dir(file)), 0o750))
		must(t, os.Symlink(filepath.Join(installed.goroot, "src", file), filepath.Join(goroot, "src", file)))
	}
	for _, tt := range []struct{ name, file, old, new, want string }{
		{"condition", "cmd/compile/internal/pkginit/init.go", `== "init"`, `!= "main"`, "init.go: func MakeTask has changed"},
		{"method", "sync/cond.go", "\tt := runtime_", "\tc.Signal()\n\tt := runtime_", "func (c *Cond) Wait has changed"},
		{"directive", "runtime/proc.go", "func goexit1(", "//go:nosplit\nfunc goexit1(", "func goexit1 has changed"},
		{"field", "runtime/runtime2.go", "type g struct {", "type g struct {\n\tfirst int", "type g has changed"},
		{"patch of hunts", "testing/allocs.go", "GOMAXPROCS(1)", "GOMAXPROCS(2)", "func AllocsPerRun has changed"},
		{"optional", "regexp/regexp.go", "syntax.Perl, false", "syntax.Perl, 0", "(optional; without it, each process compiles"},
		{"constraint", "math/exp_asm.go", "amd64 ||", "", "the build constraint has changed"},
		{"watched", "cmd/compile/internal/noder/reader.go", `Lookup("init")`, `Lookup("init.part")`, "pkgInitOrder has changed"},
		{"comment", "sync/cond.go", "\tt := runtime_", "\n\t// A ticket.\n\tt := runtime_", ""},
		{"other function", "sync/cond.go", "&Cond{L: l}", "new(Cond)", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			recorded := newRecord(goroot, installed.Version, map[string]string{tt.file: installed.Patched[tt.file]})
			plant(t, filepath.Join(goroot, "src", tt.file), tt.old, tt.new)
			planted, err := try(installed.release, goroot)
			must(t, err)
			var out strings.Builder
			clean := planted.report(&out, recorded)
			if clean != (tt.want == "") || !strings.Contains(out.String(), tt.want) {
				t.Errorf("clean is %t, want %q in:\n%s", clean, tt.want, &out)
			}
		})
	}
}

// plant replaces a link by an edited copy of its file, until the test ends.
func plant(t *testing.T, link, old, replacement string) {
	t.Helper()
	data, err := os.ReadFile(link)
	must(t, err)
	if !strings.Contains(string(data), old) {
		t.Fatalf("%s has no %q", link, old)
	}
	must(t, os.Rename(link, link+".saved"))
	t.Cleanup(func() { must(t, os.Rename(link+".saved", link)) })
	must(t, os.WriteFile(link, []byte(strings.Replace(string(data), old, replacement, 1)), 0o600))
}
