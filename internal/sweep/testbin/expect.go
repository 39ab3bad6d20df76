package testbin

import (
	"strings"
	"sync"
	"testing"
)

// An expectation is a notice that one of dst's own tests provokes.
type expectation struct{ test, part string }

// expected maps each *expectation of a running test to whether its notice has been given.
var expected sync.Map

// ExpectNotice asserts that t or a subtest gets a notice that contains part, and keeps all such
// notices from being printed. It is for dst's own tests, which call it before dst.Run.
func ExpectNotice(t testing.TB, part string) {
	t.Helper()
	e := &expectation{t.Name(), part}
	expected.Store(e, false)
	t.Cleanup(func() {
		t.Helper()
		given, _ := expected.LoadAndDelete(e)
		ranInFull := !t.Skipped() && !FiltersSubtests(t.Name())
		if ranInFull && !given.(bool) {
			t.Errorf("expected a notice with %q, found none", part)
		}
	})
}

// ClaimNotice reports whether a test expects a notice, and if so records that it was given.
func ClaimNotice(test, message string) (claimed bool) {
	for key := range expected.Range {
		e := key.(*expectation)
		if strings.HasPrefix(test+"/", e.test+"/") && strings.Contains(message, e.part) {
			expected.Store(e, true)
			claimed = true
		}
	}
	return claimed
}
