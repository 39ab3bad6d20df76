package cause

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
)

// A Symptom describes a failure by what tends to be the same wherever one bug shows. Unlike an
// [event.Key], it ignores which operation ran into a hang, and separates the errors that one check reports.
type Symptom struct {
	event.Key
	Wording string `json:"wording,omitempty"` // the lines of the message without their values, if it matters
}

// Of returns the symptom of a failure. Its place has no directory, so that it is the same in every checkout.
func Of(f *event.Failure) Symptom {
	s := symptomOf(f.OnFirstReplica())
	_, s.Place.File = path.Split(s.Place.File)
	return s
}

// label matches the start of a message such as "lost write: x=1".
var label = regexp.MustCompile(`^(\pL{4,}) \pL+: `)

func symptomOf(f *event.Failure) Symptom {
	lines := statementOf(f)
	switch {
	case f.Kind == event.TimedOut && f.Goroutine != 0 && len(f.Stack) > 0:
		// The methods of a type tend to share a mutex, and it is chance which one finds it locked.
		if receiver, _, method := strings.Cut(f.Stack[0].Function, ")."); method && f.Locking {
			return Symptom{Key: event.Key{Kind: event.Hang, Name: receiver}}
		}
		return Symptom{Key: event.Key{Kind: event.Hang, Place: f.Stack[0], Name: f.Advice}}
	case f.Kind == event.Panic && f.Name != "": // the name is the first line of the panic's value
		lines[0] = f.Name
		return Symptom{event.Key{Kind: event.Panic, Place: f.Place}, wordingOf(lines)}
	case f.Kind == event.EarlyExit && f.Name == "" && f.Place == (event.Frame{}): // hosts that differ in a number are replicas
		lines[0] = event.Shape(lines[0])
		return Symptom{event.Key{Kind: event.EarlyExit, Name: event.Shape(f.Host)}, wordingOf(lines)}
	case f.Kind == event.Runaway && f.Name != "":
		// Samples decide on the line of a loop, and its pace on whether it is a spin or a livelock.
		return Symptom{Key: event.Key{Kind: event.Runaway, Place: event.Frame{Function: f.Place.Function}, Name: event.Spin}}
	case f.Kind == event.Runaway && f.Place == (event.Frame{}): // the message names the host that uses most
		return Symptom{event.Key{Kind: event.Runaway}, wording(f.Identity())}
	case f.Kind != event.FailedCheck && f.Kind != event.TimedOut:
		return Symptom{Key: f.Key()}
	}
	message := strings.TrimPrefix(f.Identity(), f.Place.String()+": ")
	name := cmp.Or(f.Check, f.Name)
	if name == event.Topic(message) {
		// A topic may contain a key, as in "user alice: not found". Only the first word of a label is
		// sure to be the test's own.
		name = ""
		if m := label.FindStringSubmatch(message); m != nil {
			name = m[1]
		}
	}
	if f.AfterExit != "" {
		lines = append(lines, f.AfterExit)
	}
	words := wordingOf(lines)
	if f.ExitStatus != 0 {
		words = fmt.Sprintf("status=%d %s", f.ExitStatus, words)
	}
	return Symptom{event.Key{Kind: f.Kind, Place: f.Place, Name: name}, words}
}

var number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)

// WithoutNumbers returns the first line of a failure's message, with "#" for each number. Baselines hold it.
func WithoutNumbers(f *event.Failure) string { return number.ReplaceAllString(f.Identity(), "#") }

// AtLine returns the symptom by which a hunt groups the failures of an ordinary test: its line, or else
// [WithoutNumbers]. A baseline has an entry for each.
func AtLine(f *event.Failure) Symptom {
	if !f.NamesPlace() {
		return Symptom{Wording: WithoutNumbers(f)}
	}
	return Symptom{Key: event.Key{Place: event.Frame{File: f.Place.File, Line: f.Place.Line}}}
}

// InFunction returns the symptom of a kind of bug anywhere in the function of a frame.
func InFunction(name string, place event.Frame) Symptom {
	return Symptom{Key: event.Key{Name: name, Place: event.Frame{Function: place.Function}}}
}

// String returns a text that differs for different symptoms.
func (s Symptom) String() string {
	return strings.TrimSpace(fmt.Sprintf("%v %s %s %s %s %s", s.Place, s.Place.File, s.Place.Function, s.Kind, s.Name, s.Wording))
}

// Like reports whether two symptoms differ only in single words, which may be keys or names, and in the
// order of their lines.
func (s Symptom) Like(other Symptom) bool {
	return s.Key == other.Key && s.hasLinesOf(other) && other.hasLinesOf(s)
}

func (s Symptom) hasLinesOf(other Symptom) bool {
	own := strings.Split(s.Wording, "\n")
	return !slices.ContainsFunc(strings.Split(other.Wording, "\n"), func(line string) bool {
		return !slices.ContainsFunc(own, func(ownLine string) bool { return Alike(ownLine, line) })
	})
}

// StartsLike is like Like, but compares only the first lines of the wordings.
func (s Symptom) StartsLike(other Symptom) bool {
	first, _, _ := strings.Cut(s.Wording, "\n")
	otherFirst, _, _ := strings.Cut(other.Wording, "\n")
	return Alike(first, otherFirst)
}

// Words returns the wording without its placeholders and the names of nodes.
func (s Symptom) Words() string { return withoutPlaceholders(s.Wording) }

// Unmoved returns what stays of the symptom's key when the code around it is edited.
func (s Symptom) Unmoved() event.Key {
	k := s.Key
	k.Place.Line = 0
	k.Place.Function, _, _ = strings.Cut(k.Place.Function, ".func") // closures are numbered
	k.Name = event.Shape(k.Name)
	return k
}

// A Set holds symptoms, none of which is like another.
type Set []Symptom

// Add adds the symptom of a failure, and reports whether it is new.
func (set *Set) Add(f event.Failure) bool {
	s := Of(&f)
	if slices.ContainsFunc(*set, s.Like) {
		return false
	}
	*set = append(*set, s)
	return true
}
