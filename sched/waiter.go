package sched

// A Waiter parks one goroutine until it is woken: what a system call waits with. The zero
// value is ready. Its fields belong to the kernel.
type Waiter struct {
	g     uintptr // the goroutine parked, or 0; the runtime never frees one
	id    uint32  // its number: if it was destroyed, its g may be another goroutine's by now
	woken bool    // Wake was called, and no Wait has returned since
}

// Waiting reports whether a goroutine is parked here.
func (wt *Waiter) Waiting() bool { return wt.g != 0 }

// Goroutine returns the number of the goroutine that is [Waiter.Waiting].
func (wt *Waiter) Goroutine() uint32 { return wt.id }

// Wait parks the calling goroutine until Wake. If Wake was called before, Wait returns at
// once. It is called outside of kernel context. Why is what reports show as the reason of
// the wait ("read udp 10.0.0.1:53").
func (wt *Waiter) Wait(why string) {
	p := CurrentProcess()
	if p == nil {
		panic("sched: Waiter.Wait outside of a world")
	}
	w := p.m.w
	if w.lastToPark() {
		rtDraw() // with nobody else to run, this lets the watcher look before time moves on
	}
	rtEnter()
	if !wt.woken {
		wt.g, wt.id = rtSelf()
		since := w.rt.now
		// While nobody else can run, this goroutine does the engine's work: it runs the
		// events up to the one that wakes it. So a wait for a packet or a disk, the most
		// common one, costs no switch to the engine and back.
		for w.rt.runnable == 0 && w.rt.stop == 0 && !wt.woken {
			next := w.nextDue()
			if next > w.limit || w.wakeTime(next) > next {
				break // the engine deals with it
			}
			w.jump(next)
			w.fireDue()
			if wt.woken {
				w.noticeWakeups()
				break
			}
			w.fireTimers()
		}
		if wt.woken && p.Paused() { // only a goroutine that has parked is kept from running
			wt.woken = false
			w.After(0, wt.Wake)
		}
		// One of those events may have killed this process, and woken the goroutine by closing its
		// descriptors. It must park, so that the engine destroys it.
		if p.Dead() {
			wt.woken = false
		}
		if !wt.woken {
			rtLeave(false)
			rtPark(why, since)
			rtEnter()
		} else {
			// It did not park, but for the trace it was woken and given the token.
			w.rt.steps++
			w.note(KindRun, p.id, uint64(wt.id))
		}
		wt.g = 0
	}
	wt.woken = false
	rtLeave(false)
	rtWoke()
}

// Wake makes the goroutine runnable, or lets the next Wait return at once. It
// is called in kernel context.
func (wt *Waiter) Wake() {
	if wt.woken {
		return // it is in the run queue already, and may be there only once
	}
	wt.woken = true
	if wt.g != 0 {
		rtWake(wt.g, wt.id)
	}
}
