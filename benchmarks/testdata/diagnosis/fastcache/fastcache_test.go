//go:build dst

package fastcache_test

import (
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/VictoriaMetrics/fastcache"
	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

var control = os.Getenv("CONTROL") != ""

func TestWarmStart(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const path = "/var/lib/app/cache"
		app := w.Host("app", func() error {
			cache := fastcache.LoadFromFileOrNew(path, 1<<20)
			for i := 0; ; i++ {
				cache.Set(fmt.Append(nil, "user", i), []byte("profile"))
				if err := cache.SaveToFile(path); err != nil {
					return err
				}
				time.Sleep(100 * time.Millisecond)
			}
		})
		app.Disk().SetFaults(simfs.Faults{MetadataLatency: simnet.Uniform(time.Millisecond, 3*time.Millisecond)})
		time.Sleep(time.Duration(300+w.Rand().IntN(300)) * time.Millisecond)
		if control {
			time.Sleep(50 * time.Millisecond)
		}
		app.Crash()
		app.Boot(nil)
		app.Do(func() {
			if !fastcache.LoadFromFileOrNew(path, 1<<20).Has([]byte("user0")) {
				w.Failf("user0 is not in the cache")
			}
		})
	})
}
