package sched

import "time"

// LengthenStalls raises the bound on stalls from now on, and reports whether the seed has any. It is
// called in kernel context, while no goroutine is stalled.
//
// A failure that needs a long stall needs most of the budget at one place, which an ordinary mix
// rarely leaves. So in half of the seeds, stalls begin at many sites and wait for a timer or packet,
// which costs nothing where none is due. The others serve tests that compare readings of the clock:
// they spend all credit at once.
func (w *World) LengthenStalls(bound time.Duration) bool {
	s, m := &w.stalls, w.stalls.mix
	if m == nil {
		return false
	}
	s.bound, s.budget = bound, newStallBudget(bound, w.rt.now)
	r := NewStream(w.seed, "long stalls")
	m.jitter, m.long = false, 1
	if r.N(2) == 0 {
		m.aimed, m.whole, m.frequent = 1, false, true
		m.masks = [moments]uint64{Running: 1<<r.N(3) - 1}
	} else {
		mask := uint64(2)<<r.N(4) - 1
		m.aimed, m.masks = 0, [moments]uint64{mask, mask >> 1, mask >> 1}
	}
	s.rt.masks = s.masks()
	return true
}
