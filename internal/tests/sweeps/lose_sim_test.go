//go:build dst

package sweeps

import (
	"cmp"
	"net"
	"os"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simnet"
)

// lose fails if its one datagram is dropped, as it is under 2 % of the seeds. SENDER renames a
// host, which makes saved failures stale, and FIXED fixes the bug. Earlier releases wrote the files
// in testdata/v1 from this function.
func lose(w *dst.World) {
	w.Net().SetDefault(simnet.Link{Loss: 0.02})
	var got atomic.Bool
	server := w.Host("b", func() error {
		c, err := net.ListenPacket("udp", ":7")
		if err == nil {
			_, _, err = c.ReadFrom(make([]byte, 9))
			got.Store(true)
		}
		return err
	})
	time.Sleep(time.Second)
	w.Host(cmp.Or(os.Getenv("SENDER"), "a")).Do(func() {
		c, err := net.Dial("udp", server.Addr().String()+":7")
		if err == nil {
			_, err = c.Write([]byte("x"))
		}
		if err != nil {
			w.Fatalf("%v", err)
		}
	})
	time.Sleep(time.Second)
	if !got.Load() && os.Getenv("FIXED") == "" {
		w.Failf("the datagram is lost")
	}
}
