// Package recovery holds the rules by which the check Recovers compares the errors of operations.
//
// An operation may fail by design, as with a conflict. So an error shows damage only if it does not
// occur without faults, and recurs in every batch of load after them.
package recovery

import (
	"math"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// An Error is one way in which an operation fails.
type Error struct {
	Op    string
	shape string
	often bool // in place of a shape: it fails often, with whatever errors
}

// ErrorOf returns the Error for a message. Words with digits, such as ports and IDs, do not count.
func ErrorOf(op, message string) Error { return Error{Op: op, shape: event.Shape(message)} }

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

// A Call is the result of one call of an operation.
type Call struct {
	Error  // only its Op, unless the call has failed
	Failed bool
}

// A Batch holds the calls of some rounds of load.
type Batch []Call

// A Symptom is an error in a batch.
type Symptom struct {
	Error
	First           int // the position of its first call
	Failures, Calls int // of the operation: those with the error, and all
}

// tally returns each error of the batch, followed by the sum of each operation's errors.
func (b Batch) tally() (list []Symptom) {
	calls := map[string]int{}
	for _, c := range b {
		calls[c.Op]++
	}
	for _, sum := range []bool{false, true} {
		for first, c := range b {
			if !c.Failed {
				continue
			} else if sum {
				c.Error = Error{Op: c.Op, often: true}
			}
			i := slices.IndexFunc(list, func(s Symptom) bool { return s.Error == c.Error })
			if i < 0 {
				i, list = len(list), append(list, Symptom{Error: c.Error, First: first, Calls: calls[c.Op]})
			}
			list[i].Failures++
		}
	}
	return list
}

// Symptoms returns the errors of the batch. If most calls of an operation fail, that is a symptom of
// its own, since damage can also make a usual error more frequent.
func (b Batch) Symptoms() []Symptom {
	return slices.DeleteFunc(b.tally(), func(s Symptom) bool { return s.often && 2*s.Failures <= s.Calls })
}

// AddFrequent makes that symptom usual for the operations of which over a quarter of the calls fail.
// The gap to a half leaves room for chance.
func (b Batch) AddFrequent(usual Errors) {
	for _, s := range b.tally() {
		if s.often && 4*s.Failures > s.Calls {
			usual[s.Error] = true
		}
	}
}

// share returns the part of its operation's calls that have an error.
func (b Batch) share(e Error) float64 {
	sum := 0.0
	for _, s := range b.tally() {
		if (Errors{e: true}).Has(s.Error) {
			sum += float64(s.Failures) / float64(s.Calls)
		}
	}
	return sum
}

// Repaired reports whether a later batch is free of the symptom, which was too frequent for that to be chance.
func (s Symptom) Repaired(after Batch) bool {
	return 5*s.Failures >= s.Calls && after.share(s.Error) == 0
}

// Rare reports whether a batch of the usual length could well miss the symptom by chance.
func (s Symptom) Rare() bool {
	const fewFailures = 5
	return s.Failures < fewFailures || 10*s.Failures < s.Calls
}

// Surges reports whether the symptom's error has over twice its usual share, by more than chance explains.
// Only the latest batch counts, since the share of an error that failed writes have caused falls with time.
func (s Symptom) Surges(usual Batch) bool {
	const deviations = 4
	before, after := usual.share(s.Error), float64(s.Failures)/float64(s.Calls)
	mean := min((before+after)/2, 1)
	variance := mean * (1 - mean) * (1/usual.calls(s.Op) + 1/float64(s.Calls))
	return !s.Rare() && after > 2*before && after-before > deviations*math.Sqrt(variance)
}

func (b Batch) calls(op string) (n float64) {
	for _, c := range b {
		if c.Op == op {
			n++
		}
	}
	return n
}

// Fades reports whether the share of the symptom's error has fallen below a half of what it was.
func (s Symptom) Fades(before, after Batch) bool {
	return 2*after.share(s.Error) < before.share(s.Error)
}

// MinBatches is how many batches in a row must have an error before it counts as lasting.
const MinBatches = 4

// Lasting reports whether an error of the latest batch may be one that recurs for good, given the
// batches before it. The first batch does not decide, since a broken connection reports its cause
// once, and another error from then on.
func Lasting(e Error, usual Errors, earlier []Errors) bool {
	return !usual.Has(e) && (len(earlier) < 2 || earlier[len(earlier)-1].Has(e))
}
