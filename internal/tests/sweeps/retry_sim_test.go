//go:build dst

package sweeps

import (
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// outage returns a test whose client runs while the server restarts. The new process then responds
// with "n" for a second, and later with "y".
func outage(down time.Duration, client func()) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(200*time.Microsecond, time.Millisecond)})
		db := w.Host("db", func() error { return serveAfter(min(w.Elapsed(), time.Second)) }).WaitTCP(7)
		w.Host("api").Go(client)
		time.Sleep(time.Second)
		db.Crash()
		time.Sleep(down)
		db.Restart()
		time.Sleep(4 * time.Second)
	}
}

func serveAfter(warmUp time.Duration) error {
	ready := time.Now().Add(warmUp)
	l, err := net.Listen("tcp", ":7") //nolint:noctx,gosec // a simulated host
	if err != nil {
		return err
	}
	for {
		c, err := l.Accept()
		if err != nil {
			return err
		}
		go func() {
			for _, err := c.Read(make([]byte, 1)); err == nil; _, err = c.Read(make([]byte, 1)) {
				response := "y"
				if time.Now().Before(ready) {
					response = "n"
				}
				_, _ = io.WriteString(c, response)
			}
		}()
	}
}

// A caller has one connection to the server.
type caller struct{ conn net.Conn }

// call returns the response to one request, or 0.
func (c *caller) call() byte {
	if c.conn == nil {
		c.conn, _ = net.Dial("tcp", "db:7") //nolint:noctx // a simulated host
		return 0
	}
	response := make([]byte, 1)
	_, _ = c.conn.Write(response)
	if _, err := c.conn.Read(response); err != nil {
		_ = c.conn.Close()
		c.conn = nil
	}
	return response[0]
}

// polling returns a client that pauses for a time that depends on the response.
func polling(pauses map[byte]time.Duration) func() {
	return func() {
		for c := new(caller); ; {
			time.Sleep(pauses[c.call()])
		}
	}
}

// catchUp has much work to do after a restart of the server.
func catchUp() {
	for c := new(caller); ; time.Sleep(100 * time.Millisecond) {
		if c.call() != 'n' {
			continue
		}
		for range 1000 {
			for c.call() == 0 {
				time.Sleep(100 * time.Millisecond)
			}
		}
		time.Sleep(time.Second)
	}
}

// overloaded has no fault. Its server responds with status 503 for a second, and its client retries.
func overloaded(backoff time.Duration) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
		serve := func(rw http.ResponseWriter, _ *http.Request) {
			if w.Elapsed() < time.Second {
				rw.WriteHeader(http.StatusServiceUnavailable)
			}
		}
		w.Host("db", func() error { return http.ListenAndServe(":80", http.HandlerFunc(serve)) }).WaitTCP(80) //nolint:gosec // a simulated host
		w.Host("api").Do(func() {
			for ; ; time.Sleep(backoff) {
				resp, err := http.Get("http://db/") //nolint:noctx // a simulated host
				if err != nil || resp.Body.Close() != nil || resp.StatusCode == http.StatusOK {
					return
				}
			}
		})
	}
}

// interruptedWork sends a fixed number of requests after each restart, under Chaos.
func interruptedWork(w *dst.World) {
	w.Host("db", func() error { return serveAfter(min(w.Elapsed(), time.Second)) }).WaitTCP(7)
	w.Host("api").Go(catchUp)
	w.Chaos(dst.Chaos{Hosts: []string{"db"}, Kinds: dst.Crashes}).Wait()
}

func init() {
	child.Tests["interrupted-work"] = func(t *testing.T) { dst.Run(t, interruptedWork, dst.Seeds(25)) }
	const pause = 100 * time.Millisecond
	patient := polling(map[byte]time.Duration{0: pause, 'n': pause, 'y': pause})
	for name, test := range map[string]func(*dst.World){
		"retry-refused":  outage(time.Second, polling(map[byte]time.Duration{'n': pause, 'y': pause})),
		"retry-rejected": outage(0, polling(map[byte]time.Duration{0: pause, 'y': pause})),
		"retry-backoff":  outage(time.Second, polling(map[byte]time.Duration{0: 2 * time.Millisecond, 'n': 2 * time.Millisecond, 'y': pause})),
		"closed-loop":    outage(0, polling(map[byte]time.Duration{0: pause})),
		"retry-503":      overloaded(0),
		"backoff-503":    overloaded(2 * time.Millisecond),
		"catch-up":       outage(0, catchUp),
		"many-retries": outage(time.Second, func() {
			for range 200 {
				go patient()
				time.Sleep(pause / 200)
			}
		}),
	} {
		child.Tests[name] = func(t *testing.T) { dst.Run(t, test, dst.Seeds(2)) }
	}
}

func TestRetryWithoutBackoffGetsANotice(t *testing.T) {
	t.Parallel()
	child.Run(t, "retry-refused").Passes(t).Says(t, "[busy-test]", "add a backoff", "host api is busy in sweeps.(*caller).call")
	child.Run(t, "retry-rejected").Passes(t).Says(t, "[busy-test]", "add a backoff")
	child.Run(t, "retry-503").Passes(t).Says(t, "[busy-test]", "add a backoff")
	child.RunEnv(t, "retry-refused", []string{"DST_LIMITS=steps=off"}).Passes(t).HasNot(t, "[busy-test]")
}

func TestBusyNetworkIsNoRetry(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Parallel()
	for _, name := range []string{"retry-backoff", "backoff-503", "closed-loop", "catch-up", "interrupted-work", "many-retries"} {
		child.Run(t, name).Passes(t).HasNot(t, "[busy-test]")
	}
}
