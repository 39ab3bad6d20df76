package sched

import (
	"fmt"
	"runtime"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
)

// Run runs main as the world's first goroutine. When main returns, Run destroys
// every goroutine that is left and returns nil. If the run was stopped before
// that, Run returns the reason: a [*DeadlockError], [*SpinError], [*EscapeError],
// [*LimitError], [*ResourceError] or what was given to [World.Stop]. A world runs once.
//
// The calling goroutine becomes the world's engine: it runs events and moves the
// clock. It is in kernel context for as long as the world runs, since events use
// the kernel's data.
func (w *World) Run(main func()) error {
	if !Available() {
		return fmt.Errorf("sched: not a simulation build; run the tests with \"dst test\"")
	}
	if w.started {
		panic("sched: a world runs once")
	}
	w.started = true
	if Current() != nil {
		panic("sched: Run inside of a world")
	}
	w.setCalm()
	w.rt.schedule.script = w.script
	sampleSparsely(w.limits[limit.Memory])
	releaseMemory()
	collectBetweenRuns(w.limits[limit.Memory])
	w.watchdog.start(w) // before rtBegin: it starts a goroutine that must not belong to the world
	rtBegin(w.rt, w.base().rt)
	rtEnter()
	rtGo(w.base().rt, func() {
		defer w.setDone()
		main()
	})
	w.loop()
	w.reach(never) // while the goroutines still exist
	if w.trace != nil {
		w.trace.drain(w.rt)
	}
	w.endSamples()
	processes := w.processes() // before rtLeave: the list is the kernel's data
	rtLeave(true)
	rtEnd(w.rt, processes)
	w.watchdog.stop(w)
	return w.problem
}

// setDone ends the world. It is called on the main goroutine, outside of kernel
// context. The race detector does not look at it (nor at other functions of this
// package that use w.rt out of kernel context): the token orders these accesses, which
// the race detector cannot know.
//
//go:norace
func (w *World) setDone() {
	w.done = true
	w.rt.stop = 1
}

// Stop ends the run, with err as Run's result unless something else came first.
//
//go:norace
func (w *World) Stop(err error) {
	if w.problem == nil {
		w.problem = err
	}
	w.done = true
	w.rt.stop = 1
}

// Interrupt is like Stop, for a goroutine outside of the world. The run ends at its next step.
//
//go:norace
func (w *World) Interrupt(err error) {
	w.interrupt.Store(&err)
	w.rt.stop = 1
}

// loop is the engine: it runs what is due, gives the token away, and moves the
// clock when nobody can run. The runtime gives the token back to the engine when an
// event or a timer is due, when no goroutine can run, and when stop is set.
func (w *World) loop() {
	for {
		// First, before the reasons are looked at: the watchdog or a goroutine outside of
		// the world may set it at any moment, and such a request must not get lost.
		w.rt.stop = 0
		// Processes that killed themselves. Their goroutines could not be destroyed
		// then, since one of them was running.
		for _, p := range w.condemned {
			rtKill(p)
		}
		clear(w.condemned)
		w.condemned = w.condemned[:0]
		if w.trace != nil {
			w.trace.drain(w.rt)
		}
		if w.rt.escape != 0 && w.problem == nil {
			w.problem = w.escaped()
		}
		if w.problem == nil && w.done {
			w.awaitMemoryCheck()
		}
		if w.problem == nil && w.exceeded() {
			if err := w.resourceError(); err != nil {
				w.problem = err
			}
		}
		if err := w.interrupt.Load(); err != nil && !w.done {
			w.Stop(*err)
		}
		if w.done || w.problem != nil {
			return
		}
		if err := w.watchdog.verdict(w); err != nil {
			w.problem = err
			return
		}
		// What is due comes before anybody runs, so that no goroutine sees a time at
		// which something should have happened already.
		w.fireDue()
		w.fireTimers()
		if w.rt.runnable > 0 {
			rtYieldEngine()
			continue
		}
		// Nobody can run: the clock jumps to the next event or timer.
		next := w.nextDue()
		switch {
		case next == never:
			w.problem = w.deadlock()
			return
		case next > w.limit:
			w.problem = &LimitError{Limit: time.Duration(w.limit - Epoch), Goroutines: w.describe(), Blocked: w.Blocked()}
			return
		}
		w.jump(w.wakeTime(next))
	}
}

// Point is a scheduling point of the calling goroutine: it costs a step, runs
// what is due, and draws who goes on. It is called outside of kernel context.
func (w *World) Point() {
	if rtCharge() {
		w.runDue()
	}
	rtDraw()
}

// Settle lets the other goroutines run until all of them wait, but for n steps at most.
//
//go:norace
func (w *World) Settle(n uint64) {
	for end := w.rt.steps + n; w.rt.runnable > 0 && w.rt.steps < end; {
		runtime.Gosched() // a Point may leave the turn here, whoever else could run
	}
	w.awaitRest()
}

// runDue does the engine's work on the calling goroutine: it runs what is due. To pass the
// token to the engine and back would cost two switches each time.
func (w *World) runDue() {
	rtEnter()
	if w.trace != nil {
		w.trace.drain(w.rt)
	}
	w.fireDue()
	w.fireTimers()
	rtLeave(false)
}

// BeginCall begins a system call of a simulated goroutine, whose process it returns. It
// is called outside of kernel context. If point is set, the call is a scheduling point.
//
// A quiet call is not: it must not be recorded or change the run in any way. Std makes
// such calls once for all processes, to fill a cache that they share, and which run of a
// test binary comes first is not a matter of the seed.
func BeginCall(point bool) (p *Process, quiet bool) {
	user, quiet, due := rtCall(point)
	p = (*Process)(user)
	if due {
		p.m.w.runDue()
		rtDraw()
	}
	return p, quiet
}

// Watch calls check after every step, on a goroutine of its own: the watcher. No other
// goroutine runs during a check, unless the check waits or makes a system call; the steps
// of others until it is done are looked at by the next one. Watch is called once, from the
// world, and returns when the first check is about to begin.
func (w *World) Watch(check func()) {
	var begun Waiter
	w.base().Go(func() {
		rtWatches()
		Enter()
		begun.Wake()
		Leave()
		for {
			check()
			rtWatch()
		}
	})
	begun.Wait("the first check")
}

// lastToPark reports whether the watcher has to look before the calling goroutine parks:
// no other goroutine can run, so that the clock is about to jump.
//
//go:norace
func (w *World) lastToPark() bool { return w.rt.watch != 0 && w.rt.runnable == 0 }

// SetCallText sets the function that renders system calls in a trace, from what the
// kernel noted of them. Package kernel calls it once, before the first world.
func SetCallText(text func(what uint64) string) { callText = text }
