//go:build dst

package sweeps

import (
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/simnet"
)

// outage returns a test whose client runs while the server restarts. The new process then responds
// with "n" for a second, and later with "y".
func outage(down time.Duration, client func() error) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(200*time.Microsecond, time.Millisecond)})
		db := w.Host("db", func() error { return serveAfter(min(w.Elapsed(), time.Second)) }).WaitTCP(7)
		w.Host("api", client)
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
func polling(pauses map[byte]time.Duration) func() error {
	return func() error {
		for c := new(caller); ; {
			time.Sleep(pauses[c.call()])
		}
	}
}

// catchUp has much work to do after a restart of the server.
func catchUp() error {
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

// bounded makes many attempts without a pause, but then gives up for good.
func bounded() error {
	c := new(caller)
	for attempts := 0; attempts < 3000; {
		if c.call() == 'y' {
			time.Sleep(100 * time.Millisecond)
		} else {
			attempts++
		}
	}
	return idle()
}

// unavailable has a server that responds with status 503 for a second after its restart, under TLS. The
// function get makes a request, and reports whether it has succeeded.
func unavailable(clients func(w *dst.World, get func() bool)) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Constant(time.Millisecond)})
		db := w.Host("db", func() error {
			ready := time.Now().Add(min(w.Elapsed(), time.Second))
			s := httptest.NewUnstartedServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
				if time.Now().Before(ready) {
					rw.WriteHeader(http.StatusServiceUnavailable)
					return
				}
				time.Sleep(20 * time.Millisecond)
			}))
			var err error
			if s.Listener, err = net.Listen("tcp", ":443"); err != nil { //nolint:noctx,gosec // a simulated host
				return err
			}
			s.EnableHTTP2 = true
			s.StartTLS()
			return idle()
		}).WaitTCP(443)
		client := &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}} //nolint:gosec // likewise
		clients(w, func() bool {
			resp, err := client.Get("https://db/") //nolint:noctx // likewise
			return err == nil && resp.Body.Close() == nil && resp.StatusCode == http.StatusOK
		})
		time.Sleep(time.Second)
		db.Crash()
		db.Restart()
		time.Sleep(2 * time.Second)
	}
}

// retrying has a service that repeats its request, with a pause after each failure.
func retrying(backoff time.Duration) func(*dst.World, func() bool) {
	return func(w *dst.World, get func() bool) {
		w.Host("api", func() error {
			for {
				if !get() {
					time.Sleep(backoff)
				}
			}
		})
	}
}

// ownLoop is the same loop as a client of the test.
func ownLoop(w *dst.World, get func() bool) {
	w.Host("client").Go(func() {
		for {
			get()
		}
	})
}

// denseWorkload has a client that is never idle.
func denseWorkload(w *dst.World, get func() bool) {
	op := dst.Op{Name: "get", Do: func(context.Context, dst.Call) error { get(); return nil }}
	w.Host("client").Clients(dst.Workload{Clients: 1, Interval: 200 * time.Microsecond, Until: 2500 * time.Millisecond}, op)
}

// proxied has a service that makes a few attempts for each request of a client that never pauses.
func proxied(w *dst.World, get func() bool) {
	w.Host("api", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(http.ResponseWriter, *http.Request) { //nolint:gosec // a simulated host
			for attempts := 1; !get() && attempts < 20; attempts++ {
			}
		}))
	}).WaitTCP(80)
	ownLoop(w, func() bool {
		resp, err := http.Get("http://api/") //nolint:noctx // a simulated host
		return err == nil && resp.Body.Close() == nil
	})
}

// datagrams has a service that repeats a request over UDP, with a pause after each error, under Chaos.
func datagrams(backoff time.Duration) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("db", func() error {
			conn, err := net.ListenPacket("udp", ":7") //nolint:noctx,gosec // a simulated host
			for err == nil {
				var from net.Addr
				if _, from, err = conn.ReadFrom(make([]byte, 1)); err == nil {
					_, err = conn.WriteTo([]byte("y"), from)
				}
			}
			return err
		}).WaitUDP(7)
		w.Host("api", func() error {
			conn, err := net.Dial("udp", "db:7") //nolint:noctx // a simulated host
			if err != nil {
				return err
			}
			for {
				_ = conn.SetDeadline(time.Now().Add(100 * time.Millisecond))
				_, _ = conn.Write([]byte("?"))
				if _, err := conn.Read(make([]byte, 1)); err != nil {
					time.Sleep(backoff)
				} else {
					time.Sleep(100 * time.Millisecond)
				}
			}
		})
		w.Chaos(dst.Chaos{Hosts: []string{"db"}, Kinds: dst.Crashes}).Wait()
	}
}

// interruptedWork sends a fixed number of requests after each restart, under Chaos.
func interruptedWork(w *dst.World) {
	w.Host("db", func() error { return serveAfter(min(w.Elapsed(), time.Second)) }).WaitTCP(7)
	w.Host("api", catchUp)
	w.Chaos(dst.Chaos{Hosts: []string{"db"}, Kinds: dst.Crashes}).Wait()
}

func init() {
	child.Tests["interrupted-work"] = func(t *testing.T) { dst.Run(t, interruptedWork, dst.Seeds(25)) }
	child.Tests["retry-udp"] = func(t *testing.T) { dst.Run(t, datagrams(0), dst.Seeds(5)) }
	child.Tests["backoff-udp"] = func(t *testing.T) { dst.Run(t, datagrams(2*time.Millisecond), dst.Seeds(5)) }
	const pause = 100 * time.Millisecond
	patient := polling(map[byte]time.Duration{0: pause, 'n': pause, 'y': pause})
	for name, test := range map[string]func(*dst.World){
		"retry-refused":  outage(time.Second, polling(map[byte]time.Duration{'n': pause, 'y': pause})),
		"retry-rejected": outage(0, polling(map[byte]time.Duration{0: pause, 'y': pause})),
		"retry-backoff":  outage(time.Second, polling(map[byte]time.Duration{0: 2 * time.Millisecond, 'n': 2 * time.Millisecond, 'y': pause})),
		"closed-loop":    outage(0, polling(map[byte]time.Duration{0: pause})),
		"bounded":        outage(time.Second, bounded),
		"retry-503":      unavailable(retrying(0)),
		"backoff-503":    unavailable(retrying(2 * time.Millisecond)),
		"own-loop":       unavailable(ownLoop),
		"dense-workload": unavailable(denseWorkload),
		"proxied":        unavailable(proxied),
		"catch-up":       outage(0, catchUp),
		"many-retries": outage(time.Second, func() error {
			for range 200 {
				go func() { _ = patient() }()
				time.Sleep(pause / 200)
			}
			return idle()
		}),
	} {
		child.Tests[name] = func(t *testing.T) { dst.Run(t, test, dst.Seeds(2)) }
	}
}

const eagerRetry = "host api retries without a pause or a bound"

func TestRetryWithoutBackoffFails(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	t.Parallel()
	child.Run(t, "retry-refused").Has(t, eagerRetry, "add a backoff", "host api is busy in sweeps.(*caller).call")
	child.Run(t, "retry-rejected").Has(t, eagerRetry)
	child.Run(t, "retry-refused", "-dst.known=retries without a pause").Passes(t)
	child.RunEnv(t, "retry-refused", []string{"DST_LIMITS=steps=off"}).Passes(t)
}

func TestRetryUnderTLSFails(t *testing.T) {
	if testing.Short() {
		t.Skip("makes thousands of requests")
	}
	t.Parallel()
	child.Run(t, "retry-503").Has(t, eagerRetry, "retry_sim_test.go:")
}

func TestRetryIsDiagnosed(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes a failure")
	}
	t.Parallel()
	dir := t.TempDir()
	child.RunIn(t, dir, "retry-udp", nil, unhurried, longTimeout).Has(t, eagerRetry, "minimized run", "-dst.avoid=crash")
	child.RunIn(t, dir, "retry-udp", nil, "-dst.seeds=kept").Has(t, eagerRetry)
}

func TestBusyNetworkIsNoRetry(t *testing.T) {
	if testing.Short() {
		t.Skip("runs many seeds")
	}
	t.Parallel()
	for _, name := range []string{
		"retry-backoff", "backoff-503", "backoff-udp", "bounded", "many-retries",
		"closed-loop", "own-loop", "dense-workload", "proxied", "catch-up", "interrupted-work",
	} {
		t.Run(name, func(t *testing.T) { child.Run(t, name).Passes(t) })
	}
}
