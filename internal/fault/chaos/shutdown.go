package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// restart sends the stop signal to a host, and boots it some time after its process has ended. Healing does
// not cut the shutdown short, because the program is entitled to its grace period.
func restart(f *fault, d *sched.Stream) {
	begin := f.restart(f.prolong(f.duration))
	f.awaitMessage(d, anyMessage, func(*simnet.Connection) { f.begin = begin })
}

// restart fills in such a fault, except for the function that it returns.
func (f *fault) restart(downtime time.Duration) (begin func()) {
	e, h := f.e, f.claim(process)
	f.Text, f.duration = h.String()+" received "+h.StopSignal(), 0
	f.end = func() { e.boot(h) }
	exited := func() {
		if !f.ended {
			f.after(downtime, func() { e.finish(f) })
		} else if !slices.Contains(e.broken, h.String()) {
			e.boot(h)
		}
	}
	return func() {
		if !h.Running() { // it has exited since the fault was aimed
			exited()
			return
		}
		f.acted(point.Action{Kind: point.Stop, Hosts: f.Hosts, For: downtime})
		e.stopping[h] = exited
		h.Terminate()
	}
}

// mayCutShutdown reports whether a kill is for one host, which changes a file as it shuts down.
// Many programs save their state then, and the host already counts as down.
func (e *Engine) mayCutShutdown(hosts []Host, op point.Op) bool {
	if op&point.Changes == 0 {
		return false
	}
	return len(hosts) == 1 && e.stopping[hosts[0]] != nil
}

// awaitShutdowns blocks until no host is shutting down, which the grace period bounds.
func (e *Engine) awaitShutdowns() {
	for {
		sched.Enter()
		pending := len(e.stopping)
		sched.Leave()
		if pending == 0 {
			return
		}
		time.Sleep(10 * time.Millisecond) //dst:ignore wallclock virtual: it runs in a world
	}
}
