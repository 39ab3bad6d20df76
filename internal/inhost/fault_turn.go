//go:build dstsim

package inhost

import (
	"slices"

	"github.com/dstkit/dst/internal/inhost/wire"
)

// A series is the dials or the datagrams of one stack.
type series struct {
	calls int
	names []string // so far
	last  int      // the index of the point for its last call, or 0
}

// listTurn adds a call of a series to the points, if it has a [wire.Turn] so far.
func (r *faultRun) listTurn(s *series, p wire.Point) {
	const mostNames = 8
	s.calls++
	p.Call, p.Visits, p.Nth, p.Turn = r.calls, 1, s.calls, wire.Last
	if len(s.names) < mostNames && !slices.Contains(s.names, p.Name.Subject) {
		p.Turn, s.names = wire.First, append(s.names, p.Name.Subject)
	} else if s.calls == 2 {
		p.Turn = wire.Second
	}
	switch {
	case p.Turn == wire.Last && s.last > 0:
		r.Points[s.last] = p
	case r.isFull():
	case p.Turn == wire.Last:
		s.last, r.Points = len(r.Points), append(r.Points, p)
	default:
		r.Points = append(r.Points, p)
	}
}
