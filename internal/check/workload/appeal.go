package workload

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// The ready-made checks experiment on a run: they narrow its mix of operations, add load, and stop its
// hosts in an order of their own. A failure may be an artifact of that. An appeal finds out by further
// runs of the same seed, and then either lets the failure stand or replaces the run.

// Terms say how a run differs from the ordinary one of its seed.
type Terms struct {
	control
	usual         recovery.Errors // that a control has had or seen fade
	moreLoad      bool            // it is a control that goes on after a lasting error
	highCounts    bool            // it is a control in which the operations outside a subset seem more frequent
	noRepetitions bool            // for NoLeaks
	noRestarts    bool            // of its suspects
	stopsFirst    string          // a host, for Stops
	stopsWell     []string        // the hosts that have done so when they stopped first, and are left running
	replaces      string          // the failure of the run before this one, or ""
	notices       []string        // about the failures that were set aside

	controls *controls // shared by the runs of a test
	result   *evidence // where a control leaves its own; otherwise nil
}

// NewTerms returns the terms of a test's ordinary runs.
func NewTerms() Terms { return Terms{controls: new(controls)} }

// Conclude completes the outcome of a world that has ended. An appeal calls vary for the same
// simulation under other terms.
func (w *Checker) Conclude(vary func(Terms) trial.Simulation) {
	if len(w.out.Failures) == 0 {
		for _, notice := range w.terms.notices {
			w.Warn(notice)
		}
	}
	if w.terms.result != nil {
		*w.terms.result = w.seen
	} else if w.Started() {
		w.out.Appeal = func(run trial.Runner) trial.Simulation { return appeal{w, vary, run}.decide() }
	}
}

// A control is a run that is only evidence about another.
type control struct {
	faultFree   bool   // no fault follows the first call of Host.Clients
	alone       uint64 // if not 0, the workload with this number only tries its subset, and the run ends
	fullMix     bool   // no workload is narrowed
	allBatches  bool   // Recovers runs as much load as for a lasting error
	longBatches bool   // as for a rare one
}

// evidence is the result of a control.
type evidence struct {
	errors   recovery.Errors  // of its operations
	load     recovery.Batch   // the calls of all batches of Recovers
	fading   []recovery.Error // under more load
	complete bool             // it got as far as it had to
	failed   bool
	stalled  bool // its first failure is a lack of progress
}

// controls holds the evidence for the latest seed, which each rerun of a diagnosis needs again.
type controls struct {
	seed  uint64
	mode  trial.Mode
	bytes string
	found map[control]evidence
}

// A period is a span of time since the world began. The zero period is empty.
type period struct{ from, to time.Duration }

func (p period) has(at time.Duration) bool { return p.from < at && at <= p.to }

// An appeal implements [trial.Outcome.Appeal] for a world that has ended.
type appeal struct {
	*Checker
	vary func(Terms) trial.Simulation
	run  trial.Runner
}

// decide returns the simulation that replaces the run, or nil if its failure stands.
func (w appeal) decide() trial.Simulation {
	f, t := w.out.Failures[0], w.terms
	setAside := func(format string, args ...any) {
		t.notices = append(t.notices, fmt.Sprintf(format, args...)+": "+text.WithoutNumbers(strings.TrimPrefix(f.Identity(), f.Place.String()+": ")))
	}
	t.replaces = f.Identity()
	switch {
	case f.Kind == event.Leak: // its evidence does not depend on the mix
		return nil
	case w.failedStop != nil && f.Key() == w.failedStop.Key() && f.Host != t.stopsFirst:
		t.stopsWell = append(t.stopsWell, t.stopsFirst)
		t.stopsFirst, t.noRepetitions = f.Host, true
		setAside("host %s stops well if it is stopped first and has been idle, but otherwise fails", t.stopsFirst)
		return w.vary(t)
	case w.restartedAt > 0 && f.At >= w.restartedAt: // the growth then counts as a leak
		t.noRestarts = true
		return w.vary(t)
	case w.repeatedAt > 0 && f.At > w.repeatedAt:
		t.noRepetitions = true
		setAside("NoLeaks could not tell a leak from a pool: it repeated the workload after the body, which may have closed what the operations use, and that failed")
		return w.vary(t)
	case w.out.Runaway || f.Kind == event.ToolError:
		return nil
	}
	lasting := w.lasting != nil && f.Key() == w.lasting.failure.Key()
	narrowed := slices.DeleteFunc(slices.Clone(w.workloads), func(c *Clients) bool { return !c.narrowed })
	faultFree := func() evidence {
		allBatches := lasting || w.checkedLoad.has(f.At)
		return w.consult(control{faultFree: true, fullMix: len(narrowed) == 0, allBatches: allBatches, longBatches: w.rareError})
	}
	for _, c := range narrowed {
		var artifact bool
		if isStall(f) {
			alone := w.consult(control{faultFree: true, alone: c.number})
			neverTried := !alone.complete && !alone.failed
			artifact = alone.stalled || neverTried || faultFree().stalled
		} else {
			artifact = c.counted && f.Kind == event.FailedCheck && w.needsLowCount(f)
			if faultFree().failed && !w.consult(control{faultFree: true, fullMix: true}).failed {
				w.Note(fmt.Sprintf("the workload ended with only %v; if the test needs all operations to the end, set Workload.FixedMix", c.subset))
			}
		}
		if artifact {
			if t.fullMix, t.usual = true, nil; !lasting {
				setAside("without the other operations, %v cannot be checked (set Workload.FixedMix if that is by design)", c.subset)
			}
			return w.vary(t)
		}
	}
	if !lasting {
		stoppedWorking := f.Check == "failing" && w.checkedLoad.has(f.At)
		if stoppedWorking && (!w.faulted() || faultFree().failed) {
			w.Note("the test also fails without faults; if the operation uses up a stock by design, have it return nil for that refusal")
		}
		return nil
	}
	e := faultFree()
	t.usual = recovery.Errors{w.lasting.Error: true}
	maps.Copy(t.usual, w.terms.usual)
	maps.Copy(t.usual, e.errors)
	switch {
	case !e.complete:
		setAside("Recovers could not tell whether an error is by design, since the test does not reach Clients.Wait without faults")
	case !e.errors.Has(w.lasting.Error) && !w.fades():
		return nil
	case e.errors.Has(w.lasting.Error) && w.lasting.Surges(e.load, w.seen.load) && !w.fades():
		// The data that the faults have left may explain that, so it is no failure.
		setAside("an error that also occurs without faults is over twice as frequent after them")
	}
	return w.vary(t)
}

// fades reports whether the lasting error of a world becomes rare if its run goes on with more load.
func (w appeal) fades() bool {
	other := w.terms
	other.moreLoad, other.result = true, new(evidence)
	w.run(w.vary(other), trial.Request{Input: w.request.Input})
	return slices.Contains(other.result.fading, w.lasting.Error)
}

// isStall reports whether a failure is a lack of progress. Only that can be an artifact of a narrowed
// mix: a wrong result is wrong in any sequence of operations.
func isStall(f event.Failure) bool { return f.Kind == event.TimedOut || f.Kind == event.Hang }

// needsLowCount reports whether a failure vanishes if Clients.Succeeded makes up for the narrowed mix.
func (w appeal) needsLowCount(f event.Failure) bool {
	other := w.terms
	other.highCounts = true
	other.result = new(evidence)
	o := w.run(w.vary(other), trial.Request{Input: w.request.Input})
	return !slices.ContainsFunc(o.Failures, func(g event.Failure) bool { return g.Key() == f.Key() })
}

// consult returns the evidence of a control for the seed of a world.
func (w appeal) consult(c control) evidence {
	known, how := w.terms.controls, w.request
	if known.found == nil || known.seed != w.sw.Seed() || known.mode != how.Mode || known.bytes != string(how.Bytes) {
		*known = controls{w.sw.Seed(), how.Mode, string(how.Bytes), map[control]evidence{}}
	}
	e, ok := known.found[c]
	if !ok {
		other, plan := Terms{control: c, noRepetitions: true, result: &e}, sched.Whole()
		plan.KeepAll(sched.ChooseFault, false)
		o := w.run(w.vary(other), trial.Request{Input: trial.Input{Mode: how.Mode, Bytes: how.Bytes, Plan: plan}})
		e.failed = o.Failed()
		e.stalled = e.failed && isStall(o.Failures[0])
		known.found[c] = e
	}
	return e
}

// tryAlone is the whole of a control that finds out whether the subset needs the other operations.
func (c *Clients) tryAlone() {
	w := c.w
	works := c.succeedAll(c.subset, "does not work alone", tour{})
	sched.Enter()
	w.seen.complete = works && !w.Failed()
	w.Stop()
	sched.Leave()
	runtime.Goexit()
}
