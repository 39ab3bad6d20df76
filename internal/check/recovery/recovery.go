// Package recovery holds the rules by which the check Recovers compares the errors of operations.
//
// An operation may fail by design, as with a conflict. So an error shows damage only if it does not
// occur without faults, and recurs in every batch of load after them.
package recovery

import (
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// An Error is one way in which an operation fails.
type Error struct {
	Op    string
	shape string
}

// ErrorOf returns the Error for a message. Words with digits, such as ports and IDs, do not count.
func ErrorOf(op, message string) Error { return Error{op, event.Shape(message)} }

// Errors is a set of errors.
type Errors map[Error]bool

// Has reports whether the set has e, or the same error about another name.
func (set Errors) Has(e Error) bool {
	if set[e] {
		return true
	}
	for other := range set {
		if other.Op == e.Op && differByName(strings.Fields(e.shape), strings.Fields(other.shape)) {
			return true
		}
	}
	return false
}

// differByName reports whether two messages differ in one word and share at least two, as in "alice
// has no funds" and "bob has no funds".
func differByName(a, b []string) bool {
	if len(a) != len(b) || len(a) < 3 {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return slices.Equal(a[i+1:], b[i+1:])
		}
	}
	return false
}

// MinBatches is how many batches in a row must have an error before it counts as lasting.
const MinBatches = 4

// Lasting reports whether an error of the latest batch may be one that recurs for good, given the
// batches before it. The first batch does not decide, since a broken connection reports its cause
// once, and another error from then on.
func Lasting(e Error, usual Errors, earlier []Errors) bool {
	return !usual.Has(e) && (len(earlier) < 2 || earlier[len(earlier)-1].Has(e))
}
