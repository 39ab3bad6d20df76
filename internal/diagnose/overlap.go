package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// faultFree reports whether the minimized run has no fault, apart from scripted ones that are known to be
// needless.
func (q *inquiry) faultFree() bool {
	isScripted := slices.ContainsFunc(q.run.Injections, func(in *event.Injection) bool { return !isSetting(in.Fault) })
	return q.search.Faults() == 0 && q.search.Steps() == nil && (!isScripted || q.unaided)
}

// explainOverlap adds operations of Host.Clients that ran at the same time, for a failure without a
// fault. It prefers those whose ID is in the failure's message, and then the last ones.
func (q *inquiry) explainOverlap() {
	const most = 4
	needed := shrink.Of(sched.ChooseOperation, q.search.Made())
	many := len(needed) > shrink.Few || slices.ContainsFunc(needed, trial.IsLoadAfterFaults)
	if many && !q.search.Expired() { // the failure needs their number, and some always overlap
		return
	} else if !q.faultFree() || slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Address }) {
		return
	}
	end := func(e *event.Event) int64 { return int64(cmp.Or(e.End, q.failure.At)) }
	ops := filter(q.run.Operations, func(e *event.Event) bool { return e.At <= q.failure.At && !q.isIdle(e) })
	words := event.Words(q.failure.Message)
	var best []*event.Event
	for _, e := range slices.Backward(last(ops, 1000)) {
		group := filter(last(ops, 1000), func(other *event.Event) bool { return int64(other.At) <= end(e) && int64(e.At) <= end(other) })
		if named := slices.Contains(words, strconv.Itoa(e.ID)); len(group) > 1 && (best == nil || named) {
			if best = group; named {
				break
			}
		}
	}
	if best == nil {
		return
	}
	v := report.Evidence{Topic: report.Overlap, Proof: report.Observed, Vague: many}
	var names []string
	for _, e := range last(best, most) {
		names, v.Events = append(names, fmt.Sprintf("%q (ID %d)", e.Text, e.ID)), append(v.Events, q.insert(e))
	}
	v.Clause = "the operations " + text.List(names) + " overlapped"
	if q.addConflict(&v, last(best, most)); v.Details == nil && !many {
		q.addInterleaving(&v, last(best, most))
	}
	q.add(v)
}

// addInterleaving adds the requests that were sent during some operations, if they are few and no
// anomaly explains them.
func (q *inquiry) addInterleaving(v *report.Evidence, ops []*event.Event) {
	const most = 6
	requests := filter(q.past, func(e *event.Event) bool {
		return e.IsRequest && (e.Role == event.Command || !slices.Contains(q.run.Installed, e.To)) && e.Text != "" &&
			slices.ContainsFunc(ops, func(op *event.Event) bool { return op.At <= e.At && (op.End == 0 || e.At <= op.End) })
	})
	shown := slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Database && !v.Vague })
	if len(requests) < 2 || len(requests) > most || shown {
		return
	}
	var names []string
	for _, e := range requests {
		names = append(names, name(e))
	}
	v.Details, v.Events = []string{"their requests were " + strings.Join(names, ", ") + ", in that order"}, append(requests, v.Events...)
}

// addConflict adds the last access of one operation to a file that another has changed meanwhile.
func (q *inquiry) addConflict(v *report.Evidence, ops []*event.Event) {
	owner := map[uint32]*event.Event{}
	for _, op := range ops {
		owner[op.Go] = op
	}
	accesses := filter(q.past, func(e *event.Event) bool { return e.File != "" && e.Go != 0 && owner[e.Go] != nil })
	for i, access := range slices.Backward(accesses) {
		change := lastOf(filter(accesses[:i], func(e *event.Event) bool {
			return e.Go != access.Go && e.Kind != event.Sync && e.Mutates() && (e.File == access.File || e.NewFile == access.File)
		}))
		if change != nil {
			v.Details = []string{fmt.Sprintf("%q was %s just after %q had been %s", owner[access.Go].Text, doing(access), owner[change.Go].Text, doing(change))}
			v.Events = append([]*event.Event{change, access}, v.Events...)
			return
		}
	}
}
