package dst

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/hook"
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

	// Recovers checks that each operation succeeds again after the faults, for each client.
	Recovers

	// NoLeaks checks, when the body has returned, that no host has more goroutines, connections or
	// files than it had in a quiet state before the faults. It allows for pools. Hosts of [Command]
	// and ready-made servers are not checked. For [Executable], only connections are.
	NoLeaks

	// Stops checks, last, that [Host.Stop] ends each host with a main without killing it. Hosts stop in
	// the reverse order of their declaration. Those of [Command] and ready-made servers are left out.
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
	excused, longest := time.Duration(0), max(patience/30, time.Millisecond)
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, longest) {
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

func (w *World) retrying() bool {
	sched.Enter()
	defer sched.Leave()
	return hook.Of(w.net).Retrying(tcpHorizon)
}

// failure returns the failure of a check of the workload, at the call of Host.Clients.
func (c *Clients) failure(name, format string, args ...any) event.Failure {
	f := event.Failure{Kind: event.TimedOut, Name: name, Place: event.Innermost(event.ProgramStack(c.origin.caller[:]))}
	f.Message = fmt.Sprintf("%v: %s", f.Place, fmt.Sprintf(format, args...))
	return f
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
		if !a.running() {
			return
		} else if !w.heldUp(delegate{c.h, a.task}) {
			left -= time.Second
		}
		if left > 0 {
			w.sw.Schedule(&a.overdue, w.sw.Now()+int64(time.Second), fire(poll))
			return
		}
		late := c.failure("late "+a.op.Name, "operation %q has not returned %v after its deadline", a.op.Name, deadlineGrace)
		w.fail(w.blame(late, a.task.goroutine))
		w.stop()
	}
	w.sw.Schedule(&a.overdue, w.sw.Now()+int64(c.load.Timeout), fire(poll))
}

// heldUp reports whether a fault keeps a task from running, or one that it waits for on another host.
func (w *World) heldUp(d delegate) bool {
	return d.task != nil && (d.host.m.Paused() || w.chaos.HoldsDisk(chaosHost{d.host.m, d.host}) || w.heldUp(w.delegates[d.goroutine]))
}

// checkRecovery waits for the end of the faults, and makes the checks that follow it, once.
func (c *Clients) checkRecovery() {
	w := c.h.w
	sched.Enter()
	engine, wanted := w.chaos, c.load.Checks != 0 && !c.checked
	c.checked = true
	sched.Leave()
	if !wanted {
		return
	} else if engine != nil {
		(&Faults{w, engine}).Wait()
	}
	var stuck *attempt
	if c.load.Checks&Returns != 0 && !w.persist(c.load.Patience, func() bool { stuck = c.oldestAttempt(); return stuck == nil }) {
		c.fatal(stuck, "hung "+stuck.op.Name, "operation %q has not returned %s", stuck.op.Name, c.afterPatience())
	}
	if c.load.Checks&Recovers != 0 {
		c.succeedAll("still fails "+c.afterPatience(), func() {})
	}
}

// afterPatience says when a check has given up.
func (c *Clients) afterPatience() string {
	sched.Enter()
	defer sched.Leave()
	if c.h.w.chaos == nil {
		return fmt.Sprint(c.load.Patience, " after the workload")
	}
	return fmt.Sprint(c.load.Patience, " after the faults")
}

func (c *Clients) fatal(a *attempt, name, format string, args ...any) {
	sched.Enter()
	f := c.failure(name, format, args...)
	if a.running() {
		f = c.h.w.blame(f, a.task.goroutine)
	}
	sched.Leave()
	c.h.w.fatal(f)
}

func (c *Clients) oldestAttempt() *attempt {
	sched.Enter()
	defer sched.Leave()
	if i := slices.IndexFunc(c.abandoned, (*attempt).running); i >= 0 {
		return c.abandoned[i]
	}
	return nil
}

// succeedAll makes each operation succeed once for each client, since a client may have a session of
// its own. The clients take turns: minimization cannot remove these operations, so they must not race.
// It calls succeeded after each success.
func (c *Clients) succeedAll(predicate string, succeeded func()) {
	for client := range c.load.Clients {
		c.succeedAs(client, predicate, succeeded)
	}
}

// succeedAs runs the operations in turn until each has succeeded. All are repeated, since one may
// depend on the effect of another.
func (c *Clients) succeedAs(client int, predicate string, succeeded func()) {
	pending := map[*operation]*attempt{} // with the last one that has failed
	for _, op := range c.ops {
		pending[op] = nil
	}
	if !c.h.w.persist(c.load.Patience, func() bool {
		for _, op := range c.ops {
			if len(pending) == 0 {
				break
			}
			if a := c.perform(turn{Call: Call{Client: client, ID: c.nextID()}, op: op}); a.succeeded {
				delete(pending, op)
				succeeded()
			} else if _, ok := pending[op]; ok {
				pending[op] = a
			}
		}
		return len(pending) == 0
	}) {
		failed := pending[c.ops[slices.IndexFunc(c.ops, func(op *operation) bool { return pending[op] != nil })]]
		c.fatal(failed, "failing "+failed.op.Name, "operation %q %s: %s", failed.op.Name, predicate, failed.problem)
	}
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
	for _, check := range []struct {
		Checks
		run func(*Clients)
	}{{NoLeaks, (*Clients).checkLeaks}, {AllChecks, func(*Clients) { w.awaitRepeats() }}, {Stops, (*Clients).checkStops}} {
		if i := slices.IndexFunc(workloads, func(c *Clients) bool { return c.load.Checks&check.Checks != 0 }); i >= 0 {
			check.run(workloads[i])
		}
	}
}

// underTest reports whether the host is up, and runs the user's code. It is called in kernel context.
func (h *Host) underTest() bool {
	return h.m.Process() != nil && (h.current.pkg == nil || h.current.pkg.digest() != "")
}

func (c *Clients) checkStops() {
	w := c.h.w
	w.persist(time.Minute, func() bool { return !w.retrying() })
	sched.Enter()
	hosts := slices.Clone(w.hosts)
	sched.Leave()
	for _, h := range slices.Backward(hosts) {
		sched.Enter()
		checked := h.underTest() && h.main != nil && !h.m.Paused()
		if b := h.current; checked {
			b.overdue = func() {
				f := c.failure("stop of "+h.name, "host %s is still running %v after %s", h.name, stopGrace, h.stopSignalName())
				w.fail(w.blame(f, b.mainGoroutine()))
				w.stop()
			}
		}
		sched.Leave()
		if checked {
			h.Stop()
		}
	}
}

// mainGoroutine returns the number of the goroutine that runs main, or 0.
func (b *boot) mainGoroutine() uint32 {
	if i := slices.IndexFunc(b.tasks, func(t *task) bool { return t.kind == taskMain }); i >= 0 {
		return b.tasks[i].goroutine
	}
	return 0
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
