//go:build dst

package points

import (
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func echoDatagrams() error {
	c, err := net.ListenPacket("udp", ":7")
	for buf := make([]byte, 99); err == nil; {
		var n int
		var from net.Addr
		if n, from, err = c.ReadFrom(buf); err == nil {
			_, _ = c.WriteTo(buf[:n], from)
		}
	}
	return err
}

// overtaken reports whether a reply has arrived before call, which sends a request, has noted that it
// expects one. It also returns the longest time that call has taken.
func overtaken(w *dst.World, network string, kinds dst.Kinds, call func(net.Conn, *atomic.Bool)) (early bool, longest time.Duration) {
	w.Host("server", map[string]func() error{"tcp": lines, "udp": echoDatagrams}[network])
	time.Sleep(time.Second)
	app := w.Host("app")
	w.Chaos(dst.Chaos{Clients: []string{"app"}, Kinds: kinds})
	var unexpected atomic.Bool
	app.Do(func() {
		for range 10 {
			c, err := net.Dial(network, "10.0.0.1:7")
			if err != nil {
				continue
			}
			var expected atomic.Bool
			go func() {
				if _, err := c.Read(make([]byte, 9)); err == nil && !expected.Load() {
					unexpected.Store(true)
				}
			}()
			time.Sleep(200 * time.Millisecond)
			start := w.Elapsed()
			call(c, &expected)
			longest = max(longest, w.Elapsed()-start)
			time.Sleep(200 * time.Millisecond)
			_ = c.Close()
		}
	})
	return unexpected.Load(), longest
}

func TestReplyOvertakesSender(t *testing.T) {
	write := func(c net.Conn) { _, _ = c.Write([]byte("ping\n")) }
	direct := func(c net.Conn, expected *atomic.Bool) { write(c); expected.Store(true) }
	delegated := func(c net.Conn, expected *atomic.Bool) { go write(c); expected.Store(true) }
	correct := func(c net.Conn, expected *atomic.Bool) { expected.Store(true); go write(c) }
	for _, c := range []struct {
		name, network string
		kinds         dst.Kinds
		call          func(net.Conn, *atomic.Bool)
		want          bool
	}{
		{"direct", "udp", dst.Stalls, direct, true},
		{"direct", "tcp", dst.Stalls, direct, true},
		{"delegated", "udp", dst.Stalls, delegated, true},
		{"delegated", "tcp", dst.Stalls, delegated, true},
		{"correct", "udp", dst.Stalls, correct, false},
		{"without stalls", "udp", dst.ClockDrift, direct, false},
	} {
		const seeds, budget = 60, 52 * time.Millisecond
		hits := share(t, seeds, func(w *dst.World) bool {
			early, longest := overtaken(w, c.network, c.kinds, c.call)
			if longest > budget {
				w.Failf("%s over %s: a call took %v, which exceeds the budget for stalls", c.name, c.network, longest)
			}
			return early
		})
		if c.want && hits < seeds/4 || !c.want && hits > 0 {
			t.Errorf("%s over %s: the reply came first in %d of %d seeds; wanted in a quarter: %v", c.name, c.network, hits, seeds, c.want)
		}
	}
}
