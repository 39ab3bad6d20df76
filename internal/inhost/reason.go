package inhost

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
)

// hostName names the host that runs the tests.
const hostName = "test"

// What package testing and the runtime write when a test fails.
var (
	panicked = regexp.MustCompile(`(?m)^(?:panic|fatal error): .*$`)
	blocked  = regexp.MustCompile(`^(chan send|chan receive|select|sync\..+)`)
	labelled = regexp.MustCompile(`(?m)^\s+Error:[ \t]+(.*)$`) // by package testify
	badFlag  = regexp.MustCompile(`(?m)^(flag provided but not defined: |flag needs an argument: |invalid .*value .* for (flag )?-).*`)
)

// failure returns a failure of the tests. Baselines of dst hunt contain its message.
func failure(kind event.FailureKind, place event.Frame, words string) event.Failure {
	f := event.Failure{Kind: kind, Host: hostName, Place: place, Text: words, Message: words}
	if place.File != "" {
		f.Message = place.String() + ": " + words
	}
	return f
}

func exited(message string) event.Failure { return failure(event.EarlyExit, event.Frame{}, message) }

// parseStack returns the frames of a stack dump that are in Go files on this machine. Unlike
// runtime.Callers, a dump includes the go statement, which may be a goroutine's only line in the module.
func parseStack(dump string) (stack []event.Frame) {
	for _, call := range event.ParseDump(dump) {
		if filepath.IsAbs(call.File) && filepath.Ext(call.File) == ".go" {
			stack = append(stack, call.Frame)
		}
	}
	return stack
}

// inModule returns the innermost frame in a module's directory, or the zero Frame.
func inModule(stack []event.Frame, module string) event.Frame {
	return event.Innermost(slices.DeleteFunc(slices.Clone(stack), func(f event.Frame) bool { return !strings.HasPrefix(f.File, module+"/") }))
}

// leaks returns the goroutines of a module that are blocked on a channel or a lock. The go statement
// may be a goroutine's only line in the module.
func leaks(goroutines []inventory.Goroutine, module string) (list []event.Failure) {
	for _, g := range goroutines {
		if state, place := blocked.FindString(g.State), inModule(append(g.Frames, g.Creator), module); state != "" && place.File != "" {
			list = append(list, failure(event.Hang, place, state))
		}
	}
	return list
}

// userLine is like inModule, but ignores vendored dependencies.
func userLine(stack []event.Frame, module string) event.Frame {
	vendored := func(f event.Frame) bool { return strings.HasPrefix(f.File, module+"/vendor/") }
	return inModule(slices.DeleteFunc(slices.Clone(stack), vendored), module)
}

const noMessage = "failed without a message"

// reason returns the failure of a case that called Fail. If package testing places it in a
// dependency, it moves to the user's line, and former is the failure at the original place.
func (c *testCase) reason(module string) (f, former *event.Failure) {
	if strings.HasPrefix(c.Name, "Example") {
		return new(failure(event.FailedCheck, event.Frame{}, "the example's output is not what its comment says")), nil
	}
	entry, hasMessage := c.errorEntry(module)
	message := text.FirstLine(entry.message)
	if m := labelled.FindStringSubmatch(entry.message); message == "" && m != nil {
		message = m[1]
	}
	former = new(failure(event.FailedCheck, entry.place, message))
	if message == "" { // Gomega starts with a line break
		message = unfold(entry.message)
	}
	place := cmp.Or(userLine(append([]event.Frame{entry.place}, c.failedAt...), module), entry.place)
	if f = new(failure(event.FailedCheck, place, message)); f.Message == former.Message {
		former = nil
	}
	if !hasMessage && c.printed != "" { // some assertion libraries print their message
		return new(expand(*f, noMessage+"; last output: "+c.printed)), former
	}
	return new(expand(*f, quote(entry.message))), former
}

// errorEntry returns the message that belongs to the call of Fail: the latest from a line of its
// stack. Other messages come from t.Log.
func (c *testCase) errorEntry(module string) (_ logEntry, hasMessage bool) {
	for _, entry := range slices.Backward(c.log) {
		if slices.Contains(c.failedAt, entry.place) {
			return entry, true
		}
	}
	place := inModule(c.failedAt, module)
	logs := func(f event.Frame) bool {
		return strings.HasPrefix(f.Function, "testing.(*common).Error") || strings.HasPrefix(f.Function, "testing.(*common).Fatal")
	}
	if len(c.log) > 0 && slices.ContainsFunc(c.failedAt, logs) { // the whole stack consists of helpers
		last := c.log[len(c.log)-1]
		return logEntry{cmp.Or(place, last.place), last.message}, true
	}
	return logEntry{place, noMessage}, false
}

// reason returns the failure of a spec.
func (s *Spec) reason(module string) event.Failure {
	place := event.FrameOf(runtime.Frame{File: s.File, Line: s.Line})
	place = cmp.Or(userLine(append([]event.Frame{place}, parseStack(s.Stack)...), module), place)
	f := expand(failure(event.FailedCheck, place, unfold(s.Message)), quote(s.Message))
	if f.Detail = s.Message; s.Panic != "" {
		f = expand(failure(event.Panic, place, "panic: "+unfold(s.Panic)), "panic: "+quote(s.Panic))
		f.Detail = s.Stack
	}
	return f
}

// unfold returns the start of a message of several lines as one line.
func unfold(message string) string {
	return fmt.Sprintf("%.200s", strings.Join(strings.Fields(message), " "))
}

// printedPanic returns the first panic in the output, or nil.
func printedPanic(output string) *event.Failure {
	i := panicked.FindStringIndex(output)
	if i == nil {
		return nil
	}
	return new(panicFailure(output[i[0]:i[1]], output[i[1]:], event.Frame{}))
}

// exitReason returns the failure of a process whose exit status no failed test explains.
func exitReason(output string, exit error) event.Failure {
	if f := printedPanic(output); f != nil {
		return *f
	}
	if line := badFlag.FindString(output); line != "" && !strings.Contains(output, "=== RUN ") {
		return failure(event.ToolError, event.Frame{}, "the test binary rejects its arguments: "+line)
	}
	if _, after, ok := strings.Cut(output, "\nPASS\n"); ok { // a check in TestMain failed
		if line, _, _ := strings.Cut(strings.TrimSpace(after), "\n"); line != "" {
			return failure(event.FailedCheck, event.Frame{}, "after the tests: "+line)
		}
	}
	return exited("the tests ended with " + exit.Error())
}

// panicFailure places a panic at its origin, if that is known. Otherwise it takes the first frame of its traceback
// outside the standard library, dst and the generated main function, which released baselines always have.
func panicFailure(message, dump string, origin event.Frame) event.Failure {
	std := "" // where the Go installation is
	for _, call := range event.ParseDump(dump) {
		if i := strings.LastIndex(call.File, "/src/runtime/"); i > 0 && std == "" {
			std = call.File[:i] + "/src/"
		}
	}
	first := event.Innermost(slices.DeleteFunc(parseStack(dump), func(f event.Frame) bool {
		return std != "" && strings.HasPrefix(f.File, std) ||
			strings.HasPrefix(f.Function, "github.com/dstkit/dst") || filepath.Base(f.File) == "_testmain.go"
	}))
	brief := strings.TrimSuffix(text.FirstLine(message), " [recovered]")
	f := expand(failure(event.Panic, cmp.Or(origin, first), brief), quote(strings.TrimSuffix(message, " [recovered]")))
	if f.Place.String() != first.String() {
		f.Displaced = new(failure(event.Panic, first, brief))
	}
	return f
}
