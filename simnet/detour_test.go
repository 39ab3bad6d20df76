package simnet

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
)

func TestDetour(t *testing.T) {
	for _, c := range []struct {
		name, to     string
		link         Link
		twice        bool
		first, later []string
	}{
		{"late", "b", Link{}, false, []string{"2"}, []string{"1"}},
		{"twice", "b", Link{}, true, []string{"1", "2"}, []string{"1"}},
		{"late with latency", "b", Link{Latency: Constant(time.Millisecond), InOrder: true}, false, []string{"2"}, []string{"1"}},
		{"late within a host", "a", Link{}, false, []string{"2"}, []string{"1"}},
		{"twice within a host", "a", Link{}, true, []string{"1", "2"}, []string{"1"}},
	} {
		l := newLAN(t, 1, "a", "b")
		l.SetDefault(c.link)
		l.own().Detour = &hook.Detour{Late: time.Second, Twice: c.twice}
		l.send("a", c.to, "1")
		l.send("a", c.to, "2")
		l.wait(time.Second - 1)
		l.expect(c.name+", at first", l.socks[c.to], c.first...)
		l.wait(2 * time.Millisecond)
		l.expect(c.name+", later", l.socks[c.to], c.later...)
		l.conserved()
	}
}
