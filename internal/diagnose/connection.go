package diagnose

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// brokenConnection describes a fault that broke one connection, with the first message that was
// lost to it, or else the last one that got through.
func (q *inquiry) brokenConnection(f *event.Event) report.Evidence {
	v := report.Evidence{Topic: report.Network, Clause: f.Text + at(f), Events: []*event.Event{f}}
	if f.Disruption != nil {
		q.addDisrupted(&v, f)
		return v
	}
	hit := filter(q.past, func(e *event.Event) bool { return slices.Contains(e.HitBy, f) })
	if len(hit) == 0 {
		// An SQL error replaces the statement that is sent at its moment.
		replaced := func(e *event.Event) bool { return e.Query != nil && e.At == f.At && slices.Contains(f.Hosts, e.Host) }
		if m := firstOf(filter(q.past, replaced)); m != nil {
			v.Clause = f.Text + at(m)
		}
		return v
	}
	src, dst := hit[0].Src, hit[0].Dst
	delivered := lastOf(filter(q.past, func(e *event.Event) bool {
		same := e.Src == src && e.Dst == dst || e.Src == dst && e.Dst == src
		return same && e.IsMessage() && e.Fate == event.Delivered && e.End <= f.At
	}))
	lost := firstOf(filter(hit, func(e *event.Event) bool {
		return e.Dropped() && message(e).Fate != event.Delivered && (e.Size > 0 || e.Flags == "SYN" || e.Flags == "SYN ACK")
	}))
	switch {
	case lost != nil:
		v.Details, v.Events = []string{q.mishap(lost)}, append(v.Events, message(lost))
		q.addExchange(&v, message(lost))
	case delivered != nil:
		v.Details = []string{"its last message was " + name(delivered) + " from " + delivered.Host + at(delivered)}
		q.addExchange(&v, delivered)
	}
	v.Events = append(v.Events, delivered)
	return v
}

// addDisrupted adds the message that a fault truncated or delayed, or the request in whose course a
// server ended the session.
func (q *inquiry) addDisrupted(v *report.Evidence, f *event.Event) {
	d := f.Disruption
	sent := filter(q.past, func(e *event.Event) bool { return e.Kind == event.Message && e.Src == d.Src && e.Dst == d.Dst })
	if d.Effect == event.SessionEnded {
		q.addLastRequest(v, sent)
		return
	}
	m := firstOf(filter(sent, func(e *event.Event) bool {
		return e.Fate != event.Delivered || d.Effect == event.StreamDelayed && (e.At >= f.At || e.End >= d.Until)
	}))
	if m == nil {
		return
	}
	var outcome string
	switch {
	case d.Effect == event.StreamTruncated && m.Partial:
		outcome = "was cut short"
	case q.hasArrived(m):
		outcome = "took " + text.Span(m.End-m.At) + " to arrive"
	case d.Effect == event.StreamDelayed:
		outcome = "did not arrive in time"
	default:
		outcome = "did not arrive"
	}
	v.Details = []string{fmt.Sprintf("%s from %s to %s%s %s", name(m), m.Host, m.To, at(m), outcome)}
	v.Events = append(v.Events, m)
	q.addExchange(v, m)
}

// addLastRequest adds the first of a session's requests that the server did not complete, or else
// the last one.
func (q *inquiry) addLastRequest(v *report.Evidence, requests []*event.Event) {
	responses := map[*event.Event]*event.Event{} // the last part of each
	for _, e := range q.past {
		if e.Request != nil {
			responses[e.Request] = e
		}
	}
	m := lastOf(requests)
	for _, e := range slices.Backward(requests) {
		if r := responses[e]; r != nil && r.Role != event.Rejection {
			break
		} else if e.IsRequest {
			m = e
		}
	}
	if m == nil {
		return
	}
	line := name(m) + " from " + m.Host + at(m)
	switch r := responses[m]; {
	case r == nil && m.IsRequest:
		line += " got no response"
	case r != nil && r.Role == event.Rejection:
		line += ` got "` + text.Shorten(r.Text, 80) + `"`
	default:
		line = "its last request was " + line
	}
	v.Details, v.Events = []string{line}, append(v.Events, m, responses[m])
	q.addExchange(v, m)
}
