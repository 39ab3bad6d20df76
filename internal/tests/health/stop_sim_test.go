//go:build dst

package health

import (
	"cmp"
	"context"
	"errors"
	"log"
	"net"
	"net/http"
	"os/signal"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func TestStops(t *testing.T) {
	slow := func() error { time.Sleep(20 * time.Second); return nil }
	for _, c := range []struct {
		name    string
		stop    func() error
		timeout time.Duration
		want    string
	}{
		{"error", func() error { return errors.New("3 iterators are open") }, time.Minute, "app did not stop cleanly .* 3 iterators are open"},
		{"gives up", func() error { log.Fatal("forced to shut down"); return nil }, time.Minute, "status 1; last output: .*forced to shut down"},
		{"too slow", slow, 15 * time.Second, "still running 15s after SIGTERM"},
		{"slow", slow, 30 * time.Second, ""},
		{"acknowledges", func() error { return context.Canceled }, time.Minute, ""},
		{"needs a later host", pingOnce, time.Minute, ""},
	} {
		opts := []dst.Option{dst.Seeds(1)}
		if c.want != "" {
			opts = append(opts, dst.ExpectFailure(c.want))
		}
		t.Run(c.name, func(t *testing.T) {
			dst.Run(t, alone(func(w *dst.World) func(int) error {
				dst.Embed(w.Host("app").StopTimeout(c.timeout), func() (int, error) { return 0, nil }, func(int) error { return c.stop() })
				w.Host("backend", backend).WaitTCP(7)
				return func(int) error { return nil }
			}), opts...)
		})
	}
}

// serveStreams starts a server whose requests last until the client leaves. Its shutdown waits for a second.
func serveStreams(address string) (stop func()) {
	stream := func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }
	server := &http.Server{Addr: address, Handler: http.HandlerFunc(stream), ReadHeaderTimeout: time.Second}
	go func() { _ = server.ListenAndServe() }()
	return func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = server.Shutdown(ctx)
	}
}

// follow keeps a stream open.
func follow(address string) {
	for {
		if c, err := net.Dial("tcp", address); err == nil {
			_, _ = c.Write([]byte("GET / HTTP/1.1\r\nHost: node\r\n\r\n"))
			_, _ = c.Read(make([]byte, 1))
			_ = c.Close()
		}
		time.Sleep(time.Second)
	}
}

// streams returns a test of the nodes a and b. Each shuts down its ports 80 and 81 in turn, but not 82.
// The map has the addresses that a, b and the client app follow.
func streams(follows map[string][]string) func(*dst.World) {
	return alone(func(w *dst.World) func(int) error {
		followAll := func(host string) {
			for _, address := range follows[host] {
				go follow(address)
			}
		}
		for _, name := range []string{"a", "b"} {
			open := func() ([]func(), error) {
				followAll(name)
				serveStreams(":82")
				return []func(){serveStreams(":80"), serveStreams(":81")}, nil
			}
			dst.Embed(w.Host(name), open, func(stops []func()) error {
				for _, stop := range stops {
					stop()
				}
				return nil
			})
		}
		w.Host("app").Do(func() { followAll("app") })
		return func(int) error { return nil }
	})
}

// Only streams between peers may be cut.
func TestShutdownGivesUpOnAClient(t *testing.T) {
	dst.Run(t, streams(map[string][]string{"a": {"b:80"}, "b": {"a:80"}, "app": {"b:82"}}), dst.Seeds(1))
	for name, follows := range map[string]map[string][]string{
		"beside a peer":        {"a": {"b:80"}, "b": {"a:80"}, "app": {"b:80"}},
		"on another port":      {"a": {"b:80"}, "b": {"a:80"}, "app": {"b:81"}},
		"that is a server":     {"a": {"b:80"}},
		"that gets a callback": {"a": {"b:80"}, "b": {"a:81"}},
	} {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, streams(follows), dst.Seeds(1), dst.ExpectFailure("host b did not stop cleanly .* gave up on a request"))
		})
	}
}

// No timeout is long enough for a request whose rest the network withholds.
func TestShutdownGivesUpBehindPartition(t *testing.T) {
	test := func(restIsCut bool) func(*dst.World) {
		return alone(func(w *dst.World) func(int) error {
			open := func() (func(), error) { return serveStreams(":80"), nil }
			dst.Embed(w.Host("a"), open, func(stop func()) error {
				stop()
				return nil
			})
			server := w.Host("a").WaitTCP(80)
			return func(id int) error {
				if id != 1 {
					return nil
				}
				c, err := net.Dial("tcp", "a:80")
				if err != nil {
					return err
				}
				_, _ = c.Write([]byte("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 4\r\n\r\nab"))
				time.Sleep(100 * time.Millisecond)
				if restIsCut {
					w.Net().Cut("app", "a")
				}
				_, _ = c.Write([]byte("cd"))
				server.Stop()
				w.Net().Heal()
				server.Restart()
				return c.Close()
			}
		})
	}
	dst.Run(t, test(true), dst.Seeds(1))
	dst.Run(t, test(false), dst.Seeds(1), dst.ExpectFailure("host a did not stop cleanly .* gave up on a request"))
}

// Shutdown polls at about 0.5 s and 1 s, so it times out although the stream has ended in between.
func TestShutdownMissesTheEndOfAPeersStream(t *testing.T) {
	dst.Run(t, alone(func(w *dst.World) func(int) error {
		for _, names := range [][2]string{{"a", "b"}, {"b", "a"}} {
			open := func() (func(), error) {
				stopping := make(chan struct{})
				stream := func(http.ResponseWriter, *http.Request) {
					<-stopping
					time.Sleep(800 * time.Millisecond)
				}
				server := &http.Server{Addr: ":80", Handler: http.HandlerFunc(stream), ReadHeaderTimeout: time.Second}
				go func() { _ = server.ListenAndServe() }()
				go follow(names[1] + ":80")
				return func() {
					close(stopping)
					ctx, cancel := context.WithTimeout(context.Background(), 900*time.Millisecond)
					defer cancel()
					_ = server.Shutdown(ctx)
				}, nil
			}
			dst.Embed(w.Host(names[0]), open, func(stop func()) error {
				stop()
				return nil
			})
		}
		return func(int) error { return nil }
	}), dst.Seeds(1))
}

// slowServer takes 800 ms for a request, and gives its shutdown the grace.
func slowServer(grace time.Duration) func() error {
	return func() error {
		term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		defer cancel()
		slow := func(http.ResponseWriter, *http.Request) { time.Sleep(800 * time.Millisecond) }
		server := &http.Server{Handler: http.HandlerFunc(slow), ReadHeaderTimeout: time.Minute}
		go func() { _ = server.ListenAndServe() }()
		<-term.Done()
		ctx, cancel := context.WithTimeout(context.Background(), grace)
		defer cancel()
		return server.Shutdown(ctx)
	}
}

func TestStopUnderLoad(t *testing.T) {
	byTest := func(stop func(*dst.Host)) func(*dst.World) {
		return func(w *dst.World) {
			time.Sleep(time.Second)
			stop(w.Host("gateway"))
			time.Sleep(5 * time.Second)
			w.Host("gateway").Restart()
		}
	}
	for name, stop := range map[string]func(*dst.World){
		"Chaos":  func(w *dst.World) { w.Chaos(dst.Chaos{Kinds: dst.Restarts | dst.Stalls | dst.Partitions}) },
		"Stop":   byTest((*dst.Host).Stop),
		"Signal": byTest(func(h *dst.Host) { h.Signal(syscall.SIGTERM) }),
	} {
		test := func(grace time.Duration, checks dst.Checks) func(*dst.World) {
			return func(w *dst.World) {
				w.Host("gateway", slowServer(grace)).WaitTCP(80)
				clients := w.Host("client").Clients(dst.Workload{Checks: checks, Until: 10 * time.Second}, dst.Op{Name: "get", Do: bug("").get})
				stop(w)
				clients.Wait()
			}
		}
		t.Run(name, func(t *testing.T) {
			dst.Run(t, test(2*time.Second, dst.Stops), dst.Seeds(20))
			dst.Run(t, test(time.Millisecond, dst.Stops), dst.Seeds(20), dst.ExpectFailure("gateway did not stop cleanly .* gave up on a request"))
			if name != "Signal" { // after which a returned error fails the seed in any case
				dst.Run(t, test(time.Millisecond, dst.Returns))
			}
		})
	}
}

// ListenAndServe returns as soon as Shutdown begins.
func TestMainMustWaitForShutdown(t *testing.T) {
	test := func(waits bool) func(*dst.World) {
		return func(w *dst.World) {
			w.Host("gateway", func() error {
				term, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
				defer cancel()
				slow := func(http.ResponseWriter, *http.Request) { time.Sleep(800 * time.Millisecond) }
				server := &http.Server{Handler: http.HandlerFunc(slow), ReadHeaderTimeout: time.Minute}
				done := make(chan error, 1)
				context.AfterFunc(term, func() { done <- server.Shutdown(context.Background()) })
				err := server.ListenAndServe()
				if waits {
					return <-done
				}
				return err
			}).WaitTCP(80)
			clients := w.Host("client").Clients(dst.Workload{Checks: dst.Stops, Until: 10 * time.Second}, dst.Op{Name: "get", Do: bug("").get})
			w.Chaos(dst.Chaos{Kinds: dst.Restarts})
			clients.Wait()
		}
	}
	dst.Run(t, test(true), dst.Seeds(20))
	dst.Run(t, test(false), dst.Seeds(20), dst.ExpectFailure("gateway did not stop cleanly .* was still waiting for a request"))
}

func TestStopIsExcusedByADependency(t *testing.T) {
	test := func(fault func(backend *dst.Host)) func(*dst.World) {
		return func(w *dst.World) {
			store := w.Host("backend", backend).WaitTCP(7)
			flushes := 0
			dst.Embed(w.Host("app"), func() (int, error) { return 0, pingOnce() }, func(int) error {
				if flushes++; flushes > 1 {
					return nil
				}
				return cmp.Or(pingOnce(), errors.New("the flush has failed"))
			})
			clients := w.Host("client").Clients(dst.Workload{Checks: dst.Stops}, op("nothing", func() error { return nil }))
			fault(store)
			w.Host("app").Stop()
			store.Restart()
			store.WaitTCP(7)
			w.HealAll()
			clients.Wait()
		}
	}
	dst.Run(t, test((*dst.Host).Crash), dst.Seeds(1))
	dst.Run(t, test(func(*dst.Host) {}), dst.Seeds(1), dst.ExpectFailure("app did not stop cleanly .* the flush has failed"))
}

// Shutdown waits five seconds for a connection that has sent nothing, as a spare one of an HTTP client.
func TestShutdownMayTimeOutOnAnUnusedConnection(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		gateway := w.Host("gateway", slowServer(time.Second)).WaitTCP(80)
		clients := w.Host("client").Clients(dst.Workload{Checks: dst.Stops}, op("nothing", func() error { return nil }))
		w.Host("client").Do(func() { _, _ = net.Dial("tcp", "gateway:80") }) //nolint:noctx // a simulated host
		time.Sleep(time.Second)
		gateway.Stop()
		clients.Wait()
	}, dst.Seeds(1))
}
