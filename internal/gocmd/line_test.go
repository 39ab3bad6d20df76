package gocmd

import (
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// The installed go command decides what the packages, the tags and the binary's arguments are.
func TestParseAgreesWithGo(t *testing.T) {
	if testing.Short() {
		t.Skip("runs the go command many times")
	}
	dir := t.TempDir()
	for name, content := range map[string]string{
		"go.mod": "module m\n", "m_test.go": "package m\n", "a/a_test.go": "package a\n", "b/b_test.go": "package b\n",
		"a/tagged_test.go": "//go:build x\n\npackage a\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range []string{
		"./a ./b --tags x",
		"./a -tags x ./b",
		"-- ./a",
		"./a -- -tags x",
		"-own ./a",
		"./a -own value -tags x",
		"./a -own=value word -tags x",
		"./a -own -tags y word -tags x",
		"./a -args=1 -tags x",
		"./a --args -tags x",
		"./a -test.tags x -test.c",
		"./a -own ---tags -tags x",
		"-ldflags -X=a.b=-tags ./a",
	} {
		line := parse("test", strings.Fields(args))
		// Editing a line must not change how go reads it.
		edited, err := setTags(slices.Clone(line), nil)
		if err != nil {
			t.Fatal(err)
		}
		if again := parse("test", edited.Words()); !slices.Equal(again.Packages(), line.Packages()) || !slices.Equal(again.Args(), line.Args()) {
			t.Errorf("go test %s became go test %s", args, edited.Words())
		}
		cmd := exec.Command("go", append([]string{"test", "-n", "-vet=off"}, line.Words()...)...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS=-buildvcs=false", "GOWORK=off")
		out, err := cmd.CombinedOutput() //dst:ignore escape it runs outside of worlds
		if err != nil {
			t.Fatalf("%v: %v\n%s", cmd, err, out)
		}
		var runs, want []string
		for text := range strings.Lines(string(out)) {
			if binary, rest, ok := strings.Cut(text, ".test -test."); ok && strings.HasPrefix(binary, "$WORK") {
				_, rest, _ = strings.Cut(rest, "timeout=10m0s")
				runs = append(runs, fmt.Sprint(filepath.Base(binary), strings.Fields(rest)))
			}
		}
		for _, p := range line.Packages() {
			want = append(want, fmt.Sprint(filepath.Base(p), line.Args()))
		}
		if want == nil {
			want = []string{fmt.Sprint("m", line.Args())}
		}
		if tagged := strings.Contains(string(out), "tagged_test.go"); !slices.Equal(runs, want) || tagged != (line.Flags().Value("tags") == "x") {
			t.Errorf("go test %s runs %q, with the tag: %t; parsed as %q with %v", args, runs, tagged, want, line.Flags())
		}
	}
}

func TestMixedLine(t *testing.T) {
	own := new(flag.FlagSet)
	own.Int("seeds", 0, "")
	own.Bool("shuffle", false, "")
	for args, want := range map[string]string{
		"./a -seeds 3 ./b -race=1":   "[-seeds=3] [-race] [./a ./b] []",
		"-test.shuffle -- ./a -- -v": "[-shuffle] [] [./a] [-- -v]",
		"./a -name x y --seeds=3":    "[-seeds=3] [] [./a] [-name x y]",
		"-run -seeds -args -seeds 3": "[] [-run=-seeds] [] [-seeds 3]",
		"./a -seeds":                 "flag needs an argument: -seeds",
	} {
		line, err := Syntax{Verb: "test", Own: own, Mixed: true}.Parse(strings.Fields(args))
		got := fmt.Sprint(line.Own(), line.Flags(), line.Packages(), line.Args())
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", args, got, want)
		}
	}
}

func TestDefaultTimeout(t *testing.T) {
	t.Setenv("DST_TIME", "")
	for _, c := range []struct{ args, goflags, want string }{
		{"-C dir . -dst.time 1h", "", "0"},
		{". -dst.time=1h -args -timeout=1s", "", "0"}, // the test's own flag
		{". -dst.time=1h -run -timeout", "", "0"},
		{". -dst.time=1h -test.timeout 2h", "", "2h"},
		{". -dst.time=1h", "'-timeout=2h'", ""},
		{". -dst.time=1h", "'-ldflags=-s -timeout'", "0"},
		{". -run -dst.time", "", ""},
		{". -- -dst.time=1h", "", ""},
	} {
		inherited, err := TestFlagsIn(c.goflags)
		words := withoutDefaultTimeout(parse("test", strings.Fields(c.args)), inherited).Words()
		if got := parse("test", words).Flags().Value("timeout"); err != nil || got != c.want || strings.HasPrefix(c.args, "-C") && words[0] != "-C" {
			t.Errorf("GOFLAGS=%s go test %s: got %q, %v, want the timeout %q", c.goflags, c.args, words, err, c.want)
		}
	}
}
