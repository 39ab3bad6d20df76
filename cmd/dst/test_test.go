package main

import (
	"strings"
	"testing"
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
