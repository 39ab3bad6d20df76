//go:build dst

package quic_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/quic-go/quic-go"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

func config() *quic.Config {
	return &quic.Config{MaxIdleTimeout: 10 * time.Second, KeepAlivePeriod: 3 * time.Second}
}

// serve starts a server that echoes each stream.
func serve(w *dst.World) {
	cert := w.Certificate("server")
	w.Host("server", func() error {
		l, err := quic.ListenAddr(":443", &tls.Config{Certificates: []tls.Certificate{cert}, NextProtos: []string{"echo"}}, config())
		for ctx := context.Background(); err == nil; {
			var c *quic.Conn
			if c, err = l.Accept(ctx); err == nil {
				go func() {
					for s, err := c.AcceptStream(ctx); err == nil; s, err = c.AcceptStream(ctx) {
						go func() {
							if _, err := io.Copy(s, s); err != nil || s.Close() != nil {
								s.CancelWrite(1)
							}
						}()
					}
				}()
			}
		}
		return err
	}).WaitUDP(443)
}

func clientTLS() *tls.Config { return &tls.Config{ServerName: "server", NextProtos: []string{"echo"}} }

// echo sends a request of several packets, and checks the response.
func echo(ctx context.Context, w *dst.World, c *quic.Conn, id int) error {
	s, err := c.OpenStreamSync(ctx)
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { s.CancelRead(1); s.CancelWrite(1) })()
	sent := bytes.Repeat(fmt.Appendln(nil, id), 2000)
	if _, err := s.Write(sent); err != nil {
		return err
	} else if err := s.Close(); err != nil {
		return err
	}
	got, err := io.ReadAll(s)
	if err == nil && !bytes.Equal(got, sent) {
		w.Failf("wrong echo of request %d: %d bytes of %d", id, len(got), len(sent))
	}
	return err
}

// QUIC authenticates its packets, so it has to survive damaged ones too.
func TestEcho(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		serve(w)
		var conns [3]*quic.Conn // by client
		request := func(ctx context.Context, call dst.Call) (err error) {
			if c := conns[call.Client]; c == nil || c.Context().Err() != nil {
				if conns[call.Client], err = quic.DialAddr(ctx, "server:443", clientTLS(), config()); err != nil {
					return err
				}
			}
			return echo(ctx, w, conns[call.Client], call.ID)
		}
		clients := w.Host("client").Clients(dst.Workload{Interval: time.Second, Checks: dst.AllChecks}, dst.Op{Name: "echo", Do: request})
		w.Chaos(dst.Chaos{Kinds: dst.DefaultKinds | dst.DamagedPackets})
		clients.Wait()
	})
}

// migrations checks that one connection survives some changes of the client's address.
func migrations(n int) func(*dst.World) {
	return func(w *dst.World) {
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 20*time.Millisecond)})
		serve(w)
		client := w.Host("client")
		home := w.Net().NAT("home", simnet.NAT{}, "client")
		client.Do(func() {
			// DialAddr would use empty connection IDs, of which there is no shortage.
			socket, _ := net.ListenPacket("udp4", ":0") // Dial fails without it
			server := net.UDPAddrFromAddrPort(netip.AddrPortFrom(w.Host("server").Addr(), 443))
			c, err := (&quic.Transport{Conn: socket}).Dial(context.Background(), server, clientTLS(), config())
			if err != nil {
				w.Fatalf("%v", err)
			}
			for i := range n + 1 {
				if err := echo(context.Background(), w, c, i); err != nil {
					w.Fatalf("lost the connection after %d changes: %v", i, err)
				}
				time.Sleep(100 * time.Millisecond)
				home.Rebind()
			}
		})
	}
}

func TestTwoMigrations(t *testing.T) { dst.Run(t, migrations(2)) }

func TestThreeMigrations(t *testing.T) {
	dst.Run(t, migrations(3), dst.ExpectFailure("lost the connection after 3 changes"))
}
