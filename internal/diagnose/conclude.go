package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/journal"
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
	for i, v := range q.evidence {
		addStacks(&q.evidence[i])
		if v.Repeats > 0 {
			q.evidence[i].Clause += fmt.Sprintf(" (%d times)", v.Repeats+1)
		}
	}
	d := &report.Diagnosis{
		Evidence: q.evidence, Complete: !q.search.Expired(), Runs: q.search.AllRuns(), Stall: shrink.Stalled(q.search.Made()),
		Failure: q.failure, Run: q.run, Timeline: q.timeline(), Values: q.values,
	}
	if d.Kind = q.flakiness(); q.drawn() {
		d.Stall = 0
	}
	d.Leads = len(q.evidence) > 0 && topicOf(&q.evidence[0]).leads(q, &q.evidence[0])
	d.Headline = q.headline(d)
	return d
}

// addStacks adds the stacks of the first events that show some evidence.
func addStacks(v *report.Evidence) {
	const most = 6
	for _, e := range v.Events {
		known := slices.ContainsFunc(v.Stacks, func(s report.Stack) bool { return slices.Equal(s.Frames, e.Stack) })
		if len(e.Stack) > 0 && !known && len(v.Stacks) < most {
			v.Stacks = append(v.Stacks, report.Stack{Title: e.String(), Frames: e.Stack})
		}
	}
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

// timeline lists the events that matter: the failure, the events of the evidence in turn, and the
// latest events that contain a value from the failure message.
func (q *inquiry) timeline() []*event.Event {
	list := slices.Clone(last(q.past, 1))
	add := func(e *event.Event) {
		if !slices.Contains(list, e) {
			list = append(list, e)
		}
	}
	for _, n := range []int{3, maxRelated} {
		for _, v := range q.evidence {
			for _, e := range v.Events[:min(n, len(v.Events))] {
				add(e)
			}
		}
	}
	past, progress := q.progress()
	for _, e := range slices.Backward(progress) {
		add(e)
	}
	for _, e := range slices.Backward(last(filter(past, func(e *event.Event) bool { return q.hasValue(e) && !q.isOwnFile(e) }), maxRelated)) {
		add(e)
	}
	if len(list) == 1 {
		for _, e := range slices.Backward(last(filter(q.past, func(e *event.Event) bool { return e.Kind == event.Log || e.Dropped() }), 3)) {
			add(e)
		}
	}
	return list
}

// progress returns the events before the failure. If a wait has failed, it leaves out the polls and
// retries that follow the last news in the hosts' logs, and also returns those lines.
func (q *inquiry) progress() (past, news []*event.Event) {
	const most = 3
	if q.failure.Kind != event.TimedOut || q.failure.Waited == 0 {
		return q.past, nil
	}
	logs := filter(q.past, func(e *event.Event) bool { return e.Kind == event.Log && e.Host != "" })
	form := func(e *event.Event) behavior {
		b, _ := behaviorOf(e, q.run.Hosts)
		return b
	}
	late := func(e *event.Event) bool { return e.At >= q.failure.At-q.failure.Waited/2 }
	news = journal.News(logs, form, late)
	until := q.failure.At - q.failure.Waited + prompt // the first poll has the values
	if e := lastOf(news); e != nil {
		until = max(until, e.At)
	}
	return filter(q.past, func(e *event.Event) bool { return e.At <= until }), last(news, most)
}

// maxRelated bounds the events in the timeline for one fact, and for the failure's values.
const maxRelated = 12

// findValues returns the words of the failure message that look like data of the program, such as
// "key-17", and occur in some events but not in many. They select events to show, and prove nothing.
func (q *inquiry) findValues() (values []string) {
	const most = 6
	words := event.Words(strings.TrimPrefix(q.failure.Message, q.failure.Place.String()))
	words = words[:min(len(words), 200)]
	for i, word := range words {
		// Where a message compares two states, the words that it repeats are those that agree.
		repeated := len(words) > 40 && slices.Contains(words[i+1:], word) || slices.Contains(words[:i], word)
		distinctive := strings.ContainsFunc(word, unicode.IsDigit) && (len(word) > 2 || strings.ContainsFunc(word, unicode.IsLetter))
		if len(values) == most || repeated || !distinctive || slices.Contains(q.run.Hosts, word) {
			continue
		}
		if n := len(filter(q.past, func(e *event.Event) bool { return mentions(e, word) })); 0 < n && n <= 3*maxRelated {
			values = append(values, word)
		}
	}
	return values
}

func (q *inquiry) hasValue(e *event.Event) bool {
	return slices.ContainsFunc(q.values, func(word string) bool { return mentions(e, word) })
}

// mentions reports whether a word is in the data that a program sent, wrote or logged in e.
func mentions(e *event.Event, word string) bool {
	in := func(s string) bool { return strings.Contains(s, word) && slices.Contains(event.Words(s), word) }
	return (e.IsMessage() || e.Kind == event.Write || e.Kind == event.Log) && (in(e.Text) || in(e.Body))
}
