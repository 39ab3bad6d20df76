//go:build dst

package sweeps

import (
	"io"
	"net"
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
			c.call()
		}
	}
}

func init() {
	const pause = 100 * time.Millisecond
	patient := polling(map[byte]time.Duration{0: pause, 'n': pause, 'y': pause})
	for name, test := range map[string]func(*dst.World){
		"retry-refused":  outage(time.Second, polling(map[byte]time.Duration{'n': pause, 'y': pause})),
		"retry-rejected": outage(0, polling(map[byte]time.Duration{0: pause, 'y': pause})),
		"retry-backoff":  outage(time.Second, polling(map[byte]time.Duration{0: 2 * time.Millisecond, 'n': 2 * time.Millisecond, 'y': pause})),
		"closed-loop":    outage(0, polling(map[byte]time.Duration{0: pause})),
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
	child.RunEnv(t, "retry-refused", []string{"DST_LIMITS=steps=off"}).Passes(t).HasNot(t, "[busy-test]")
}

func TestBusyNetworkIsNoRetry(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"retry-backoff", "closed-loop", "catch-up", "many-retries"} {
		child.Run(t, name).Passes(t).HasNot(t, "[busy-test]")
	}
}
