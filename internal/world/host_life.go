package world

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

func (h *Host) Boot(main func() error) {
	h.w.in()
	if running, spared := h.hasRun(); running && !spared {
		h.scriptKill("was restarted", h.crash) // it cannot be omitted, since main may be another one
	}
	sched.Enter()
	h.w.event(h, "boots")
	self := h.reboot(main)
	h.repurpose()
	leave(self)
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

func (h *Host) Upgrade(main func() error) {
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
	h.Boot(main)
}
