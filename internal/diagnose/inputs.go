package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

// findInputs looks for the draws that the failure needs, if the run has few enough faults to afford that.
func (q *inquiry) findInputs() {
	s := q.search
	q.inputs = shrink.Inputs{}
	hasSpareTime := !s.Options().Slow && !q.Budget.Tight
	if s.Faults() == 0 || hasSpareTime && q.hasFewFaults() {
		q.allow(scheduleShare, s.Runs()+inputRuns)
		q.inputs = s.FindInputs()
	}
}

// explainInputs adds the test's draws that the failure needs.
func (q *inquiry) explainInputs() {
	const inClause = 2
	var names []string
	for _, draws := range bySite(q.neededDraws()) {
		d := draws[0]
		name := fmt.Sprintf("%s (%s)", draw.Describe(draws), d.Place(q.shown.InputsToFailure()))
		if op := q.operationOf(d.Goroutine); op != nil {
			name += fmt.Sprintf(" in %q", op.Text)
		}
		names = append(names, name)
	}
	if len(names) == 0 {
		return
	}
	first := min(len(names), inClause)
	v := report.Evidence{
		Topic: report.Input, Proof: report.Required, Vague: !q.faultFree(),
		Clause: "the test drew " + strings.Join(names[:first], " and "),
	}
	for _, name := range names[first:] {
		v.Details = append(v.Details, "it also needs "+name)
	}
	for _, d := range q.inputs.Lowered {
		value := draw.Describe([]draw.Draw{d})
		v.Details = append(v.Details, fmt.Sprintf("it also fails with a value as small as %s (%s)", value, d.Place(q.shown.InputsToFailure())))
	}
	q.add(v)
	// A run that only lacks the operations differs in everything that they do.
	if q.inputs.Passing != nil && q.faultFree() && !shrink.NeedsSchedule(new(q.search.Plan())) {
		q.passing = &trial.Input{Plan: q.inputs.Passing}
	}
}

// isAside reports whether some evidence is about the background of a failure that its inputs explain.
func (q *inquiry) isAside(v report.Evidence) bool {
	byActor := func(e *event.Event) bool { return e.Host == v.Events[0].Host }
	return v.Topic == report.Address && !slices.ContainsFunc(q.lastActions(), byActor)
}

// neededDraws returns the draws of the minimized run that the failure needs, in their order.
func (q *inquiry) neededDraws() []draw.Draw {
	if len(q.inputs.Keys) == 0 {
		return nil
	}
	return filter(q.shown.InputsToFailure(), func(d draw.Draw) bool { return slices.Contains(q.inputs.Keys, d.Key) })
}

// bySite groups draws by their sites. One choice among many says more than the toss of a coin, so it
// comes first.
func bySite(draws []draw.Draw) [][]draw.Draw {
	var groups [][]draw.Draw
	for _, d := range draws {
		i := slices.IndexFunc(groups, func(g []draw.Draw) bool { return g[0].Site == d.Site })
		if i < 0 {
			i = len(groups)
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], d)
	}
	lastChoice := func(g []draw.Draw) uint64 { return g[0].Bound - 1 } // the largest number, if it has no bound
	slices.SortStableFunc(groups, func(a, b []draw.Draw) int { return cmp.Compare(lastChoice(b), lastChoice(a)) })
	return groups
}

// inputPlaces returns the places of the needed draws.
func (q *inquiry) inputPlaces() []string {
	var places []string
	for _, draws := range bySite(q.neededDraws()) {
		places = append(places, draws[0].Place(q.shown.InputsToFailure()))
	}
	return places
}

// operationOf returns the operation that a goroutine runs, or nil.
func (s *scene) operationOf(goroutine uint32) *event.Event {
	return firstOf(filter(s.run.Operations, func(op *event.Event) bool { return op.Go == goroutine && goroutine != 0 }))
}
