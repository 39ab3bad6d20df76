package diagnose

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// explainLingering adds the faults that are still in effect at the failure, with what is blocked on
// them. It needs no rerun.
func (q *inquiry) explainLingering() {
	const most = 2
	waits := filter(q.past, func(e *event.Event) bool {
		return e.Kind == event.Wait && e.Blocked.Socket != nil && !e.Blocked.Socket.Serves && len(e.Blocked.Stack) > 0
	})
	var list []report.Evidence
	for _, f := range slices.Backward(q.past) {
		v, ok := q.lingering(f, waits)
		if !ok {
			continue
		}
		if known := q.evidenceOf(f); known != nil && known.Proof == report.Required {
			if !v.Vague {
				known.Details, known.Events = append(v.Details, known.Details...), append(known.Events, v.Events[1:]...)
				known.Vague = false
			}
			continue
		} else if known != nil && v.Vague {
			continue
		}
		list = append(list, v)
	}
	slices.SortStableFunc(list, func(a, b report.Evidence) int { return unless(!a.Vague) - unless(!b.Vague) })
	for _, v := range list[:min(len(list), most)] {
		if old := q.evidenceOf(v.Events[0]); old != nil {
			v.Disturbance = old.Disturbance
		}
		q.evidence = slices.DeleteFunc(q.evidence, func(old report.Evidence) bool { return firstOf(old.Events) == v.Events[0] })
		q.add(v)
	}
}

// evidenceOf returns the evidence that is about a fault or an exit, or nil.
func (q *inquiry) evidenceOf(e *event.Event) *report.Evidence {
	if i := slices.IndexFunc(q.evidence, func(v report.Evidence) bool { return firstOf(v.Events) == e }); i >= 0 {
		return &q.evidence[i]
	}
	return nil
}

// lingering describes f if it is a fault that is in effect at the failure. The evidence is vague
// unless a host is waiting in vain because of it.
func (q *inquiry) lingering(f *event.Event, waits []*event.Event) (v report.Evidence, ok bool) {
	v = report.Evidence{Topic: report.Lingering, Proof: report.Observed, Events: []*event.Event{f}}
	var blockedBy func(*event.Event) bool
	switch {
	case f.Silence != nil:
		blockedBy = func(e *event.Event) bool { return e.Blocked.Socket.Fault == f }
		v.Clause = fmt.Sprintf("%s%s, and %s later it still is: healing does not restore a connection", f.Text, at(f), text.Span(q.failure.At-f.At))
	case f.Kind == event.Fault && f.Fault != "" && f.Class != sched.ClassConnection && f.Class != sched.ClassClock && (f.End == 0 || f.End > q.failure.At) && f.Class != sched.ClassKill:
		blockedBy = func(e *event.Event) bool {
			return e.Blocked.Since >= f.At && (slices.Contains(f.Hosts, e.Blocked.Socket.Peer) || slices.Contains(f.Hosts, e.Host))
		}
		v.Clause = f.Text + " (not yet over at the failure)"
	default:
		return v, false
	}
	if e := firstOf(filter(waits, blockedBy)); e != nil {
		verb := socketVerbs[e.Blocked.Socket.Op]
		v.Details = []string{fmt.Sprintf("%s has been blocked for %s %s %s%s", e.Host, text.Span(e.At-e.Blocked.Since), verb, cmp.Or(e.Blocked.Socket.Peer, "a socket"), in(e.Stack))}
		v.Events = append(v.Events, e)
	} else if s := q.stillLocking(f); s != nil {
		v.Details, v.Events = []string{fmt.Sprintf("%s has not noticed, and keeps the transaction with %v open, with its locks", s.To, s)}, append(v.Events, s.Event)
	} else if p := q.stillSent(f); p != nil {
		v.Details, v.Events = []string{p.Host + " still uses it: " + q.mishap(p)}, append(v.Events, message(p))
	}
	v.Vague = len(v.Details) == 0 || !q.waiting()
	return v, f.Class != sched.ClassConnection || len(v.Details) > 0
}

// stillLocking returns a statement of the transaction that a server keeps open on a broken connection.
func (q *inquiry) stillLocking(f *event.Event) *statement {
	if f.Silence == nil || !f.Silence.Server {
		return nil
	}
	arrived := filter(q.past, func(e *event.Event) bool {
		return e.Src == f.Silence.Src && e.Dst == f.Silence.Dst && e.Fate == event.Delivered || e.Src == f.Silence.Dst && e.Dst == f.Silence.Src
	})
	for _, t := range last(transactionsOf(arrived), 1) {
		if end := t.final(); len(t.statements) > 1 && end.isSQL() && !t.commits && !t.rollsBack {
			return append(t.writes(), end)[0]
		}
	}
	return nil
}

// stillSent returns the last packet with data that the client of a broken connection has sent on it.
func (s *scene) stillSent(f *event.Event) *event.Event {
	return lastOf(filter(s.past, func(e *event.Event) bool {
		return f.Silence != nil && f.Silence.Client && e.Size > 0 && message(e).Dropped() && slices.Contains(e.HitBy, f) && message(e).Request == nil
	}))
}
