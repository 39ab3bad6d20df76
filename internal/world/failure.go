package world

import (
	"errors"
	"fmt"
	"regexp"
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/livelock"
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

func (r running) Fatal(f event.Failure) { r.w.status.fatal(f) }

func (r running) IsKnown(f event.Failure) bool { return r.w.out.IsKnown(f) }

func (r running) Failing() event.Grade {
	sched.EnterCall()
	defer sched.LeaveCall()
	f := event.Failure{Kind: event.FailedCheck}
	r.w.checker.Failing(f)
	s := &r.w.status
	s.failing()
	s.logged++
	if !r.w.panics.Unwinding() {
		s.loggedBeforePanic = s.logged
	}
	return gradeOf(f)
}

// A status says whether a world has failed and how far it is from its end, and records its failures.
type status struct {
	w    *World
	body uint32 // the goroutine of the test's body

	failed    bool        // see failing
	broken    bool        // a process has failed, so that the checks of the hosts can show nothing more
	over      bool        // a failure has ended the world
	lingering bool        // it has ended the test, and only the panics in progress still count
	givenUp   bool        // a failed Eventually has ended the body; see checks.giveUp
	cleanedUp bool        // the body has returned, and its deferred calls have run
	ended     atomic.Bool // the run is over

	logged            int // see [event.Failure.Logged]
	loggedBeforePanic int // without the calls since the panics in progress began

	endedInStall bool // a process that shares the test's variables: see noteLostLock
}

// hasFailed reports whether the seed has a failure, or an ending that will be one unless the test examines
// it. It is called in kernel context.
func (w *World) hasFailed() bool { return w.status.failed || w.supervisor.HasFailure() }

// isBroken is like hasFailed, for the failures that end a process.
func (w *World) isBroken() bool { return w.status.broken || w.supervisor.HasFailure() }

// afterCleanup is the note for a failure that the test's cleanup may have caused.
const afterCleanup = "the body had returned; hosts and checks go on after that, so the body must leave open what they use"

// fail keeps a failure. It is called in kernel context.
func (s *status) fail(f event.Failure) {
	if s.lingering && !s.ended.Load() { // the run is over, except for the panics in progress
		return
	}
	if s.w.out.Returned && !s.failed {
		s.w.out.Note(afterCleanup)
	}
	s.keep(f)
}

// keep is like fail, but counts the failure even if another one has ended the test.
func (s *status) keep(f event.Failure) {
	w := s.w
	w.breakIfDue(w.sw.Now())
	f.At = w.sw.Elapsed()
	f.Logged = s.logged
	s.keepAt(len(w.out.Failures), f)
}

// keepAt is like keep, for a failure that has its time and belongs at an index of the list.
func (s *status) keepAt(index int, f event.Failure) {
	w := s.w
	f.ReplicaOf = w.hosts.firstReplica(f.Host)
	f.Grade = gradeOf(f)
	f.InOperation = inOperation()
	f.Reporter = sched.CurrentGoroutine()
	if !w.out.IsKnown(f) {
		w.checker.Failing(f)
		if !s.failed && !s.ended.Load() {
			w.waits.noteOpening(f)
			w.askServers(f)
			if f.Kind == event.TimedOut && w.request.Extent == trial.Whole {
				w.out.BlockedAtFailure = w.sw.Blocked()
			}
		}
		s.failing()
		s.broken = s.broken || f.EndsProcess()
	}
	w.out.Insert(index, f)
	if w.endsGenerated(f) {
		s.stop()
	}
}

// askServers notes what ready-made servers know about a failure.
func (w *World) askServers(f event.Failure) {
	for _, h := range w.hosts {
		if h.server.Explain == nil {
			continue
		}
		for _, note := range h.server.Explain(f.Message) {
			w.out.Note(note)
		}
	}
}

// failing records the blocked goroutines at the first failure. It is called in kernel context.
func (s *status) failing() {
	w := s.w
	isFirst := !s.failed && !s.ended.Load()
	if isFirst && w.recorder != nil {
		w.waits.noteBlocked(w.sw.Blocked())
	}
	// An earlier exit is the first failure, unless the rest of the run examines it.
	if isFirst && w.request.Extent != trial.Whole && !w.supervisor.HasFailure() {
		// The failure has yet to be recorded, and a panic in progress to get its verdict.
		w.sw.After(time.Millisecond, s.stop)
	}
	if !s.failed {
		w.out.Journal.MarkFailure()
	}
	s.failed = true
}

// failStopped records the error with which the scheduler ended the run.
func (s *status) failStopped(err error) {
	f := s.stopFailure(err)
	if !s.over || s.w.out.Returned || f.Kind != event.Hang {
		s.fail(f)
	} else if n := len(s.w.out.Failures); n > 0 {
		// A check has ended the run when nothing else could run. That is one failure, and the stacks of
		// the other goroutines may explain it.
		s.w.out.Failures[n-1].Detail += f.Detail
	}
}

// stopFailure returns the failure for an error with which the scheduler ended the run.
func (s *status) stopFailure(err error) event.Failure {
	w := s.w
	message, detail, _ := strings.Cut(err.Error(), "\n")
	f := event.Failure{Kind: event.Runaway, Message: message, Detail: strings.TrimPrefix(detail, "\n")}
	hang := func(waits []sched.Wait, openedBy time.Duration) event.Failure {
		f.Kind, f.Stack = event.Hang, w.waits.noteBlocked(waits)
		f.Place = event.Innermost(f.Stack)
		return w.waits.blameOpen(f, waits, openedBy)
	}
	if e, ok := errors.AsType[*sched.DeadlockError](err); ok {
		return hang(e.Blocked, w.sw.Elapsed())
	} else if e, ok := errors.AsType[*sched.LimitError](err); ok {
		f.Waited = e.Limit
		if f = hang(e.Blocked, e.Limit/2); f.Kind == event.Hang {
			f = w.checks.blameWait(f)
		}
		return f
	} else if e, ok := errors.AsType[*sched.EscapeError](err); ok {
		f.Kind, f.Host, f.Name, f.Text = event.Escape, e.Host, e.Stack, message
	} else if e, ok := errors.AsType[*sched.SpinError](err); ok {
		return livelock.LocateSpin(f, e.Host, sched.ExcessOf(err).Samples)
	}
	return livelock.LocateExcess(f, sched.ExcessOf(err), w.request.Watch, &w.out)
}

// noteUnpriced says so if a failure may come from a calibration that dst has not recognized.
func (s *status) noteUnpriced() {
	sw := s.w.sw
	if len(s.w.out.Failures) > 0 && sw.Unpriced() {
		s.w.out.Note("a loop has timed assembly or C, whose duration dst cannot estimate; if it is a calibration, give it fixed parameters")
	}
}

// report keeps a failure and, with stop, ends the world.
func (s *status) report(stop bool, f event.Failure) {
	sched.Enter()
	s.fail(f)
	if stop {
		s.stop()
	}
	sched.Leave()
}

// stop ends the world because of a failure, in kernel context. A panic in progress may be the cause,
// so the world lingers until that has its verdict.
func (s *status) stop() {
	s.over = true
	s.w.supervisor.Rejected()
	stopped := false
	s.w.panics.AfterAll(func() {
		stopped = true
		s.w.sw.Stop(errStopped)
	})
	s.lingering = s.lingering || !stopped
}

// awaitEnd blocks a goroutine that is about to end the world: see [panics.Tracker].
func (s *status) awaitEnd() {
	sched.EnterCall()
	s.lingering = s.lingering || !s.w.out.Returned && s.w.panics.Unwinding()
	sched.LeaveCall()
	s.w.panics.Await(nil)
}

// These methods implement [panics.World], with Fail.

func (a adapter) HostName(p *sched.Process) string { return hostOf(p).label() }
func (a adapter) Ignores() bool                    { return a.w.status.lingering }

func (a adapter) KeepAt(index int, f event.Failure) {
	f.Logged = a.w.status.loggedBeforePanic
	a.w.status.keepAt(index, f)
}

func (a adapter) Counts(p *sched.Process, runtimeError bool) bool {
	h := hostOf(p)
	if h == nil {
		return true
	}
	e := life.Ending{Cause: life.Panicked, Code: 2, RuntimeError: runtimeError}
	return life.Judge(e, h.circumstances(e)).Seed == life.Fails
}

func (w *World) Failf(format string, args ...any) {
	w.in()
	w.status.report(false, formatted(failedCheck(fmt.Sprintf(format, args...)), format, args))
}

func (w *World) Fatalf(format string, args ...any) {
	w.in()
	w.status.fatal(formatted(failedCheck(fmt.Sprintf(format, args...)), format, args).CausedBy(args...))
}

func (s *status) fatal(f event.Failure) {
	s.report(true, f)
	runtime.Goexit()
}

const (
	module      = "github.com/dstkit/dst"
	thisPackage = module + "/internal/world"
)

// plumbing has the functions that call those of the test, by how their lines in a stack begin.
var plumbing = []string{
	module + ".testBody.run(",
	thisPackage + ".(*World).main(",
	thisPackage + ".(*Host).boot.",
	thisPackage + ".(*Host).do.",
	thisPackage + ".(*Host).spawn.",
	module + "/internal/kernel.(*Process).run(",
}

// cutStack reduces a stack of debug.Stack to what lies between the panic and
// the plumbing beneath the test's own function.
func cutStack(stack string) string {
	if i := strings.LastIndex(stack, "\npanic("); i >= 0 {
		stack = stack[i+1:]
	} else if _, rest, ok := strings.Cut(stack, "\n"+thisPackage+".panicked("); ok { // a fatal error
		_, rest, _ = strings.Cut(rest, "\n")
		_, stack, _ = strings.Cut(rest, "\n")
	}
	for _, below := range plumbing {
		if i := strings.Index(stack, "\n"+below); i >= 0 {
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
