package dst

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// errStopped is what the scheduler is given when a failure ends the run.
var errStopped = errors.New("dst: stopped by a failure")

// errAbandoned ends a run that takes too long.
var errAbandoned = errors.New("dst: abandoned")

// running implements trial.Running.
type running struct {
	w   *World
	how *trial.Request
}

func (r running) Request() trial.Request { return *r.how }

func (r running) Fatal(f event.Failure) { r.w.fatal(f) }

func (r running) Failing() {
	sched.EnterCall()
	defer sched.LeaveCall()
	r.w.failing()
}

// fail keeps a failure. It is called in kernel context.
func (w *World) fail(f event.Failure) {
	switch {
	case w.ended.Load():
		w.keep(f)
	case w.lingering: // the run is over, except for the panics in progress
	case w.isLate():
		w.log(w.hostOf(sched.CurrentProcess()), "ignored, since the body has returned: "+f.Message)
		w.warn(notice.LateFailure.With())
	default:
		w.keep(f)
	}
}

// isLate reports whether the caller's failures are ignored because the body has returned. Its deferred
// calls may have closed what hosts are using: see settleSteps.
func (w *World) isLate() bool {
	if !w.out.Returned {
		return false
	}
	h := w.hostOf(sched.CurrentProcess())
	return h == nil || !h.startedLate
}

// keep is like fail, but counts the failure even if the body has returned.
func (w *World) keep(f event.Failure) {
	w.breakIfDue(w.sw.Now())
	f.At = w.sw.Elapsed()
	w.keepAt(len(w.out.Failures), f)
}

// keepAt is like keep, for a failure that has its time and belongs at an index of the list.
func (w *World) keepAt(index int, f event.Failure) {
	f.ReplicaOf = w.firstReplica(f.Host)
	if !w.out.IsKnown(f) {
		if !w.failed && !w.ended.Load() {
			w.noteOpening(f)
			if f.Kind == event.TimedOut && w.request.Extent == trial.Whole {
				w.out.BlockedAtFailure = w.sw.Blocked()
			}
		}
		w.failing()
	}
	w.out.Insert(index, f)
}

// warn gives the test a notice, even if it passes. It is called in kernel context.
func (w *World) warn(n notice.Notice) { w.out.Notices.Add(n) }

// failing records the blocked goroutines at the first failure. It is called in kernel context.
func (w *World) failing() {
	if w.recorder != nil && !w.failed && !w.ended.Load() {
		w.noteBlocked(w.sw.Blocked())
	}
	if !w.failed && !w.ended.Load() && w.request.Extent != trial.Whole {
		// The failure has yet to be recorded, and a panic in progress to get its verdict.
		w.sw.After(time.Millisecond, w.stop)
	}
	if !w.failed {
		w.out.Journal.MarkFailure()
	}
	w.failed = true
}

// failStopped records the error with which the scheduler ended the run.
func (w *World) failStopped(err error) {
	f := w.stopFailure(err)
	if !w.over || w.out.Returned || f.Kind != event.Hang {
		w.fail(f)
	} else if n := len(w.out.Failures); n > 0 {
		// A check has ended the run when nothing else could run. That is one failure, and the stacks of
		// the other goroutines may explain it.
		w.out.Failures[n-1].Detail += f.Detail
	}
}

// stopFailure returns the failure for an error with which the scheduler ended the run.
func (w *World) stopFailure(err error) event.Failure {
	message, detail, _ := strings.Cut(err.Error(), "\n")
	f := event.Failure{Kind: event.Runaway, Message: message, Detail: strings.TrimPrefix(detail, "\n")}
	hang := func(waits []sched.Wait, openedBy time.Duration) event.Failure {
		f.Kind, f.Stack = event.Hang, w.noteBlocked(waits)
		f.Place = event.Innermost(f.Stack)
		return w.blameOpen(f, waits, openedBy)
	}
	if e, ok := errors.AsType[*sched.DeadlockError](err); ok {
		return hang(e.Blocked, w.sw.Elapsed())
	} else if e, ok := errors.AsType[*sched.LimitError](err); ok {
		f.Waited = e.Limit
		return hang(e.Blocked, e.Limit/2)
	} else if e, ok := errors.AsType[*sched.EscapeError](err); ok {
		f.Kind, f.Host, f.Name = event.Escape, e.Host, e.Stack
	} else if e, ok := errors.AsType[*sched.SpinError](err); ok {
		return locateSpin(f, e.Host, hook.Of(w.sw).ExcessOf(err).Samples)
	}
	return w.locateExcess(f, hook.Of(w.sw).ExcessOf(err))
}

// report keeps a failure and, with stop, ends the world.
func (w *World) report(stop bool, f event.Failure) {
	sched.Enter()
	w.fail(f)
	if stop {
		w.stop()
	}
	sched.Leave()
}

// stop ends the world because of a failure, in kernel context. A panic in progress may be the cause,
// so the world lingers until that has its verdict.
func (w *World) stop() {
	w.over = true
	w.supervisor.Rejected()
	stopped := false
	w.afterPanics(nil, nil, func() {
		stopped = true
		w.sw.Stop(errStopped)
	})
	w.lingering = w.lingering || !stopped
}

// Failf marks the seed as failed, as [testing.T.Errorf] marks a test. The run
// goes on. It may be called from any goroutine of the world. The failure has the line of the call,
// or of its caller if the calling function has called [testing.T.Helper].
func (w *World) Failf(format string, args ...any) {
	w.in()
	w.report(false, failedCheck(fmt.Sprintf(format, args...)))
}

// Fatalf marks the seed as failed and ends its world. The calling goroutine
// exits: its deferred calls run as far as they do not wait.
func (w *World) Fatalf(format string, args ...any) {
	w.in()
	w.fatal(failedCheck(fmt.Sprintf(format, args...)).CausedBy(args...))
}

func (w *World) fatal(f event.Failure) {
	w.report(true, f)
	runtime.Goexit()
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
