package diagnose

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// diverted describes a fault that was aimed at one datagram, in terms of that datagram. It returns
// false for any other fault.
func (q *inquiry) diverted(f *event.Event) (report.Evidence, bool) {
	if !f.Diverts {
		return report.Evidence{}, false
	}
	hit := filter(q.past, func(e *event.Event) bool { return slices.Contains(e.HitBy, f) })
	if len(hit) == 0 {
		return report.Evidence{}, false
	}
	p := hit[0]
	if i := slices.IndexFunc(hit, q.hasValue); i > 0 && !hit[i].Copy { // a broadcast has a packet for each receiver
		p = hit[i]
	}
	v := q.packet(sched.ChooseFault, p)
	second := firstOf(filter(hit, func(e *event.Event) bool { return e.Copy && e.To == p.To }))
	if second == nil || !q.hasArrived(second) {
		return v, true
	}
	// A copy usually does harm because the receiver's state has changed since the original.
	since := filter(q.received(p.To, second.End), func(e *event.Event) bool { return e != second && e.End > p.End && e.Src == p.Src })
	if latest := lastOf(since); latest != nil {
		v.Clause = fmt.Sprintf("%s, and the copy arrived %s later, after %s%s", q.mishap(p), text.Span(second.End-p.End), name(latest), at(latest))
		v.Events = append(v.Events, latest)
	}
	v.Events = append(v.Events, second)
	return v, true
}
