package world

import (
	"runtime"
	"unicode"
	_ "unsafe" // for go:linkname

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// failedCheck returns a failure at the call of package dst that has led to its caller. If that call is in
// a function that has called t.Helper, or in one of dst's packages, the failure is at the call of that
// function.
func failedCheck(message string) event.Failure {
	pcs := make([]uintptr, 1)
	caller, _ := runtime.CallersFrames(pcs[:runtime.Callers(4, pcs)]).Next()
	call := event.FrameOf(caller)
	place := outsideHelpers(call, call.InProgram())
	return event.Failure{Kind: event.FailedCheck, Place: place, Text: message, Message: place.String() + ": " + message}
}

// formatted completes the failure of Failf or Fatalf. A format without words names nothing, so its failure
// takes the identity of its error.
func formatted(f event.Failure, format string, args []any) event.Failure {
	if hasWords(format) {
		f.Name = format
	}
	return f.Reporting(f.Name, args...)
}

// hasWords reports whether a format has a letter outside its verbs.
func hasWords(format string) bool {
	inVerb := false
	for _, c := range format {
		switch {
		case c == '%':
			inVerb = !inVerb
		case unicode.IsLetter(c) && !inVerb:
			return true
		case unicode.IsLetter(c):
			inVerb = false
		}
	}
	return false
}

// outsideHelpers returns call, a frame of the calling goroutine, or its first caller that is no helper.
// If the program has no such frame, it returns the outermost helper.
func outsideHelpers(call event.Frame, inProgram bool) event.Frame {
	w := current()
	if w == nil {
		return call
	}
	sched.EnterCall()
	var stack []event.Frame
	if len(w.helpers.names) > 0 || !inProgram {
		stack = event.Callers()
	}
	place := call
	if !inProgram && len(stack) > 0 {
		place = stack[0]
	}
	for i := 1; i < len(stack) && w.helpers.names[stack[i-1].Function]; i++ {
		place = stack[i]
	}
	if place == call {
		sched.LeaveCall()
	} else {
		sched.Leave() // the caller reads what the kernel has written
	}
	return place
}

// helpers holds the functions that have called t.Helper in a world. It is used in kernel context.
type helpers struct {
	calls map[uintptr]bool
	names map[string]bool
}

// helperHook is called by the package testing of simulation builds, with the return address of a call
// of t.Helper.
//
//go:linkname helperHook
var helperHook func(pc uintptr) //nolint:unused // read by package testing

func init() { helperHook = markHelper }

func markHelper(pc uintptr) {
	w := current()
	if w == nil {
		return
	}
	sched.EnterCall()
	defer sched.LeaveCall()
	if w.helpers.calls[pc] {
		return
	}
	if w.helpers.calls == nil {
		w.helpers = helpers{calls: map[uintptr]bool{}, names: map[string]bool{}}
	}
	frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
	w.helpers.calls[pc] = true
	w.helpers.names[frame.Function] = true
}
