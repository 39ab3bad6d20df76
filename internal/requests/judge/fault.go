package judge

import (
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

// NeedsRetry reports whether a request has failed after some of its effects. If the response to its
// last write was lost, no service can know that it has had all of them.
func (m Mask) NeedsRetry(clean, got *wire.Outcome) bool {
	m = m.forRequests(clean)
	whole := m
	whole.whole = true
	return m.needsRetry(clean, got) || whole.needsRetry(clean, got)
}

func (m Mask) needsRetry(clean, got *wire.Outcome) bool {
	if Health(got) != "" || m.claimsSuccess(clean.Replies[0], got.Replies[0]) {
		return false
	} else if !m.hasEffect(clean, got) { // it may have left a key in Redis
		return got.UsedCache && m.hasEffect(clean, clean)
	}
	return got.Action.Rejects() || !m.isDone(clean, got)
}

// SaysLater reports whether a request has got a status after which clients try again.
func SaysLater(o *wire.Outcome) bool {
	return slices.Contains([]int{http.StatusConflict, http.StatusLocked, http.StatusTooEarly, http.StatusTooManyRequests, http.StatusServiceUnavailable},
		o.Replies[0].First.Status)
}

func (m Mask) hasEffect(clean, got *wire.Outcome) bool {
	return m.Facts(within(clean.Changes, got)) != nil
}

func (m Mask) isDone(clean, got *wire.Outcome) bool {
	return m.Compare(clean.Changes, within(clean.Changes, got)).Len() == 0
}

// within returns the changes of got that are of a kind that clean runs have. Others record the
// failure, or come from a restart.
func within(clean []wire.Change, got *wire.Outcome) []wire.Change {
	tables := map[string]bool{}
	for _, c := range clean {
		tables[tableOf(c)] = true
	}
	return slices.DeleteFunc(slices.Clone(got.Changes), func(c wire.Change) bool { return !tables[tableOf(c)] })
}

// Fault judges a request that has had a fault. Retry is the outcome of the same request after it, if
// [Mask.NeedsRetry] holds, and otherwise nil.
func (m Mask) Fault(clean, got, retry *wire.Outcome) Verdict {
	return m.forRequests(clean).weigh(func(m Mask) Verdict { return m.fault(clean, got, retry) })
}

func (m Mask) fault(clean, got, retry *wire.Outcome) Verdict {
	status := got.Replies[0].First.Status
	retried := retry != nil && m.needsRetry(clean, got)
	switch {
	case Health(got) != "":
		return Verdict{Kind: Health(got)}
	case retry != nil && Health(retry) != "":
		return Verdict{Kind: Health(retry)}
	case retried && (m.hasEffect(clean, got) || m.skipsRetry(clean, got, retry)):
		return m.retried(clean, got, retry)
	case m.claimsSuccess(clean.Replies[0], got.Replies[0]):
		return m.succeeded(clean, got)
	case isDenial(status) || status == http.StatusNotFound:
		return Verdict{Kind: MaskedOutage}
	}
	return Verdict{}
}

// skipsRetry reports whether the service has treated the retry of a failed request as a duplicate. The
// refusal of a single-use token does not count.
func (m Mask) skipsRetry(clean, got, retry *wire.Outcome) bool {
	reply := retry.Replies[0]
	succeeds := reply.OK() && reply.First.Status == clean.Replies[0].First.Status
	return succeeds && !got.Replies[0].OK() && !m.hasEffect(clean, retry)
}

func isDenial(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// succeeded judges a request that reports success despite its fault.
func (m Mask) succeeded(clean, got *wire.Outcome) Verdict {
	s := m.suspect(FalseSuccess, clean.Changes, within(clean.Changes, got))
	s.clean = clean
	s.got = got
	onlyMoreMessages := s.Extra != nil && every(s.Extra, Fact.isMessage)
	s.Repeated = onlyMoreMessages || repeatsWrite(clean, got)
	if lost := m.lostData(clean, got); s.Kind == "" && lost.Lacking != nil {
		s.Verdict = Verdict{Kind: LostData, Difference: lost}
	}
	return s.excuse()
}

// repeatsWrite reports whether the service has sent a write more often than in the clean run.
func repeatsWrite(clean, got *wire.Outcome) bool {
	planned := map[wire.Point]bool{}
	for _, s := range clean.Steps {
		planned[s.Point] = true
	}
	return slices.ContainsFunc(got.Steps, func(s wire.Step) bool { return s.Writes && s.Nth > 0 && !planned[s.Point] })
}

// retried judges the state after a partial write and a retry.
func (m Mask) retried(clean, got, retry *wire.Outcome) Verdict {
	s := m.suspect(PartialWrite, clean.Changes, within(clean.Changes, retry))
	s.clean = clean
	s.got = got
	s.retry = retry
	s.alone = [][]wire.Change{clean.Changes}
	s.undone = m.Compare(clean.Changes, within(clean.Changes, got))
	s.Untouched = !m.hasEffect(clean, got)
	if s.Lacking == nil && slices.ContainsFunc(s.Extra, Fact.isMessage) {
		s.Kind = RepeatedMessage
	}
	return s.excuse()
}
