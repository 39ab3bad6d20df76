package dst

import (
	"fmt"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/sched"
)

// stopGrace is how long Stop waits by default, in virtual time: what docker stop gives.
const stopGrace = 10 * time.Second

// leave ends kernel context, and the calling goroutine if self: its process has
// ended.
//
//go:norace
func leave(self bool) {
	sched.Leave()
	if self {
		sched.Exit()
	}
}

// self reports whether the calling goroutine belongs to the host, and is not just running an event.
func (h *Host) self() bool {
	p := sched.CurrentProcess()
	return p != nil && p.Machine().Owner == h && !h.w.sw.Firing()
}

// Crash ends the host's process where it stands, as kill -9 does: no deferred
// call runs, sockets are closed and ports free. What the process wrote to files is
// there, synced or not, since the machine stays up. If the host is down already,
// it stays down. With [RestartAlways], it boots again in both cases.
func (h *Host) Crash() {
	h.w.in()
	if running, _ := h.hasRun(); running && !h.scriptKill("crashed", h.crash) {
		return
	}
	sched.Enter()
	running, self := h.m.Process() != nil, h.self()
	if running {
		h.w.event(h, "crashes")
		h.crash()
	} else if h.service.Policy != life.Always {
		h.keepDown()
	}
	leave(running && self)
}

// PowerLoss is the loss of power: the process is gone as with Crash, the
// network meets silence instead of closed ports until the host boots, and what
// was not synced to disk is kept or lost as the seed decides (see package simfs).
// A host that is down, but not for this reason, loses power too.
func (h *Host) PowerLoss() { h.scriptLoss("power", h.losePower) }

// scriptLoss takes the whole machine down for the test. It calls lose in kernel context.
func (h *Host) scriptLoss(what string, lose func()) {
	h.w.in()
	if !h.scriptKill("lost "+what, lose) {
		return
	}
	sched.Enter()
	running, self := h.m.Process() != nil, h.self()
	h.w.event(h, "loses %s", what)
	h.keepDown()
	h.current.Verdict.Host = life.Down // even if it was done
	lose()
	leave(running && self)
}

// Stop ends the host's process as an operator does: it sends SIGTERM and waits
// until the process has ended. A program that does not handle the signal ends at
// once; one that is still there after its [Host.StopTimeout] is killed. Only the check
// [Stops] judges how it has ended. If the host is down, it stays down.
//
// A ready-made server gets the signal that its usual deployment sends, such as SIGINT for PostgreSQL.
func (h *Host) Stop() {
	h.w.in()
	if t := h.beginStop(); t != nil {
		t.park("Host.Stop of " + h.name)
	}
}

// beginStop is Stop without blocking. It returns nil if the process has already ended.
func (h *Host) beginStop() *wait {
	if running, _ := h.hasRun(); running && !h.scriptKill("was stopped", nil) {
		return nil
	}
	sched.Enter()
	p, self := h.m.Process(), h.self()
	if p == nil {
		h.keepDown()
		sched.Leave()
		return nil
	}
	h.w.event(h, "is stopped")
	if h.terminate(); h.m.Process() != p { // nothing handles the signal
		leave(self)
		return nil
	}
	defer sched.Leave()
	return h.newWait()
}

// terminate sends the stop signal to the running process, and kills it if it outlasts the grace period.
// It is called in kernel context.
func (h *Host) terminate() {
	if b := h.current; !b.Stopping {
		grace, signal := h.grace(), life.SignalName(h.server.StopSignal)
		b.Stopping = true
		b.Stop(h.server.StopSignal)
		h.w.sw.Schedule(&b.timer, h.w.sw.Now()+int64(grace), fire(func() {
			h.w.event(h, "has not ended %v after %s, and is killed", grace, signal)
			h.kill(life.Ending{Cause: life.Overdue, Text: fmt.Sprintf("outlasted %s by %v and was killed", signal, grace)})
		}))
	}
	h.m.Process().Signal(h.server.StopSignal)
}

type fire func()

func (f fire) Fire() { f() }

// Restart boots the host again, with the main that it had: on the same disk and
// clock, with fresh memory. A host that is running is crashed first. Restart
// panics if the host has no main; [Host.Boot] gives it one.
func (h *Host) Restart() {
	h.w.in()
	if running, spared := h.hasRun(); spared || running && !h.scriptKill("was restarted", h.crash) {
		return
	}
	sched.Enter()
	if h.main == nil {
		sched.Leave()
		panic(fmt.Sprintf("dst: Restart of host %q, which has no main to run; declare it as w.Host(%q, main), or use Boot(main), where a nil main boots it empty", h.name, h.name))
	}
	h.w.event(h, "restarts")
	leave(h.reboot(h.main))
}

// Boot is Restart with another main: to give a program to a host that was
// declared without one, or to run a newer version. With nil the host is empty.
func (h *Host) Boot(main func() error) *Host {
	h.w.in()
	if running, spared := h.hasRun(); running && !spared {
		h.scriptKill("was restarted", h.crash) // it cannot be omitted, since main may be another one
	}
	sched.Enter()
	h.w.event(h, "boots")
	self := h.reboot(main)
	h.repurpose()
	leave(self)
	return h
}

// reboot crashes the host if it is running, and boots it with main. It is called
// in kernel context. It reports whether the calling goroutine has to exit.
func (h *Host) reboot(main func() error) (self bool) {
	self = h.m.Process() != nil && h.self()
	if !h.current.Began {
		h.end(life.Ending{Cause: life.Replaced, Text: "was replaced before it ran"})
	}
	h.w.out.Forced = h.w.out.Forced || h.current.spared
	h.kill(life.Ending{Cause: life.Crashed, Text: "was killed"})
	h.main = main
	h.boot()
	return self
}

// Pause stops the host from running, as SIGSTOP or a long garbage collection
// does, until Resume: time goes on, packets arrive, timers expire, and the
// process finds all that when it goes on. A host that is down does not notice.
func (h *Host) Pause() {
	h.w.in()
	h.w.sw.FinishCriticalSections()
	sched.Enter()
	defer sched.Leave()
	if h.m.Process() != nil && h.w.sw.Injects(sched.ClassPause, func() string { return h.name + " was paused" }, h.name) {
		h.w.event(h, "is paused")
		h.m.Pause()
	}
}

// Resume ends Pause.
func (h *Host) Resume() {
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.resume()
}

// resume is called in kernel context.
func (h *Host) resume() {
	if h.m.Paused() {
		h.w.event(h, "resumes")
		h.m.Resume()
	}
}

// stopped is told of what SIGSTOP and SIGCONT do to the process, but not to its children.
func (h *Host) stopped(stop bool) {
	if stop {
		h.w.event(h, "is stopped by a signal")
	} else {
		h.w.event(h, "resumes")
	}
}

// Signal sends a signal to the host's process, as kill(1) does, from outside: it
// gets to os/signal if the program asked for it there, or has the effect that it
// has on a Go program which did not. SIGHUP, SIGINT and SIGTERM end the process
// then, with an [*ExitError] that names the signal; SIGQUIT and its kin end it with
// status 2; SIGKILL ends it whatever it asked for; SIGSTOP and SIGCONT are [Host.Pause]
// and [Host.Resume]; SIGUSR1 and the rest do nothing. If the host is down, nothing
// happens.
//
// An exit does not fail the seed if the signal itself ends the process, or if it comes within 30
// seconds of SIGTERM, SIGINT or SIGQUIT. The check [Stops] judges such an exit as a stop.
func (h *Host) Signal(sig syscall.Signal) {
	h.w.in()
	if running, _ := h.hasRun(); running && !h.scriptKill("received the signal \""+sig.String()+"\"", nil) {
		return
	}
	sched.Enter()
	p, self := h.m.Process(), h.self()
	if p != nil {
		h.w.event(h, "gets signal %d (%s)", int(sig), sig)
		h.current.Signal(sig)
		p.Signal(sig)
		if p != h.m.Process() {
			h.current.Examined()
		}
	}
	leave(self && p != h.m.Process())
}

// Upgrade stops the host gracefully and boots it with main, as one step of a rolling upgrade or
// rollback:
//
//	for _, h := range replicas {
//		h.Upgrade(dst.Main("../cmd/store")).WaitTCP(7000)
//	}
//
// Unlike [Host.Stop] followed by [Host.Boot], it cooperates with [World.Chaos]. It first waits until
// no fault has paused the host or taken it down, and until stopping it stays within [Chaos.Down].
// The host counts as down during its shutdown, and then until [Chaos.Ready] succeeds. After Chaos
// has ended, these limits delay an upgrade by at most a minute.
//
// Upgrade must be called from the test's body. It panics if main is nil.
func (h *Host) Upgrade(main func() error) *Host {
	h.w.in()
	sched.Enter()
	engine, caller := h.w.faults.chaos, hostOf(sched.CurrentProcess())
	sched.Leave()
	switch {
	case caller != nil:
		panic(fmt.Sprintf("dst: Upgrade was called by host %q; call it from the test's body", caller.name))
	case main == nil:
		panic(fmt.Sprintf("dst: Upgrade of host %q: expected a main, found nil", h.name))
	case engine != nil:
		engine.AwaitUpgrade(chaosHost{h.m, h})
	}
	h.Stop()
	return h.Boot(main)
}
