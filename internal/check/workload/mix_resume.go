package workload

import (
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/sched"
)

// ResumeMixes is the end of a control in which a wait has run out of time. It resumes the operations that
// the workloads have left out, and ends the world once the goal is reached. Otherwise it returns.
func (w *Checker) ResumeMixes(within, pause time.Duration, goal func() error) {
	sched.Enter()
	isLaterWait := w.facts.Resumed
	narrowed := slices.DeleteFunc(slices.Clone(w.workloads), func(c *Clients) bool { return !c.narrowed || !c.h.Running() })
	w.facts.Resumed = isLaterWait || len(narrowed) > 0
	sched.Leave()
	if isLaterWait { // its failure would end the experiment of the first one
		time.Sleep(forever) //dst:ignore wallclock virtual: it runs in a world
	}
	sched.Enter()
	w.goal = new(sync.RWMutex)
	sched.Leave()

	// The subset pauses at first, since a producer could keep a queue from draining. Then it takes part,
	// since the other operations may need it.
	for _, choose := range []func(*Clients) mix{(*Clients).leftOut, func(c *Clients) mix { return c.ops }} {
		var finished atomic.Int64
		for _, c := range narrowed {
			go func() {
				const factor = 4 // a backlog may shrink more slowly than it has grown
				c.running.Wait() // the rounds would use the same IDs
				c.runBatch(choose(c), factor*c.rounds())
				finished.Add(1)
			}()
		}
		for lastLoad := w.sw.Elapsed(); w.sw.Elapsed()-lastLoad <= within; {
			isLoaded := finished.Load() < int64(len(narrowed))
			w.stopIfReached(within, goal)
			time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
			if isLoaded {
				lastLoad = w.sw.Elapsed()
			}
		}
	}
}

// performBesideGoal is like perform, but never overlaps a try of the goal of ResumeMixes. A test that
// has waited for its clients may read their variables there without a lock.
func (c *Clients) performBesideGoal(t turn) *attempt {
	sched.Enter()
	goal := c.w.goal
	sched.Leave()
	if goal != nil {
		goal.RLock()
		defer goal.RUnlock()
	}
	return c.perform(t)
}

// stopIfReached tries a goal once. The test's limit of virtual time does not allow for that, so it is moved.
func (w *Checker) stopIfReached(within time.Duration, goal func() error) {
	w.goal.Lock()
	defer w.goal.Unlock()
	sched.Enter()
	w.sw.ExtendLimit(min(within, forever) + maxTCPWait)
	sched.Leave()
	if goal() != nil {
		return
	}
	sched.Enter()
	w.facts.GoalReached = !w.Failed()
	w.Stop()
	sched.Leave()
	runtime.Goexit()
}

// leftOut returns the operations outside the subset.
func (c *Clients) leftOut() mix {
	return slices.DeleteFunc(slices.Clone(c.ops), func(op *operation) bool { return slices.Contains(c.subset, op) })
}
