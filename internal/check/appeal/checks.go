package appeal

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
)

// The ready-made checks narrow a run's mix of operations, add load, and stop its hosts in an order of
// their own. The appeals in this file find out whether that has caused the first failure.

// usualTraffic accepts a cluster that does not become quiet if a fault-free run is as busy at times. If
// that is so only after its load, the exchanges may have grown with the data, but not their number.
func usualTraffic(h *hearing) *trial.Input {
	f, terms := h.artifact()
	seen := h.run.Traffic
	if f == nil || seen.Packets <= seen.MaxPackets || !h.isRepeatable() {
		return nil
	}
	if last := &h.run.failures[len(h.run.failures)-1]; !isStall(last) && !seen.Growing {
		return nil // another failure has ended the wait
	}
	usual := h.consultOperations(trial.Terms{Quiet: trial.SurveyTraffic, FullMix: true}).Traffic
	switch {
	case seen.Packets <= usual.MaxPackets:
	case seen.Packets <= 2*usual.Packets && seen.Bursts <= usual.MaxBursts:
	default:
		return nil
	}
	terms.Quiet = trial.AllowNoise
	return h.under(terms)
}

// stopOrder reruns a failed stop without the stops before it. If the host then stops well, it has needed
// one of the others, as to leave a cluster, and is left running.
func stopOrder(h *hearing) *trial.Input {
	f, terms := h.artifact()
	stop, earlier := h.run.Checks.FailedStop, h.run.Checks.Stopped
	if f == nil || stop == nil || len(earlier) == 0 {
		return nil
	}
	failsByStop := f.Host == stop.Host && f.Kind == stop.Kind && f.Place == stop.Place
	if !failsByStop {
		return nil
	}
	control := h.in
	control.Terms.Spared = slices.Concat(terms.Spared, earlier)
	if again := h.consult(control).Checks.FailedStop; again != nil && again.Host == f.Host {
		return nil
	}
	terms.Spared = slices.Concat(terms.Spared, []string{f.Host})
	return h.under(terms)
}

// finalizers reruns leaks of goroutines with finalizers, which may end them, and with a record of who holds
// each lock, which may show that they only wait for another leak. Ordinary runs have neither.
func finalizers(h *hearing) *trial.Input {
	terms := h.in.Terms
	failsByLeak := h.run.failed && h.run.failures[0].Kind == event.Leak
	if !failsByLeak || !h.run.Checks.DoubtfulLeak || terms.Finalizers {
		return nil
	}
	terms.Finalizers = true
	return h.under(terms)
}

// repetitionByNoLeaks lets a failure in the repetitions of the workload stand, unless they have exceeded a
// limit, or had faults that the test does not expect then.
func repetitionByNoLeaks(h *hearing) *trial.Input {
	repetition := h.run.Checks.RepeatedAt
	if !h.run.failed || repetition == 0 {
		return nil
	}
	i := slices.IndexFunc(h.run.failures, func(f event.Failure) bool { // they go on after other failures
		hasCheck := func(g event.Failure) bool { return g.At < repetition && sameCheck(f, g) }
		return f.Kind != event.Leak && !slices.ContainsFunc(h.run.failures, hasCheck)
	})
	if i < 0 {
		return nil
	}
	f, terms := &h.run.failures[i], h.in.Terms
	switch {
	case h.ranOut(f):
		terms.NoRepetitions = true
		h.setAside.Add(notice.LeakNotRepeated.With("any host", "the workload within the run's limits").Detailed(f.Message))
	case h.run.Checks.UntimelyFaults && f.Kind == event.FailedCheck:
		terms.CalmRepetitions = true
	default:
		h.out.Note(fmt.Sprintf("the body had returned, and NoLeaks repeated the workload and its faults from %v on; "+
			"the operations and their checks must still work then, so leave the hosts running and their clients open", repetition.Round(time.Millisecond)))
		return nil
	}
	return h.under(terms)
}

// ranOut reports whether a failure says only that the run has used up its resources.
func (h *hearing) ranOut(f *event.Failure) bool {
	return f.Kind == event.Runaway && !h.run.Busy && !f.IsSpin()
}

// narrowedMix restores all operations if the failure is due to the lack of some.
func narrowedMix(h *hearing) *trial.Input {
	f, terms := h.artifact()
	if f == nil || !h.isRepeatable() {
		return nil
	}
	for _, mix := range h.run.Checks.Narrowed {
		// A wrong result is wrong in any sequence of operations, so only a lack of progress or a low count
		// can be due to the mix.
		needsOthers := isStall(f) && h.stallsAlone(mix)
		mayHaveLowCount := mix.Counted && f.Kind == event.FailedCheck
		mayBeArtifact := needsOthers || mayHaveLowCount
		if mayBeArtifact && !h.outlastsMakingUp(f) {
			terms.FullMix = true
			terms.Usual = nil
			return h.under(terms)
		}
		deservesControl := !isStall(f) && h.reports != nil && h.reports(f) // it can only add this note
		if mayBeArtifact || deservesControl && h.failsOnlyIfNarrowed() {
			h.out.Note(fmt.Sprintf("the workload ended with only %s; if the test needs all operations to the end, set Workload.FixedMix", mix.Subset))
		}
	}
	return nil
}

// failsOnlyIfNarrowed reports whether the fault-free run fails, and passes with all operations.
func (h *hearing) failsOnlyIfNarrowed() bool {
	return h.withoutFaults().failed && !h.consultOperations(trial.Terms{FullMix: true}).failed
}

// stallsAlone reports whether a subset makes no progress without the other operations, even without faults.
func (h *hearing) stallsAlone(mix trial.NarrowedMix) bool {
	alone := h.consultOperations(trial.Terms{Alone: mix.Workload})
	neverTried := !alone.Checks.Complete && !alone.failed
	return alone.stalled() || neverTried || h.withoutFaults().stalled()
}

// outlastsMakingUp reports whether a failure stays if the same run makes up for the operations that it has
// left out. A wait that they cannot end shows permanent damage.
func (h *hearing) outlastsMakingUp(f *event.Failure) bool {
	isWait := f.Kind == event.TimedOut && f.Waited > 0
	if isStall(f) && !isWait {
		return false // only Eventually can try again
	}
	in := h.in
	in.Terms.MakesUp = true
	in.Patience = 0
	control := h.consult(in)
	wasNotResumed := isWait && (!control.Checks.Resumed || control.Checks.GoalReached)
	return control.has(*f) && !wasNotResumed
}

// usualError accepts an error that has outlasted the faults if it is about as frequent without them.
func usualError(h *hearing) *trial.Input {
	f, terms := h.artifact()
	if f == nil || !h.isRepeatable() || h.lasting() == nil {
		return nil
	}
	control := h.withoutFaults().Checks
	classes := recovery.ClassesOf(h.run.Checks.Errors, control.Errors)
	symptom := h.lasting().Among(classes)
	switch isUsual := classes.Has(control.Errors, symptom.Error); {
	case !isUsual && !control.Complete:
		h.out.Note("Recovers compares errors with a run without faults, so the test must reach Clients.Wait in such a run; this one does not")
		return nil
	case !isUsual:
		return nil
	case !symptom.Surges(control.Load):
	case len(h.run.Checks.Narrowed) > 0: // the operations that have paused may be those that lower the share
		terms.FullMix = true
		return h.under(terms)
	default:
		h.out.Note("that error also occurs without faults, but far less often")
		return nil
	}
	terms.Usual = recovery.Errors{symptom.Error: 1}
	maps.Copy(terms.Usual, h.in.Terms.Usual)
	maps.Copy(terms.Usual, control.Errors)
	return h.under(terms)
}

// artifact returns the first failure if an experiment may have caused it, or else nil. The terms are
// those from which a replacement starts.
func (h *hearing) artifact() (*event.Failure, trial.Terms) {
	if !h.run.failed || h.run.failures[0].Kind == event.Leak { // its evidence does not depend on the mix
		return nil, trial.Terms{}
	}
	return &h.run.failures[0], h.in.Terms
}

// isRepeatable reports whether control runs can say anything about the failed run, at a bearable cost.
func (h *hearing) isRepeatable() bool {
	return !h.run.Runaway && h.run.failures[0].Kind != event.ToolError
}

// lasting returns the lasting error that is the first failure of the failed run, or nil.
func (h *hearing) lasting() *trial.LastingError {
	e := h.run.Checks.Lasting
	if e == nil || !h.run.failures[0].Matches(func(message string) bool { return message == e.Failure.Message }) {
		return nil
	}
	return e
}

// withoutFaults returns the fault-free run with as much load as the failed one had.
func (h *hearing) withoutFaults() evidence {
	facts := h.run.Checks
	terms := trial.Terms{FullMix: len(facts.Narrowed) == 0}
	if h.lasting() != nil || facts.Loaded.Has(h.run.failures[0].At) {
		terms.BatchRounds = max(facts.BatchRounds, 1)
	}
	return h.consultOperations(terms)
}

// consultOperations returns a fault-free run that only shows how the operations behave under some terms.
func (h *hearing) consultOperations(terms trial.Terms) evidence {
	in := h.in
	in.Terms = terms
	in.Terms.Inexcusable = h.in.Terms.Inexcusable
	in.Terms.Quiet = cmp.Or(terms.Quiet, h.in.Terms.Quiet)
	in.Terms.OperationsOnly = true
	return h.consult(in.FaultFree())
}

// has reports whether the run has a failure of the same check as f.
func (e evidence) has(f event.Failure) bool {
	return slices.ContainsFunc(e.failures, func(g event.Failure) bool { return sameCheck(f, g) })
}

func sameCheck(f, g event.Failure) bool { return cause.Of(&f).Check() == cause.Of(&g).Check() }

// stalled reports whether the first failure is a lack of progress.
func (e evidence) stalled() bool { return e.failed && isStall(&e.failures[0]) }

func isStall(f *event.Failure) bool { return f.Kind == event.TimedOut || f.Kind == event.Hang }
