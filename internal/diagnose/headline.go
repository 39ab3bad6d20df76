package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// headline states the evidence that leads a diagnosis. CI reports show little else, so it has to stand alone.
func (q *inquiry) headline(d *report.Diagnosis) string {
	switch v := &d.Evidence[0]; {
	case v.Topic == report.Input:
		return lead(v, failsGiven)
	case v.Proof == report.Required && q.doubtsFaults():
		return lead(v, failsAfter) + q.otherFaults() + " It passes under other timings, with and without that fault, which may only shift the run."
	default:
		return lead(v, failsBecause) + q.otherFaults()
	}
}

// remark says how far the reruns have come, unless the headline shows that.
func (q *inquiry) remark(d *report.Diagnosis) string {
	switch {
	case d.Brief && !d.Leads && q.faultFree():
		return "It fails without any random fault."
	case d.Brief:
		return ""
	case d.Leads && d.Evidence[0].Proof == report.Observed && !d.Complete:
		return "Time ran out before reruns could confirm that."
	case d.Leads:
		return ""
	case q.Failed.Opaque:
		return "The test calls C, so reruns cannot tell whether the schedule, map order or a random number decides."
	case !d.Complete && q.tangled():
		return "Time ran out before a cause was found. Many faults are left, and any of them may only set the timing."
	case !d.Complete && q.faultFree():
		return "It fails without any random fault. Time ran out before a cause was found."
	case !d.Complete:
		return "Time ran out before a cause was found."
	case q.fragile():
		return "No single cause was isolated: the failure depends on many faults, or on their exact timing."
	case len(q.explained) > 0 || q.search.Faults() > 0 || d.Stall > 0:
		return "No rerun isolated a cause."
	}
	return "It fails without any random fault. No other cause was found."
}

// lead returns evidence as a sentence, with an opening in case it is required. The detail that its
// topic quotes moves into the clause.
func lead(v *report.Evidence, opening string) string {
	t, f := topicOf(v), cmp.Or(firstOf(v.Events), new(event.Event))
	showsEffect := f.Class != 0 && f.Class != sched.ClassPause
	if len(v.Details) > 0 && (t.quotes == firstDetail || showsEffect) {
		v.Clause, v.Details = v.Clause+"; "+v.Details[0], v.Details[1:]
	}
	if v.Proof == report.Required {
		return opening + v.Clause + "."
	}
	return t.opening + v.Clause + "."
}

// otherFaults returns a sentence about the rest of the faults of replicas. The last one often only
// exposes what an earlier one has broken.
func (q *inquiry) otherFaults() string {
	n := q.search.ChaosFaults()
	if host, kills := q.mostKilled(); kills > max(n, 2) { // a restart storm is only one fault
		return fmt.Sprintf(" Chaos kills %s %d times in all.", host, kills)
	}
	if n < 2 || len(q.chatter) == 0 {
		return ""
	}
	return fmt.Sprintf(" The run has %d faults in all.", n)
}

// mostKilled returns the host that Chaos has killed most often before the failure, and that number.
func (q *inquiry) mostKilled() (host string, kills int) {
	counts := map[string]int{}
	for _, in := range q.run.Injections {
		byChaos := in.Fault != nil && in.Fault.Kind == event.Fault && in.Fault.Class == sched.ClassKill
		if !byChaos || in.Exit == nil || in.At > q.failure.At {
			continue
		}
		counts[in.Exit.Host]++
		if counts[in.Exit.Host] > counts[host] {
			host = in.Exit.Host
		}
	}
	return host, counts[host]
}

// fragile reports whether many faults are left. Removing any one of them changes the rest of the
// run, so that the test may then pass by luck.
func (q *inquiry) fragile() bool {
	if q.tangled() {
		return true
	}
	// A power loss has a decision for each file, and a rule for each packet.
	parts := len(shrink.Of(sched.ChoosePower, q.search.Made())) + len(shrink.Of(sched.ChooseRule, q.search.Made()))
	if q.search.Scenario() == nil {
		parts = 0
	}
	return q.search.Faults()-parts > 2*shrink.Few
}

// proven reports whether a rerun has shown that the failure needs v, and not by luck.
func (q *inquiry) proven(v *report.Evidence) bool {
	lingers := len(v.Events) > 0 && v.Events[0].Silence != nil && q.waiting() // its effect does not depend on the other faults
	beyondLuck := !q.fragile() || lingers && !v.Vague
	return isDecisive(v) && beyondLuck
}

// beyondFaults accepts proven evidence, unless time has run out before reruns could test the faults.
func (q *inquiry) beyondFaults(v *report.Evidence) bool {
	untested := q.search.Expired() && q.search.ChaosFaults() > 0
	return q.proven(v) && !untested
}

// onlyCandidate reports whether a crash is proven at its point, or nothing else can be the cause.
func (q *inquiry) onlyCandidate(v *report.Evidence) bool {
	alone := (!v.Vague || len(q.explained) == 1) && q.search.Faults() == 0 && !q.search.Expired()
	return alone || v.Proof == report.Required && !v.Vague || q.proven(v)
}

// noBetterCause accepts specific evidence without a proof, unless a search might still find more.
func (q *inquiry) noBetterCause(v *report.Evidence) bool {
	return !v.Vague && (v.Proof == report.Required || !q.search.Expired()) || q.proven(v)
}

// lossMatters is like noBetterCause, for lost data. Most losses are harmless, so one without a proof needs a
// link to the failure: its message or a fact names the file.
func (q *inquiry) lossMatters(v *report.Evidence) bool {
	showsIt := func(f report.Fact) bool { return f.Linked && slices.Contains(f.Events, v.Events[0]) }
	isLinked := isDecisive(v) || names(q.failure.Message, v.Events[0]) || slices.ContainsFunc(q.seen, showsIt)
	return isLinked && q.noBetterCause(v)
}

// withoutFault accepts specific evidence if a complete search has left no fault to blame.
func (q *inquiry) withoutFault(v *report.Evidence) bool {
	return !v.Vague && q.faultFree() && !q.search.Expired()
}

func specific(_ *inquiry, v *report.Evidence) bool { return !v.Vague }

func never(*inquiry, *report.Evidence) bool { return false }
