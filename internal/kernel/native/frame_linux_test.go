package native

import (
	"runtime"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// Package event cannot import this package, so it has the path as a string.
func TestFramesAreRecognized(t *testing.T) {
	pcs := make([]uintptr, 2)
	frames := runtime.CallersFrames(pcs[:runtime.Callers(1, pcs)])
	own, _ := frames.Next()
	caller, _ := frames.Next()
	if !event.IsNative(own) || event.IsNative(caller) {
		t.Errorf("IsNative is %v for %s and %v for %s, want true and false",
			event.IsNative(own), own.Function, event.IsNative(caller), caller.Function)
	}
}
