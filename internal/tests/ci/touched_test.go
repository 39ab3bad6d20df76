package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/gocmd"
)

// sample returns a small module, with a package of each kind.
func sample(t *testing.T) checkout {
	imports := func(name, dir string) string {
		return fmt.Sprintf("package %s\nimport _ %q\n", name, gocmd.Module+"/"+dir)
	}
	const sim, notSim = "//go:build dst\n\n", "//go:build !dst\n\n"
	c := checkout{root: t.TempDir()}
	for _, file := range [][2]string{
		{"go.mod", "module " + gocmd.Module + "\ngo 1.26\n"},
		{"root.go", "package dst\n"},
		{"base/a.go", "package base\n"},
		{"base/a_test.go", "package base\n"},
		{"near/a.go", imports("near", "base")},
		{"near/a_test.go", "package near\n// ../manual/page.md\n"},
		{"far/a_test.go", imports("far_test", "near")},
		{"helper/a.go", "package helper\n// " + shortCall + "\n"},
		{"tool/a_test.go", imports("tool", "helper") + "func TestScript() { helper.Run() }\n"},
		{"tool/testdata/script/one.txt", "follow manual/page.md\n"},
		{"tool/testdata/script/two.txt", ""},
		{"world/a_test.go", sim + imports("world", "testdata/service") + "func TestQuick() {}\nfunc TestSweep() { _ = cases }\n"},
		{"world/b_test.go", sim + "package world\nvar cases = seeds\nfunc seeds() { " + shortCall + " }\n"},
		{"testdata/service/a.go", "package service\n"},
		{"twofold/a.go", sim + "package twofold\n"},
		{"twofold/b.go", notSim + "package twofold\n"},
		{"twofold/a_test.go", "package twofold\n"},
		{"twofold/testdata/m/go.mod", "module m\n"},
		{"example/go.mod", "module example\n"},
		{"internal/tests/manual/a_test.go", "package manual\n"},
	} {
		name := filepath.Join(c.root, file[0])
		if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(file[1]), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	var err error
	if c.sim, err = load(c.root, simTags); err != nil {
		t.Fatal(err)
	}
	if c.plain, err = load(c.root, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestRest(t *testing.T) {
	c := sample(t)
	r := rest(c.sim, c.plain)
	if got, want := fmt.Sprint(r.simArguments(), r.inPlain), "[./world -run=^(TestSweep)$] [./tool ./twofold]"; got != want {
		t.Errorf("rest = %s, want %s", got, want)
	}
}

func TestTouched(t *testing.T) {
	c := sample(t)
	const manual = "{short ./internal/tests/manual}"
	for _, test := range []struct{ files, want string }{
		{"", ""},
		{".ci/run", manual},
		{"base/a.go", "{full ./base} {omitted ./far} " + manual + " {short ./near}"},
		{"base/deleted.go near/a.go", "{full ./base} {full ./near} {short ./far} " + manual},
		{"base/a_test.go", "{full ./base} " + manual},
		{"base/testdata/a.golden", "{full ./base} " + manual},
		{"near/embedded/page.html", "{full ./near} {short ./far} " + manual},
		{"testdata/service/a.go", manual + " {short ./world}"},
		{"manual/page.md", "{script ./tool:one} " + manual + " {short ./near}"},
		{"tool/testdata/script/two.txt tool/testdata/script/deleted.txt", "{script ./tool:two} " + manual},
		{"tool/a_test.go", manual + " {short ./tool}"},
		{"twofold/testdata/m/a.go", "{full ./twofold} {plain ./twofold} " + manual},
		{"example/sub/a.go", "{module ./example} " + manual},
	} {
		if got := fmt.Sprint(c.touched(strings.Fields(test.files), 1)); got != "["+test.want+"]" {
			t.Errorf("%s:\ngot  %s\nwant [%s]", test.files, got, test.want)
		}
	}
}
