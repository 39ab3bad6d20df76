//go:build dst

package sweeps

import (
	"context"
	"net/http"
	"os/exec"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// leaveIdleConnection returns a client whose connection has a reader on a host.
func leaveIdleConnection(w *dst.World) *http.Client {
	w.Host("server", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) }).WaitTCP(80)
	client := &http.Client{Transport: &http.Transport{}}
	w.Host("client").Do(func() {
		response, err := client.Head("http://server/")
		if err != nil {
			w.Fatalf("%v", err)
		}
		_ = response.Body.Close()
	})
	return client
}

func awaitWorker(done chan struct{}) { <-done }

// leaveWorker registers a cleanup that waits for a goroutine of a host.
func leaveWorker(t *testing.T, w *dst.World) {
	stop, done := make(chan struct{}), make(chan struct{})
	w.Host("client").Go(func() {
		<-stop
		close(done)
	})
	time.Sleep(time.Second)
	t.Cleanup(func() {
		close(stop)
		awaitWorker(done)
	})
}

// slowCleanup takes longer than the detection of a cleanup that is blocked.
const slowCleanup = 3 * time.Second

var slowCleanups = map[string]func(t *testing.T){
	"sleep": func(*testing.T) { time.Sleep(slowCleanup) },
	"timer": func(*testing.T) { <-time.After(slowCleanup) },
	"context": func(*testing.T) {
		ctx, cancel := context.WithTimeout(context.Background(), slowCleanup)
		defer cancel()
		<-ctx.Done()
	},
	"program": func(t *testing.T) {
		done := make(chan error)
		go func() { done <- exec.Command("sleep", "3").Run() }()
		if err := <-done; err != nil {
			t.Error(err)
		}
	},
}

func init() {
	child.Tests["cleanup-closes-client"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			t.Cleanup(leaveIdleConnection(w).CloseIdleConnections)
			if w.Seed() == 2 {
				w.Failf("the reply is wrong")
			}
		})
	}
	child.Tests["host-closes-client"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			client := leaveIdleConnection(w)
			defer w.Host("client").Do(client.CloseIdleConnections)
		})
	}
	child.Tests["cleanup-awaits-worker"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 50 {
				leaveWorker(t, w)
			}
		}, dst.Seeds(1))
	}
	for name, cleanup := range slowCleanups {
		child.Tests["slow-cleanup-"+name] = func(t *testing.T) {
			dst.Run(t, func(*dst.World) {
				t.Cleanup(func() { cleanup(t) })
			}, dst.Seeds(1))
		}
	}
}

func TestBlockedCleanup(t *testing.T) {
	if testing.Short() {
		t.Skip("waits in real time")
	}
	const blocked = "TestChild: the function passed to t.Cleanup at cleanup_sim_test.go:"
	for _, c := range []struct {
		name, child string
		flags, want []string
	}{
		{"lock", "cleanup-closes-client", nil, []string{"CloseIdleConnections", "the reply is wrong"}},
		{"channel", "cleanup-awaits-worker", []string{"-dst.seed=50"}, []string{"awaitWorker"}},
		{"worker", "cleanup-awaits-worker", []string{"-dst.seeds=60", "-dst.workers=2"}, []string{"failed in a worker", "awaitWorker"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			child.Run(t, c.child, c.flags...).Has(t, blocked, "Host.Do").Says(t, c.want...).HasNot(t, "test timed out")
		})
	}
	child.Run(t, "host-closes-client").Passes(t)
}

func TestSlowCleanup(t *testing.T) {
	if testing.Short() {
		t.Skip("waits in real time")
	}
	for name := range slowCleanups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			child.Run(t, "slow-cleanup-"+name).Passes(t)
		})
	}
}
