package appeal

import (
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

// A control run, or a run that an appeal replaces, may meet a bug that the seed's own run does not.
// That failure becomes the seed's, unless the way in which the run differs can explain it.

// An extra is a run of the hearing's seed that has failed, and does not decide its verdict.
type extra struct {
	in    trial.Input
	run   evidence
	least event.Grade // that a failure needs to count
	about string      // completes "a run of this seed"
}

// noteControl keeps a control run that has failed.
func (h *hearing) noteControl(in trial.Input, run evidence) {
	if !run.failed {
		return
	}
	x := extra{in: in, run: run, least: event.GradeCheck, about: "with further operations"}
	if in.Terms.FaultFree {
		x.about = "without faults"
	}
	leavesScript := run.OmittedFaults || run.Checks.UntimelyFaults || in.Terms.Alone != 0
	if leavesScript { // the checks may rely on it, as in a failover by hand
		x.least = event.GradePanic
	}
	if in.Watch.AltersTiming() {
		x.least = event.GradeRuntimeError
		x.about = "with other timing"
	}
	h.extras = append(h.extras, x)
}

// noteReplaced keeps the latest run before it is replaced. An experiment may fail the test's checks, but
// it excuses no panic.
func (h *hearing) noteReplaced() {
	if h.run.failed {
		h.extras = append(h.extras, extra{in: h.in, run: h.run, least: event.GradePanic, about: "with an experiment of the ready-made checks"})
	}
}

// counting returns those of the failures of x's run that count.
func (x *extra) counting(failures []event.Failure) []event.Failure {
	return slices.DeleteFunc(slices.Clone(failures), func(f event.Failure) bool {
		if f.Kind == event.FailedCheck && x.run.Checks.Violated { // the body reports the oracle's verdict
			f.Grade = event.GradeCheck
		}
		lacksWarmUp := x.in.Terms.Alone != 0 && f.InOperation // it may need an earlier call of another one
		return f.Grade < x.least || lacksWarmUp
	})
}

// hearExtras returns the first extra run with a failure that counts, if the seed's own run has passed.
// Otherwise it mentions the failures that the seed's own run lacks.
func (h *hearing) hearExtras() *extra {
	for _, x := range h.extras {
		failures := x.counting(x.run.failures)
		if len(failures) == 0 {
			continue
		}
		if h.run.has(failures[0]) {
			continue
		}
		if !h.run.failed {
			return &x
		}
		h.out.Note("a run of this seed " + x.about + " has another failure: " + text.FirstLine(failures[0].Message))
	}
	return nil
}

// adopt repeats an extra run as the one that counts.
func (x *extra) adopt(r trial.Request, run Runner) *trial.Outcome {
	r.Input = x.in
	out := run(x.run.seed, r)
	failures := x.counting(out.Failures)
	if len(failures) == 0 { // it was abandoned
		return out
	}
	out.Expected = out.Expected && failures[0].Message == out.Failures[0].Message
	out.Failures = failures
	out.Note("this is a run of the seed " + x.about + ", which dst made to judge the seed's own run")
	return out
}
