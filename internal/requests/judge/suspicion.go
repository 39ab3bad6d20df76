package judge

import (
	"net/http"
	"slices"

	"github.com/dstkit/dst/internal/base/answer"
	"github.com/dstkit/dst/internal/requests/wire"
)

// A suspicion is a verdict that the rules have yet to see, with its evidence.
type suspicion struct {
	Verdict
	mask            Mask
	expected, found []Fact

	clean, got, retry *wire.Outcome   // a race has only got
	alone             [][]wire.Change // the changes of each request in a clean run
	sameRows          bool            // of a race: only a status differs from the serial orders
}

// suspect compares changes. The suspicion has the given kind, or "" if they are equal.
func (m Mask) suspect(kind Kind, want, got []wire.Change) *suspicion {
	s := &suspicion{mask: m, expected: m.Facts(want), found: m.Facts(got)}
	s.Difference = difference(s.expected, s.found)
	if s.Len() > 0 {
		s.Kind = kind
		s.LacksAll = s.found == nil
	}
	return s
}

// lacksLateWork allows other values in a new row, as in that of a job which is marked as failed.
func (s *suspicion) lacksLateWork() bool {
	onlyInserts := every(s.Extra, func(f Fact) bool { return f.Op == wire.Insert })
	isLate := s.got.HitLate() || s.hitAcceptedWork()
	return isLate && onlyInserts && len(s.Extra) <= len(s.Lacking)
}

// hitAcceptedWork reports whether the response has status 202, and the fault has hit a goroutine other
// than the handler's. That goroutine may happen to get its result before the client does.
func (s *suspicion) hitAcceptedWork() bool {
	outermost := func(step wire.Step) string {
		if step.Stack == nil {
			return ""
		}
		return step.Stack[len(step.Stack)-1].Function
	}
	steps := s.got.Steps
	elsewhere := slices.ContainsFunc(steps, func(step wire.Step) bool { return step.Hit && outermost(step) != outermost(steps[0]) })
	return elsewhere && s.got.Replies[0].First.Status == http.StatusAccepted
}

// admitsLess reports whether a response may say what was left out, as another count does. A value that
// was only read back from a row that should have changed says no such thing.
func (s *suspicion) admitsLess() bool {
	stale := map[string]bool{}
	for _, c := range s.clean.Changes {
		if c.Op != wire.Update {
			continue
		}
		for _, l := range answer.Minus(fieldLeaves(c.Old), fieldLeaves(c.New)) {
			stale[l.canonical()] = true
		}
	}
	others := s.mask.otherValues(s.clean.Replies[0], s.got.Replies[0])
	return s.Extra == nil && slices.ContainsFunc(others, func(l leaf) bool { return !stale[l.canonical()] })
}

func (s *suspicion) hasSameRows() bool { return s.sameRows }

func (s *suspicion) hasWritten() bool { return !s.clean.Safe && len(s.expected) > 0 }

func (s *suspicion) lacksFollowUps() bool { return s.Extra == nil && every(s.Lacking, s.isFollowUp) }

// isFollowUp reports whether a request can be complete without a fact. Without an outbox, any service
// can lose the message that follows a commit. But the retry after a mere error should make its call.
// A client whose request has failed without a session can log in.
func (s *suspicion) isFollowUp(f Fact) bool {
	switch {
	case s.retry == nil:
		return f.isMessage()
	case f.Op == wire.Call:
		return !s.got.Action.Rejects()
	}
	isLogin := f.Op == wire.Insert && s.mask.policy.sessions[f.Table]
	return f.Op == wire.Mail || isLogin
}

func (s *suspicion) lostItsLogin() bool {
	killed := s.got.Replies[0].First.Status == 0
	return killed && isDenial(s.retry.Replies[0].First.Status)
}

func (s *suspicion) wasDone() bool {
	if s.undone.essential() == 0 {
		return s.essential() > 0
	}
	onlyRepeatsRows := s.Kind == PartialWrite && s.Lacking == nil
	return onlyRepeatsRows && s.undone.Extra == nil && every(s.undone.Lacking, s.isFollowUp)
}

// marksAttempt assumes that a row which no clean run has is marked as pending or failed, and that a
// call which no clean run has undoes the attempt.
func (s *suspicion) marksAttempt() bool {
	expected := identities(s.expected)
	isMark := func(f Fact) bool { return (f.Op == wire.Insert || f.isMessage()) && !expected[f.identity] }
	undoes := func(f Fact) bool { return f.Op == wire.Call && isMark(f) }
	return s.Lacking == nil && (every(s.Extra, isMark) || slices.ContainsFunc(s.Extra, undoes))
}

func (s *suspicion) survivesDelete() bool {
	return !s.got.Down && slices.ContainsFunc(s.found, func(f Fact) bool { return f.Op == wire.Delete })
}

// hasOnlyOrphans reports whether all that is wrong is rows that should not exist, and that have the
// key of a deleted row. Since small keys are often equal by chance, a row does not count if it might
// be the parent of the deleted one, or if the request that deletes also inserts such rows.
func (s *suspicion) hasOnlyOrphans() bool {
	parents := map[string][]*wire.Change{} // by key
	for _, f := range s.found {
		if f.Op == wire.Delete && len(f.row.Key) == 1 {
			key := f.row.Key[0].Value
			parents[key] = append(parents[key], f.row)
		}
	}
	replacements := s.replacements()
	isOrphan := func(f Fact) bool {
		isParent := func(parent *wire.Change) bool {
			mayBeChild := f.Op == wire.Delete && slices.Contains(references(parent), f.row.Key[0].Value) && len(f.row.Key) == 1
			replaces := f.Op == wire.Insert && replacements[[2]string{parent.Table, f.Table}]
			return parent.Table != f.Table && !mayBeChild && !replaces
		}
		return slices.ContainsFunc(references(f.row), func(key string) bool { return slices.ContainsFunc(parents[key], isParent) })
	}
	return every(s.Lacking, func(f Fact) bool { return f.Op == wire.Delete && isOrphan(f) }) &&
		every(s.Extra, func(f Fact) bool { return f.Op == wire.Insert && isOrphan(f) })
}

// replacements returns the pairs of tables of which one request deletes from the first, and inserts
// into the second.
func (s *suspicion) replacements() map[[2]string]bool {
	pairs := map[[2]string]bool{}
	for _, changes := range s.alone {
		inserted := tablesWith(changes, wire.Insert)
		for _, deleted := range tablesWith(changes, wire.Delete) {
			for _, table := range inserted {
				pairs[[2]string{deleted, table}] = true
			}
		}
	}
	return pairs
}

// tablesWith returns the tables that have a kind of change.
func tablesWith(changes []wire.Change, op wire.Op) (tables []string) {
	for _, c := range changes {
		if c.Op == op && !slices.Contains(tables, c.Table) {
			tables = append(tables, c.Table)
		}
	}
	return tables
}

// references returns the values of a row that may be the keys of other rows.
func references(row *wire.Change) (values []string) {
	for _, f := range slices.Concat(row.Old, row.New) {
		isOwnKey := len(row.Key) == 1 && f == row.Key[0]
		if !isOwnKey || generatedKey.MatchString(f.Value) {
			values = append(values, f.Value)
		}
	}
	return values
}
