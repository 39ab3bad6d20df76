package testbin

import "testing"

// A fakeTest records what ExpectNotice does with a test.
type fakeTest struct {
	testing.TB
	cleanup func()
	failed  bool
}

func (f *fakeTest) Name() string          { return "TestA" }
func (f *fakeTest) Cleanup(c func())      { f.cleanup = c }
func (f *fakeTest) Errorf(string, ...any) { f.failed = true }

func TestExpectNotice(t *testing.T) {
	for _, c := range []struct {
		test, message string
		matches       bool
	}{
		{"TestA", "host a is idle", true},
		{"TestA/sub", "host a is idle", true},
		{"TestAB", "host a is idle", false},
		{"TestA", "host a is busy", false},
	} {
		f := &fakeTest{TB: t}
		ExpectNotice(f, "is idle")
		claimed := ClaimNotice(c.test, c.message)
		f.cleanup()
		if claimed != c.matches || f.failed == c.matches {
			t.Errorf("%+v: claimed is %v, and failed is %v", c, claimed, f.failed)
		}
		if ClaimNotice(c.test, c.message) {
			t.Errorf("%+v: the expectation has outlived its test", c)
		}
	}
}
