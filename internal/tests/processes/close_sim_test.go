//go:build dst

package processes

import (
	"io"
	"net"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// afterClose returns a test that passes a host's connection to end, and fails if that leaves it open.
func afterClose(end func(w *dst.World, conn net.Conn)) func(*testing.T) {
	body := func(w *dst.World) {
		closed := make(chan struct{})
		w.Host("server", func() error {
			l, err := net.Listen("tcp", ":7")
			if err != nil {
				return err
			}
			conn, err := l.Accept()
			if err != nil {
				return err
			}
			_, _ = io.Copy(io.Discard, conn)
			close(closed)
			return nil
		}).WaitTCP(7)
		var conn net.Conn
		w.Host("client").Do(func() {
			var err error
			if conn, err = net.Dial("tcp", "server:7"); err != nil {
				w.Fatalf("%v", err)
			}
		})
		end(w, conn)
		select {
		case <-closed:
			w.Failf("another failure")
		case <-time.After(time.Minute):
			w.Failf("the connection is still open")
		}
	}
	return func(t *testing.T) { dst.Run(t, body, dst.Seeds(1)) }
}

func init() {
	child.Tests["body-closes"] = afterClose(func(_ *dst.World, conn net.Conn) {
		_ = conn.Close()
	})
	child.Tests["host-closes"] = afterClose(func(w *dst.World, conn net.Conn) {
		w.Host("client").Do(func() { _ = conn.Close() })
	})
	// A reader that the body's call interrupts closes the descriptor on its own host.
	child.Tests["reader-closes"] = afterClose(func(w *dst.World, conn net.Conn) {
		w.Host("client").Go(func() { _, _ = io.Copy(io.Discard, conn) })
		time.Sleep(time.Minute)
		_ = conn.Close()
	})
	child.Tests["body-closes-after-failure"] = afterClose(func(w *dst.World, conn net.Conn) {
		defer func() { _ = conn.Close() }()
		w.Fatalf("another failure")
	})
}

func TestBodyClosesDescriptorOfHost(t *testing.T) {
	const note = "the body closed a descriptor of host client"
	child.Run(t, "body-closes").Has(t, "still open", note+", called at close_sim_test.go:52", "Host.Do")
	for _, twin := range []string{"host-closes", "reader-closes", "body-closes-after-failure"} {
		child.Run(t, twin).Has(t, "another failure").HasNot(t, note)
	}
}
