package simnet

import (
	"testing"
	"time"
)

func TestDetour(t *testing.T) {
	late, twice := Detour{Late: time.Second}, Detour{Late: time.Second, Twice: true}
	orderly, inOrder := Detour{Late: time.Second, Orderly: true}, Link{Latency: Constant(time.Millisecond), InOrder: true}
	for _, c := range []struct {
		name, to     string
		link         Link
		detour       Detour
		first, later []string
	}{
		{"late", "b", Link{}, late, []string{"2"}, []string{"1"}},
		{"twice", "b", Link{}, twice, []string{"1", "2"}, []string{"1"}},
		{"late with latency", "b", inOrder, late, []string{"2"}, []string{"1"}},
		{"orderly", "b", Link{Latency: Constant(time.Millisecond)}, orderly, []string{"2"}, []string{"1"}},
		{"orderly on a perfect link", "b", Link{}, orderly, nil, []string{"1", "2"}},
		{"orderly on an ordered link", "b", inOrder, orderly, nil, []string{"1", "2"}},
		{"lost", "b", Link{}, Detour{Lost: true}, []string{"2"}, nil},
		{"lost within a host", "a", Link{}, Detour{Lost: true}, []string{"2"}, nil},
		{"late within a host", "a", Link{}, late, []string{"2"}, []string{"1"}},
		{"twice within a host", "a", Link{}, twice, []string{"1", "2"}, []string{"1"}},
	} {
		l := newLAN(t, 1, "a", "b")
		l.SetDefault(c.link)
		l.Detour = &c.detour
		l.send("a", c.to, "1")
		l.send("a", c.to, "2")
		l.wait(time.Second - 1)
		l.expect(c.name+", at first", l.socks[c.to], c.first...)
		l.wait(2 * time.Millisecond)
		l.expect(c.name+", later", l.socks[c.to], c.later...)
		l.conserved()
	}
}
