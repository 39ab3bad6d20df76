package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// restart sends the stop signal to a host, and boots it some time after its process has ended. Healing does
// not cut the shutdown short, because the program is entitled to its grace period.
func restart(f *fault, d *sched.Stream) {
	e, h, downtime := f.e, f.claim(process), f.prolong(f.duration)
	f.Text, f.duration = h.String()+" received "+h.StopSignal(), 0
	f.end = func() { e.boot(h) }
	exited := func() {
		if !f.ended {
			f.after(downtime, func() { e.finish(f) })
		} else if !slices.Contains(e.broken, h.String()) {
			e.boot(h)
		}
	}
	f.aim(d, anyPacket, func(*simnet.Connection) {
		f.begin = func() {
			e.stopping[h] = exited
			h.Terminate()
		}
	})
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
