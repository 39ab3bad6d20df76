package testbin

import (
	"runtime"
	"testing"
)

// FailRecorded fails a test for a reason that the entries of its sweep show, such as a seed. Any other
// failure gets an entry of its own in the results.
func FailRecorded(t *testing.T) { t.Fail() }

// OnStack reports whether match accepts a function on the stack. With a skip of 0, it starts at its caller.
func OnStack(skip int, match func(function string) bool) bool {
	stack := make([]uintptr, 100)
	frames := runtime.CallersFrames(stack[:runtime.Callers(skip+2, stack)])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if match(f.Function) {
			return true
		}
	}
	return false
}
