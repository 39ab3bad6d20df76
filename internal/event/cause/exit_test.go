package cause

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestShortcutMissesNoStack(t *testing.T) {
	pieces := []string{
		"\n", "\n", "\n\t", " ", "\t", "\r", "\f", "goroutine 7 [running]:", "stack:", "main.f()", "/m/a.go:1", "a.s:2", " +0x58", "lost",
	}
	r := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // the test must repeat
	for range 20_000 {
		var text strings.Builder
		for range 1 + r.IntN(7) {
			text.WriteString(pieces[r.IntN(len(pieces))])
		}
		got, want := withoutStacks(text.String()), stack.ReplaceAllString(text.String(), "")
		if got != want {
			t.Fatalf("withoutStacks(%q) = %q, want %q", &text, got, want)
		}
	}
}
