package dst

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// ChangeAddr gives a host that is down new IPv4 and IPv6 addresses, as a rescheduled pod gets:
//
//	db.Crash()
//	db.ChangeAddr()
//	db.Restart()
//
// The host's name then resolves to the new addresses, and the old ones are unreachable. Links,
// partitions and rules that name the host still apply. ChangeAddr panics if the host is running.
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

// The methods below are called in kernel context.

// move gives the host, which is down, new addresses.
func (h *Host) move() {
	hook.Of(h.w.net).Move(h.m.Stack())
	h.w.event(h, "has the new address %v", h.Addr())
}

// timeouts returns the time left on at most 16 timeouts that a request of the host may be waiting
// under. Those of sockets and blocked calls come first, the most recently set first. Go's timers
// follow, the earliest first, since the runtime does not record when they were set.
func (h *Host) timeouts() []time.Duration { return h.m.Timeouts() }

// endsSessions reports whether the host is a ready-made server that can end a client's session.
func (h *Host) endsSessions() bool { return h.sessionEnder != nil }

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
		if s, ok := h.m.Session(c); (!ok || !h.sessionEnder(s)) && wait < time.Second {
			h.w.sw.After(wait, try)
			wait *= 2
		}
	}
	try()
}
