package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// shutdown describes a SIGTERM from Chaos: what the process had just done, how it ended, and which
// requests it left unanswered.
func (q *inquiry) shutdown(f *event.Event) report.Evidence {
	host, i := f.Hosts[0], slices.Index(q.past, f)
	previous := q.landmark(lastOf(q.effects(sinceBoot(q.past[:i+1], host), host)))
	v := report.Evidence{Topic: report.Crash, Clause: f.Text + between(previous, nil), Events: []*event.Event{f}}
	if m := q.landmark(lastOf(q.received(host, f.At))); m != nil && (previous == nil || m.End > previous.At) {
		v.Clause, previous = f.Text+" after "+name(m)+" arrived from "+m.Host, m
	}
	if held := q.holdDuring(host, f.At); held != nil { // that line is its place
		v.Clause = f.Text
		previous = held
	}
	if i < 0 { // the run had already failed
		v.Vague = true
		return v
	}
	exit := firstOf(filter(q.past[i:], func(e *event.Event) bool { return e.Kind == event.Exit && e.Host == host }))
	v.Events = append(v.Events, exit, previous)
	switch {
	case exit == nil:
		v.Details = []string{"it was still shutting down at the failure"}
		return v
	case exit.At == f.At:
		v.Details = []string{"it had no handler and ended at once"}
	case exit.Overdue:
		v.Details = []string{"it " + exit.Text}
	default:
		v.Details = []string{"it ended " + text.Span(exit.At-f.At) + " later"}
	}
	events := life(q.run, exit)
	q.addUnanswered(&v, filter(events, func(e *event.Event) bool { return e.To == host || e.Host == host }), lastOf)
	q.addAftermath(&v, exit, lastOf(filter(q.effects(events, host), (*event.Event).Mutates)))
	return v
}
