package world

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func (h *Host) ChangeAddr() {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	switch {
	case h.m.Process() == nil:
		if h.w.sw.Injects(sched.ClassNetwork, func() string { return h.name + " got a new address" }, h.name) {
			h.move()
		}
	case !h.current.spared: // otherwise a diagnosis has omitted the crash before this call
		panic(fmt.Sprintf("dst: ChangeAddr of host %q: expected a host that is down, found it running; call Stop or Crash first", h.name))
	}
}

// The methods from here to endSession are called in kernel context.

// move gives the host, which is down, new addresses.
func (h *Host) move() {
	h.m.Stack().Move()
	h.w.event(h, "has the new address %v", h.Addr())
}

// endsSessions reports whether the host is a ready-made server that can end a client's session.
func (h *Host) endsSessions() bool { return h.server.EndSession != nil }

// endSession makes the host's server end the session of c soon, as an operator would. It does
// nothing if the server is down or paused, or does not accept c within about a second.
func (h *Host) endSession(c *simnet.Connection) {
	if !h.endsSessions() {
		return
	}
	if r := h.w.recorder; r != nil {
		r.SessionEnded(c)
	}
	var try func()
	wait := 10 * time.Microsecond
	try = func() {
		if h.m.Paused() || !c.Open() {
			return
		}
		if s, ok := h.m.Session(c); (!ok || !h.server.EndSession(s)) && wait < time.Second {
			h.w.sw.After(wait, try)
			wait *= 2
		}
	}
	try()
}

// scriptKill is called before the test does something that may end the host's process, and reports
// whether to go ahead. If the kill is postponed, a non-nil kill is called at the exact time. The
// caller sleeps until then, unless it is the victim or cannot sleep.
func (h *Host) scriptKill(clause string, kill func()) bool {
	h.awaitPanics()
	h.w.sw.FinishCriticalSections()
	canSleep := !sched.InKernel()
	sched.Enter()
	h.w.out.Faults.Scripted |= point.Crashes
	h.w.out.NoteFault()
	if h.w.recorder == nil && h.w.request.Change == (trial.Change{}) && !h.w.checker.Started() { // nothing needs its number
		h.w.out.Work.Faults++
		sched.Leave()
		return true
	}
	due := h.w.faults.injector.script(sched.ClassKill, []string{h.name}, h.name+" "+clause)
	h.current.killer, h.current.spared = &due.Injection, due.omit
	deferred := due.delay > 0 && (!canSleep || h.self())
	if due.delay > 0 && kill != nil {
		h.w.sw.After(due.delay, kill)
	}
	omit, delay := due.omit, due.delay
	sched.Leave()
	if delay > 0 && !deferred {
		time.Sleep(delay) //dst:ignore wallclock virtual: it runs in a world
	}
	return !omit && !deferred
}

// hasRun reports whether the host has a process that has started to run, and whether that process
// is alive only because a diagnosis omitted its kill.
func (h *Host) hasRun() (running, spared bool) {
	sched.Enter()
	defer sched.Leave()
	running = h.m.Process() != nil && h.current.Began
	return running, running && h.current.spared
}
