//go:build dst

package network

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// tellAddresses is a main that sends each client the addresses of the host's interfaces.
func tellAddresses() error {
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", ":80")
	for err == nil {
		var c net.Conn
		if c, err = l.Accept(); err == nil {
			_, _ = fmt.Fprint(c, addrs)
			_ = c.Close()
		}
	}
	return err
}

func TestChangeAddr(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		db, client := w.Host("db", tellAddresses).WaitTCP(80), w.Host("client")
		dial := func(network, host string) (text string, err error) {
			client.Do(func() {
				var c net.Conn
				if c, err = net.Dial(network, net.JoinHostPort(host, "80")); err == nil {
					defer c.Close() //nolint:errcheck // only the read matters
					data, _ := io.ReadAll(c)
					text = string(data)
				}
			})
			return text, err
		}
		for range 3 { // later addresses have the same length
			// The first name is in /etc/hosts, and the name server has the second.
			for _, name := range []string{"db", "db.sim.internal"} {
				for _, network := range []string{"tcp4", "tcp6"} {
					if got, err := dial(network, name); err != nil || !strings.Contains(got, db.Addr().String()+"/") {
						w.Fatalf("%s %s: got %q, %v; want the address %v", network, name, got, err, db.Addr())
					}
				}
			}
			cached := db.Addr()
			db.Crash()
			db.ChangeAddr()
			db.Restart()
			time.Sleep(6 * time.Second) // Go's resolver keeps /etc/hosts for five
			if _, err := dial("tcp", cached.String()); !errors.Is(err, syscall.EHOSTUNREACH) {
				w.Fatalf("the old address: got %v, want EHOSTUNREACH", err)
			}
		}
		if got := w.Host("third").Addr().String(); got != "10.0.0.3" {
			w.Fatalf("the third host has the address %s", got)
		}
	}, dst.Seeds(3))
}

func TestChangeAddrOfRunningHost(t *testing.T) {
	dst.Run(t, func(w *dst.World) { w.Host("db").ChangeAddr() }, dst.Seeds(1), dst.ExpectFailure("call Stop or Crash first"))
}
