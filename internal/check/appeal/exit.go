package appeal

import (
	"slices"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// unprovokedExit is for the exits that a fault has excused. If the program exits in the same way
// without faults, nothing excuses them.
func unprovokedExit(h *hearing) *trial.Input {
	excused := h.run.Exits.Excused
	passedWithExcuse := !h.run.failed && len(excused) > 0
	isStrict := len(h.in.Terms.Inexcusable) > 0
	if !passedWithExcuse || isStrict || h.Tool {
		return nil
	}
	control := undisturbed(h.in)
	control.Terms.Limit = 2 * h.run.elapsed // the body may wait for the effect of a fault forever
	unprovoked := h.consult(control).Exits.Unprovoked
	recurs := func(e life.Exit) bool { return slices.ContainsFunc(unprovoked, e.Like) }
	if !slices.ContainsFunc(excused, recurs) {
		return nil
	}
	terms := h.in.Terms
	terms.Inexcusable = unprovoked
	return h.under(terms)
}

// undisturbed returns the fault-free input without the test's surroundings. A lost packet, a stall or
// a disk that the test has set up would excuse an exit too, or keep a host busy.
func undisturbed(in trial.Input) trial.Input {
	in = in.FaultFree()
	for _, choice := range []sched.Choice{sched.ChooseStall, sched.ChooseLoss, sched.ChooseBurst, sched.ChooseCorruption} {
		in.Plan.KeepAll(choice, false)
	}
	in.Change.OmitFrom = 1
	return in
}
