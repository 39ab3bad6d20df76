package diagnose

import (
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// headline summarizes a diagnosis. CI reports show nothing else, so it has to stand alone.
func (q *inquiry) headline(d *report.Diagnosis) string {
	switch {
	case d.Leads && d.Evidence[0].Proof == report.Observed && !d.Complete:
		return lead(&d.Evidence[0]) + " Time ran out before reruns could confirm that."
	case d.Leads:
		return lead(&d.Evidence[0]) + q.stuck()
	case !d.Complete:
		return "Time ran out before a cause was found."
	case q.fragile():
		return "No single cause was isolated: the failure depends on many faults, or on their exact timing."
	case len(q.explained) > 0 || q.search.Faults() > 0 || d.Stall > 0:
		return "No rerun isolated a cause."
	}
	return "It fails without any random fault. No other cause was found."
}

// lead returns evidence as a sentence. The first effect of a fault, or the last output of a process,
// moves from the details into the clause.
func lead(v *report.Evidence) string {
	switch n := len(v.Details); {
	case n > 0 && v.Topic == report.Exit:
		v.Clause, v.Details = v.Clause+"; "+v.Details[n-1], v.Details[:n-1]
	case n > 0 && (v.Topic == report.Address || v.Topic == report.Database || v.Topic == report.Overlap), n > 0 && len(v.Events) > 0 && v.Events[0].Class != 0 && v.Events[0].Class != sched.ClassPause:
		v.Clause, v.Details = v.Clause+"; "+v.Details[0], v.Details[1:]
	}
	switch {
	case v.Proof == report.Required:
		return "It fails because " + v.Clause + "."
	case v.Topic == report.Deadlock || v.Topic == report.Blocked:
		return "It fails while " + v.Clause + "."
	case v.Topic == report.Database || v.Topic == report.Overlap:
		return "It fails without any random fault, after " + v.Clause + "."
	case v.Topic == report.Crash, v.Topic == report.Lingering, v.Topic == report.FailedCall:
		return "Before the failure, " + v.Clause + "."
	}
	return "It fails after " + v.Clause + "."
}

// stuck returns a sentence about the goroutine that hangs, if other evidence leads.
func (q *inquiry) stuck() string {
	for _, v := range q.evidence[1:] {
		if (v.Topic == report.Deadlock || v.Topic == report.Blocked) && !v.Vague {
			return " A goroutine is left blocked" + blockedIn(v.Events[0].Blocked) + "."
		}
	}
	return ""
}

// fragile reports whether many faults are left. Removing any one of them changes the rest of the
// run, so that the test may then pass by luck.
func (q *inquiry) fragile() bool { return q.search.Faults() > 2*shrink.Few }

// leads reports whether the first evidence is strong enough for the headline.
func (q *inquiry) leads() bool {
	if len(q.evidence) == 0 {
		return false
	}
	v := q.evidence[0]
	switch v.Topic {
	case report.Workload:
		return false
	case report.Lingering, report.Address, report.FailedCall:
		return !v.Vague
	case report.Database, report.Overlap:
		return !v.Vague && q.faultFree() && !q.search.Expired
	case report.Crash:
		if (!v.Vague || len(q.explained) == 1) && q.search.Faults() == 0 && !q.search.Expired { // the only candidate
			return true
		}
	case report.Deadlock, report.Blocked, report.Exit, report.LostData, report.Disk:
		if !v.Vague { // these are worth stating without a proof, unless a search might still find more
			return v.Proof == report.Required || !q.search.Expired
		}
	}
	lingers := len(v.Events) > 0 && v.Events[0].Silence != nil && q.waiting() // its effect does not depend on the other faults
	return v.Proof == report.Required && (!q.fragile() || (v.Topic == report.Crash || lingers) && !v.Vague)
}
