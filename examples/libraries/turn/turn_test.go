//go:build dst

package turn

import (
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/pion/turn/v4"

	"github.com/dstkit/dst"
)

func echo() error {
	c, err := net.ListenPacket("udp4", ":7")
	for buf := make([]byte, 1500); err == nil; {
		n, from, _ := c.ReadFrom(buf)
		_, _ = c.WriteTo(buf[:n], from) // the client notices a loss
	}
	return err
}

func allocate() (net.PacketConn, error) {
	conn, _ := net.ListenPacket("udp4", ":0")
	c, err := turn.NewClient(&turn.ClientConfig{TURNServerAddr: "turn:3478", Conn: conn, Username: "u", Password: "secret", Realm: "example"})
	if err == nil {
		err = c.Listen()
	}
	if err != nil {
		return nil, err
	}
	return c.Allocate()
}

func relaying(w *dst.World) {
	server := w.Host("turn")
	dst.Embed(server, func() (*turn.Server, error) {
		c, _ := net.ListenPacket("udp4", ":3478")
		relays := &turn.RelayAddressGeneratorStatic{RelayAddress: server.Addr().AsSlice(), Address: "0.0.0.0"}
		return turn.NewServer(turn.ServerConfig{
			Realm: "example", PacketConnConfigs: []turn.PacketConnConfig{{PacketConn: c, RelayAddressGenerator: relays}},
			AuthHandler: func(user, realm string, _ net.Addr) ([]byte, bool) {
				return turn.GenerateAuthKey(user, realm, "secret"), true
			},
		})
	}, (*turn.Server).Close)
	session := dst.Embed(w.Host("client"), allocate, net.PacketConn.Close)
	ping := func(name string) dst.Op {
		peer := &net.UDPAddr{IP: w.Host(name, echo).WaitUDP(7).Addr().AsSlice(), Port: 7}
		return dst.Op{Name: "ping " + name, Do: func(_ context.Context, c dst.Call) error {
			return session.Do(func(relay net.PacketConn) error {
				_, err := relay.WriteTo(fmt.Append(nil, c.ID), peer)
				_ = relay.SetReadDeadline(time.Now().Add(2 * time.Second)) // it cannot fail
				for buf, n := make([]byte, 1500), 0; err == nil && string(buf[:n]) != fmt.Sprint(c.ID); {
					n, _, err = relay.ReadFrom(buf)
				}
				return err
			})
		}}
	}
	load := dst.Workload{Clients: 1, Until: 30 * time.Minute, Interval: 20 * time.Second, Timeout: time.Minute, Checks: dst.AllChecks, Patience: 11 * time.Minute}
	clients := w.Host("client").Clients(load, ping("peer1"), ping("peer2"))
	for w.Elapsed() < load.Until { // a session has to survive short outages, also while it is refreshed
		w.Chaos(dst.Chaos{Down: -1, Split: true}).Wait()
		time.Sleep(20 * time.Second)
	}
	clients.Wait()
}

func TestRelaying(t *testing.T) {
	dst.Run(t, relaying, dst.Seeds(100), dst.ExpectFailure("still fails"))
}
