package workload

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// On a cluster, the checks' experiments cost several times as much as the workload, and rarely find
// anything. So a large run makes them only under some seeds. The choice depends on the seed's number
// and on steps, so a seed still has one result. A strong suspicion is pursued in more seeds.

// A share selects the seeds whose remainder is 1 when they are divided by it.
type share uint64

const (
	often  share = 5
	rarely share = 40 // these seeds are thorough: they leave nothing out
)

const (
	smallRun  = 20_000 // steps up to which a run makes all experiments
	cheapWait = 1000   // steps that any seed may spend on an optional wait
)

// An experiment is a part of a check that a large run may leave out.
type experiment struct {
	name  string
	share share
}

var (
	loadAfterFaults = experiment{"the check for recovery under load (Recovers)", often}
	rareErrors      = experiment{"the check that rare errors end (Recovers)", rarely}
	gracefulStops   = experiment{"the check for a graceful stop (Stops)", often}
	anyGrowth       = experiment{"the check for leaks that grow under load (NoLeaks)", rarely}
	largeGrowth     = experiment{anyGrowth.name, often}
)

// inShare reports whether the seed belongs to a share.
func (w *Checker) inShare(s share) bool { return w.sw.Seed()%uint64(s) == 1 }

// isChosen is like inShare, but also honors a request for a thorough run.
func (w *Checker) isChosen(s share) bool { return w.inShare(s) || w.isForced() }

func (w *Checker) isForced() bool {
	sched.Enter()
	defer sched.Leave()
	w.out.Optional = true
	return w.request.Thorough
}

// includes reports whether the run does the optional work of a share.
func (w *Checker) includes(s share) bool { return w.isSmall() || w.isChosen(s) }

// isSmall judges a run by its steps up to the end of its latest workload, so that the checks
// themselves do not count.
func (w *Checker) isSmall() bool {
	sched.Enter()
	defer sched.Leave()
	return w.loaded <= smallRun
}

// affords reports whether the run makes an experiment, and lets the sweep notice if none does.
func (w *Checker) affords(e experiment) bool {
	sched.Enter()
	defer sched.Leave()
	made := w.includes(e.share)
	w.Probe(trial.Site{Kind: probing.Experiment, Name: e.name}, made)
	if !made {
		w.Logf("this seed leaves out %s, which one seed in %d includes", e.name, e.share)
	}
	return made
}

// beginWait starts an optional wait. The result reports whether the wait has become too expensive.
func (w *Checker) beginWait() (tooLong func() bool) {
	last := w.sw.Steps() + cheapWait
	return func() bool { return w.sw.Steps() > last && !w.isChosen(rarely) }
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
		return w.out.IsAccepted(f) && !w.isForced()
	}
}
