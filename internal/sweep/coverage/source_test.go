package coverage

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// Probes that nothing has reached are found in the source of the packages under test: not in
// those that are not part of the program, nor in files for other systems.
func TestSitesInSource(t *testing.T) {
	const head = "package p\nimport \"github.com/dstkit/dst/probe\"\n"
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":            "\ufeffmodule\texample.com/m // of ours\r\n",
		"store/store.go":    head + "import \"example.com/m/wal\"\nfunc f() { probe.Sometimes(wal.Full(), \"full\"); probe.Reached(`re\"ached`); probe.Always(true, \"holds\") }",
		"store/x_test.go":   head + "import (\"example.com/m/client\"; \"strings\")\nfunc g() { probe.Reached(\"by a test\") }",
		"store/w_linux.go":  head + "func h() { probe.Knob[int](\"knob\", 1, 1, 2) }",
		"store/w_darwin.go": head + "func h() { probe.Reached(\"on darwin\") }",
		"store/tag.go":      "//go:build !dst\n\n" + head + "func h() { probe.Reached(\"in ordinary builds\") }",
		"wal/wal.go":        "package wal\nimport p \"github.com/dstkit/dst/probe\"\nfunc Full() bool { return p.Buggify(\"is full\") }",
		"client/c.go":       head + "var probed = func(name string) { probe.Unreachable(\"client\"); probe.Reached(name) }",
		"wal/a_js_dot.go":   "package wal\nimport . \"github.com/dstkit/dst/probe\"\nconst a = \"con\"\nfunc d() { Reached(a + \"stant\") }",
		"store/y_test.go":   head + "func TestA() { run(func() { g() }) }\nfunc TestB() { for _, f := range []func(){g} {\nrun(f) } }",
		"other/o.go":        head + "func f() { probe.Reached(\"elsewhere\") }",
	} {
		path := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want := []trial.Site{{Kind: probing.Always, Name: "holds"}, {Kind: probing.Unreachable, Name: "client"}, {Kind: probing.Sometimes, Name: "full"}, {Kind: probing.Reached, Name: "constant"}, {Kind: probing.Reached, Name: `re"ached`}, {Kind: probing.Buggify, Name: "is full"}}
	if builtHere("x_linux.go") {
		want = append(want, trial.Site{Kind: probing.Knob, Name: "knob"})
	}
	source := readSites(filepath.Join(root, "store"))
	for line, want := range map[int]int{3: 1, 5: 0} {
		if got := source.tested[0].testSites(event.Frame{File: "y_test.go", Line: line}); len(got) != want {
			t.Errorf("the call at line %d has the probes %v, want %d", line, got, want)
		}
	}
	var got []trial.Site
	for _, s := range source.sites {
		got = append(got, s.Site)
	}
	problem := source.problem
	slices.SortFunc(got, trial.Site.Compare)
	if !slices.Equal(got, want) || problem != "" {
		t.Errorf("found %v, %q, want %v", got, problem, want)
	}
	if r := readSites(filepath.Dir(root)); r.sites != nil || !strings.Contains(r.problem, "no go.mod above") {
		t.Errorf("without a module: %v, %q", r.sites, r.problem)
	}
}
