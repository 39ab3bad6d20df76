//go:build dst

package surroundings

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// greet tells each client of a listener a word.
func greet(network, addr, word string) {
	for l := must(net.Listen(network, addr)); ; {
		conn := must(l.Accept())
		must(io.WriteString(conn, word))
		_ = conn.Close()
	}
}

func TestForward(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db", func() error {
			go greet("unix", "/tmp/db.sock", "socket")
			greet("tcp", ":5432", "port")
			return nil
		}).WaitTCP(5432)
		api := w.Host("api", func() error { select {} }).Forward("localhost:6000", "db:5432").Forward("/run/none/a:b.sock", "db:/tmp/db.sock")
		expect := func(h *dst.Host, network, addr, want string) {
			var got string
			h.Do(func() {
				if conn, err := net.DialTimeout(network, addr, time.Second); err != nil {
					got = err.Error()
				} else {
					got = string(must(io.ReadAll(conn)))
				}
			})
			if !strings.HasSuffix(got, want) {
				w.Failf("%s dialed %s: got %q, want %q", h.Name(), addr, got, want)
			}
		}
		time.Sleep(time.Second)
		for range 2 {
			expect(api, "tcp", "127.0.0.1:6000", "port")
			expect(api, "tcp", "[::1]:6000", "port")
			expect(api, "unix", "/run/none/a:b.sock", "socket")
			api.Restart()
		}
		expect(api, "tcp", "localhost:5432", "connection refused")
		expect(w.Host("other"), "tcp", "localhost:6000", "connection refused")

		w.Net().Partition([]string{"db"})
		expect(api, "tcp", "127.0.0.1:6000", "i/o timeout")
		api.Go(func() { greet("tcp", ":6000", "own") })
		expect(api.WaitTCP(6000), "tcp", "127.0.0.1:6000", "own")
	})
}

func TestForwardRefusesBadAddresses(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("db")
		for _, c := range []struct{ from, to, want string }{
			{"db:1", "db:1", "expected localhost:PORT"},
			{"localhost:65536", "db:1", "expected localhost:PORT"},
			{"localhost:/tmp/s", "db:/tmp/s", "expected localhost:PORT"},
			{"s.sock", "db:/tmp/s", "expected localhost:PORT"},
			{"localhost:1", "db", "expected HOST:PORT"},
			{"localhost:1", "db:/tmp/s", "expected HOST:PORT"},
			{"/tmp/s", "db:1", "expected HOST:PATH"},
			{"localhost:1", "none:1", "expected the name of another host"},
			{"localhost:1", "api:2", "expected the name of another host"},
		} {
			func() {
				defer func() {
					if got := fmt.Sprint(recover()); !strings.Contains(got, c.want) {
						w.Failf("Forward(%q, %q): got %s, want %s", c.from, c.to, got, c.want)
					}
				}()
				w.Host("api").Forward(c.from, c.to)
			}()
		}
	}, dst.Seeds(1))
}
