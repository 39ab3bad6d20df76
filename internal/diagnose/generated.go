package diagnose

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// reduceCalls minimizes the generated calls, and then the operations and timing that only the removed
// ones have needed.
func (q *inquiry) reduceCalls() {
	s := q.search
	if s.Plan().Script == nil {
		return
	}
	s.Reopen()
	q.allow(scheduleShare, s.Runs()+callRuns)
	for s.ReduceCalls() {
		s.Refine()
	}
}

// explainCalls lists the generated calls of the minimized run, if they are few.
func (q *inquiry) explainCalls() {
	const inClause = 4
	made := q.shown.CallsToFailure()
	names := calls.Names(made)
	if len(names) == 0 {
		return
	}
	count := len(calls.ScriptOf(made).Calls)
	v := report.Evidence{Topic: report.Input, Proof: report.Observed, Vague: true}
	v.Clause = "the test called " + text.List(names)
	if len(names) > inClause || count > shrink.FewCalls {
		v.Clause = "the test made " + text.Count(count, "call") + " of " + text.Count(len(names), "method")
	}
	if count <= 2*shrink.FewCalls {
		v.Details = calls.Listing(made)
	} else {
		v.Clause += ", which its saved failure lists"
	}
	if q.search.HasFewestCalls() {
		v.Proof = report.Required
		v.Vague = !q.faultFree()
	}
	if q.faultFree() && !shrink.NeedsSchedule(new(q.search.Plan())) {
		q.passing = nil // a run that lacks the calls differs in everything that they do
	}
	q.add(v)
}

// isIdle reports whether an operation is one of a generated workload, and has made no call.
func (q *inquiry) isIdle(op *event.Event) bool {
	hasCall := slices.ContainsFunc(q.shown.Calls.Made, func(m calls.Made) bool { return m.Operation == op.ID })
	return (op.Text == calls.CallsOp || op.Text == calls.ReadyOp) && !hasCall
}

// isGenerated reports whether some decisions are only about the operations of a generated workload.
func isGenerated(list []sched.Decision) bool {
	return !slices.ContainsFunc(list, func(d sched.Decision) bool {
		isTurn := d.Key == sched.Thing(calls.CallsOp).Key() || d.Key == sched.Thing(calls.ReadyOp).Key()
		return !isTurn && !trial.IsLoadAfterFaults(d)
	})
}

// neededMethods names the generated calls as one input, if they are few.
func (q *inquiry) neededMethods() []string {
	names := calls.Names(q.shown.CallsToFailure())
	if len(names) == 0 || !q.search.HasFewestCalls() {
		return nil
	}
	slices.Sort(names)
	return []string{strings.Join(names, " ")}
}
