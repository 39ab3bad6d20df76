package judge

import (
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

// A Serial holds the clean runs of two requests from the same state, by the request that goes first.
type Serial [2]Order

// An Order is the outcome of one request, and then that of the other after it.
type Order struct{ First, Both *wire.Outcome }

// Swap returns the orders for the requests in exchanged roles.
func (s Serial) Swap() Serial { return Serial{s[1], s[0]} }

// Independent reports whether two requests have the sum of their effects in both orders.
func (m Mask) Independent(s Serial) bool {
	sum := slices.Concat(m.Facts(s[0].First.Changes), m.Facts(s[1].First.Changes))
	return !slices.ContainsFunc(s[:], func(o Order) bool {
		return !o.Both.Replies[0].OK() || difference(sum, m.Facts(o.Both.Changes)).Len() > 0
	})
}

// Race judges two concurrent requests. Their changes must be those of a serial order. A request that
// has failed may also have had no effect.
func (m Mask) Race(s Serial, got *wire.Outcome) Verdict {
	// A request that panics because its object has just been deleted would have failed anyway.
	deletes := slices.ContainsFunc(got.Changes, func(c wire.Change) bool { return c.Op == wire.Delete })
	if kind := Health(got); kind != "" && (kind != Panic || got.Down || !deletes) {
		return Verdict{Kind: kind}
	}
	allowed := [][]wire.Change{s[0].Both.Changes, s[1].Both.Changes}
	var failed [2]bool
	for i, reply := range got.Replies {
		// As the second of two, a request may succeed in other words.
		second := s[1-i].Both.Replies[0]
		if failed[i] = !m.claimsSuccess(s[i].First.Replies[0], reply) && !m.claimsSuccess(second, reply); failed[i] {
			allowed = append(allowed, s[1-i].First.Changes)
		}
	}
	if failed[0] && failed[1] {
		allowed = append(allowed, nil)
	}
	changes := got.Changes
	if failed[0] || failed[1] {
		changes = within(slices.Concat(allowed...), got)
	}
	nearest := slices.MinFunc(allowed, func(a, b []wire.Change) int {
		return m.Compare(a, changes).Len() - m.Compare(b, changes).Len()
	})
	v := m.rank(Race, nearest, changes)
	if v.Kind != "" {
		return v
	} else if got.Crash != nil {
		return Verdict{Kind: LoserPanics}
	}
	for i, reply := range got.Replies {
		if isServerError(reply) && !isServerError(s[1-i].Both.Replies[0]) {
			return Verdict{Kind: LoserFails}
		}
	}
	if !failed[0] && !failed[1] && !s[0].Both.Replies[0].OK() && !s[1].Both.Replies[0].OK() {
		if lost := m.lostWrites(s, got); lost != nil {
			return Verdict{Kind: Race, Difference: Difference{Lacking: lost}}
		} else if !deletes {
			return Verdict{Kind: BothSucceed}
		}
	}
	// A request that races with itself should get each of the values that it gets in turn, as of a counter.
	inTurn := []wire.Reply{s[0].First.Replies[0], s[0].Both.Replies[0]}
	if s[0] == s[1] && !failed[0] && !failed[1] && m.hasOtherValues(inTurn[0], inTurn[1]) && m.claimsSuccess(inTurn[0], inTurn[1]) &&
		m.Compare(s[0].First.Changes, s[0].Both.Changes).Lacking != nil && !m.hasOtherValues(got.Replies[0], got.Replies[1]) {
		return Verdict{Kind: SameResponse, Difference: m.replyDifference(inTurn, got.Replies)}
	}
	return Verdict{}
}

// lostWrites returns what either request writes alone, but what a race has not left. Writes to a row
// that the race has deleted do not count.
func (m Mask) lostWrites(s Serial, got *wire.Outcome) (lost []Fact) {
	found := m.Facts(got.Changes)
	for _, order := range s {
		want := m.Facts(order.First.Changes)
		for _, f := range difference(want, found).Lacking {
			deleted := slices.ContainsFunc(found, func(g Fact) bool { return g.Op == wire.Delete && g.Table == f.Table && g.Key == f.Key })
			if !deleted && !isIncidental(f, want) && !f.among(lost) {
				lost = append(lost, f)
			}
		}
	}
	return lost
}

func isServerError(r wire.Reply) bool {
	return r.First.Status == 0 || r.First.Status >= http.StatusInternalServerError
}
