package event

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/witness"
)

// A FailureKind says how a run failed.
type FailureKind string

// The kinds of failures.
const (
	FailedCheck FailureKind = "check"      // Failf, Always, a probe, t.Error
	WrongAnswer FailureKind = "answer"     // of a call of package selfspec
	TimedOut    FailureKind = "timeout"    // Eventually, Within, a ready-made check
	Panic       FailureKind = "panic"      // or a fatal error of the runtime
	EarlyExit   FailureKind = "exit"       // a process ended with an error, or before its work
	Hang        FailureKind = "hang"       // a deadlock, or the limit of virtual time
	Leak        FailureKind = "leak"       // of a goroutine or descriptor, found by NoLeaks
	Runaway     FailureKind = "runaway"    // a resource limit, or a goroutine that spins
	Escape      FailureKind = "escape"     // from the simulation
	Race        FailureKind = "race"       // reported by the race detector
	Divergence  FailureKind = "divergence" // two runs of a seed differ
	ToolError   FailureKind = "error"      // dst was misused, or could not do what was requested
)

// Repeats reports whether reruns of a seed have such a failure again.
func (k FailureKind) Repeats() bool { return k != Race && k != Divergence && k != ToolError }

// Spin is the Name of a [Runaway] failure whose Stack is in a loop that never blocks.
const Spin = "spin"

// A Failure is one thing that went wrong in a run.
type Failure struct {
	Kind    FailureKind   `json:"kind"`
	At      time.Duration `json:"at"`
	Host    string        `json:"host,omitempty"`
	Message string        `json:"message"`          // complete, with the source line if it has one
	Place   Frame         `json:"place,omitzero"`   // in the program or the test
	Stack   []Frame       `json:"stack,omitempty"`  // of a panic, a probe or a blocked goroutine
	Detail  string        `json:"detail,omitempty"` // goroutine dumps, logs or advice
	Advice  string        `json:"advice,omitempty"` // about the call in Stack that is blocked

	// ReplicaOf is the first host with the same main as Host, if that is another one.
	ReplicaOf string `json:"replicaOf,omitempty"`

	// Goroutine is the number of the blocked goroutine that the failure is about, or 0.
	Goroutine uint32 `json:"goroutine,omitempty"`
	// Locking reports that the goroutine is blocked on a mutex.
	Locking bool `json:"locking,omitempty"`

	// Loop holds the busy lines of a livelock. It is chance which of them is its Place.
	Loop []Frame `json:"-"`

	// Disturbance is what has led to a wrong answer, such as "race".
	Disturbance string `json:"-"`

	// Presumed reports that a check has left out its experiment, since other runs have had the failure.
	Presumed bool `json:"presumed,omitempty"`

	// Recovered reports that the program has recovered from the panic.
	Recovered bool `json:"recovered,omitempty"`

	// Grade decides whether the failure counts in a control run.
	Grade Grade `json:"-"`
	// InOperation reports that it has happened on the goroutine of an operation.
	InOperation bool `json:"-"`
	// Reporter is the number of the goroutine that has reported it, or 0.
	Reporter uint32 `json:"-"`

	// Attempt is the last try of what a check has waited for. See [Failure.LastAttempt].
	Attempt Attempt `json:"-"`
	// Mentions holds the values that a violation of an oracle is about.
	Mentions []witness.Mention `json:"-"`

	// Logged counts the earlier calls of t.Error and the like. It orders the failures of one instant.
	Logged int `json:"-"`

	// Waited is how long Eventually or the limit of virtual time has waited in vain, or 0.
	Waited time.Duration `json:"-"`

	// Name is what was checked, if that has a name: the format of Failf, the guarantee of an oracle, or the
	// kind and origin of a leak. It has no values of the run.
	Name string `json:"name,omitempty"`
	// Text is the part of Message that says what the program did, such as an error or the value of a panic.
	Text string `json:"text,omitempty"`
	// AfterExit says why a process has ended before the failure, if that is an outage and the exit is no failure itself.
	AfterExit string `json:"exit,omitempty"`
	// Brief, if set, is the part of Message that a hunt's baseline holds.
	Brief string `json:"brief,omitempty"`
	// Log is all that the seed has logged, if it has failed through its testing.T. Patterns may match it.
	Log string `json:"-"`
	// Unfiltered is Message with its secrets, if it has any. Patterns and older files may name them.
	Unfiltered string `json:"-"`
	// Displaced is the later failure of the run that an earlier release listed first, or nil.
	Displaced *Failure `json:"-"`
}

// An Attempt is a call that has ended in failure.
type Attempt struct {
	Goroutine    uint32
	Began, Ended time.Duration
}

// LastAttempt returns the call that has led to the failure. Unless a check knows better, that is whatever
// the goroutine did before it reported the failure.
func (f *Failure) LastAttempt() Attempt {
	const recent = time.Second
	return cmp.Or(f.Attempt, Attempt{Goroutine: f.Reporter, Began: f.At - recent, Ended: f.At})
}

// SortFailures orders the failures of a run by when they happened. The list must not be empty.
func SortFailures(list []Failure) {
	first := list[0]
	slices.SortStableFunc(list, func(a, b Failure) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Logged, b.Logged))
	})
	if list[0].Message != first.Message {
		list[0].Displaced = &first
	}
}

// A missingError reports that the real machine lacks something that a test needs, such as a server.
type missingError interface {
	error
	MissingOnMachine()
}

// CausedBy returns f as a [ToolError] if one of the values in its message is a missingError. Such a
// failure says nothing about the program, so it is neither diagnosed nor saved.
func (f Failure) CausedBy(values ...any) Failure {
	for _, v := range values {
		if _, missing := v.(missingError); missing {
			f.Kind = ToolError
		}
	}
	return f
}

// NamesPlace reports whether the message starts with the place. That of a hang does not.
func (f *Failure) NamesPlace() bool { return strings.HasPrefix(f.Message, f.Place.String()+": ") }

// Headline returns the first line of Brief, or else of Message.
func (f *Failure) Headline() string {
	line, _, _ := strings.Cut(cmp.Or(f.Brief, f.Message), "\n")
	return line
}

// Matches reports whether match accepts the failure's message, with or without its secrets, or its log.
func (f *Failure) Matches(match func(message string) bool) bool {
	matchesIfSet := func(text string) bool { return text != "" && match(text) }
	return match(f.Message) || matchesIfSet(f.Log) || matchesIfSet(f.Unfiltered)
}

// HideSecrets filters the texts that identify the failure, so that it equals its copies in files.
func (f *Failure) HideSecrets() {
	set := secret.Known()
	if hidden := set.Text(f.Message); hidden != f.Message {
		f.Message, f.Unfiltered = hidden, f.Message
	}
	for _, text := range []*string{&f.Name, &f.Text, &f.AfterExit, &f.Brief} {
		*text = set.Text(*text)
	}
}

// EndsProcess reports whether the failure is an exit, or a panic that nothing has recovered.
func (f *Failure) EndsProcess() bool { return f.Kind == EarlyExit || f.Kind == Panic && !f.Recovered }

// IsSpin reports whether the failure is that of a goroutine without a scheduling point.
func (f *Failure) IsSpin() bool { return f.Kind == Runaway && f.Name == Spin }

// Shape returns the first line of a message without the words that contain digits, which are
// mostly values that differ from run to run.
func Shape(message string) string {
	line, _, _ := strings.Cut(message, "\n")
	var shape []string
	for _, word := range Words(line) {
		if !strings.ContainsFunc(word, unicode.IsDigit) {
			shape = append(shape, word)
		}
	}
	return strings.Join(shape, " ")
}

// Words splits a user's text into names and values, such as "key-17".
func Words(s string) []string {
	words := strings.FieldsFunc(s, func(c rune) bool {
		return !unicode.IsLetter(c) && !unicode.IsDigit(c) && !strings.ContainsRune("-_.", c)
	})
	for i := range words {
		words[i] = strings.Trim(words[i], ".")
	}
	return words
}
