package diagnose

import (
	"cmp"
	"slices"
	"sort"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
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
	var without []trial.Input
	for k := n - 1; k > 0 && len(without) < 2*shrink.Few && !q.tangled(); k-- {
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

// isSetting reports whether a scripted fault configures a link or a disk. That is background, unless
// it has an effect of its own.
func isSetting(f *event.Event) bool {
	return f != nil && (f.Class == sched.ClassLink || f.Class == sched.ClassDisk)
}

// unproven returns the latest injections after number n, which no rerun has shown to be required,
// if they are worth a look. Needless reports that the run failed in the same way without them.
func (q *inquiry) unproven(n int) (numbers []int, needless bool) {
	all := q.run.Injections
	if n == len(all) {
		return nil, false
	}
	without := q.search.Run(q.changed(trial.Change{OmitFrom: n + 1}))
	needless = q.search.Fails(without) && !without.Forced
	if needless && n > 0 && !isSetting(all[n-1].Fault) {
		return nil, needless
	}
	hasRoom := func(k int) bool {
		if len(numbers) < 2 {
			return true
		}
		in, next := all[k-1], all[k]
		if in.Exit == nil || next.Exit == nil {
			return false
		}
		return in.Exit.Host != next.Exit.Host && all[len(all)-1].At-in.At < longWait // hosts that went down together
	}
	for k := len(all); k > n && hasRoom(k); k-- {
		numbers = append(numbers, k)
	}
	return numbers, needless
}

// needOf returns the need that consists of a fault of Chaos, or the zero need.
func (q *inquiry) needOf(fault *event.Event) need {
	for _, n := range q.needs {
		if n.choice == sched.ChooseFault && len(n.decisions) == 1 && q.run.Effects[n.decisions[0]] == fault {
			return n
		}
	}
	return need{}
}

// explainInjections adds evidence about kills and about the test's scripted faults.
func (q *inquiry) explainInjections() {
	q.unaided = len(q.run.Injections) > 0 && q.search.NeedsNoInjection()
	if q.unaided {
		return
	}
	required := q.testInjections(len(q.run.Injections))
	numbers, needless := q.unproven(cmp.Or(required...))
	numbers = append(numbers, required...)
	var lost *report.Evidence
	if len(q.evidence) > 0 && q.evidence[0].Proof == report.Required {
		lost = new(q.evidence[0])
	}
	located := lost != nil // once the kill that did the damage is known, moving another only shifts it
	for i, k := range numbers {
		in := q.run.Injections[k-1]
		var v report.Evidence
		switch {
		case in.Exit == nil && (in.Fault == nil || in.Fault.Kind != event.Script):
			continue
		case in.Exit == nil:
			if v = q.fault(in.Fault); v.Vague && isSetting(in.Fault) {
				v.Topic = report.Timing
			}
		case q.isFailedStop(in.Exit):
			v = failedStop(in.Exit)
		case q.damageOf(in) >= 0:
			v = q.killWithDamage(in)
		case q.holdDuring(in.Exit.Host, in.At) != nil && lost == nil:
			v = q.killAtLine(in.Exit)
		case lost != nil && lost.At == in.At && lost.Events[0].Host == in.Exit.Host:
			v = q.kill(k, numbers[0], lost)
		case !located && i < 3:
			v = q.kill(k, numbers[0], nil)
		default:
			v = q.otherKill(in)
		}
		if in.Exit != nil {
			q.addLastWords(&v, in.Exit)
			q.addUploads(&v, in.Exit)
		}
		if in.Fault != nil && in.Fault.Zone != "" {
			v.Clause += ", in an outage of zone " + in.Fault.Zone
		}
		v.Disturbance = scriptedDisturbance(in)
		found := v.Proof == report.Required
		step := q.needOf(in.Fault)
		isRequired := slices.Contains(required, k) || q.search.Scenario() != nil && step.proof == report.Required
		switch {
		case isRequired, found && !needless:
			v.Proof = report.Required
		case found && slices.ContainsFunc(v.Events, func(e *event.Event) bool { return e != nil && e.Mutates() }):
			v.Proof = report.Observed // a test that inspects the disk sees an unfinished update without the kill too
		case needless || v.Topic == report.Timing:
			continue
		default:
			v.Proof = report.Observed
		}
		changesFailure := q.other != nil && (found || step.decisive)
		if changesFailure && !isRequired {
			q.markDecisive(&v)
		}
		located, q.explained = located || found, append(q.explained, in.Fault)
		q.add(v)
	}
}
