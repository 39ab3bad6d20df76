//go:build dst

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func echoUDP() error {
	conn := must(net.ListenPacket("udp", ":7000"))
	buf := make([]byte, 64)
	for {
		n, from, err := conn.ReadFrom(buf)
		if err != nil {
			return err
		}
		_, _ = conn.WriteTo(buf[:n], from) // the client notices a lost response
	}
}

// serveTCP returns a server that copies each connection's data to the writer that sink returns.
func serveTCP(sink func(net.Conn) io.Writer) func() error {
	return func() error {
		listener := must(net.Listen("tcp", ":80"))
		for {
			conn := must(listener.Accept())
			go func() {
				// Without ReadFrom and WriteTo, the copy uses this small buffer.
				must(io.CopyBuffer(struct{ io.Writer }{sink(conn)}, struct{ io.Reader }{conn}, make([]byte, 2048)))
				check(conn.Close())
			}()
		}
	}
}

var (
	echoTCP    = serveTCP(func(conn net.Conn) io.Writer { return conn })
	discardTCP = serveTCP(func(net.Conn) io.Writer { return io.Discard })
)

// ping makes one round trip to an echo server.
func ping(conn net.Conn) error {
	check(conn.SetDeadline(time.Now().Add(time.Second)))
	message := []byte("ping")
	if _, err := conn.Write(message); err != nil {
		return err
	}
	_, err := io.ReadFull(conn, message)
	return err
}

// gossip starts hosts that each send five datagrams a second to random hosts.
func gossip(w *dst.World, hosts int) {
	var names []string
	for i := range hosts {
		names = append(names, fmt.Sprint("h", i))
	}
	for _, name := range names {
		w.Host(name, func() error {
			conn, err := net.ListenPacket("udp", ":7000")
			if err != nil {
				return err
			}
			go func() {
				buf := make([]byte, 64)
				for {
					_, _, _ = conn.ReadFrom(buf) // faults cause errors
				}
			}()
			for {
				time.Sleep(200 * time.Millisecond)
				to, err := net.ResolveUDPAddr("udp", names[rand.IntN(hosts)]+":7000")
				if err == nil {
					_, _ = conn.WriteTo([]byte("gossip"), to) // faults cause errors
				}
			}
		})
	}
}

func TestHosts(t *testing.T) {
	run(t, func(w *dst.World) {
		gossip(w, *size)
		time.Sleep(30 * time.Second)
	})
}

func TestHostsUnderChaos(t *testing.T) {
	run(t, func(w *dst.World) {
		gossip(w, *size)
		w.Chaos(dst.Chaos{}).Wait()
	})
}

func TestSecondsUnderChaos(t *testing.T) {
	run(t, func(w *dst.World) {
		gossip(w, 3)
		w.Chaos(dst.Chaos{Until: time.Duration(*size) * time.Second}).Wait()
	})
}

func TestOpenConnections(t *testing.T) {
	run(t, func(w *dst.World) {
		w.Host("server").MaxFiles(1 << 16).Boot(echoTCP).WaitTCP(80)
		w.Host("client").MaxFiles(1 << 16).Boot(nil).Do(func() {
			var conns []net.Conn
			for range *size {
				conns = append(conns, must(net.Dial("tcp", "server:80")))
			}
			for _, conn := range conns {
				check(ping(conn))
				check(conn.Close())
			}
		})
	})
}

func TestShortConnections(t *testing.T) {
	run(t, func(w *dst.World) {
		w.Host("server", echoTCP).WaitTCP(80)
		w.Host("client").Do(func() {
			for range *size {
				conn := must(net.Dial("tcp", "server:80"))
				check(ping(conn))
				check(conn.Close())
				time.Sleep(10 * time.Millisecond)
			}
		})
	})
}

func TestTCPMegabytes(t *testing.T) {
	run(t, func(w *dst.World) {
		w.Host("server", discardTCP).WaitTCP(80)
		w.Host("client").Do(func() {
			conn := must(net.Dial("tcp", "server:80"))
			megabyte := make([]byte, 1<<20)
			random := rand.NewChaCha8([32]byte{})
			for range *size {
				must(random.Read(megabyte))
				must(conn.Write(megabyte))
			}
			check(conn.(*net.TCPConn).CloseWrite())
			must(io.ReadAll(conn))
			check(conn.Close())
		})
	})
}

func TestDatagrams(t *testing.T) {
	run(t, func(w *dst.World) {
		w.Host("server", echoUDP).WaitUDP(7000)
		w.Host("client").Do(func() {
			conn := must(net.Dial("udp", "server:7000"))
			for range *size {
				_ = ping(conn) // under Chaos, links lose some packets
				time.Sleep(time.Millisecond)
			}
			check(conn.Close())
		})
	})
}

func TestHTTPRequests(t *testing.T) {
	run(t, func(w *dst.World) {
		w.Host("server", func() error { return http.ListenAndServe(":80", http.NotFoundHandler()) }).WaitTCP(80)
		w.Host("client").Do(func() {
			for range *size {
				response := must(http.Get("http://server/"))
				must(io.ReadAll(response.Body))
				check(response.Body.Close())
				time.Sleep(time.Millisecond)
			}
		})
	})
}

func TestOperations(t *testing.T) {
	const clients = 3
	op := dst.Op{Name: "ping", Do: func(context.Context, dst.Call) error {
		conn, err := net.Dial("udp", "server:7000")
		if err != nil {
			return err
		}
		return errors.Join(ping(conn), conn.Close())
	}}
	run(t, func(w *dst.World) {
		w.Host("server", echoUDP).WaitUDP(7000)
		interval := clients * 30 * time.Second / time.Duration(*size)
		w.Host("client").Clients(dst.Workload{Clients: clients, Interval: interval}, op).Wait()
	})
}
