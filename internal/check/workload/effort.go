package workload

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// On a cluster, long waits and repetitions cost several times as much as the workload, and rarely find anything.
// So a large run makes them only if it has seen a reason. It counts steps, so a seed still has one result.

const (
	smallRun  = 20_000 // steps up to which a run pursues any suspicion
	cheapWait = 1000   // steps that any run may spend on an optional wait
)

// isThorough reports whether the run must make what it would leave out, as that of a saved failure may.
func (w *Checker) isThorough() bool {
	sched.Enter()
	defer sched.Leave()
	w.out.Optional = true
	return w.request.Thorough
}

// isSmall judges a run by its steps up to the end of its latest workload, so that the checks
// themselves do not count.
func (w *Checker) isSmall() bool {
	sched.Enter()
	defer sched.Leave()
	return w.loaded <= smallRun
}

// needsReason reports whether the run leaves out what only a weak suspicion calls for.
func (w *Checker) needsReason() bool { return !w.isSmall() && !w.isThorough() }

// Nothing in a run predicts whether a host will stop well, or fail under load. So large runs sample that.
const (
	sampled = 5 // one seed in so many, which is one of the default seeds

	loadAfterFaults = "the check for recovery under load (Recovers)"
	gracefulStops   = "the check for a graceful stop (Stops)"
)

// samples reports whether the run makes the sampled checks.
func (w *Checker) samples() bool { return w.isSmall() || w.sw.Seed()%sampled == 1 || w.isThorough() }

// affords is like samples, and lets the sweep notice if no seed makes a check.
func (w *Checker) affords(check string) bool {
	sched.Enter()
	defer sched.Leave()
	made := w.samples()
	w.Probe(trial.Site{Kind: probing.Experiment, Name: check}, made)
	if !made {
		w.Logf("this seed leaves out %s, which one seed in %d includes", check, sampled)
	}
	return made
}

// beginWait starts an optional wait. The result reports whether the wait has become too expensive.
func (w *Checker) beginWait() (tooLong func() bool) {
	last := w.sw.Steps() + cheapWait
	return func() bool { return w.sw.Steps() > last && !w.isThorough() }
}

// awaitKnown starts the wait for a check's verdict. The result reports whether to stop waiting for a
// failure that the test would set aside, since the seed does not fail either way.
func (w *Checker) awaitKnown() (forgo func(failure func() event.Failure) bool) {
	last := w.sw.Steps() + cheapWait
	if w.isSmall() {
		last += smallRun
	}
	return func(failure func() event.Failure) bool {
		if w.request.Known == nil || w.sw.Steps() <= last {
			return false
		}
		f := failure()
		sched.Enter()
		defer sched.Leave()
		return w.out.IsAccepted(f) && !w.isThorough()
	}
}
