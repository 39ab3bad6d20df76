package sched

import "time"

// A test may share locks with its hosts. If a process ended while one of its goroutines is preempted
// or stalled in a critical section, such a lock would stay held.

// Isolate declares that no process shares a lock with another or with the test, so critical
// sections get no protection from the scheduler. It is called before any host runs.
func (w *World) Isolate() { w.rt.schedule.isolated = true }

// StallUnderLocks says whether goroutines may stall while they hold a lock, as they do after
// [World.SetMaxStall]. Turning that off ends such stalls. It is called in kernel context.
func (w *World) StallUnderLocks(on bool) {
	s := &w.stalls
	s.underLocks = on
	for _, st := range s.active {
		if st.locked && !on {
			st.endBy(w.rt.now)
			s.unlocked = w.rt.now
		}
	}
}

// FinishCriticalSections is called by a goroutine that is about to end or pause a process. It lets
// the goroutines that are preempted or stalled under a lock continue first, which may take a
// millisecond. In kernel context, which cannot block, it does nothing.
//
//go:norace
func (w *World) FinishCriticalSections() {
	if InKernel() || w.rt.schedule.isolated {
		return
	}
	EnterCall()
	on := w.stalls.underLocks
	w.StallUnderLocks(false)
	wait := time.Millisecond - time.Duration(w.rt.now-w.stalls.unlocked)
	LeaveCall()
	if wait > 0 {
		time.Sleep(wait) //dst:ignore wallclock virtual: it runs in a world
	}
	if w.rt.runnable > 0 && OnHost() {
		rtCharge() // a step begins only when no goroutine is preempted under a lock
	}
	w.stalls.underLocks = w.stalls.underLocks || on
}
