//go:build dst

package sweeps

import (
	"context"
	"net"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// pauses are the ways in which a program waits for its next heartbeat.
var pauses = map[string]func(time.Duration) (wait func()){
	"sleep": func(d time.Duration) func() { return func() { time.Sleep(d) } },
	"timer": func(d time.Duration) func() { return func() { <-time.After(d) } },
	"ticker": func(d time.Duration) func() {
		tick := time.Tick(d)
		return func() { <-tick }
	},
	"deadline": func(d time.Duration) func() {
		conn, _ := net.ListenPacket("udp4", ":7000")
		return func() {
			_ = conn.SetReadDeadline(time.Now().Add(d))
			_, _, _ = conn.ReadFrom(make([]byte, 1))
		}
	},
}

func beat(interval time.Duration) error {
	for wait := pauses[os.Getenv("PAUSE")](interval); ; wait() {
		_ = work(200)
	}
}

// denseLoad has a dense workload only under seed 7. An operation lasts for several rounds, in waits
// that are so short that the world never rests.
func denseLoad(w *dst.World) {
	load := dst.Workload{Clients: 1, Interval: time.Second, Until: 10 * time.Second}
	if w.Seed() == 7 {
		load.Clients = 8
		load.Interval = 10 * time.Millisecond
	}
	request := func(context.Context, dst.Call) error {
		for range 480 {
			time.Sleep(100 * time.Microsecond)
		}
		return nil
	}
	clients := w.Host("client").Clients(load, dst.Op{Name: "request", Do: request})
	if w.Seed() == 7 && os.Getenv("LOOP") != "" {
		time.Sleep(time.Second)
		w.Host("b", func() error { return retry(time.Microsecond) })
	}
	clients.Wait()
}

func init() {
	child.Tests["dense-load"] = func(t *testing.T) { dst.Run(t, denseLoad, dst.Seeds(7)) }

	// Only seed 7 has a short interval, and then runs the rest.
	heartbeats := func(rest func(*dst.World)) func(*testing.T) {
		return func(t *testing.T) {
			pause := "PAUSE=" + os.Getenv("PAUSE")
			dst.Run(t, func(w *dst.World) {
				if w.Seed() == 7 {
					w.Host("a", func() error { return beat(2 * time.Millisecond) }).Env(pause)
					time.Sleep(12 * time.Second)
					rest(w)
				}
			}, dst.Seeds(7))
		}
	}
	child.Tests["heartbeats"] = heartbeats(func(*dst.World) {})
	child.Tests["long-heartbeats"] = heartbeats(func(*dst.World) { time.Sleep(time.Minute) })
	child.Tests["livelock-after-heartbeats"] = heartbeats(func(w *dst.World) {
		w.Host("b", func() error { return retry(time.Microsecond) })
		time.Sleep(3 * time.Second)
	})
	child.Tests["hasty-after-crash"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			a := w.Host("a", func() error {
				if os.Mkdir("/started", 0o700) != nil {
					return beat(2 * time.Millisecond)
				}
				return beat(time.Second)
			}).Env("PAUSE=sleep")
			time.Sleep(time.Second)
			if w.Seed() == 7 {
				a.Crash()
				a.Restart()
			}
			time.Sleep(12 * time.Second)
		}, dst.Seeds(7))
	}
}

func TestShortIntervalIsNoLivelock(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs millions of steps")
	}
	for pause := range pauses {
		child.RunEnv(t, "heartbeats", []string{"PAUSE=" + pause}).Passes(t)
	}
	env := []string{"PAUSE=ticker"}
	child.RunEnv(t, "long-heartbeats", env).Passes(t)
	child.RunEnv(t, "livelock-after-heartbeats", env).Has(t, "livelock: host b is busy in sweeps.retry")
	child.Run(t, "hasty-after-crash").Passes(t)
}

func TestDenseLoadIsNoLivelock(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs millions of steps")
	}
	child.Run(t, "dense-load").Passes(t)
	child.RunEnv(t, "dense-load", []string{"LOOP=1"}).Has(t, "livelock: host b is busy in sweeps.retry")
}
