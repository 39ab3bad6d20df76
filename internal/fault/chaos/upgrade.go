package chaos

import (
	"time"

	"github.com/dstkit/dst/sched"
)

// upgradePatience is how long an upgrade waits for other hosts once the faults have ended.
const upgradePatience = time.Minute

// AwaitUpgrade blocks until the test may stop h without exceeding the limits. The host then counts
// as down until it is ready again, and gets no process fault before its process ends, which the
// caller must bring about.
func (e *Engine) AwaitUpgrade(h Host) {
	var waited time.Duration // since the engine stopped
	for pause := time.Millisecond; ; pause = min(2*pause, 250*time.Millisecond) {
		e.pollReady()
		sched.Enter()
		reserved := e.reserve(h, waited >= upgradePatience)
		if e.stopped {
			waited += pause
		}
		sched.Leave()
		if reserved {
			return
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
	}
}

// reserve is one attempt of AwaitUpgrade. With force, it ignores the limits.
func (e *Engine) reserve(h Host, force bool) bool {
	_, stopping := e.stopping[h]
	down, n := e.downWith(&fault{resource: process, claimed: []Host{h}}, nil)
	switch {
	case stopping:
		return false
	case force || !e.IsTarget(h):
	case e.holds(h, process):
		return false
	case !h.Running():
		e.booted(h)
	case down > max(1, e.maxDown(n)): // a limit of zero applies to faults only
		return false
	default:
		e.stopping[h] = func() { e.booted(h) }
	}
	return true
}
