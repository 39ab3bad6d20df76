package sched

import (
	"github.com/dstkit/dst/internal/base/hook"
)

// A quirkDraw is a machine's decision about one quirk.
type quirkDraw struct {
	made bool
	key  uint64
}

// quirk returns 0 if the machine lacks a quirk, and otherwise a random key for the quirk's details.
// The first call makes the decision, so a run records only the quirks that could have affected it.
func (m *Machine) quirk(q hook.Quirk) uint64 {
	d := &m.quirks[q]
	if !d.made {
		d.made = true
		d.key = m.drawQuirk(q)
	}
	return d.key
}

// runtimeQuirk is [Machine.quirk] for package runtime, which counts its quirks from 0. The test's body
// has none of them.
func runtimeQuirk(p *Process, quirk int) uint64 {
	if p.m.id == 0 {
		return 0
	}
	return p.m.quirk(hook.ClockJitter + hook.Quirk(quirk)) //nolint:gosec // one of three
}

func (w *World) hasQuirks() bool {
	return hook.In(&w.worldHooks).Quirks
}

// drawQuirk enables a quirk in half of the seeds. It does not use Stream.On, because it may be called
// between the draws of another decision, and because a plan's salt must not change the result.
func (m *Machine) drawQuirk(q hook.Quirk) uint64 {
	w := m.w
	if !w.hasQuirks() {
		return 0
	}
	d := Decision{Choice: ChooseQuirk, Key: Thing(m.name).Key(), Nth: uint64(q), At: w.Now()}
	key := NewStream(w.seed, "quirk").first(d.Choice, d.Key, d.Nth)
	ds := w.decisions
	if ds != nil {
		key ^= ds.change(key)
	}
	if mix(key)>>63 == 0 {
		return 0
	}
	if ds != nil {
		if _, kept := ds.plan.keeps(d); !kept {
			return 0
		}
		d.About = q.Clause(m.name)
		ds.quirks = append(ds.quirks, d)
	}
	return key
}

// wakeTime returns when an idle world wakes up for the timer or event that is due next.
//
// A real process oversleeps, and then fires all timers that are due, in order. The goroutines that
// they wake run in any order. Packets, faults and the timers of the test's body are never late: they
// end the sleep.
func (w *World) wakeTime(due int64) int64 {
	test := w.machines[0]
	punctual := test.quirks[hook.LateTimers] == quirkDraw{made: true}
	if punctual || due <= w.rt.now || due >= w.limit {
		return due
	}
	// The search may reorder the runtime's heap of timers, which must not change a run without quirks.
	if !w.hasQuirks() {
		return due
	}
	latest := w.queue.latestWake(0, min(due+int64(hook.RuntimeSlack), w.limit))
	if latest > due && w.rt.bodyHasTimers {
		latest = rtNextTestTimer(latest)
	}
	if latest <= due {
		return due
	}
	key := test.quirk(hook.LateTimers)
	if key == 0 {
		return due
	}
	return min(due+lateness(key, due), latest)
}

// lateness returns by how many nanoseconds a sleep that should end at due is too long. The cube gives
// a median of 170 µs, as in real programs. Only the millisecond of due counts, so that the result
// rarely changes when minimization changes the schedule.
func lateness(key uint64, due int64) int64 {
	const levels = 1 << 10
	const spread = int64(hook.RuntimeSlack - hook.KernelSlack)
	draws := Stream{state: key ^ mix(uint64(due/1e6))} //nolint:gosec // times are positive
	x := draws.Int64N(levels)
	return int64(hook.KernelSlack) + spread*x*x*x/(levels*levels*levels)
}

// latestWake returns the latest time, up to bound, at which no event in the subtree of entry i has
// exceeded its slack.
func (q *eventQueue) latestWake(i int, bound int64) int64 {
	if i >= len(q.heap) || q.heap[i].when >= bound {
		return bound
	}
	e := q.heap[i]
	timeout, ok := e.handler.(hook.Timeout)
	if !ok {
		return e.when
	}
	bound = min(bound, e.when+int64(timeout.Slack()))
	bound = q.latestWake(2*i+1, bound)
	return q.latestWake(2*i+2, bound)
}
