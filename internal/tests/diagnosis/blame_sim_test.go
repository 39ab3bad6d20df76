//go:build dst

package diagnosis

import (
	"net"
	"time"

	"github.com/dstkit/dst"
)

// closingServer closes each connection after 20 seconds.
func closingServer() (net.Listener, error) {
	l, err := net.Listen("tcp", ":7")
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			time.AfterFunc(20*time.Second, func() { _ = c.Close() })
		}
	}()
	return l, err
}

// writeAfter connects to the server, calls a function, and fails the seed when a write has failed.
func writeAfter(w *dst.World, meanwhile func()) {
	w.Host("client").Do(func() {
		c, err := net.Dial("tcp", "server:7")
		check(err)
		meanwhile()
		for err == nil {
			time.Sleep(time.Second)
			_, err = c.Write([]byte("hello"))
		}
		w.Failf("write: %v", err)
	})
}

// A failed call is blamed only on what has touched its connection.
func init() {
	const closed = "because server closed the connection 20s after it was opened"
	embed := func(w *dst.World) *dst.Host {
		dst.Embed(w.Host("server"), closingServer, net.Listener.Close)
		return w.Host("server")
	}
	add("closed by the peer", scenario{seed: 1, want: []string{closed}, not: []string{"replaced"}, body: func(w *dst.World) {
		embed(w)
		writeAfter(w, func() {})
	}})
	add("crash before the connection", scenario{seed: 1, want: []string{closed}, not: []string{"because server was"}, body: func(w *dst.World) {
		embed(w).Restart()
		time.Sleep(time.Minute)
		writeAfter(w, func() {})
	}})
	add("crash after the close", scenario{seed: 1, budget: "1ns", want: []string{closed}, not: []string{"because server crashed"}, body: func(w *dst.World) {
		server := embed(w)
		writeAfter(w, func() {
			time.Sleep(time.Minute)
			server.Crash()
		})
	}})
	add("first of two exits", scenario{seed: 1, budget: "1ns", want: []string{"because server crashed"}, not: []string{"closed the"}, body: func(w *dst.World) {
		server := embed(w)
		writeAfter(w, func() {
			time.Sleep(time.Second)
			server.Crash()
			server.Restart()
			time.Sleep(time.Second)
			server.Stop()
		})
	}})
	add("exit of a process that never listened", scenario{seed: 1, budget: "1ns", not: []string{"ECONNREFUSED"}, body: func(w *dst.World) {
		server := w.Host("server", func() error { select {} })
		time.Sleep(time.Second)
		server.Restart()
		w.Host("client").Do(func() {
			_, err := net.Dial("tcp", "server:7")
			w.Failf("%v", err)
		})
	}})
	add("partition of other hosts", scenario{
		seed: 1, budget: "1ns", want: []string{"ETIMEDOUT…because the link from client to server was cut"}, not: []string{"because the link from client to other"},
		body: func(w *dst.World) {
			embed(w)
			other := w.Host("other")
			writeAfter(w, func() {
				w.Net().Cut("client", "server")
				time.Sleep(time.Second)
				w.Net().Cut("client", other.Name())
			})
		},
	})
}
