package appeal

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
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
	usual := h.consultOperations(trial.Terms{Quiet: hook.SurveyTraffic, FullMix: true}).Traffic
	switch {
	case seen.Packets <= usual.MaxPackets:
	case seen.Packets <= 2*usual.Packets && seen.Bursts <= usual.MaxBursts:
		h.setAside.Add(notice.NotQuiet.With("it does so without faults too, as when its messages grow with its data"))
	default:
		return nil
	}
	terms.Quiet = hook.AllowNoise
	return h.under(terms)
}

// stopOrder gives a host that has failed to stop a run in which it stops first. It may need another
// host to stop well, as to leave a cluster.
func stopOrder(h *hearing) *trial.Input {
	f, terms := h.artifact()
	stop := h.run.Checks.FailedStop
	isFailedStop := f != nil && stop != nil && f.Key() == stop.Key()
	if !isFailedStop || f.Host == terms.StopsFirst {
		return nil
	}
	terms.StopsWell = append(slices.Clone(terms.StopsWell), terms.StopsFirst)
	terms.StopsFirst = f.Host
	h.setAside.Add(notice.StopOrder.With(notice.Host(f.Host), gist(f)))
	return h.under(terms)
}

// restartByNoLeaks takes back a restart after which the run has failed. The growth that led to it
// then counts as a leak.
func restartByNoLeaks(h *hearing) *trial.Input {
	f, terms := h.artifact()
	restart := h.run.Checks.RestartedAt
	if f == nil || restart == 0 || f.At < restart {
		return nil
	}
	terms.NoRestarts = true
	return h.under(terms)
}

// repetitionByNoLeaks lets a failure in the repetitions of the workload stand, unless they lacked
// something or had faults that the test does not expect then.
func repetitionByNoLeaks(h *hearing) *trial.Input {
	f, terms := h.artifact()
	repetition := h.run.Checks.RepeatedAt
	if f == nil || repetition == 0 || f.At < repetition {
		return nil
	}
	var reason string
	switch {
	case h.ranOut(f):
		terms.NoRepetitions = true
		reason = "at a limit of the run"
	case h.isTornDown(h.in):
		terms.NoRepetitions = true
		reason = "after the test had closed something that its hosts use, or injected a fault"
	case h.run.Checks.UntimelyFaults && f.Grade < event.GradePanic:
		terms.CalmRepetitions = true
		reason = "only with faults that the test may not expect then"
	default:
		h.out.Note(fmt.Sprintf("the body had returned, and NoLeaks repeated the workload and its faults from %v on; "+
			"the operations and their checks must still work then", repetition.Round(time.Millisecond)))
		if line := h.teardown(h.in).LastClose; line != (event.Frame{}) {
			h.out.Note(fmt.Sprintf("the test had closed or canceled something at %v; if the operations need it, leave it running", line))
		}
		return nil
	}
	h.setAside.Add(notice.LeakOrPool.With(reason, gist(f)))
	return h.under(terms)
}

// ranOut reports whether a failure says only that the run has used up its time or its resources.
func (h *hearing) ranOut(f *event.Failure) bool {
	if f.Kind == event.Hang {
		return f.Waited > 0
	}
	isLivelock := h.run.Livelock && h.suspect != nil
	return f.Kind == event.Runaway && !isLivelock && !f.Key().IsSpin()
}

// narrowedMix restores all operations if the failure is due to the lack of some.
func narrowedMix(h *hearing) *trial.Input {
	f, terms := h.artifact()
	if f == nil || !h.isRepeatable() {
		return nil
	}
	for _, mix := range h.run.Checks.Narrowed {
		if !h.needsOtherOperations(mix, f) {
			continue
		}
		doubt := notice.NarrowedMix.With(mix.Subset, gist(f))
		if h.outlastsResumedMixes(f) {
			if !h.withoutFaults().stalled() { // the faults have done the damage
				h.out.Note(fmt.Sprintf("the workload ended with only %s, and resuming the other operations does not help", mix.Subset))
				return nil
			}
			// No run tells a jammed queue from a session that has expired for lack of renewals.
			doubt = notice.StuckAfterMix.With(mix.Subset, gist(f))
		}
		terms.FullMix = true
		terms.Usual = nil
		if h.lasting() == nil {
			h.setAside.Add(doubt)
		}
		return h.under(terms)
	}
	return nil
}

// needsOtherOperations reports whether a failure is an artifact of a narrowed mix. A wrong result is
// wrong in any sequence of operations, so only a lack of progress or a low count can be one.
func (h *hearing) needsOtherOperations(mix trial.NarrowedMix, f *event.Failure) bool {
	if isStall(f) {
		alone := h.consultOperations(trial.Terms{Alone: mix.Workload})
		neverTried := !alone.Checks.Complete && !alone.failed
		return alone.stalled() || neverTried || h.withoutFaults().stalled()
	}
	needsLowCount := mix.Counted && f.Kind == event.FailedCheck && !h.recursWithHighCounts(f)
	if h.withoutFaults().failed && !h.consultOperations(trial.Terms{FullMix: true}).failed {
		h.out.Note(fmt.Sprintf("the workload ended with only %s; if the test needs all operations to the end, set Workload.FixedMix", mix.Subset))
	}
	return needsLowCount
}

// outlastsResumedMixes reports whether a wait still fails if the same run goes on with the operations
// that it has left out. The damage is then permanent, whatever the subset does in other runs.
func (h *hearing) outlastsResumedMixes(f *event.Failure) bool {
	if f.Kind != event.TimedOut || f.Waited == 0 {
		return false // only Eventually can try again
	}
	in := h.in
	in.Terms.ResumeMixes = true
	in.Patience = 0
	control := h.consult(in)
	if !control.Checks.Resumed || control.Checks.GoalReached {
		return false
	}
	cutShort := control.stalled() && control.failures[0].Key() != f.Key() // by another deadline of the test
	return control.failed && !cutShort
}

// recursWithHighCounts reports whether a failure stays if Clients.Succeeded makes up for the
// narrowed mix.
func (h *hearing) recursWithHighCounts(f *event.Failure) bool {
	in := h.in
	in.Terms.HighCounts = true
	return slices.ContainsFunc(h.consult(in).failures, func(g event.Failure) bool { return g.Key() == f.Key() })
}

// usedUpStock only adds a note, for an operation that stops working under load even without faults.
func usedUpStock(h *hearing) *trial.Input {
	f, _ := h.artifact()
	if f == nil || !h.isRepeatable() || h.lasting() != nil {
		return nil
	}
	stoppedWorking := f.Check == "failing" && h.run.Checks.Loaded.Has(f.At)
	if stoppedWorking && (!h.run.Checks.Faulted || h.withoutFaults().failed) {
		h.out.Note("the test also fails without faults; if the operation uses up a stock by design, have it return nil for that refusal")
	}
	return nil
}

// usualError accepts an error that has outlasted the faults if it also occurs without them, or fades.
func usualError(h *hearing) *trial.Input {
	f, terms := h.artifact()
	if f == nil || !h.isRepeatable() || h.lasting() == nil {
		return nil
	}
	symptom := h.lasting().Symptom
	control := h.withoutFaults().Checks
	isUsual := control.Errors.Has(symptom.Error)
	switch {
	case !control.Complete:
		h.setAside.Add(notice.UnjudgedError.With(gist(f)))
	case !isUsual && !h.fades(symptom.Error):
		return nil
	case isUsual && symptom.Surges(control.Load, h.run.Checks.Load) && !h.fades(symptom.Error):
		// The data that the faults have left may explain that, so it is no failure.
		h.setAside.Add(notice.ErrorSurge.With(gist(f)))
	}
	terms.Usual = recovery.Errors{symptom.Error: true}
	maps.Copy(terms.Usual, h.in.Terms.Usual)
	maps.Copy(terms.Usual, control.Errors)
	return h.under(terms)
}

// fades reports whether an error becomes rare if the run goes on with more load.
func (h *hearing) fades(e recovery.Error) bool {
	in := h.in
	in.Terms.MoreLoad = true
	return slices.Contains(h.consult(in).Checks.Fading, e)
}

// artifact returns the first failure if an experiment may have caused it, or else nil. The terms are
// those from which a replacement starts.
func (h *hearing) artifact() (*event.Failure, trial.Terms) {
	if !h.run.failed || h.run.failures[0].Kind == event.Leak { // its evidence does not depend on the mix
		return nil, trial.Terms{}
	}
	f := &h.run.failures[0]
	terms := h.in.Terms
	terms.Replaces = f.Identity()
	return f, terms
}

// isRepeatable reports whether control runs can say anything about the failed run, at a bearable cost.
func (h *hearing) isRepeatable() bool {
	return !h.run.Runaway && h.run.failures[0].Kind != event.ToolError
}

// lasting returns the lasting error that is the first failure of the failed run, or nil.
func (h *hearing) lasting() *trial.LastingError {
	e := h.run.Checks.Lasting
	if e == nil || e.Failure.Key() != h.run.failures[0].Key() {
		return nil
	}
	return e
}

// withoutFaults returns the fault-free run with as much load as the failed one had.
func (h *hearing) withoutFaults() evidence {
	facts := h.run.Checks
	return h.consultOperations(trial.Terms{
		FullMix:     len(facts.Narrowed) == 0,
		AllBatches:  h.lasting() != nil || facts.Loaded.Has(h.run.failures[0].At),
		LongBatches: facts.RareError,
	})
}

// consultOperations returns a fault-free run that only shows how the operations behave under some terms.
func (h *hearing) consultOperations(terms trial.Terms) evidence {
	in := h.in
	in.Terms = terms
	in.Terms.Excuses = h.in.Terms.Excuses
	in.Terms.Quiet = cmp.Or(terms.Quiet, h.in.Terms.Quiet)
	in.Terms.OperationsOnly = true
	return h.consult(in.FaultFree())
}

// stalled reports whether the first failure is a lack of progress.
func (e evidence) stalled() bool { return e.failed && isStall(&e.failures[0]) }

func isStall(f *event.Failure) bool { return f.Kind == event.TimedOut || f.Kind == event.Hang }

// gist returns a failure's message without what differs between seeds.
func gist(f *event.Failure) string {
	if f.Kind == event.Runaway && f.Name == "" { // its numbers are those of a limit
		return f.Identity()
	}
	return text.WithoutNumbers(strings.TrimPrefix(f.Identity(), f.Place.String()+": "))
}
