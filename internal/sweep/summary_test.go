package sweep

import "testing"

// Failures that the runtime finds have their cause where the program called it.
func TestCause(t *testing.T) {
	at := func(place string) string {
		f := Failure{Text: "escape: host a calls C, at", Stack: "runtime.cgocall\n\t/go/src/runtime/cgocall.go:145\nplugin.Open\n\t" + place + "\n"}
		return f.Key()
	}
	if a, b := at("/go/src/plugin/plugin_dlopen.go:40"), at("/home/me/c.go:7"); a == b {
		t.Errorf("two places have the cause %q", a)
	}
	if a, b := at("/home/me/c.go:7"), at("/home/me/c.go:7"); a != b {
		t.Errorf("one place has the causes %q and %q", a, b)
	}
	said := func(text string) string { return (&Failure{Text: "a_test.go:7: " + text}).Key() }
	if a, b := said("panic: no such key 17\nstack"), said("panic: no such key 4\nother"); a != b {
		t.Errorf("one panic has the causes %q and %q", a, b)
	}
	if a, b := said("panic: no such key 17"), said("panic: read: input/output error"); a == b {
		t.Errorf("two panics that a test caught have the cause %q", a)
	}
	if a, b := said("panic: no such key"), (&Failure{Text: "a_test.go:9: panic: no such key"}).Key(); a == b {
		t.Errorf("a panic that was caught at two places has the cause %q", a)
	}
}
