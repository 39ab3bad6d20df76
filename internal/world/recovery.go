package world

import (
	"net/netip"
	"slices"
	_ "unsafe" // for go:linkname

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/custom"
	"github.com/dstkit/dst/sched"
)

// supervised implements [life.World].
type supervised struct{ *World }

func (w supervised) Faulty() bool { return w.faults.hasCustom() || w.net.Faulty() }

func (w supervised) Damaged(host string) bool { return w.hosts.lookup(host).diskFails() }

// hasCustom reports whether a fault of World.AddFault is in effect.
func (fs *faults) hasCustom() bool { return slices.ContainsFunc(fs.custom, (*custom.Fault).Active) }

// awaitRecovery blocks until all hosts have come back after their faults, and have stayed up. It is called
// outside kernel context.
func (w *World) awaitRecovery() { w.awaitHosts(w.supervisor.Pending) }

// awaitReturns is the part of awaitRecovery that every run needs after its body: a host must come back from
// an excused ending, even if the test has not waited for that.
func (w *World) awaitReturns() {
	sched.Enter()
	engine := w.faults.chaos
	isExcusing := w.supervisor.Excusing()
	isDue := !w.isBroken() && (isExcusing || engine != nil || w.checker.HasChecks())
	mustHeal := isDue && isExcusing && engine.Running()
	sched.Leave()
	if mustHeal {
		engine.Stop()
	}
	if isDue {
		w.awaitHosts(w.supervisor.Missing)
	}
}

// awaitHosts blocks while pending reports true, and fails the seed for the hosts that outlast the patience.
func (w *World) awaitHosts(pending func() bool) {
	until := func(busy func() bool) func() bool {
		return func() bool {
			sched.Enter()
			defer sched.Leave()
			isLaterChaos := w.faults.chaos.Running()
			return isLaterChaos || !busy()
		}
	}
	w.checker.AwaitHosts(LongestWait, until(w.faults.custom.Busy)) // those functions have their own bound
	if w.checker.AwaitHosts(life.Patience, until(pending)) {
		return
	}
	sched.Enter()
	defer sched.Leave()
	if w.status.over {
		return
	}
	for _, h := range w.hosts {
		if h.service.OnBadDisk() {
			n := notice.ExitOnBadDisk.With(notice.Host(h.name))
			w.warn(n)
			w.out.Note(n.Message) // a failure on another host may follow from it
		}
	}
	for _, f := range w.supervisor.GiveUp() {
		if f.Kind == event.TimedOut {
			f = adapter{w}.Blame(f, w.hosts.lookup(f.Host).mainGoroutine())
		}
		w.status.fail(f)
	}
}

// shutdownHook is called by the net/http of simulation builds when Server.Shutdown begins. Its result is
// called if the context ends before the connections do. See internal/seam/files/net/http.
//
//go:linkname shutdownHook
var shutdownHook func(running func() []netip.AddrPort) (timedOut func()) //nolint:unused // read by net/http

func init() { shutdownHook = noteShutdown }

// noteShutdown and its result are called outside kernel context.
func noteShutdown(running func() []netip.AddrPort) (timedOut func()) {
	w := current()
	if w == nil {
		return func() {}
	}
	sched.Enter()
	defer sched.Leave()
	h := hostOf(sched.CurrentProcess())
	if h == nil || !h.current.Terminating() {
		return func() {}
	}
	// A peer is a host that this one has dialed on the same port. Replicas keep streams to each other, and
	// must survive their loss anyway.
	isOfClient := func(request netip.AddrPort) bool { return !h.m.Stack().HasDialed(request) }
	s := &life.Shutdown{Call: event.Innermost(event.Callers())}
	s.Busy = func() bool { return slices.ContainsFunc(running(), isOfClient) }
	h.current.Shutdowns = append(h.current.Shutdowns, s)
	return func() {
		sched.Enter()
		defer sched.Leave()
		couldEnd := func(request netip.AddrPort) bool {
			return isOfClient(request) && !h.m.Stack().Retransmits(request.Addr())
		}
		s.TimedOut, s.GaveUp = true, slices.ContainsFunc(running(), couldEnd)
	}
}
