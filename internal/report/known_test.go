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
