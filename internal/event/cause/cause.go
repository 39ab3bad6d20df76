// Package cause decides whether two failures are the same.
//
// A failure shows a [Symptom]: the check that noticed it, and the wording of its message. A diagnosis
// adds the [Requirements] of its minimized run. A [Cause] holds what is known of both, and [Compare]
// compares two causes at a [Level].
package cause

import (
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
)

// A Cause identifies a failure without its seed, hosts or times. A field may be zero if it is not
// known, or if the level of a comparison does not use it.
type Cause struct {
	Symptom
	Message string        // of one of its failures
	Loop    []event.Frame // see [event.Failure.Loop]
	Seen    Seen          // in the seeds that are grouped with it

	Requires *Requirements // or nil without a diagnosis
	Faults   point.Family  // that its seeds have had
	Follows  []Symptom     // the failures that its minimized run has first
}

// A Match is the result of a comparison. The caller decides what to do in doubt.
type Match uint8

// The results.
const (
	Different Match = iota
	Unknown
	Same
)

func sameIf(condition bool) Match {
	if condition {
		return Same
	}
	return Different
}

// A Level says what must agree for two causes to be the same.
type Level uint8

// The levels, from the loosest.
const (
	// Text compares only the [Gist] of the messages, which is all that a saved failure records.
	Text Level = iota

	// Rerun is for two runs of one seed, as in minimization. It also compares their checks.
	Rerun

	// Sweep is for the seeds of one program. It compares symptoms and requirements.
	Sweep

	// Night compares a cause with an earlier one, whose lines may have moved since. Only the words that
	// have varied among the earlier seeds may differ.
	Night
)

// Compare compares two causes. At the level Night, b is the earlier one.
func Compare(a, b Cause, level Level) Match {
	switch level {
	case Text:
		return sameIf(a.Message == b.Message || Gist(a.Message) == Gist(b.Message))
	case Rerun:
		return compareReruns(a, b)
	case Sweep:
		return compareSeeds(a, b)
	default:
		return compareNights(a, b)
	}
}

func compareReruns(a, b Cause) Match {
	switch {
	case a.SharesLoop(b):
		return Same
	case a.Key != b.Key:
		return Different
	}
	return Compare(a, b, Text)
}

// SharesLoop reports whether two runs are stuck in one loop. It is chance which of its lines they report.
func (c Cause) SharesLoop(d Cause) bool {
	bothSpin := c.IsSpin() && d.IsSpin()
	return bothSpin || slices.Contains(c.Loop, d.Place) && slices.Contains(d.Loop, c.Place)
}

func compareSeeds(a, b Cause) Match {
	symptoms := compareSymptoms(a, b)
	switch {
	case a.Requires == nil || b.Requires == nil:
		return symptoms
	case a.Requires.SharesLock(b.Requires):
		return Same
	case symptoms == Different:
		return sameIf(a.Requires.endsLike(b.Requires) || a.follows(b) || b.follows(a))
	case a.isElsewhere(b):
		return Different
	}
	return a.Requires.compare(b.Requires, a.Kind)
}

// compareSymptoms relies on the groups of a sweep where it can, since those have learned from all seeds.
func compareSymptoms(a, b Cause) Match {
	switch {
	case len(a.Seen.Symptoms) > 0 && len(b.Seen.Symptoms) > 0:
		return sameIf(a.Seen.Symptoms[0] == b.Seen.Symptoms[0])
	case a.Symptom == b.Symptom:
		return Same
	case a.Like(b.Symptom):
		return Unknown
	}
	return Different
}

// follows reports whether c is a consequence of another cause. Without a required fault, two failures
// of one minimized run may have no more in common than a setting of the test.
func (c Cause) follows(first Cause) bool {
	faults := c.Requires.Faults
	sameFaults := len(faults) > 0 && slices.Equal(faults, first.Requires.Faults)
	return sameFaults && slices.ContainsFunc(c.Follows, func(s Symptom) bool { return slices.Contains(first.Seen.Symptoms, s) })
}

// isElsewhere reports whether two causes damage files at different lines, and differ in more than that.
func (c Cause) isElsewhere(d Cause) bool {
	own, other := c.Requires, d.Requires
	otherLine := own.Line != "" && other.Line != "" && own.Line != other.Line
	otherDamage := own.Faults.Families()&fileFaults != other.Faults.Families()&fileFaults // which do not merely prepare a crash
	return otherLine && (otherDamage || c.Words() != d.Words())
}

func compareNights(now, old Cause) Match {
	if now.Unmoved() != old.Unmoved() || !now.mayRequire(old.Requires) {
		return Different
	}
	seen := old.Seen.at(old.Symptom)
	otherFile := now.Requires != nil && old.Requires != nil && now.Requires.damagesOtherFile(old.Requires)
	switch {
	case seen.explains(now.Wording) && !otherFile:
		return Same
	case now.StartsLike(old.Symptom):
		return Unknown
	}
	return Different
}

// mayRequire reports whether c can have some requirements, which are nil if they are not known.
func (c Cause) mayRequire(r *Requirements) bool {
	switch {
	case r == nil:
		return true
	case c.Requires != nil:
		return c.Requires.compare(r, c.Kind) != Different
	}
	return r.Unproven || r.FitsFaults(c.Faults, c.Kind)
}
