package census

import (
	"slices"
	"testing"

	"github.com/dstkit/dst/internal/event"
)

// A leader dials and a follower accepts, so a new role may bring goroutines but no more connections.
func TestChangeOfRole(t *testing.T) {
	host := func(name string, dialed, accepted, handlers int) Census {
		handler := Goroutine{Goroutine: &event.Goroutine{Reason: "read"}, Functions: []string{"read", "handle"}}
		return Census{name, slices.Repeat([]Goroutine{handler}, handlers), slices.Concat(
			slices.Repeat([]Descriptor{{Peer: "other", Port: 7}}, dialed),
			slices.Repeat([]Descriptor{{Peer: "other", Port: 7, Accepted: true}}, accepted))}
	}
	b := NewBaseline()
	b.AddQuiet([]Census{host("a", 6, 0, 0), host("b", 0, 3, 3)}, 0)
	if l := b.Leak(host("a", 0, 6, 6)); l != nil {
		t.Errorf("with a handler for each connection: got the leak %q", l.Clause)
	}
	if b.Leak(host("b", 0, 3, 6)) == nil {
		t.Error("with handlers that have no connection: got no leak")
	}
}
