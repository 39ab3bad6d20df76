package harness

import "slices"

// A List holds the values of a repeated option. It is immutable, and nil is the empty one. Unlike a
// slice, a *List keeps [Options] comparable.
type List[T any] []T

// With returns a list that also has v.
func (l *List[T]) With(v T) *List[T] { return new(List[T](append(l.All(), v))) }

// All returns a copy of the values.
func (l *List[T]) All() []T {
	if l == nil {
		return nil
	}
	return slices.Clone(*l)
}
