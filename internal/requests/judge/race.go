package judge

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A Serial holds the clean runs of two requests from the same state, by the request that goes first.
type Serial [2]Order

// An Order is the outcome of one request, and then that of the other after it.
type Order struct{ First, Both *wire.Outcome }

// Swap returns the orders for the requests in exchanged roles.
func (s Serial) Swap() Serial { return Serial{s[1], s[0]} }

// changes returns those of some of the requests, in an order.
func (s Serial) changes(order []int) []wire.Change {
	switch len(order) {
	case 0:
		return nil
	case 1:
		return s[order[0]].First.Changes
	}
	return s[order[0]].Both.Changes
}

// Independent reports whether two requests have the sum of their effects in both orders.
func (m Mask) Independent(s Serial) bool {
	m = m.forRequests(s[0].First, s[1].First)
	sum := slices.Concat(m.Facts(s[0].First.Changes), m.Facts(s[1].First.Changes))
	return !slices.ContainsFunc(s[:], func(o Order) bool {
		return !o.Both.Replies[0].OK() || difference(sum, m.Facts(o.Both.Changes)).Len() > 0
	})
}

// Race judges two concurrent requests. Their changes must be those of a serial order. A request that
// has failed may also have had no effect.
func (m Mask) Race(s Serial, got *wire.Outcome) Verdict {
	return m.forRequests(s[0].First, s[1].First).weigh(func(m Mask) Verdict { return m.race(s, got) })
}

func (m Mask) race(s Serial, got *wire.Outcome) Verdict {
	crash := &suspicion{Verdict: Verdict{Kind: Health(got)}, mask: m, got: got, found: m.Facts(got.Changes)}
	health := crash.excuse()
	if health.Kind != "" && health.Rule == nil {
		return health
	}
	var failed [2]bool
	for i, reply := range got.Replies {
		// The second response may differ and still mean success.
		second := s[1-i].Both.Replies[0]
		failed[i] = !m.claimsSuccess(s[i].First.Replies[0], reply) && !m.claimsSuccess(second, reply)
	}
	var allowed [][]wire.Change
	for _, order := range answer.Orders([]answer.Span{{Failed: failed[0]}, {Failed: failed[1]}}) {
		allowed = append(allowed, s.changes(order))
	}
	changes := got.Changes
	if failed[0] || failed[1] {
		changes = within(slices.Concat(allowed...), got)
	}
	var candidates []*suspicion
	for _, want := range allowed {
		candidates = append(candidates, m.suspect(Race, want, changes))
	}
	nearest := slices.MinFunc(candidates, func(a, b *suspicion) int {
		return cmp.Or(a.essential()-b.essential(), a.Len()-b.Len())
	})
	nearest.alone = [][]wire.Change{s[0].First.Changes, s[1].First.Changes}
	switch {
	case nearest.Kind != "":
		return nearest.excuse()
	case health.Kind != "":
		return health
	}
	for i, reply := range got.Replies {
		if isServerError(reply) && !isServerError(s[1-i].Both.Replies[0]) {
			return Verdict{Kind: LoserFails}
		}
	}
	switch {
	case failed[0] || failed[1]:
		return Verdict{}
	case !s[0].Both.Replies[0].OK() && !s[1].Both.Replies[0].OK():
		return m.bothSucceeded(s, got)
	case s[0] == s[1]:
		return m.sameResponse(s[0], got)
	}
	return Verdict{}
}

// bothSucceeded judges two successful requests of which the second fails in both serial orders.
func (m Mask) bothSucceeded(s Serial, got *wire.Outcome) Verdict {
	if lost := m.lostWrites(s, got); lost != nil {
		return Verdict{Kind: Race, Difference: Difference{Lacking: lost}}
	}
	if spent := spentTwice(s, got); spent != nil {
		return Verdict{Kind: Race, Difference: Difference{Extra: replyFacts(spent)}}
	}
	status := func(r wire.Reply) []Fact { return replyFacts([]leaf{{"status", strconv.Itoa(r.Last.Status)}}) }
	both := &suspicion{mask: m, found: m.Facts(got.Changes), sameRows: true}
	both.Kind = Race
	both.Lacking = status(s[1].Both.Replies[0])
	both.Extra = status(got.Replies[0])
	return both.excuse()
}

// spentTwice returns the values of a deleted row that both responses hand out, as when a voucher is
// redeemed twice. An HTTP DELETE may just return what it has deleted.
func spentTwice(s Serial, got *wire.Outcome) (spent []leaf) {
	if s[0].First.Idempotent || s[1].First.Idempotent {
		return nil
	}
	stored := map[string]bool{}
	for _, c := range got.Changes {
		if c.Op != wire.Delete {
			continue
		}
		for _, l := range answer.Minus(fieldLeaves(c.Old), fieldLeaves(c.Key)) {
			stored[l.canonical()] = !l.isZero()
		}
	}
	isStored := func(value string) bool { return stored[leaf{value: value}.canonical()] }
	first := replyLeaves(got.Replies[0])
	for _, l := range answer.Minus(first, answer.Minus(first, replyLeaves(got.Replies[1]))) {
		if isStored(l.value) || slices.ContainsFunc(strings.Fields(l.value), isStored) {
			spent = append(spent, l)
		}
	}
	return spent
}

// sameResponse judges the responses of a request that has raced with itself. It should get each of the
// values that it gets in turn, as of a counter.
func (m Mask) sameResponse(order Order, got *wire.Outcome) Verdict {
	inTurn := []wire.Reply{order.First.Replies[0], order.Both.Replies[0]}
	counts := m.hasOtherValues(inTurn[0], inTurn[1]) && m.claimsSuccess(inTurn[0], inTurn[1])
	overwrites := m.Compare(order.First.Changes, order.Both.Changes).Lacking != nil
	if counts && overwrites && !m.hasOtherValues(got.Replies[0], got.Replies[1]) {
		return Verdict{Kind: SameResponse, Difference: m.replyDifference(inTurn, got.Replies)}
	}
	return Verdict{}
}

// lostWrites returns what either request writes alone, but what a race has not left. Writes to a row
// that the race has deleted do not count.
func (m Mask) lostWrites(s Serial, got *wire.Outcome) (lost []Fact) {
	found := m.Facts(got.Changes)
	deleted := map[[2]string]bool{}
	for _, f := range found {
		deleted[[2]string{f.Table, f.Key}] = f.Op == wire.Delete
	}
	for _, order := range s {
		known := identities(lost)
		for _, f := range difference(m.Facts(order.First.Changes), found).Lacking {
			if !deleted[[2]string{f.Table, f.Key}] && !known[f.identity] {
				lost = append(lost, f)
			}
		}
	}
	return lost
}

func isServerError(r wire.Reply) bool {
	return r.First.Status == 0 || r.First.Status >= http.StatusInternalServerError
}
