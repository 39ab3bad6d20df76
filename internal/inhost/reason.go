package inhost

import (
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// hostName names the host that runs the tests.
const hostName = "test"

// What package testing and the runtime write when a test fails, with -test.v.
var (
	verdict     = regexp.MustCompile(`(?m)--- (PASS|SKIP): (\S+) \([\d.]+s\)$`)
	said        = regexp.MustCompile(`^ {4,}([^\s:]+\.go):(\d+): ?(.*)$`)
	panicked    = regexp.MustCompile(`(?m)^(?:panic|fatal error): .*$`)
	frame       = regexp.MustCompile(`(?m)^(?:created by )?(\S+?)(?:\(.*\))?(?: in goroutine \d+)?\n\t(/\S+\.go):(\d+)`)
	runtimeFile = regexp.MustCompile(`(?m)^\t(/\S+/src/)runtime/`) // where the Go installation is
	failedTest  = regexp.MustCompile(`(?m)^\x16?--- FAIL: (\S+)`)
	blocked     = regexp.MustCompile(`^goroutine \d+ \[(chan send|chan receive|select|sync\.[^],]+)[^]]*\]:\n`)
	labelled    = regexp.MustCompile(`^\s+Error:\s+(.*)$`) // by package testify
)

// skipped reports whether tests that exited with status 0 checked nothing: they were all skipped,
// or none matched. If the user selected subtests, a test passes only through one of its subtests.
func skipped(output string, subtests bool) bool {
	if strings.Contains(output, "testing: warning: no tests to run\n") {
		return true
	}
	all := verdict.FindAllStringSubmatch(output, -1)
	for i, m := range all {
		parent := i+1 < len(all) && strings.HasPrefix(all[i+1][2], m[2]+"/")
		if m[1] == "PASS" && (!subtests || !parent) {
			return false
		}
	}
	return len(all) > 0
}

// cutShort reports whether tests started and did not reach the final verdict.
func cutShort(output string) bool {
	return strings.Contains(output, "=== RUN ") && !strings.Contains(output, "\nPASS\n")
}

// failedTests names the top-level tests that failed.
func failedTests(output string) (names []string) {
	for _, m := range failedTest.FindAllStringSubmatch(output, -1) {
		names = append(names, m[1])
	}
	return names
}

// failure returns a failure of the tests. Baselines of dst hunt contain its message.
func failure(kind event.FailureKind, place event.Frame, message string) event.Failure {
	if place.File != "" {
		message = place.String() + ": " + message
	}
	return event.Failure{Kind: kind, Host: hostName, Place: place, Message: message}
}

func exited(message string) event.Failure { return failure(event.EarlyExit, event.Frame{}, message) }

// parseFrame converts a position that a regular expression has matched.
func parseFrame(function, file, line string) event.Frame {
	n, _ := strconv.Atoi(line)
	return event.FrameOf(runtime.Frame{Function: function, File: file, Line: n})
}

// parseStack parses a stack dump. Unlike runtime.Callers, a dump includes the go statement, which
// may be a goroutine's only line in the module.
func parseStack(dump string) (stack []event.Frame) {
	for _, m := range frame.FindAllStringSubmatch(dump, -1) {
		stack = append(stack, parseFrame(m[1], m[2], m[3]))
	}
	return stack
}

// inModule returns the innermost frame in a module's directory, or the zero Frame.
func inModule(stack []event.Frame, module string) event.Frame {
	return event.Innermost(slices.DeleteFunc(slices.Clone(stack), func(f event.Frame) bool { return !strings.HasPrefix(f.File, module+"/") }))
}

// leaks returns the goroutines of a module that a dump shows blocked on a channel or a lock.
func leaks(dump, module string) (list []event.Failure) {
	for g := range strings.SplitSeq(dump, "\n\n") {
		if m, place := blocked.FindStringSubmatch(g), inModule(parseStack(g), module); m != nil && place.File != "" {
			list = append(list, failure(event.Hang, place, m[1]))
		}
	}
	return list
}

// reason returns the failure of tests that wrote output and exited with an error. The stack is
// that of their first call of Fail, if any.
func reason(output string, stack []event.Frame, module string, exit error) event.Failure {
	if i := panicked.FindStringIndex(output); i != nil { // the tests printed a panic that they survived
		return panicFailure(output[i[0]:i[1]], output[i[1]:])
	}
	if place, message := firstError(output, stack, module); place.File != "" {
		return failure(event.FailedCheck, place, message)
	}
	if strings.Contains(output, "\ngot:\n") {
		return failure(event.FailedCheck, event.Frame{}, "the example's output is not what its comment says")
	}
	if _, after, ok := strings.Cut(output, "\nPASS\n"); ok { // a check in TestMain failed
		if line, _, _ := strings.Cut(strings.TrimSpace(after), "\n"); line != "" {
			return failure(event.FailedCheck, event.Frame{}, "after the tests: "+line)
		}
	}
	return exited("the tests ended with " + exit.Error())
}

// firstError returns the first message that was logged from a line of the stack. Other messages
// come from t.Log or from later failures.
func firstError(output string, stack []event.Frame, module string) (place event.Frame, message string) {
	lines := strings.Split(output, "\n")
	for i, line := range lines {
		m := said.FindStringSubmatch(line)
		at := slices.IndexFunc(stack, func(f event.Frame) bool { return m != nil && f.String() == parseFrame("", m[1], m[2]).String() })
		if at < 0 {
			continue
		}
		for j := i + 1; m[3] == "" && j < len(lines) && strings.HasPrefix(lines[j], "     "); j++ {
			if e := labelled.FindStringSubmatch(lines[j]); e != nil {
				return stack[at], e[1]
			}
		}
		return stack[at], m[3]
	}
	return inModule(stack, module), "failed without a message"
}

// panicFailure places a panic at the first frame of its traceback outside the standard library, dst
// and the generated main function.
func panicFailure(message, dump string) event.Failure {
	message, _, _ = strings.Cut(message, "\n")
	std := runtimeFile.FindStringSubmatch(dump)
	place := event.Innermost(slices.DeleteFunc(parseStack(dump), func(f event.Frame) bool {
		return std != nil && strings.HasPrefix(f.File, std[1]) ||
			strings.HasPrefix(f.Function, "github.com/dstkit/dst") || filepath.Base(f.File) == "_testmain.go"
	}))
	return failure(event.Panic, place, strings.TrimSuffix(message, " [recovered]"))
}
