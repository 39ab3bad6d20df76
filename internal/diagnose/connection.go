package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// brokenConnection describes a fault that broke one connection, with the first message that was
// lost to it, or else the last one that got through.
func (q *inquiry) brokenConnection(f *event.Event) report.Evidence {
	v := report.Evidence{Topic: report.Network, Clause: f.Text + at(f), Events: []*event.Event{f}}
	hit := filter(q.past, func(e *event.Event) bool { return slices.Contains(e.HitBy, f) })
	if len(hit) == 0 {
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
