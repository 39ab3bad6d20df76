package cause

import (
	"regexp"

	"github.com/dstkit/dst/internal/event"
)

var number = regexp.MustCompile(`0x[0-9a-f]+|\d+`)

// WithoutNumbers returns the first line of a failure's message, with "#" for each number. Baselines hold it.
func WithoutNumbers(f *event.Failure) string { return number.ReplaceAllString(f.Headline(), "#") }

// AtLine returns the symptom by which a hunt groups the failures of an ordinary test: its line, or else
// [WithoutNumbers]. A baseline has an entry for each.
func AtLine(f *event.Failure) Symptom {
	if !f.NamesPlace() {
		return Symptom{Text: WithoutNumbers(f)}
	}
	return Symptom{Place: event.Frame{File: f.Place.File, Line: f.Place.Line}}
}

// InFunction returns the symptom of a kind of bug anywhere in the function of a frame.
func InFunction(name string, place event.Frame) Symptom {
	return Symptom{Identity: event.Identity{Function: place.Function, Subject: name}}
}

// String returns a text that differs for different symptoms.
func (s Symptom) String() string { return s.Place.File + " " + s.Labels()[1] }
