package saved

import (
	"regexp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

// Describes reports whether the file may have been saved for a failure, before the program was edited.
func (s *Failure) Describes(f *event.Failure) bool {
	if s.Symptom.Kind != "" {
		return s.Symptom.Resembles(cause.Of(f))
	}
	return f.Matches(s.hasMessage) || f.Displaced != nil && f.Displaced.Matches(s.hasMessage)
}

// Repeats reports whether a failure of the file's own run is the one that it was saved for. That run has the
// same values as ever, which tells a statement that has moved from a similar one in its function.
func (s *Failure) Repeats(f *event.Failure) bool {
	hasWords := s.Symptom.Kind == "" || s.Symptom.Text == cause.Of(f).Text
	return s.Holds(f) || s.Describes(f) && hasWords
}

// Holds reports whether the file has surely been saved for a failure, so that a run with that may replace it.
func (s *Failure) Holds(f *event.Failure) bool {
	if s.Symptom.Kind != "" {
		return s.Symptom.Same(cause.Of(f))
	}
	kind := f.Identity().Kind
	return kind != event.Panic && kind != event.Hang && s.Describes(f) // their messages do not say where they began
}

// hasMessage reports whether a file before version 15 has about a message. Its user's comments may precede that.
func (s *Failure) hasMessage(message string) bool {
	forms := []string{gist(cause.Summary(message)), gist(text.FirstLine(message))} // the earliest releases wrote the second
	for line := range strings.Lines(s.body) {
		if line[0] == '#' && slices.Contains(forms, gist(line[1:])) {
			return true
		}
	}
	return false
}

// tally matches a remark such as "(6 are missing in all)", which a smaller run may lack.
var tally = regexp.MustCompile(`(?m) \(\d+ [a-z ]+\)$`)

// gist returns the words by which the releases of those versions knew a message.
func gist(message string) string {
	const most = 16
	message = secret.Known().Text(text.OneLine(tally.ReplaceAllString(strings.TrimSpace(message), "")))
	var words []string
	for word := range strings.FieldsSeq(event.Shape(message)) {
		if len(word) > 2 && len(words) < most && !slices.Contains(words, word) {
			words = append(words, word)
		}
	}
	return strings.Join(words, " ")
}
