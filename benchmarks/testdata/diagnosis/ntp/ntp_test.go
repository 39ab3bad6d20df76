//go:build dst

package ntp_test

import (
	"encoding/binary"
	"net"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/beevik/ntp"
	"github.com/dstkit/dst"
)

var control = os.Getenv("CONTROL") != ""

// serve responds as a stratum 1 time server.
func serve() error {
	conn, err := net.ListenPacket("udp", ":123")
	if err != nil {
		return err
	}
	for {
		var req [48]byte
		_, addr, err := conn.ReadFrom(req[:])
		if err != nil {
			return err
		}
		const secondsFrom1900 = 2208988800
		now := time.Now()
		stamp := binary.BigEndian.AppendUint64(nil, uint64(now.Unix()+secondsFrom1900)<<32|uint64(now.Nanosecond())<<32/1e9)
		header := [16]byte{0x24, 1}
		conn.WriteTo(slices.Concat(header[:], stamp, req[40:], stamp, stamp), addr)
	}
}

func TestClockCheck(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("time", serve)
		chaos := w.Chaos(dst.Chaos{Kinds: dst.SlowLinks | dst.Reordering | dst.Loss})
		w.Host("node").Do(func() {
			for range 30 {
				time.Sleep(time.Second)
				r, err := ntp.Query("time")
				if err != nil || r.Validate() != nil {
					continue
				}
				offset := r.ClockOffset.Abs()
				if control {
					offset = r.MinError
				}
				if offset > 50*time.Millisecond {
					w.Fatalf("the health check reports a clock error of %v", offset)
				}
			}
		})
		chaos.Wait()
	})
}
