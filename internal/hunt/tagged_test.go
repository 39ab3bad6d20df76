package hunt

import (
	"slices"
	"testing"
)

func TestMissingTags(t *testing.T) {
	for _, c := range []struct {
		constraint string
		want       []string
	}{
		{"integration", []string{"integration"}},
		{"integration && dstsim", []string{"integration"}},
		{"netgo && osusergo", nil},     // a hunt sets them
		{"integration && !netgo", nil}, // no tag can add it
	} {
		source := "//go:build " + c.constraint + "\n\npackage x\n\nfunc TestX(t *testing.T) {}\n"
		if got := missingTags("x_test.go", []byte(source), nil); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.constraint, got, c.want)
		}
	}
}
