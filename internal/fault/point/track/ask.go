package track

import (
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// Ask reports the visit of a stand-in that asks about a fault, and returns the answer. Covered says that
// an earlier fault still applies.
func (t *Tracker) Ask(m *sched.Machine, question point.Visit, covered bool) bool {
	h := t.host(m)
	s := t.site(h, point.Ask, protocol.Label{Text: question.Subject}, "")
	v := Visit{Visit: question, Site: s, Index: s.index, At: t.world.Elapsed(), Boot: h.boot, Call: &point.Call{Op: point.Ask}}
	t.Calls++
	t.countVisit(s)
	if t.History != nil {
		t.History.Visits = append(t.History.Visits, v)
	}
	verdict := point.Verdict{Applies: covered}
	t.Visited(&v, &verdict)
	return verdict.Applies
}
