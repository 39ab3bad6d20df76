package judge

import (
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/requests/wire"
)

// NeedsRetry reports whether a request has failed after some of its effects. If the response to its
// last write was lost, no service can know that it has had all of them.
func (m Mask) NeedsRetry(clean, got *wire.Outcome) bool {
	if Health(got) != "" || m.claimsSuccess(clean.Replies[0], got.Replies[0]) {
		return false
	} else if !m.hasEffect(clean, got) { // it may have left a key in Redis
		return got.UsedCache && m.hasEffect(clean, clean)
	}
	return got.Action == wire.Error || !m.isDone(clean, got)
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
	return slices.DeleteFunc(slices.Clone(got.Changes), func(c wire.Change) bool {
		return !slices.ContainsFunc(clean, func(d wire.Change) bool { return tableOf(c) == tableOf(d) })
	})
}

// Fault judges a request that has had a fault. Retry is the outcome of the same request after it, if
// [Mask.NeedsRetry] holds, and otherwise nil.
func (m Mask) Fault(clean, got, retry *wire.Outcome) Verdict {
	status := got.Replies[0].First.Status
	switch {
	case Health(got) != "":
		return Verdict{Kind: Health(got)}
	case retry != nil && m.hasEffect(clean, got):
		return m.retried(clean, got, retry)
	case retry != nil && !m.hasEffect(clean, retry) && retry.Replies[0].First.Status == clean.Replies[0].First.Status && retry.Replies[0].OK() && !got.Replies[0].OK():
		return m.retried(clean, got, retry) // it passes for a duplicate; a token for one use would be refused
	case m.claimsSuccess(clean.Replies[0], got.Replies[0]):
		return m.succeeded(clean, got)
	case isDenial(status) || status == http.StatusNotFound:
		return Verdict{Kind: MaskedOutage}
	}
	return Verdict{}
}

func isDenial(status int) bool {
	return status == http.StatusUnauthorized || status == http.StatusForbidden
}

// succeeded judges a request that reports success despite its fault.
func (m Mask) succeeded(clean, got *wire.Outcome) Verdict {
	v := m.rank(FalseSuccess, clean.Changes, within(clean.Changes, got))
	if v.Kind == Orphans { // unlike after a race or a failure, the service has ignored an error
		v.Kind = FalseSuccess
	}
	late := got.Replies[0].First.Status == http.StatusAccepted || slices.ContainsFunc(got.Steps, func(s wire.Step) bool { return s.Hit && s.Late })
	onlyLacks := v.Extra == nil && (late || every(v.Lacking, Fact.isMessage) || m.admitsLess(clean, got))
	if v.Kind == FalseSuccess && (onlyLacks || clean.Safe) {
		v.Kind = BestEffort
	}
	v.Repeated = slices.ContainsFunc(got.Steps, func(s wire.Step) bool {
		return s.Writes && !slices.ContainsFunc(clean.Steps, func(c wire.Step) bool { return c.Point == s.Point }) && s.Nth > 0
	}) || v.Extra != nil && every(v.Extra, Fact.isMessage)
	if lost := m.lostData(clean, got); v.Kind == "" && lost.Lacking != nil {
		if v = (Verdict{Kind: LostData, Difference: lost}); !clean.Safe && !every(m.Facts(clean.Changes), func(f Fact) bool { return isIncidental(f, nil) }) {
			v.Kind = BestEffort // the request has done its real work
		}
	}
	return v
}

// retried judges the state after a partial write and a retry.
func (m Mask) retried(clean, got, retry *wire.Outcome) Verdict {
	if Health(retry) != "" {
		return Verdict{Kind: Health(retry)}
	}
	v, want := m.rank(PartialWrite, clean.Changes, within(clean.Changes, retry)), m.Facts(clean.Changes)
	v.Untouched = !m.hasEffect(clean, got)
	undone := m.Compare(clean.Changes, within(clean.Changes, got))

	// Without an outbox, any service can lose the message that follows a commit. A mere error should not
	// cost a call, though. A client that has got no session can log in.
	dispensable := func(f Fact) bool {
		return f.Op == wire.Mail || f.Op == wire.Call && got.Action != wire.Error || isIncidental(f, want) ||
			f.Op == wire.Insert && len(want) > 1 && (sessionTable.MatchString(f.Table) || tokenTable.MatchString(f.Table))
	}
	// A row that no clean run has is usually marked as pending or failed, and another message undoes the first.
	unfinished := func(f Fact) bool {
		return (f.Op == wire.Insert || f.isMessage()) && !f.among(want) || isIncidental(f, want)
	}
	killed := got.Replies[0].First.Status == 0
	switch {
	case undone.Len() == 0 && (v.Kind != PartialWrite || clean.Safe):
		return Verdict{}
	case undone.Len() == 0:
		v.Kind = DoneTwice
	case v.Kind != PartialWrite:
	case killed && isDenial(retry.Replies[0].First.Status), clean.Safe: // the session was in memory, or a read has side effects
		v.Kind = Leftover
	case v.Extra == nil && every(v.Lacking, dispensable):
		v.Kind = BestEffort
	case v.Lacking != nil:
	case every(v.Extra, unfinished), slices.ContainsFunc(v.Extra, func(f Fact) bool { return f.Op == wire.Call && unfinished(f) }):
		v.Kind = Leftover
	case slices.ContainsFunc(v.Extra, Fact.isMessage):
		v.Kind = RepeatedMessage
	case undone.Extra == nil && every(undone.Lacking, dispensable):
		v.Kind = DoneTwice
	}
	return v
}
