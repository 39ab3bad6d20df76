package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
)

// gather collects the evidence on some topics.
func (q *inquiry) gather(list []topic) {
	for _, t := range list {
		for _, find := range t.find {
			find(q)
		}
	}
}

func (q *inquiry) add(e report.Evidence) {
	e.Events = slices.DeleteFunc(e.Events, func(e *event.Event) bool { return e == nil })
	if len(e.Events) > 0 {
		e.At = e.Events[0].At
	}
	same := func(v report.Evidence) bool { return v.Clause == e.Clause && v.Proof == e.Proof }
	if i := slices.IndexFunc(q.evidence, same); i >= 0 {
		known := &q.evidence[i]
		known.Repeats++
		if e.Topic == report.Disk && !slices.Equal(known.Details, e.Details) { // it has failed another call
			known.Details = slices.Concat(e.Details, known.Details) // the earliest leads, as in the cause
			known.Events = append(known.Events, e.Events...)
		}
		return
	}
	q.evidence = append(q.evidence, e)
}

// covered reports whether some evidence already shows an event.
func (q *inquiry) covered(e *event.Event) bool {
	return slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return slices.Contains(v.Events, e) })
}

// scheduleMatters reports whether the schedule and single latencies are worth explaining. Beside a
// kill or many faults, they mostly decide where those land.
func (q *inquiry) scheduleMatters() bool {
	if q.drawn() || q.Failed.Opaque || q.search.Faults() > shrink.Few || slices.ContainsFunc(q.past, isKill) {
		return false
	}
	if q.Settled && q.search.ChaosFaults() > 0 && len(q.chatter) > 0 { // there, it mostly decides which replica leads
		return false
	}
	p := q.search.Plan()
	p.Calm, p.Deviations = shrink.DefaultSchedule(), nil
	return q.search.Faults() == 0 || q.search.Run(trial.Input{Plan: &p}).Passed
}

// conclude turns the evidence into a diagnosis.
func (q *inquiry) conclude() *report.Diagnosis {
	slices.SortStableFunc(q.evidence, compareEvidence)
	if len(q.evidence) > 0 && q.evidence[0].Proof == report.Required && q.evidence[0].Topic != report.Timing {
		q.evidence = slices.DeleteFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Timing })
	}
	if len(q.evidence) > 0 && q.evidence[0].Topic == report.Input && q.faultFree() {
		q.evidence = slices.DeleteFunc(q.evidence, q.isAside)
	}
	for i, v := range q.evidence {
		q.evidence[i].Stacks = addStacks(v.Stacks, v.Events)
		if v.Repeats > 0 {
			q.evidence[i].Clause += fmt.Sprintf(" (%d times)", v.Repeats+1)
		}
	}
	q.seen = q.facts()
	d := &report.Diagnosis{
		Evidence: q.evidence, Complete: !q.search.Expired(), Runs: q.search.Runs(), Stall: shrink.Stalled(q.search.Made()),
		Brief: q.search.Expired() && q.isBrief(), Failure: q.failure, Account: q.account(slices.DeleteFunc(slices.Clone(q.seen), q.repeatsEvidence)),
	}
	q.completeTimeline(&d.Account)
	if d.Kind = q.flakiness(); q.drawn() {
		d.Stall = 0
	}
	d.Leads = len(q.evidence) > 0 && topicOf(&q.evidence[0]).leads(q, &q.evidence[0])
	d.Headline, d.Remark = d.Best(), q.remark(d)
	if d.Leads {
		d.Headline = q.headline(d)
	}
	return d
}

// repeatsEvidence reports whether a fact is about a damaged file of which the evidence says more.
func (q *inquiry) repeatsEvidence(f report.Fact) bool {
	return f.Subject == report.FileState && (!f.Linked || q.covered(f.Events[0]))
}

// addStacks adds the stacks of the first of some events to a list.
func addStacks(list []report.Stack, events []*event.Event) []report.Stack {
	const most = 6
	for _, e := range events {
		known := slices.ContainsFunc(list, func(s report.Stack) bool { return slices.Equal(s.Frames, e.Stack) })
		if len(e.Stack) > 0 && !known && len(list) < most {
			list = append(list, report.Stack{Title: e.String(), Frames: e.Stack})
		}
	}
	return list
}

// compare adds to d how the run differs from milder ones.
func (q *inquiry) compare(d *report.Diagnosis) {
	d.CrashSuffices = q.crashSuffices()
	blamesKill := d.Leads && (d.Evidence[0].Topic == report.LostData || slices.ContainsFunc(d.Evidence[0].Events, isKill))
	if d.CrashSuffices && blamesKill {
		d.Headline += " A crash suffices: it needs no power loss."
	}
	if q.passing == nil {
		return
	}
	other := q.record(*q.passing)
	if other == nil {
		return
	}
	d.Difference = event.Compare(withoutFaults(q.run), withoutFaults(other))
	if diff := d.Difference; diff != nil {
		d.Departures = q.contrast(other, cmp.Or(diff.Here, diff.There).At)
	}
}

// withoutFaults returns what the program did in a run. That a run without a fault lacks that fault
// is no difference worth showing.
func withoutFaults(r *event.Run) *event.Run {
	program := *r
	program.Events = filter(r.Events, func(e *event.Event) bool {
		return e.Kind != event.Fault && e.Kind != event.Script && e.Kind != event.Stall
	})
	return &program
}
