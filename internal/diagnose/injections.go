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
func (q *inquiry) explainInjections(needs []need) {
	all := slices.DeleteFunc(slices.Clone(q.run.Injections), func(in *event.Injection) bool { return in.At > q.failure.At })
	numbers, proof := q.testInjections(len(all)), report.Required
	if len(numbers) == 0 {
		// Host.Boot kills even in a rerun, so a kill cannot be ruled out.
		kills := slices.ContainsFunc(all, func(in *event.Injection) bool { return in.Exit != nil })
		if len(all) == 0 || !kills && q.search.Fails(q.search.Run(q.changed(trial.Change{OmitFrom: 1}))) {
			return
		}
		proof = report.Observed
		for k := len(all); k > 0 && len(numbers) < 2; k-- {
			numbers = append(numbers, k)
		}
	}
	random := slices.ContainsFunc(needs, func(n need) bool {
		e := q.run.Effects[n.decisions[0]]
		return e != nil && e.Kind == event.Packet
	})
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
			// A link setting is background, unless it acts by itself or is all there is.
			v = q.fault(in.Fault)
			if in.Fault.Class == sched.ClassLink && (random || len(v.Details) == 0 && (i > 0 || proof != report.Required)) {
				continue
			} else if in.Fault.Class == sched.ClassLink && v.Vague {
				v.Topic = report.Timing
			}
		case lost != nil && lost.At == in.At && lost.Events[0].Host == in.Exit.Host:
			v = q.kill(k, numbers[0], lost)
		case !located && i < 3:
			v = q.kill(k, numbers[0], nil)
		default:
			v = otherKill(in)
		}
		if q.explained = append(q.explained, in.Fault); v.Proof == report.Required {
			located = true
		} else {
			v.Proof = proof
		}
		q.add(v)
	}
}
