// Package recovery holds the rules by which the check Recovers compares the errors of operations.
//
// An operation may fail by design, as with a conflict. So an error shows damage only if it is far rarer
// without faults, and recurs in every batch of load after them.
package recovery

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
)

// An Error is one way in which an operation fails.
type Error struct {
	Op    string
	text  string
	often bool // in place of a text: it fails often, with whatever errors
}

const longestError = 1000 // bytes that count

// ErrorOf returns the Error for a message.
func ErrorOf(op, message string) Error {
	return Error{Op: op, text: text.Shorten(text.FirstLine(message), longestError)}
}

// Errors counts how often some errors have occurred.
type Errors map[Error]int

// Classes tells which errors are the same, apart from the words that vary among those of their operation.
type Classes struct {
	templates map[string]*cause.Template // by operation
	known     map[Error]Error
}

// ClassesOf learns from some errors which words vary.
func ClassesOf(sets ...Errors) *Classes {
	c := &Classes{templates: map[string]*cause.Template{}, known: map[Error]Error{}}
	for _, set := range sets {
		c.Learn(set)
	}
	return c
}

// Learn adds further errors.
func (c *Classes) Learn(set Errors) {
	clear(c.known)
	for _, e := range slices.SortedFunc(maps.Keys(set), func(a, b Error) int { return cmp.Compare(a.text, b.text) }) {
		if c.templates[e.Op] == nil {
			c.templates[e.Op] = new(cause.Template)
		}
		if !e.often {
			c.templates[e.Op].Add(e.text, set[e])
		}
	}
}

// of returns a value that is equal for the errors of one class.
func (c *Classes) of(e Error) Error {
	class, ok := c.known[e]
	if !ok {
		class = e
		if t := c.templates[e.Op]; t != nil {
			class.text = t.Class(e.text)
		}
		c.known[e] = class
	}
	return class
}

// Has reports whether a set has an error of the class of e.
func (c *Classes) Has(set Errors, e Error) bool { return set[e] > 0 || c.count(set, e) > 0 }

// count returns how often the errors of a set that have the class of e have occurred.
func (c *Classes) count(set Errors, e Error) (n int) {
	for other, times := range set {
		if other.Op == e.Op && c.of(other) == c.of(e) {
			n += times
		}
	}
	return n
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

	classes *Classes
}

// tally returns each error of the batch, followed by the sum of each operation's errors.
func (b Batch) tally(classes *Classes) (list []Symptom) {
	calls := map[string]int{}
	for _, c := range b {
		calls[c.Op]++
	}
	positions := map[Error]int{} // in list, by class
	for _, sum := range []bool{false, true} {
		for first, c := range b {
			if !c.Failed {
				continue
			} else if sum {
				c.Error = Error{Op: c.Op, often: true}
			}
			class := classes.of(c.Error)
			i, ok := positions[class]
			if !ok {
				positions[class] = len(list)
				i, list = len(list), append(list, Symptom{Error: c.Error, First: first, Calls: calls[c.Op], classes: classes})
			}
			list[i].Failures++
		}
	}
	return list
}

// Symptoms returns the errors of the batch. If most calls of an operation fail, that is a symptom of
// its own, since damage can also make a usual error more frequent.
func (b Batch) Symptoms(classes *Classes) []Symptom {
	return slices.DeleteFunc(b.tally(classes), func(s Symptom) bool { return s.often && 2*s.Failures <= s.Calls })
}

// AddFrequent makes that symptom usual for the operations of which over a quarter of the calls fail.
// The gap to a half leaves room for chance.
func (b Batch) AddFrequent(usual Errors) {
	for _, s := range b.tally(ClassesOf()) {
		if s.often && 4*s.Failures > s.Calls {
			usual[s.Error] = 1
		}
	}
}

// shareIn returns the part of its operation's calls in a batch that have the symptom's error.
func (s Symptom) shareIn(b Batch) float64 {
	for _, other := range b.tally(s.classes) {
		if s.classes.of(other.Error) == s.classes.of(s.Error) {
			return float64(other.Failures) / float64(other.Calls)
		}
	}
	return 0
}

// Among returns the symptom with other knowledge of which errors are the same.
func (s Symptom) Among(classes *Classes) Symptom {
	s.classes = classes
	return s
}

// Repaired reports whether a later batch is free of the symptom, which was too frequent for that to be chance.
func (s Symptom) Repaired(after Batch) bool {
	return 5*s.Failures >= s.Calls && s.shareIn(after) == 0
}

// Rare reports whether a batch of the usual length could well miss the symptom by chance.
func (s Symptom) Rare() bool {
	const fewFailures = 5
	return s.Failures < fewFailures || 10*s.Failures < s.Calls
}

// Exceeds reports whether the symptom's error has over twice the share that it has had in some earlier calls of
// its operation, whose errors are given. That may be chance: see [Symptom.Surges].
func (s Symptom) Exceeds(errs Errors, calls int) bool {
	before := s.classes.count(errs, s.Error)
	return before == 0 || s.Failures*calls > 2*before*s.Calls
}

// Surges reports whether the symptom's error has over twice its usual share, or leaves the other calls under half
// of theirs, by more than chance explains. Only the latest batch counts, since the share of an error that failed
// writes have caused falls with time.
func (s Symptom) Surges(usual Batch) bool {
	const deviations = 4
	before, after := s.shareIn(usual), float64(s.Failures)/float64(s.Calls)
	mean := min((before+after)/2, 1)
	variance := mean * (1 - mean) * (1/usual.calls(s.Op) + 1/float64(s.Calls))
	isWorse := after > 2*before || 2*(1-after) < 1-before
	return !s.Rare() && isWorse && after-before > deviations*math.Sqrt(variance)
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
	return 2*s.shareIn(after) < s.shareIn(before)
}

// MinBatches is how many batches in a row must have an error before it counts as lasting.
const MinBatches = 4

// Lasting reports whether a symptom of the latest batch may be one that recurs for good, given the
// batches before it. The first batch does not decide, since a broken connection reports its cause
// once, and another error from then on.
func (s Symptom) Lasting(usual Errors, earlier []Errors) bool {
	return !s.classes.Has(usual, s.Error) && (len(earlier) < 2 || s.classes.Has(earlier[len(earlier)-1], s.Error))
}
