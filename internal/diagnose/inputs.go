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

// reduceInputs minimizes the test's draws, if the run has few enough faults to afford that.
func (q *inquiry) reduceInputs() {
	s := q.search
	q.inputs = shrink.Inputs{}
	affordable := s.Faults() == 0 || !s.Options().Slow && q.hasFewFaults()
	if affordable {
		q.allow(scheduleShare, s.Runs()+inputRuns)
		q.inputs = s.ReduceInputs()
	}
}

// explainInputs adds the test's draws that the failure needs.
func (q *inquiry) explainInputs() {
	const inClause = 2
	if len(q.inputs.Keys) == 0 {
		return
	}
	v := report.Evidence{Topic: report.Input, Proof: report.Required, Vague: !q.faultFree()}
	var names []string
	draws := q.shown.InputsToFailure()
	needed := filter(draws, func(d draw.Draw) bool { return slices.Contains(q.inputs.Keys, d.Key) })
	// One choice among many says more than the toss of a coin.
	slices.SortStableFunc(needed, func(a, b draw.Draw) int { return cmp.Compare(b.Bound-1, a.Bound-1) })
	for _, d := range needed {
		place := d.Place(draws)
		q.inputPlaces = append(q.inputPlaces, place)
		name := fmt.Sprintf("%s (%s)", d.Call(), place)
		if op := q.operationOf(d.Goroutine); op != nil {
			name += fmt.Sprintf(" in %q", op.Text)
		}
		names = append(names, name)
		if d.Host != "" { // the body draws settings, whose time says nothing
			v.Events = append(v.Events, q.insertDraw(d))
		}
	}
	if len(names) == 0 {
		return
	}
	first := min(len(names), inClause)
	v.Clause = "the test drew " + strings.Join(names[:first], " and ")
	for _, name := range names[first:] {
		v.Details = append(v.Details, "and "+name)
	}
	q.add(v)
	// A run that only lacks the operations differs in everything that they do.
	if q.inputs.Passing != nil && q.faultFree() && !q.needsSchedule() {
		q.passing = &trial.Input{Plan: q.inputs.Passing}
	}
}

func (q *inquiry) needsSchedule() bool { return shrink.NeedsSchedule(new(q.search.Plan())) }

// isAside reports whether some evidence is about the background of a failure that its inputs explain.
func (q *inquiry) isAside(v report.Evidence) bool {
	switch v.Topic {
	case report.Blocked:
		return q.mayBeUnrelated(&v)
	case report.Address:
		actions := q.lastActions()
		return !slices.ContainsFunc(actions, func(e *event.Event) bool { return e.Host == v.Events[0].Host })
	}
	return false
}

// insertDraw adds an event for a draw to the minimized run. It precedes the others of its goroutine at
// that time, which tend to use its number.
func (q *inquiry) insertDraw(d draw.Draw) *event.Event {
	i := slices.IndexFunc(q.past, func(e *event.Event) bool {
		follows := e.At == d.At && e.Go == d.Goroutine && e.Kind != event.Input
		return e.At > d.At || follows || e.Kind == event.Check
	})
	return q.insertAt(i, &event.Event{
		Kind: event.Input, At: d.At, Host: d.Host, Go: d.Goroutine,
		Text: "draws " + d.Call(), Line: d.Stack[0].String(), Stack: d.Stack,
	})
}

// operationOf returns the operation that a goroutine runs, or nil.
func (q *inquiry) operationOf(goroutine uint32) *event.Event {
	return firstOf(filter(q.run.Operations, func(op *event.Event) bool { return op.Go == goroutine && goroutine != 0 }))
}
