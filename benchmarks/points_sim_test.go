//go:build dst

package benchmarks

import (
	"errors"
	"fmt"
	"io"
	"math/bits"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// BenchmarkPoints reports the time of a seed that names its fault points, as a multiple of the time
// of one that does not. The loops of system calls are the worst case.
func BenchmarkPoints(b *testing.B) {
	for _, workload := range []struct {
		name string
		run  func(*dst.World)
	}{{"http-store", storeValues}, {"udp-loop", echoDatagrams}, {"log-loop", appendRecords}} {
		b.Run(workload.name, func(b *testing.B) {
			var total [2]time.Duration
			for i := range 2 * b.N {
				named := bits.OnesCount(uint(i)) % 2 // an order without a period, unlike garbage collections
				start := time.Now()                  //dst:ignore wallclock outside of worlds
				runWorlds(b, 1, func(w *dst.World) {
					h := w.Host("client")
					if named == 1 {
						w.At(h.AfterFile(dst.FileCreate, "start"))
					}
					h.Do(func() { check(w, os.WriteFile("/start", nil, 0o600)) })
					workload.run(w)
				})
				total[named] += time.Since(start) //dst:ignore wallclock outside of worlds
			}
			b.ReportMetric(float64(total[1])/float64(total[0]), "named/plain")
		})
	}
}

func check(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}

func storeValues(w *dst.World) {
	w.Host("kv", func() error {
		return http.ListenAndServe(":80", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { //nolint:gosec // it runs in a world
			f, err := os.Create(r.URL.Path)
			check(w, err)
			_, err = io.Copy(f, r.Body)
			check(w, errors.Join(err, f.Sync(), f.Close()))
		}))
	}).WaitTCP(80)
	w.Host("client").Do(func() {
		for i := range 200 {
			resp, err := http.Post(fmt.Sprint("http://kv/key", i%16), "text/plain", strings.NewReader("value")) //nolint:noctx // it runs in a world
			check(w, err)
			check(w, resp.Body.Close())
		}
	})
}

func echoDatagrams(w *dst.World) {
	w.Host("echo", func() error {
		c, err := net.ListenPacket("udp", ":7")
		for buf := make([]byte, 64); err == nil; {
			n, from, _ := c.ReadFrom(buf)
			_, err = c.WriteTo(buf[:n], from)
		}
		return err
	})
	time.Sleep(time.Second) //dst:ignore wallclock virtual: it runs in a world
	w.Host("client").Do(func() {
		c, err := net.Dial("udp", "echo:7")
		for i, buf := 0, []byte("ping 1234"); err == nil && i < 2000; i++ {
			if _, err = c.Write(buf); err == nil {
				_, err = c.Read(buf)
			}
		}
		check(w, err)
	})
}

func appendRecords(w *dst.World) {
	w.Host("client").Do(func() {
		f, err := os.Create("/log")
		for i, record := 0, make([]byte, 64); err == nil && i < 5000; i++ {
			if _, err = f.Write(record); err == nil && i%16 == 0 {
				err = f.Sync()
			}
		}
		check(w, err)
	})
}
