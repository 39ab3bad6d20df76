//go:build dst

package mistakes_test

import (
	"context"
	"errors"
	"log"
	"net"
	"sync"
	"time"

	"github.com/dstkit/dst"
)

type packetHandler func(c net.PacketConn, from net.Addr, packet []byte)

// startUDP starts the host udp, which calls setup at each boot.
func startUDP(w *dst.World, setup func() packetHandler) {
	w.Host("udp", func() error {
		c, err := net.ListenPacket("udp", ":7")
		if err != nil {
			return err
		}
		handle := setup()
		for {
			buf := make([]byte, 64)
			n, from, err := c.ReadFrom(buf)
			if err != nil {
				return err
			}
			handle(c, from, buf[:n])
		}
	}).WaitUDP(7)
}

func echoPacket(c net.PacketConn, from net.Addr, packet []byte) {
	if _, err := c.WriteTo(packet, from); err != nil {
		log.Print(err)
	}
}

// socketPerAttempt closes only the socket of the attempt that succeeds.
func socketPerAttempt(w *dst.World, bug bool) {
	startUDP(w, func() packetHandler { return echoPacket })
	exerciseLibrary(w, func(ctx context.Context, _ int) error {
		for range 3 {
			c, err := dial(ctx, "udp", "udp")
			if err != nil {
				return err
			}
			attempt, cancel := context.WithTimeout(ctx, time.Second)
			err = exchange(attempt, c, "QUERY")
			cancel()
			if err == nil {
				return c.Close()
			}
			if !bug {
				closeQuietly(c)
			}
		}
		return errors.New("no response")
	})
}

// sessionsNeverExpire keeps a goroutine for each peer. The twin ends it after two idle minutes.
func sessionsNeverExpire(w *dst.World, bug bool) {
	startUDP(w, func() packetHandler {
		var sessions sync.Map
		session := func(c net.PacketConn, peer net.Addr, inbox chan []byte) {
			defer sessions.Delete(peer.String())
			for {
				var idle <-chan time.Time
				if !bug {
					idle = time.After(2 * time.Minute)
				}
				select {
				case packet := <-inbox:
					echoPacket(c, peer, packet)
				case <-idle:
					return
				}
			}
		}
		return func(c net.PacketConn, from net.Addr, packet []byte) {
			entry, known := sessions.LoadOrStore(from.String(), make(chan []byte, 4))
			inbox := entry.(chan []byte)
			if !known {
				go session(c, from, inbox)
			}
			select {
			case inbox <- packet:
			default:
			}
		}
	})
	exercise(w, dst.Chaos{}, ping("udp", "udp"))
}
