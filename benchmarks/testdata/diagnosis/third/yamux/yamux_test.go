//go:build dst

package yamux_test

import (
	"context"
	"io"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/yamux"
)

var control = os.Getenv("CONTROL") != ""

func relay() error {
	l, err := net.Listen("tcp", ":7000")
	for err == nil {
		var conn net.Conn
		if conn, err = l.Accept(); err == nil {
			session, _ := yamux.Server(conn, nil)
			go func() {
				for s, err := session.Accept(); err == nil; s, err = session.Accept() {
					go func() { io.Copy(s, s); s.Close() }()
				}
			}()
		}
	}
	return err
}

func dial() (*yamux.Session, error) {
	conn, err := net.DialTimeout("tcp", "relay:7000", 2*time.Second)
	if err != nil {
		return nil, err
	}
	return yamux.Client(conn, nil)
}

func TestTunnel(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("relay", relay).WaitTCP(7000)
		var tunnel atomic.Pointer[yamux.Session]
		w.Host("agent", func() error {
			for {
				if s, err := dial(); err == nil {
					tunnel.Store(s)
					if !control {
						select {} // relies on the session's keepalives
					}
					<-s.CloseChan()
				}
				time.Sleep(time.Second)
			}
		})
		time.Sleep(time.Second)
		forward := func(ctx context.Context, _ dst.Call) error {
			s, err := tunnel.Load().OpenStream()
			if err != nil {
				return err
			}
			defer s.Close()
			deadline, _ := ctx.Deadline()
			s.SetDeadline(deadline)
			if _, err = s.Write([]byte("status")); err == nil {
				_, err = io.ReadFull(s, make([]byte, 6))
			}
			return err
		}
		clients := w.Host("agent").Clients(dst.Workload{Checks: dst.Returns | dst.Recovers}, dst.Op{Name: "forward", Do: forward})
		w.Chaos(dst.Chaos{Clients: []string{"agent"}})
		clients.Wait()
	})
}
