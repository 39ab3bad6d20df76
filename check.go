package dst

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// A check is something that has to hold always.
type check struct {
	name string
	f    func() error

	known string // its latest violation that was a known failure, or ""; used in kernel context
}

// Always fails the seed, and ends its world, as soon as f returns an error. F is
// called after every step that could have changed something, and once more when
// body has returned. Name says what holds, such as "one leader at most".
// The world goes on after a violation that matches [KnownFailure].
//
// F runs on a goroutine of the world that belongs to no host. It looks at the
// program's state, which stands still meanwhile, and must not wait; state that
// the program keeps under a lock may be locked, but not for longer than a look.
func (w *World) Always(name string, f func() error) {
	w.in()
	sched.Enter()
	first := len(w.checks) == 0
	w.checks = append(w.checks, check{name: name, f: f})
	sched.Leave()
	if first {
		w.sw.Watch(w.watch)
	}
}

// watch is called after every step.
func (w *World) watch() {
	sched.Enter()
	checks, over := w.checks, w.over
	sched.Leave()
	if over {
		return
	}
	done := false
	defer func() {
		if !done { // a check called t.FailNow: without its watcher the world must not go on
			sched.Enter()
			w.stop()
			sched.Leave()
		}
	}()
	w.broken(checks)
	done = true
}

// broken runs the checks and ends the world if one does not hold.
func (w *World) broken(checks []check) bool {
	for i := range checks {
		if err := checks[i].f(); err != nil && w.violated(i, fmt.Sprintf("%q does not hold: %v", checks[i].name, err)) {
			return true
		}
	}
	return false
}

// violated records a violation of check i, and reports whether it ends the world. Known violations
// are recorded once. The check stays in force, since it may yet fail in another way.
func (w *World) violated(i int, message string) bool {
	sched.Enter()
	defer sched.Leave()
	c := &w.checks[i]
	f := event.Failure{Kind: event.FailedCheck, Name: c.name, Message: message}
	if message != c.known && !w.out.IsKnown(f) {
		w.fail(f)
		w.stop()
		return true
	}
	if c.known == "" {
		w.fail(f)
	}
	c.known = message
	return false
}

// finalChecks runs when body has returned.
func (w *World) finalChecks() {
	sched.Enter()
	checks := w.checks
	sched.Leave()
	if !w.broken(checks) {
		w.checkHosts()
		w.checkWorkloads()
		w.checkScenarios()
	}
}

// An openCheck is a kind of call in a process, whose check is made only when it returns.
type openCheck struct {
	process *sched.Process
	notice  string // for a world that ends first
}

// The notices of open checks.
const (
	openEventually = "a call of Eventually was still waiting when the body returned, so it checked nothing"
	openWithin     = "a call of Within was still running when the body returned, so it checked nothing"
	openDo         = "a function passed to Scenario.Do was still running when the body returned, so the rest of it checked nothing; call the scenario's Wait"
)

// beginCheck counts an open check of the calling process, until end is called.
func (w *World) beginCheck(notice string) (end func()) {
	c := openCheck{sched.CurrentProcess(), notice}
	add := func(n int) {
		sched.EnterCall()
		defer sched.LeaveCall()
		if w.awaiting == nil {
			w.awaiting = map[openCheck]int{}
		}
		w.awaiting[c] += n
	}
	add(1)
	return func() { add(-1) }
}

// longestWait is beyond all limits.
const longestWait = 1 << 62

// Eventually waits until f returns nil. If that takes longer than within, in
// virtual time, the seed fails with f's last error, and its world ends as with
// [World.Fatalf]. Name says what is waited for, such as "replicas agree". F is
// called on the calling goroutine, a hundred times in that time (at least each
// second, at most each millisecond), the last time when it is over.
func (w *World) Eventually(name string, within time.Duration, f func() error) {
	w.in()
	pause := min(max(within/100, time.Millisecond), time.Second)
	end := w.sw.Elapsed() + min(within, longestWait)
	defer w.beginCheck(openEventually)()
	for {
		err := f()
		if err == nil {
			return
		}
		left := end - w.sw.Elapsed()
		if left <= 0 {
			failure := failedCheck(fmt.Sprintf("%q still false after %v: %v", name, within, err))
			failure.Kind, failure.Name = event.TimedOut, event.Shape(name)
			failure.Former = fmt.Sprintf("%v: not within %v: %q: %v", failure.Place, within, name, err)
			w.fatal(failure)
		}
		time.Sleep(min(pause, left)) //dst:ignore wallclock virtual: it runs in a world
	}
}
