//go:build dst

package benchmarks

import (
	"io"
	"net"
	"net/http"
	"sync"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/sched"
)

// realAndSimulated runs a benchmark of a client and a server on the machine's loopback
// interface, and on two hosts. Serve returns once it listens; use makes b.N
// round trips or so.
func realAndSimulated(b *testing.B, serve func() (addr string, err error), use func(b *testing.B, addr string) error) {
	b.Run("real", func(b *testing.B) {
		b.ReportAllocs()
		addr, err := serve()
		if err == nil {
			b.ResetTimer()
			err = use(b, addr)
		}
		if err != nil {
			b.Fatal(err)
		}
	})
	b.Run("sim", func(b *testing.B) {
		b.ReportAllocs()
		runWorlds(b, 1, func(w *dst.World) {
			var addr string
			var err error
			w.Host("server").Do(func() { addr, err = serve() })
			if err == nil { // ResetTimer cannot be used in a world, so setup is included
				w.Host("client").Do(func() { err = use(b, addr) })
			}
			if err != nil {
				b.Error(err)
			}
		})
	})
}

// listenAny listens on the simulated server's address, or on loopback outside a simulation.
func listenAny() (net.Listener, error) {
	if sched.Current() != nil {
		return net.Listen("tcp", "server:0")
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

// BenchmarkTCPThroughput sends chunks of 64 KB one way.
func BenchmarkTCPThroughput(b *testing.B) {
	const chunk = 64 << 10
	var received sync.WaitGroup
	realAndSimulated(b, func() (string, error) {
		l, err := listenAny()
		if err != nil {
			return "", err
		}
		received.Add(1)
		go func() {
			defer received.Done()
			c, err := l.Accept()
			l.Close()
			if err == nil {
				_, _ = io.CopyBuffer(struct{ io.Writer }{io.Discard}, struct{ io.Reader }{c}, make([]byte, chunk)) // the sender reports errors
				c.Close()
			}
		}()
		return l.Addr().String(), nil
	}, func(b *testing.B, addr string) error {
		b.SetBytes(chunk)
		c, err := net.Dial("tcp", addr)
		if err != nil {
			return err
		}
		data := make([]byte, chunk)
		for range b.N {
			if _, err := c.Write(data); err != nil {
				return err
			}
		}
		c.Close()
		received.Wait()
		return nil
	})
}

// BenchmarkHTTP makes requests with keep-alive: one after the other on one
// connection, and on sixteen at a time.
func BenchmarkHTTP(b *testing.B) {
	serve := func() (string, error) {
		l, err := listenAny()
		if err != nil {
			return "", err
		}
		s := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, "hello") })}
		go s.Serve(l)
		return "http://" + l.Addr().String(), nil
	}
	for _, c := range []struct {
		name  string
		conns int
	}{{"1", 1}, {"16", 16}} {
		b.Run(c.name, func(b *testing.B) {
			realAndSimulated(b, serve, func(b *testing.B, url string) error {
				t := &http.Transport{MaxIdleConnsPerHost: c.conns}
				client := &http.Client{Transport: t}
				defer t.CloseIdleConnections()
				errs := make(chan error, c.conns)
				for i := range c.conns {
					go func() {
						for range (b.N + i) / c.conns {
							r, err := client.Get(url)
							if err != nil {
								errs <- err
								return
							}
							io.Copy(io.Discard, r.Body)
							r.Body.Close()
						}
						errs <- nil
					}()
				}
				var err error
				for range c.conns {
					if e := <-errs; e != nil {
						err = e
					}
				}
				return err
			})
		})
	}
}
