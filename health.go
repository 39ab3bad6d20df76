package dst

import (
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// Checks is a set of ready-made checks, for [Workload.Checks]:
//
//	dst.AllChecks                  // what every service owes its users
//	dst.AllChecks &^ dst.Deadlines // for a client that takes no context
//
// The checks that wait do so for [Workload.Patience]. Time does not count while TCP has yet to give
// up on a broken connection, which can take a quarter of an hour.
type Checks uint32

const (
	// Returns checks that every operation has returned after the faults.
	Returns Checks = 1 << iota

	// Deadlines checks that every operation returns within 5 seconds of its context's deadline. Time
	// does not count while a host on which it runs is paused, or while Chaos affects that host's disk.
	Deadlines

	// Recovers checks that the service is as good after the faults as without them. Each operation must
	// succeed again for each client, and under concurrent load no error may last that a fault-free run
	// does not have. Some seeds check that with only one or two operations: see [Workload.FixedMix].
	Recovers

	// NoLeaks checks, when the body has returned, that no host leaks goroutines, connections or files.
	// If a host holds more than before the faults, the check repeats the workload and the faults: a pool
	// levels off, and a leak keeps growing. What nothing can wake or close any more is a leak at once.
	// [AllowLeak] exempts a function. Hosts of [Command] and ready-made servers are not checked. For
	// [Executable], only descriptors are.
	NoLeaks

	// Stops checks, last, that [Host.Stop] ends each host with a main within its [Host.StopTimeout], and
	// without an error or a nonzero status. Hosts stop in the reverse order of their declaration. Those
	// of [Command] and ready-made servers are left out.
	Stops

	// AllChecks holds all of the checks above.
	AllChecks = Returns | Deadlines | Recovers | NoLeaks | Stops
)

const (
	deadlineGrace = 5 * time.Second
	tcpHorizon    = 20 * time.Minute // keep-alive probes that are further away do not extend a wait
	maxTCPWait    = time.Hour        // of one check
)

// persist calls done until it reports true, and reports false if patience runs out first.
func (w *World) persist(patience time.Duration, done func() bool) bool {
	return w.poll(patience, 10*time.Millisecond, patience/30, done)
}

// poll is persist with pauses that double from first to longest.
func (w *World) poll(patience, first, longest time.Duration, done func() bool) bool {
	excused, longest := time.Duration(0), max(longest, time.Millisecond)
	for pause := first; ; pause = min(2*pause, longest) {
		start := w.sw.Elapsed()
		if done() {
			return true
		} else if patience <= 0 {
			return false
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
		if took := w.sw.Elapsed() - start; excused < maxTCPWait && w.retrying() {
			excused += took
		} else {
			patience -= took
		}
	}
}

// retrying reports whether TCP keeps a program waiting. The last checks need only what follows when it
// gives up on a black hole, so they do not simulate the quarter of an hour until then.
func (w *World) retrying() bool {
	sched.Enter()
	defer sched.Leave()
	if w.lastChecks {
		hook.Of(w.net).GiveUp(tcpHorizon)
	}
	return hook.Of(w.net).Retrying(tcpHorizon)
}

// failure returns the failure of a check of the workload, at the call of Host.Clients.
func (c *Clients) failure(name, format string, args ...any) event.Failure {
	f := event.Failure{Kind: event.TimedOut, Name: name, Place: event.Innermost(event.ProgramStack(c.origin.caller[:]))}
	f.Message = fmt.Sprintf("%v: %s", f.Place, fmt.Sprintf(format, args...))
	return f
}

// stopUnlessKnown reports the failure of a ready-made check, and ends the world. After a known failure
// the run goes on instead, so that it hides no other. It is called in kernel context.
func (w *World) stopUnlessKnown(f event.Failure) (stopped bool) {
	w.fail(f)
	if stopped = !w.out.IsKnown(f); stopped {
		w.stop()
	}
	return stopped
}

// fatalUnlessKnown is stopUnlessKnown outside kernel context. It returns only if the failure is known.
func (w *World) fatalUnlessKnown(f event.Failure) {
	sched.Enter()
	stopped := w.stopUnlessKnown(f)
	sched.Leave()
	if stopped {
		runtime.Goexit()
	}
}

// blame adds to f the stack of a blocked goroutine, which a diagnosis then starts from. If that
// one waits in Host.Do, it is the stack of its function. It is called in kernel context.
func (w *World) blame(f event.Failure, goroutine uint32) event.Failure {
	for w.delegates[goroutine].task != nil && w.delegates[goroutine].goroutine != 0 {
		goroutine = w.delegates[goroutine].goroutine
	}
	waits := w.sw.Blocked()
	if i := slices.IndexFunc(waits, func(wait sched.Wait) bool { return wait.Number == goroutine }); i >= 0 {
		g := event.GoroutineOf(&waits[i], true)
		f.Host, f.Stack, f.Goroutine = waits[i].Process, g.Stack, goroutine
	}
	return f
}

// watchDeadline fails the seed if an operation outlives its deadline. It is called in kernel context.
func (c *Clients) watchDeadline(a *attempt) {
	w, left := c.h.w, deadlineGrace+time.Second
	var poll func()
	poll = func() {
		if !a.running() || a.op.late {
			return
		} else if !w.heldUp(delegate{c.h, a.task}) {
			left -= time.Second
		}
		if left > 0 {
			w.sw.Schedule(&a.overdue, w.sw.Now()+int64(time.Second), fire(poll))
			return
		}
		late := c.failure("late "+a.op.Name, "operation %q has not returned %v after its deadline", a.op.Name, deadlineGrace)
		w.stopUnlessKnown(w.blame(late, a.task.goroutine))
		a.op.late = true
	}
	w.sw.Schedule(&a.overdue, w.sw.Now()+int64(c.load.Timeout), fire(poll))
}

// heldUp reports whether a fault keeps a task from running, or one that it waits for on another host.
func (w *World) heldUp(d delegate) bool {
	return d.task != nil && (d.host.m.Paused() || w.chaos.HoldsDisk(chaosHost{d.host.m, d.host}) || w.heldUp(w.delegates[d.goroutine]))
}

// checkHosts makes the checks that follow the body.
func (w *World) checkHosts() {
	sched.Enter()
	workloads := w.workloads
	sched.Leave()
	for _, c := range workloads {
		if c.load.Checks != 0 {
			c.Wait()
		}
	}
	if w.terms.faultFree { // a control is about the operations
		return
	}
	sched.Enter()
	w.lastChecks = true
	sched.Leave()
	if w.leaks != nil {
		w.leaks.check()
	}
	if slices.ContainsFunc(workloads, func(c *Clients) bool { return c.load.Checks != 0 }) {
		w.awaitRepeats()
	}
	if i := slices.IndexFunc(workloads, func(c *Clients) bool { return c.load.Checks&Stops != 0 }); i >= 0 {
		workloads[i].checkStops()
	}
}

// underTest reports whether the host is up, and runs the user's code. It is called in kernel context.
func (h *Host) underTest() bool {
	return h.m.Process() != nil && (h.current.pkg == nil || h.current.pkg.digest() != "")
}

// Within calls f, and fails the seed as [World.Fatalf] does if f has not returned after d of virtual
// time. The failure shows where f is blocked. Name says what f does, such as "Close":
//
//	w.Within("Close", time.Minute, func() { client.Close() })
//
// It is no failure if the caller's process ends first.
func (w *World) Within(name string, d time.Duration, f func()) {
	w.in()
	failure := failedCheck(fmt.Sprintf("%q has not returned after %v", name, d))
	failure.Kind, failure.Name = event.TimedOut, event.Shape(name)
	defer w.beginCheck(openWithin)()
	var timer sched.Event
	sched.Enter()
	p, goroutine := sched.CurrentProcess(), sched.CurrentGoroutine()
	w.sw.Schedule(&timer, w.sw.Now()+int64(min(max(d, 0), longestWait)), fire(func() {
		if !p.Dead() {
			w.fail(w.blame(failure, goroutine))
			w.stop()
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
