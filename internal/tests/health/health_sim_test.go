//go:build dst

// Package health checks the ready-made checks on a small service, with and without planted bugs.
package health

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A bug is planted in the service. The empty one is the correct service.
type bug string

func backend() error {
	l, err := net.Listen("tcp", ":7")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			go func() {
				defer c.Close() //nolint:errcheck // the client notices
				_, _ = io.Copy(c, c)
			}()
		}
	}
	return err
}

// A gateway passes each request to the backend, over one connection, and notes it in a file.
type gateway struct {
	bug
	mu   sync.Mutex
	conn net.Conn
	stop chan struct{} // of the connection's heartbeat
	dead bool
}

func (g *gateway) ask() (err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.dead {
		return errors.New("gave up")
	} else if g.conn == nil {
		if g.conn, err = net.DialTimeout("tcp", "backend:7", time.Second); err != nil {
			return err
		}
		g.stop = make(chan struct{})
		go heartbeat(g.stop)
	}
	if g.bug != "no deadline" {
		_ = g.conn.SetDeadline(time.Now().Add(time.Second))
	}
	if _, err = fmt.Fprintln(g.conn, "ping"); err == nil {
		_, err = bufio.NewReader(g.conn).ReadString('\n')
	}
	if err != nil {
		if g.bug != "connection" {
			_ = g.conn.Close()
		}
		if g.bug != "heartbeat" {
			close(g.stop)
		}
		g.conn, g.dead = nil, g.bug == "gives up"
	}
	return err
}

func heartbeat(stop chan struct{}) {
	for {
		select {
		case <-stop:
			return
		case <-time.After(10 * time.Second):
		}
	}
}

func (g *gateway) ServeHTTP(w http.ResponseWriter, _ *http.Request) {
	journal, err := os.Create("/journal")
	if err == nil {
		result := make(chan error, 1)
		if g.bug == "abandoned" {
			result = make(chan error)
		}
		go func() { result <- g.ask() }()
		select {
		case err = <-result:
		case <-time.After(500 * time.Millisecond):
			err = errors.New("too slow")
		}
		if err == nil || g.bug != "file" {
			_ = journal.Close()
		}
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
	}
}

func (b bug) serve() error {
	term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	s := &http.Server{Addr: ":80", Handler: &gateway{bug: b}, ReadHeaderTimeout: time.Minute}
	go func() { _ = s.ListenAndServe() }()
	if <-term.Done(); b == "stop" {
		neverDone()
	}
	return s.Close()
}

func neverDone() { <-make(chan int) }

func (b bug) get(ctx context.Context, _ dst.Call) error {
	if b == "no context" || b == "body" {
		ctx = context.Background()
	}
	req, _ := http.NewRequestWithContext(ctx, http.MethodGet, "http://gateway/", nil)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	} else if resp.StatusCode != http.StatusOK && b == "hangs" {
		neverDone()
	} else if resp.StatusCode != http.StatusOK && b == "body" {
		return errors.New(resp.Status)
	}
	if _ = resp.Body.Close(); resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	return nil
}

func (b bug) test(checks dst.Checks) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("backend", backend).WaitTCP(7)
		w.Host("gateway", b.serve).WaitTCP(80)
		clients := w.Host("client").Clients(dst.Workload{Checks: checks, Interval: time.Second}, dst.Op{Name: "get", Do: b.get})
		w.Chaos(dst.Chaos{})
		clients.Wait()
	}
}

func TestCorrect(t *testing.T) { dst.Run(t, bug("").test(dst.AllChecks), dst.Seeds(30)) }

// Without a deadline or context, a black hole blocks a call until TCP gives up. That is no hang.
func TestPatienceWithTCP(t *testing.T) {
	dst.Run(t, bug("no deadline").test(dst.AllChecks), dst.Seeds(15))
	dst.Run(t, bug("no context").test(dst.AllChecks&^dst.Deadlines), dst.Seeds(15))
}

func TestPlanted(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	for _, c := range []struct {
		bug    bug
		checks dst.Checks
		want   string
	}{
		{"no context", dst.Deadlines, `operation "get" has not returned 5s after its deadline`},
		{"hangs", dst.Returns, `operation "get" has not returned 3m0s after the faults`},
		{"gives up", dst.Recovers, `operation "get" still fails 3m0s after the faults: 502 Bad Gateway`},
		{"abandoned", dst.NoLeaks, `goroutine leak: .* host gateway has \d+ goroutines? blocked in health.*ServeHTTP.* \(chan send\), and had 0`},
		{"heartbeat", dst.NoLeaks, `goroutine leak: .* host gateway has \d+ goroutines blocked in health.heartbeat \(select\), and had 1`},
		{"body", dst.NoLeaks, `leak: .* host client has`},
		{"connection", dst.NoLeaks, `connection leak: .* host gateway has .*\(to backend:7\).* opened in health.\(\*gateway\).ask`},
		{"file", dst.NoLeaks, `file leak: .* host gateway has \d+ files? open \(/journal\).* opened in health.\(\*gateway\).ServeHTTP`},
		{"stop", dst.Stops, `host gateway is still running 10s after SIGTERM`},
	} {
		t.Run(string(c.bug), func(t *testing.T) {
			dst.Run(t, c.bug.test(c.checks), dst.Seeds(100), dst.ExpectFailure(c.want))
		})
	}
}

// Each check can be left out, and none is on by default.
func TestLeftOut(t *testing.T) {
	dst.Run(t, bug("stop").test(dst.AllChecks&^dst.Stops))
	dst.Run(t, bug("file").test(dst.AllChecks&^dst.NoLeaks))
	dst.Run(t, bug("hangs").test(0))
}

func TestOrderOfCalls(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("backend", backend)
		w.Chaos(dst.Chaos{})
		w.Host("client").Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "get", Do: bug("").get})
	}, dst.ExpectFailure("call Clients before World.Chaos"))
}

func TestWithin(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Within("a nap", time.Minute, func() { time.Sleep(59 * time.Second) })
		w.Host("a").Go(func() { w.Within("a call that a crash ends", time.Minute, neverDone) })
		time.Sleep(time.Second)
		w.Host("a").Crash()
		time.Sleep(time.Hour)
		w.Host("b").Do(func() { w.Within("Close", time.Minute, neverDone) })
	}, dst.ExpectFailure(`"Close" has not returned after 1m0s`))
}

// If nothing else can run when Within ends the world, that is no deadlock of its own.
func TestWithinFailsOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		if w.Seed() == 1 {
			w.Host("a").Do(func() { w.Within("Close", time.Minute, neverDone) })
		}
		w.Failf("the end")
	}, dst.Seeds(2), dst.KnownFailure("has not returned"), dst.ExpectFailure("the end"))
}

// Each client has a session with two goroutines, and all share a pool of workers that never shrinks.
func TestSessionsAndPools(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var sessions [3]sync.Once
		app := w.Host("app")
		var jobs chan struct{}
		app.Do(func() { jobs = make(chan struct{}) })
		app.Clients(dst.Workload{Checks: dst.NoLeaks}, dst.Op{Name: "work", Do: func(_ context.Context, c dst.Call) error {
			sessions[c.Client].Do(func() { go heartbeat(nil); go heartbeat(nil) })
			select {
			case jobs <- struct{}{}:
			default:
				go func() {
					for time.Sleep(time.Millisecond); ; time.Sleep(time.Millisecond) {
						<-jobs
					}
				}()
			}
			time.Sleep(2 * time.Millisecond)
			return nil
		}}).Wait()
	})
}

func TestEachClientRecovers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("app").Clients(dst.Workload{Checks: dst.Recovers}, dst.Op{Name: "get", Do: func(_ context.Context, c dst.Call) error {
			if c.Client == 2 {
				return errors.New("session closed")
			}
			return nil
		}}).Wait()
	}, dst.ExpectFailure(`"get" still fails .*: session closed`))
}

// One function dials for a pool, on behalf of two callers. Only the first does so in the quiet state.
func TestPoolWithTwoCallers(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("backend", backend).WaitTCP(7)
		var pooled net.Conn
		renew := func() (err error) {
			if pooled != nil {
				_ = pooled.Close()
			}
			pooled, err = net.Dial("tcp", "backend:7")
			return err
		}
		app := w.Host("app")
		vote := dst.Op{Name: "vote", Do: func(context.Context, dst.Call) error { return renew() }}
		app.Clients(dst.Workload{Clients: 1, Checks: dst.NoLeaks}, vote, dst.Op{Name: "append", Do: func(context.Context, dst.Call) error { return renew() }}).Wait()
	}, dst.Seeds(10))
}

// A test may compare the count with the service's state, so it includes the checks' own operations.
func TestSucceededCountsAll(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var calls atomic.Int64
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "add", Do: func(context.Context, dst.Call) error { calls.Add(1); return nil }})
		if clients.Wait(); int64(clients.Succeeded("add")) != calls.Load() {
			w.Failf("Succeeded returns %d after %d calls", clients.Succeeded("add"), calls.Load())
		}
	})
}

// A cache may happen to be empty in the quiet state.
func TestCacheOfFiles(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var cached *os.File
		w.Host("app").Clients(dst.Workload{Clients: 1, Checks: dst.NoLeaks}, dst.Op{Name: "read", Do: func(context.Context, dst.Call) (err error) {
			if cached == nil {
				cached, err = os.Create("/table")
			}
			return err
		}}, dst.Op{Name: "compact", Do: func(context.Context, dst.Call) error {
			_ = cached.Close()
			cached = nil
			return nil
		}}).Wait()
	}, dst.Seeds(10))
}

// A lasting connection precedes the warm-up, so its line is unknown. The same line dials brief ones.
func TestConnectionFromBoot(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		dial := func() (net.Conn, error) { return net.Dial("tcp", "backend:7") }
		w.Host("backend", backend).WaitTCP(7)
		var lasting net.Conn
		app := w.Host("app")
		app.Do(func() { lasting, _ = dial() })
		app.Clients(dst.Workload{Checks: dst.NoLeaks}, dst.Op{Name: "ask", Do: func(_ context.Context, c dst.Call) error {
			brief, err := dial()
			if c.ID == 100 {
				brief, lasting = lasting, brief
			}
			return errors.Join(err, brief.Close())
		}}).Wait()
	})
}

// The line that accepts connections says nothing about why one stays open.
func TestStuckHandler(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("api", func() error {
			return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/100" {
					neverDone()
				}
			}))
		}).WaitTCP(80)
		w.Host("client").Clients(dst.Workload{Checks: dst.NoLeaks}, dst.Op{Name: "get", Do: func(ctx context.Context, c dst.Call) error {
			req, _ := http.NewRequestWithContext(ctx, http.MethodGet, fmt.Sprint("http://api/", c.ID), nil)
			resp, err := http.DefaultClient.Do(req)
			if err != nil {
				return err
			}
			return resp.Body.Close()
		}}).Wait()
	}, dst.ExpectFailure(`host api has 1 goroutine blocked in health.neverDone .* nothing can wake it`))
}
