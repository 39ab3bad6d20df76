package dst

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"

	"github.com/dstkit/dst/sched"
)

// errStopped is what the scheduler is given when a failure ends the run.
var errStopped = errors.New("dst: stopped by a failure")

// fail keeps a failure. It is called in kernel context.
func (w *World) fail(text, stack string) {
	if w.out.Returned && !w.ended.Load() {
		// The body's deferred calls may have closed what hosts are using: see settleSteps.
		if h := w.hostOf(sched.CurrentProcess()); h == nil || !h.startedLate {
			w.log(h, "ignored, since the body has returned: "+text)
			w.warn(lateFailure)
			return
		}
	}
	w.keep(text, stack)
}

const lateFailure = "a failure after the body returned was ignored (-v -dst.v=2 shows it); make the body wait for the work that it starts"

// keep is like fail, but counts the failure even if the body has returned.
func (w *World) keep(text, stack string) {
	if r := w.out.Events; r != nil && len(w.out.Failures) == 0 && !w.ended.Load() {
		r.Waits(w.since(), w.sw.Waits(), false)
	}
	w.out.Fail(text, stack)
}

// report keeps a failure and, with stop, ends the world.
func (w *World) report(stop bool, text, stack string) {
	sched.Enter()
	w.fail(text, stack)
	if stop {
		w.stop()
	}
	sched.Leave()
}

// stop ends the world because of a failure, in kernel context.
func (w *World) stop() {
	w.over = true
	w.sw.Stop(errStopped)
}

// Failf marks the seed as failed, as [testing.T.Errorf] marks a test. The run
// goes on. It may be called from any goroutine of the world.
func (w *World) Failf(format string, args ...any) {
	w.in()
	w.report(false, caller()+fmt.Sprintf(format, args...), "")
}

// Fatalf marks the seed as failed and ends its world. The calling goroutine
// exits: its deferred calls run as far as they do not wait.
func (w *World) Fatalf(format string, args ...any) {
	w.in()
	w.fatal(caller() + fmt.Sprintf(format, args...))
}

func (w *World) fatal(text string) {
	w.report(true, text, "")
	runtime.Goexit()
}

// caller tells where the exported function that calls it was called: "x_test.go:12: ".
func caller() string {
	if _, file, line, ok := runtime.Caller(2); ok {
		return fmt.Sprintf("%s:%d: ", filepath.Base(file), line)
	}
	return ""
}

// cutStack reduces a stack of debug.Stack to what lies between the panic and
// the plumbing beneath the test's own function.
func cutStack(stack string) string {
	if i := strings.LastIndex(stack, "\npanic("); i >= 0 {
		stack = stack[i+1:]
	} else if _, rest, ok := strings.Cut(stack, "\ngithub.com/dstkit/dst.panicked("); ok { // a fatal error
		_, rest, _ = strings.Cut(rest, "\n")
		_, stack, _ = strings.Cut(rest, "\n")
	}
	for _, below := range []string{"\ngithub.com/dstkit/dst.(*World).main(", "\ngithub.com/dstkit/dst.(*Host).boot.", "\ngithub.com/dstkit/dst.(*Host).do.",
		"\ngithub.com/dstkit/dst.(*Host).spawn.", "\ngithub.com/dstkit/dst/internal/kernel.(*Process).run("} {
		if i := strings.Index(stack, below); i >= 0 {
			stack = stack[:i+1]
		}
	}
	return stack
}

// addresses are what differs from process to process in a stack: arguments, and the
// places in the code.
var addresses = regexp.MustCompile(`(?m)\([^()\n]+\)$| \+0x[0-9a-f]+$`)

// withoutAddresses makes a stack one that a host may see.
func withoutAddresses(stack string) string {
	return addresses.ReplaceAllStringFunc(stack, func(s string) string {
		if s[0] == '(' {
			return "(...)"
		}
		return ""
	})
}
