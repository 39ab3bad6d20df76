//go:build dst

package chaos

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// serve returns a main that handles each connection to port 7.
func serve(handle func(net.Conn)) func() error {
	return func() error {
		l, err := net.Listen("tcp", ":7")
		for err == nil {
			var c net.Conn
			if c, err = l.Accept(); err == nil {
				go func() { handle(c); _ = c.Close() }()
			}
		}
		return err
	}
}

func echo(c net.Conn) { _, _ = io.Copy(c, c) }

func dial(w *dst.World) net.Conn {
	c, err := net.Dial("tcp", "server:7")
	if err != nil {
		w.Fatalf("%v", err)
	}
	return c
}

// call sends a request, which may be empty, and reads a response.
func call(c net.Conn, request string) error {
	_, err := io.WriteString(c, request)
	if err == nil {
		_, err = c.Read(make([]byte, 100))
	}
	return err
}

// outcomes is a set that hosts add to across seeds.
type outcomes struct{ seen sync.Map }

func (o *outcomes) add(outcome string) { o.seen.Store(outcome, true) }

func (o *outcomes) require(t *testing.T, all ...string) {
	t.Helper()
	for _, outcome := range all {
		if _, ok := o.seen.Load(outcome); !ok {
			t.Errorf("no seed had the outcome %q", outcome)
		}
	}
}

func TestScriptedConnectionFaults(t *testing.T) {
	for _, tc := range []struct {
		name    string
		apply   func(*simnet.Connection)
		request string
		want    syscall.Errno
		after   time.Duration
	}{
		{"reset", (*simnet.Connection).Reset, "", syscall.ECONNRESET, 0},
		{"expired, idle", (*simnet.Connection).Expire, "", syscall.ECONNRESET, 15 * time.Second},
		{"expired, sending", (*simnet.Connection).Expire, "x", syscall.ECONNRESET, 0},
		{"black hole, idle", (*simnet.Connection).BlackHole, "", syscall.ETIMEDOUT, 150 * time.Second},
		{"black hole, sending", (*simnet.Connection).BlackHole, "x", syscall.ETIMEDOUT, 925 * time.Second},
	} {
		t.Run(tc.name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				var ended atomic.Int32
				w.Host("server", serve(func(c net.Conn) { echo(c); ended.Add(1) }))
				client := w.Host("client")
				if w.Seed()&1 != 0 {
					w.Net().NAT("nat", simnet.NAT{}, "client")
				}
				if w.Seed()&2 != 0 {
					w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(100 * time.Microsecond)})
				}
				time.Sleep(time.Second)
				client.Do(func() {
					victim, other := dial(w), dial(w)
					time.Sleep(time.Millisecond)
					tc.apply(w.Net().Connections("client", "server")[0])
					w.HealAll()
					start := time.Now()
					if err := call(victim, tc.request); !errors.Is(err, tc.want) || (time.Since(start)-tc.after).Abs() > time.Second {
						w.Failf("got %v after %v, want %v after %v", err, time.Since(start), tc.want, tc.after)
					}
					time.Sleep(20 * time.Second)
					if err := errors.Join(call(other, "x"), call(dial(w), "x")); err != nil {
						w.Failf("another connection failed: %v", err)
					}
					if open := w.Net().Connections("server", ""); len(open) != 2 || ended.Load() != 1 {
						w.Failf("the server has %v open and saw %d end, want 2 and 1", open, ended.Load())
					}
				})
			}, dst.Seeds(4))
		})
	}
}

func TestConnectionsBreakAtAnyMoment(t *testing.T) {
	const size = 5000
	for _, kind := range []dst.Kinds{dst.Resets, dst.BlackHoles} {
		var got outcomes
		dst.Run(t, func(w *dst.World) {
			var received atomic.Int64
			w.Host("server", serve(func(c net.Conn) {
				for b := make([]byte, size); ; {
					n, err := c.Read(b)
					if err != nil {
						return
					}
					if received.Add(int64(n)) == size {
						_, _ = c.Write(b[:1])
					}
				}
			}))
			exchange := func() (string, error) {
				received.Store(0)
				c, err := net.DialTimeout("tcp4", "server:7", time.Second)
				if err != nil {
					return "handshake", err
				}
				defer func() { _ = c.Close() }()
				time.Sleep(100 * time.Millisecond)
				_ = c.SetDeadline(time.Now().Add(time.Second))
				err = call(c, fmt.Sprintf("%*s", size, ""))
				switch received.Load() {
				case 0:
					return "before the request", err
				case size:
					return "response lost", err
				}
				return "mid-message", err
			}
			w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 2*time.Millisecond)})
			time.Sleep(time.Second)
			w.Chaos(dst.Chaos{Kinds: kind, Down: -1, Until: 10 * time.Second})
			w.Host("client").Do(func() {
				for w.Elapsed() < 10*time.Second {
					if moment, err := exchange(); err != nil && os.IsTimeout(err) == (kind == dst.BlackHoles) {
						got.add(moment)
					} else if err != nil && kind == dst.BlackHoles { // an expired connection can also time out
						w.Failf("%v caused %v", kind, err)
					}
				}
			})
		}, dst.Seeds(20))
		got.require(t, "handshake", "before the request", "mid-message", "response lost")
	}
}
