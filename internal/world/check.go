package world

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// checks holds the checks of a world's test that are in progress.
type checks struct {
	w      *World
	always []check
	open   []*openCheck
	waits  []*openWait // in the order in which they began
}

// A check is something that has to hold always.
type check struct {
	name string
	f    func() error

	known string // its latest violation that was a known failure, or ""; used in kernel context
}

func (w *World) Always(name string, f func() error) {
	w.in()
	sched.Enter()
	first := len(w.checks.always) == 0
	w.checks.always = append(w.checks.always, check{name: name, f: f})
	w.checker.NoteInvariant()
	sched.Leave()
	if first {
		w.sw.Watch(w.checks.watch)
	}
}

// watch is called after every step.
func (c *checks) watch() {
	sched.Enter()
	checks, over := c.always, c.w.status.over
	sched.Leave()
	if over {
		return
	}
	done := false
	defer func() {
		if !done { // a check called t.FailNow: without its watcher the world must not go on
			c.w.status.awaitEnd()
			sched.Enter()
			c.w.status.stop()
			sched.Leave()
		}
	}()
	c.broken(checks)
	done = true
}

// broken runs the checks and ends the world if one does not hold.
func (c *checks) broken(checks []check) bool {
	for i := range checks {
		if err := checks[i].f(); err != nil && c.violated(i, violationOf(checks[i].name, err)) {
			return true
		}
	}
	return false
}

// violationOf returns the failure of a check of [World.Always].
func violationOf(name string, err error) event.Failure {
	f := event.Failure{Kind: event.FailedCheck, Grade: event.GradeCheck, Text: fmt.Sprintf("%s: %v", name, err)}
	f.Message = fmt.Sprintf("%q does not hold: %v", name, err)
	return f.Reporting(name, err)
}

// violated records a violation of check i, and reports whether it ends the world. Known violations
// are recorded once. The check stays in force, since it may yet fail in another way.
func (c *checks) violated(i int, f event.Failure) bool {
	w := c.w
	sched.Enter()
	defer sched.Leave()
	violated := &c.always[i]
	if f.Message != violated.known && !w.out.IsKnown(f) {
		w.status.fail(f)
		w.status.stop()
		return true
	}
	if violated.known == "" {
		w.status.fail(f)
	}
	violated.known = f.Message
	return false
}

// final runs when body has returned.
func (c *checks) final() {
	c.awaitOpen()
	sched.Enter()
	checks := c.always
	sched.Leave()
	if !c.broken(checks) {
		c.w.checker.Finish()
		c.w.faults.checkScenarios()
	}
}

// An openCheck is a call whose check is made only when it returns.
type openCheck struct{ process *sched.Process }

// begin notes an open check of the calling process, until end is called.
func (c *checks) begin() (end func()) {
	open := &openCheck{sched.CurrentProcess()}
	sched.EnterCall()
	defer sched.LeaveCall()
	c.open = append(c.open, open)
	return func() {
		sched.EnterCall()
		defer sched.LeaveCall()
		c.open = slices.DeleteFunc(c.open, func(other *openCheck) bool { return other == open })
	}
}

// awaitOpen lets the checks finish that are open when the body returns, unless their hosts cannot run.
func (c *checks) awaitOpen() {
	sched.Enter()
	open := slices.Clone(c.open)
	sched.Leave()
	canFinish := func(o *openCheck) bool { return slices.Contains(open, o) && !o.process.Dead() && !o.process.Paused() }
	c.await(func() bool { return slices.ContainsFunc(c.open, canFinish) })
}

// awaitStarts lets the functions start that the test has passed to Host.Go.
func (c *checks) awaitStarts() {
	isUnstarted := func(t *task) bool { return t.kind == taskGo && t.goroutine == 0 }
	canStart := func(h *Host) bool { return !h.m.Paused() && slices.ContainsFunc(h.current.tasks, isUnstarted) }
	c.await(func() bool { return slices.ContainsFunc(c.w.hosts, canStart) })
}

// await blocks while pending, which is called in kernel context, reports true and the seed has not failed.
func (c *checks) await(pending func() bool) {
	for pause := time.Millisecond; ; pause = min(2*pause, time.Second) {
		sched.Enter()
		isOver := c.w.status.failed || !pending()
		sched.Leave()
		if isOver {
			return
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
	}
}

// LongestWait is beyond all limits.
const LongestWait = 1 << 62

func (w *World) Eventually(name string, within time.Duration, f func() error) {
	w.in()
	pause := min(max(within/100, time.Millisecond), time.Second)
	start := w.sw.Elapsed()
	end := start + min(within, LongestWait)
	defer w.checks.begin()()
	pending := &openWait{name: name, within: within, start: start, failure: failedCheck("")}
	defer w.checks.beginWait(pending)()
	stopWatch := w.checks.watchOvertime(end, func() event.Failure {
		f := pending.timeout(errNotReturned)
		f.Attempt = pending.attempt
		return f
	})
	defer stopWatch()
	for {
		began := w.sw.Elapsed()
		err := f()
		if err == nil {
			sched.EnterCall()
			w.checker.Confirm()
			sched.LeaveCall()
			return
		}
		w.checks.noteAttempt(pending, began)
		left := end - w.sw.Elapsed()
		if left <= 0 {
			if w.request.Terms.MakesUp {
				stopWatch()
				w.checker.ResumeMixes(max(within, 0), pause, f)
			}
			w.checks.expire(pending, err)
		}
		w.checks.retry(err)
		time.Sleep(min(pause, left)) //dst:ignore wallclock virtual: it runs in a world
	}
}

// watchOvertime fails the seed if the calling goroutine stays in [World.Eventually] for too long after
// the end of its time. The watch lasts until stop is called.
func (c *checks) watchOvertime(end time.Duration, failure func() event.Failure) (stop func()) {
	w := c.w
	var timer sched.Event
	sched.EnterCall()
	defer sched.LeaveCall()
	p, goroutine := sched.CurrentProcess(), sched.CurrentGoroutine()
	var poll fire
	poll = func() {
		switch {
		case p.Dead(), w.status.givenUp:
		case w.sw.Deadlocked(): // the report of a deadlock has all stacks
		case w.sw.Elapsed()-end < limit.TCPGivesUp && !w.waits.awaitsOpen(goroutine):
			w.sw.Schedule(&timer, w.sw.Now()+int64(time.Second), poll)
		default:
			w.status.fail(adapter{w}.Blame(failure(), goroutine))
			w.status.stop()
		}
	}
	w.sw.Schedule(&timer, w.sw.Now()+int64(max(end-w.sw.Elapsed(), 0)+time.Second), poll)
	return func() {
		sched.EnterCall()
		defer sched.LeaveCall()
		w.sw.Cancel(&timer)
	}
}

func (w *World) Within(name string, d time.Duration, f func()) {
	w.in()
	defer w.checks.begin()()
	w.within(name, d, f)
}

func (w *World) within(name string, d time.Duration, f func()) {
	failure := failedCheck(fmt.Sprintf("%q has not returned after %v", name, d))
	failure.Kind, failure.Text = event.TimedOut, name
	var timer sched.Event
	sched.Enter()
	p, goroutine := sched.CurrentProcess(), sched.CurrentGoroutine()
	followsBody := w.status.givenUp // as do the faults that NoLeaks repeats
	w.sw.Schedule(&timer, w.sw.Now()+int64(min(max(d, 0), LongestWait)), fire(func() {
		if !p.Dead() && (followsBody || !w.status.givenUp) {
			w.status.fail(adapter{w}.Blame(failure, goroutine))
			w.status.stop()
		}
	}))
	sched.Leave()
	defer func() {
		sched.Enter()
		defer sched.Leave()
		w.sw.Cancel(&timer)
	}()
	f()
}
