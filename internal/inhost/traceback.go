package inhost

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// callOfC returns the failure of a run that was stopped at a call of C, given the stack of the escape.
func callOfC(dump, module string) event.Failure {
	dump = strings.ReplaceAll("\n"+dump, "\n\t", "\n") // now it has the format of a traceback
	message := "the test calls C"
	for _, call := range event.ParseDump(dump) {
		if _, name, ok := strings.Cut(call.Function, "._Cfunc_"); ok {
			message += "." + name
			break
		}
	}
	f := failure(event.Escape, userLine(parseStack(dump), module), message)
	f.Detail = dump[1:]
	return f
}

// crashFailure returns the panic or fatal error with which an ordinary executable has ended, or nil.
func crashFailure(output string) *event.Failure {
	crash, ok := event.LastTraceback(strings.Split(output, "\n"))
	if !ok {
		return nil
	}
	message, _, _ := strings.Cut(text.FirstLine(crash.Text), " [recovered")
	if len(crash.Stack) == 0 { // baselines have no line for it
		crash.Text = ""
	}
	return new(panicFailure(message, crash.Text, event.Innermost(crash.Stack)))
}

// hangFailure returns the failure of an ordinary executable that has printed its goroutines at the
// time limit. It is placed in a test, preferably one that does not just wait for other tests.
func hangFailure(output, module string, limit time.Duration) event.Failure {
	var test, other event.Frame
	for dump := range strings.SplitSeq(output[max(0, strings.LastIndex(output, "SIGABRT: ")):], "\n\n") {
		stack := parseStack(dump)
		calls := func(names ...string) bool {
			return slices.ContainsFunc(stack, func(f event.Frame) bool { return slices.Contains(names, f.Function) })
		}
		place := userLine(stack, module)
		if other = cmp.Or(other, place); calls("testing.tRunner") && !calls("testing.(*T).Parallel") && !waitsForSubtest(stack) {
			test = cmp.Or(test, place)
		}
	}
	return failure(event.Hang, cmp.Or(test, other), fmt.Sprintf("still blocked or running after %v of virtual time", limit))
}

// waitsForSubtest reports whether a stack is in a call of t.Run. Its last frame is the go statement.
func waitsForSubtest(stack []event.Frame) bool {
	return slices.ContainsFunc(stack[:len(stack)-1], func(f event.Frame) bool { return f.Function == "testing.(*T).Run" })
}
