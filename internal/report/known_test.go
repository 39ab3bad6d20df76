package report

import (
	"regexp"
	"strings"
	"testing"
)

func TestKnownPattern(t *testing.T) {
	const message = "x_test.go:7: node a does not stay up (again): key17 cannot open the index"
	other := "x_test.go:7: node b does not stay up (again): key3 has no log"
	pattern := regexp.MustCompile(KnownPattern([]string{message, "the sum is wrong"}, []string{other}))
	if !pattern.MatchString(strings.Replace(message, "key17", "key4", 1)) || !pattern.MatchString("the sum is wrong") || pattern.MatchString(other) {
		t.Errorf("got the pattern %q", pattern)
	}
	if got := KnownPattern([]string{`x_test.go:9: acknowledged "v11" is missing`}, nil); got != `acknowledged .* is missing` {
		t.Errorf("got %q for a message of short phrases", got)
	}
	if got := KnownPattern([]string{message}, []string{message}); got != "" {
		t.Errorf("got %q for a message that another cause shares", got)
	}
}

// A check such as Eventually starts every message alike, and the bug shows only in what follows.
func TestKnownPatternKeepsTheError(t *testing.T) {
	const prefix = `x_test.go:9: "each put is stored" still false after 1m0s: `
	pattern := regexp.MustCompile(KnownPattern([]string{prefix + `"12" is stored 2 times`}, nil))
	if !pattern.MatchString(prefix + `"7" is stored 3 times`) {
		t.Errorf("%q does not match the same bug with other values", pattern)
	}
	if pattern.MatchString(prefix + `"7" was lost`) {
		t.Errorf("%q matches another bug", pattern)
	}
}
