package gocmd

import (
	"strings"
	"testing"
)

func TestInvocationFlags(t *testing.T) {
	for _, test := range []struct {
		line, tags string
		covers     bool
	}{
		{"test -tags a -tags=b .", "b", false},
		{"-C build test . -dst.seed 3 --tags a", "a", false},
		{"-C=sim test -test.coverprofile c.out .", "", true},
		{"test -covermode=count -cover=false .", "", false},
		{"test -run -cover . -args -tags=a", "", false},
		{"run -cover . -tags=a", "", true},
	} {
		_, line := parseCommand(strings.Fields(test.line))
		inv := Invocation{Flags: line.Flags()}
		if tags, covers := inv.Flags.Value("tags"), inv.Covers(); tags != test.tags || covers != test.covers {
			t.Errorf("go %s: tags %q and coverage %t, want %q and %t", test.line, tags, covers, test.tags, test.covers)
		}
	}
}
