package saved

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

// Describes reports whether the file may have been saved for a failure, before the program was edited.
func (s *Failure) Describes(f *event.Failure) bool {
	if s.Symptom.Kind != "" {
		return s.Symptom.Resembles(cause.Of(f))
	}
	return itOrDisplaced(f, s.hasMessageOf) || itOrDisplaced(f, s.hasTextOf)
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
	return kind != event.Panic && kind != event.Hang && itOrDisplaced(f, s.hasMessageOf) // their messages do not say where they began
}
