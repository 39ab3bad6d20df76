package testbin

import "runtime"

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
