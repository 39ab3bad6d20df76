package leaks

import (
	"testing"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
)

func TestOriginOfGoroutine(t *testing.T) {
	origin := func(host, creator, function string, line int, callee, state string) Origin {
		g := inventory.Goroutine{State: state, Creator: event.Frame{Function: creator, Line: line}}
		g.Frames, g.Callee = []event.Frame{{Function: function, Line: line}}, callee
		c := Census{}
		c.Add(Process{Host: host}, []inventory.Goroutine{g}, nil, nil)
		return c[c.Levels().Select(func(Class) bool { return true })[0]][0].Origin()
	}
	const read = "net.(*conn).Read"
	first := origin("a", "m.serve.func1", "m.handle.func2", 10, read, "read tcp 10.0.0.1:7->10.0.0.2:50001")
	if same := origin("b", "m.serve.func3.1", "m.handle.func4", 20, read, "read tcp 10.0.0.3:7->10.0.0.2:50002"); !first.Is(same) {
		t.Errorf("%v and %v differ", first, same)
	}
	for _, other := range []Origin{
		origin("a", "m.serve2", "m.handle.func2", 10, read, ""),
		origin("a", "m.serve.func1", "m.handle2", 10, read, ""),
		origin("a", "m.serve.func1", "m.handle.func2", 10, "", "chan send"),
	} {
		if first.Is(other) {
			t.Errorf("%v and %v are the same", first, other)
		}
	}
}
