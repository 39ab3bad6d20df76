package main

import (
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/gocmd"
)

func TestCutOwnFlags(t *testing.T) {
	for _, c := range []struct{ args, value, rest string }{
		{"-C dir -junit a -v ./p -junit b", "a", "-C dir -v ./p -junit b"},
		{"--junit=a -run -junit .", "a", "-run -junit ."},
		{"-seeds 5 -dst.stalls ./p -seed 1", "", "./p -seed 1"},
		{"-seeds 5", "", "-seeds 5"},
		{"-junit a", "", "-junit a"},
		{"-junit", "", "-junit"},
		{"-args -junit a b", "", "-args -junit a b"},
		{"-own -junit a b", "", "-own -junit a b"},
	} {
		files, rest := cutOwnFlags(strings.Fields(c.args))
		if files.Value("junit") != c.value || strings.Join(rest, " ") != c.rest {
			t.Errorf("%s: got %q and %q, want %q and %q", c.args, files, rest, c.value, c.rest)
		}
	}
}

func TestUndivided(t *testing.T) {
	for _, name := range dialect.Shared {
		t.Setenv(dialect.Variable(name), "")
	}
	t.Setenv("DST_PART", "2/3")
	for args, want := range map[string]int{".": 1, ". -dst.part=1/1": 0, ". -seeds 9": 0, ". -dst.time=1m": 0, ". -dst.seed=4": 0} {
		line, _ := gocmd.Syntax{Verb: "test"}.Parse(strings.Fields(args))
		if got := undivided(nil, line.BinaryFlags()); len(got) != want {
			t.Errorf("%s: got %q, want %d warnings", args, got, want)
		}
	}
}
