package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

func (e *Engine) stalls() bool { return e.config.Kinds&(1<<stallsBit) != 0 }

// UpdateStalls turns a host's stalls on or off. The world calls it at each boot, which may add a
// target or remove one.
func (e *Engine) UpdateStalls(h Host) {
	e.watchLines(h)
	if e.stalls() && e.config.repeats == nil {
		h.SetStalls(!e.stopped && (e.IsTarget(h) || slices.Contains(e.clients, h)))
		hook.Of(e.sim).StallForReplies(!e.stopped && len(e.world.Hosts()) > 1)
	}
}

// chooseLockStalls decides whether goroutines may stall while they hold a lock. A process must not
// end or pause then, since the test may share the lock. So a quarter of the seeds with stalls give
// up the kinds that can do that.
func (e *Engine) chooseLockStalls() {
	if !e.sim.MayStall() || e.config.repeats != nil {
		return
	}
	var harmless Kinds
	for _, k := range e.possible() {
		if k.class == sched.ClassNetwork || k.class == sched.ClassConnection || k.class == sched.ClassClock {
			harmless |= 1 << k.bit
		}
	}
	on := e.config.Down < 0 || len(e.possible()) == 0
	ends := func(s point.Step) bool { return !slices.Contains(names(harmless.rows()), s.Origin) }
	mayGiveUp := harmless != 0 && !e.config.Degraded && !e.plansStep(ends)
	if !on && mayGiveUp && e.draws("lock stalls", 0).N(4) == 0 {
		on, e.config.Kinds = true, e.config.Kinds&(harmless|1<<stallsBit)
	}
	e.sim.StallUnderLocks(on)
}
