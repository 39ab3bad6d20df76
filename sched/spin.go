package sched

import (
	"time"
)

// A spinMeter finds a goroutine that computes without end, even while timers keep others going. The
// watchdog tells it which goroutine has the token at each tick.
type spinMeter struct {
	bursts map[uint64]*burst // the latest of each goroutine, by goid
	total  time.Duration     // of all bursts so far
}

// A burst is the CPU time that a goroutine uses between two rests: see [holder].
type burst struct {
	rests   uint32
	began   time.Duration // the meter's total then
	took    time.Duration
	samples []Sample // once it is suspicious
}

// add charges a tick to the holder, and returns its burst. The first tick is free, since most bursts
// last only microseconds.
func (m *spinMeter) add(h holder, tick time.Duration) *burst {
	if m.bursts == nil {
		m.bursts = map[uint64]*burst{}
	}
	b := m.bursts[h.goid]
	if b == nil || b.rests != h.rests {
		b = &burst{rests: h.rests, began: m.total}
		m.bursts[h.goid] = b
	} else if !h.serves {
		b.took += tick
		m.total += tick
	}
	return b
}

// length returns for how long a burst has held up the run. That includes the bursts beside it, since
// the same loop often runs on many hosts.
func (m *spinMeter) length(b *burst) time.Duration {
	const mostLoops = 20
	return min(m.total-b.began, mostLoops*b.took)
}

// sampleHolder returns the holder and its stack. It briefly stops all threads of the process.
func (w *World) sampleHolder() (holder, []uintptr) {
	stack := make([]uintptr, 128)
	h := rtHolder(w.rt, stack)
	return h, trimStack(stack)
}
