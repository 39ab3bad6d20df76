package sched

import (
	"math"
	"runtime"
	"slices"
	"time"
)

// WatchLines has arrived called before each operation at which a host's goroutine could stall, or ends
// that if it is nil. Locked says that the goroutine holds a lock. Watching does not change the run. It is
// called in kernel context, as is arrived.
func (w *World) WatchLines(arrived func(m *Machine, locked bool) (held bool)) {
	s := &w.stalls
	s.arrived = arrived
	s.rt.decide = w.decideStall
	if len(s.active) == 0 || !s.mix.whole { // otherwise the runtime asks at every site
		s.rt.masks = s.masks()
	}
	rtSetStalls(w.rt, &s.rt)
}

// MaxStall returns the bound on stalls, and the part of it that recent stalls have left.
func (w *World) MaxStall() (bound, now time.Duration) {
	s := &w.stalls
	if s.mix == nil {
		return s.bound, s.bound
	}
	budget := s.budget
	budget.advance(w.rt.now, len(s.active) > 0)
	return s.bound, time.Duration(max(budget.credit, 0))
}

// IsStalled reports whether the machine has a goroutine in a stall.
func (m *Machine) IsStalled() bool {
	return m.held > 0 || slices.ContainsFunc(m.w.stalls.active, func(st *stall) bool { return st.process.m == m })
}

// noSites holds the masks of a world without stalls.
var noSites = [moments]uint64{math.MaxUint64, math.MaxUint64, math.MaxUint64}

// HoldCaller returns the function that lets the calling goroutine continue, once the function of
// WatchLines has reported it as held.
func (w *World) HoldCaller() (release func()) {
	g, id := rtSelf()
	p := CurrentProcess()
	w.note(KindFault, p.id, uint64(id))
	p.m.held++
	return func() {
		p.m.held--
		rtUnstall(w.rt, g, id)
	}
}

// StackHash identifies the stack of the calling goroutine within this executable. It is 0 if that is unknown.
func StackHash() uint64 { return rtStackHash() }

// StartLine returns the first line of a frame's function.
func StartLine(f *runtime.Frame) int { return rtStartLine(f) }
