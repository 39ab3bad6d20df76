package diagnose

import (
	"slices"
	"sort"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/trial"
	"github.com/dstkit/dst/sched"
)

// testInjections returns the numbers of the injections without which the test passes, latest
// first. The first of them is the last injection that the failure needs, and all reruns omit those
// after it, which could otherwise cause the same failure again.
//
// A rerun that fails shows nothing, since a test may check that its own fault had an effect. For
// the same reason, injections stay in the minimized run.
func (q *inquiry) testInjections(n int) (required []int) {
	passesUpTo := func(k int) bool {
		return q.prove(q.changed(trial.Change{OmitFrom: k}), q.changed(trial.Change{OmitFrom: max(k-1, 1)})) == report.Required
	}
	if n > 0 && !passesUpTo(n) {
		n = sort.Search(n-1, func(k int) bool { return !passesUpTo(k + 1) })
		if n > 0 && !q.search.Fails(q.search.Run(q.changed(trial.Change{OmitFrom: n + 1}))) {
			return nil
		}
	}
	if n == 0 {
		return nil
	}
	var without []trial.Request
	for k := n - 1; k > 0 && len(without) < 2*shrink.Few; k-- {
		without = append(without, q.changed(trial.Change{Omit: k, OmitFrom: n + 1}))
	}
	required = []int{n}
	for i := range without {
		if q.prove(without[i:]...) == report.Required {
			required = append(required, without[i].Change.Omit)
		}
	}
	return required
}

// explainInjections adds evidence about kills and about the test's scripted faults.
func (q *inquiry) explainInjections() {
	all := q.run.Injections
	numbers, proof, needless := q.testInjections(len(all)), report.Required, false
	if len(numbers) == 0 && len(all) > 0 {
		without := q.search.Run(q.changed(trial.Change{OmitFrom: 1}))
		proof, needless = report.Observed, q.search.Fails(without) && !without.Forced
		for k := len(all); k > 0 && len(numbers) < 2; k-- {
			numbers = append(numbers, k)
		}
	}
	var lost *report.Evidence
	if len(q.evidence) > 0 && q.evidence[0].Proof == report.Required {
		lost = new(q.evidence[0])
	}
	located := lost != nil // once the kill that did the damage is known, moving another only shifts it
	for i, k := range numbers {
		in := all[k-1]
		var v report.Evidence
		switch {
		case in.Exit == nil && (in.Fault == nil || in.Fault.Kind != event.Script):
			continue
		case in.Exit == nil:
			// A setting is background, unless it acts by itself or is all there is.
			if v = q.fault(in.Fault); v.Vague && (in.Fault.Class == sched.ClassLink || in.Fault.Class == sched.ClassDisk) {
				if v.Topic = report.Timing; proof != report.Required {
					continue
				}
			}
		case lost != nil && lost.At == in.At && lost.Events[0].Host == in.Exit.Host:
			v = q.kill(k, numbers[0], lost)
		case !located && i < 3:
			v = q.kill(k, numbers[0], nil)
		default:
			v = q.otherKill(in)
		}
		// A test that inspects the disk sees an unfinished update with or without the kill.
		if needless && (v.Topic != report.Crash || v.Vague || !slices.ContainsFunc(v.Events, func(e *event.Event) bool { return e != nil && e.Mutates() })) {
			continue
		}
		if q.explained = append(q.explained, in.Fault); v.Proof == report.Required && !needless {
			located = true
		} else {
			v.Proof = proof
		}
		q.add(v)
	}
}
