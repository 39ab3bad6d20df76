// Package cause decides whether two failures are the same.
//
// A failure has an [event.Identity], which its [Symptom] completes with its line and its words. A [Template]
// learns which words vary. A diagnosis adds the [Requirements] of the minimized run, and so may split the
// failures with one symptom, or join those with several.
package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/fault/point"
)

// A Cause is what a diagnosis has found out about a failure.
type Cause struct {
	Symptom
	Requires *Requirements
	Follows  []Symptom // the failures that its minimized run has first
}

// IsOneBug reports whether two diagnosed failures belong in one row. SameSymptom says that they did before.
func IsOneBug(a, b Cause, sameSymptom bool) bool {
	switch {
	case a.Requires.SharesLock(b.Requires), sameSymptom && a.IsLocated():
		return true
	case sameSymptom:
		return !a.Requires.Excludes(b.Requires) && !a.isElsewhere(b)
	}
	return a.Requires.endsLike(b.Requires) || a.follows(b) || b.follows(a)
}

// follows reports whether c is a consequence of another cause. Without a required fault, two failures
// of one minimized run may have no more in common than a setting of the test.
func (c Cause) follows(first Cause) bool {
	faults := c.Requires.Faults
	sameFaults := len(faults) > 0 && slices.Equal(faults, first.Requires.Faults)
	return sameFaults && slices.ContainsFunc(c.Follows, first.Same)
}

// isElsewhere reports whether two causes damage files at different lines, and differ in more than that.
func (c Cause) isElsewhere(d Cause) bool {
	own, other := c.Requires, d.Requires
	otherLine := own.Line != "" && other.Line != "" && own.Line != other.Line
	otherDamage := own.Faults.Families()&fileFaults != other.Faults.Families()&fileFaults // which do not merely prepare a crash
	return otherLine && (otherDamage || c.PlainWords() != d.PlainWords())
}

// PlainWords returns the symptom's text without the fields that may be values.
func (s Symptom) PlainWords() string {
	return strings.Join(plainWords(s.words()), " ")
}

// Fingerprint returns a text for the tools that can only test causes for equality. It has no line, and the
// same faults for those that can stand in for each other. Requires may be nil.
func (c Cause) Fingerprint() string {
	parts := []string{string(c.Kind), cmp.Or(c.Function, c.Place.File), c.Subject}
	if !c.isIdentified() {
		parts = append(parts, c.PlainWords())
	}
	r := c.Requires
	needsFaults := r != nil && len(r.Faults) > 0 && !r.Unproven
	if needsFaults && !c.IsLocated() {
		parts = append(parts, fmt.Sprintf("faults %#x", r.Faults.Families().Broad()))
		parts = append(parts, strings.Join(r.pointsOf(fileFaults|point.CustomFaults), "; "))
	}
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
}
