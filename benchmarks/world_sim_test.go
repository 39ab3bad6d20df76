//go:build dst

package benchmarks

import (
	"errors"
	"os"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/probe"
)

// BenchmarkWorld is one seed of four hosts that do nothing: what each seed of a
// test costs besides its work.
func BenchmarkWorld(b *testing.B) {
	names := []string{"a", "b", "c", "client"}
	b.ReportAllocs()
	runWorlds(b, b.N, func(w *dst.World) {
		for _, name := range names {
			w.Host(name)
		}
	})
}

// BenchmarkFirstCall is 100 goroutines that make one system call each, after a
// collection: what their stacks cost if they are too small for it.
func BenchmarkFirstCall(b *testing.B) {
	runtime.GC()
	runWorlds(b, b.N, func(w *dst.World) {
		w.Host("a").Do(func() {
			var all sync.WaitGroup
			for range 100 {
				all.Go(func() { os.Stat("/etc/hosts") })
			}
			all.Wait()
		})
	})
}

// BenchmarkBoot is one start of a process: its memory, the initialization of all packages
// of this test (including net/http), main, and what the garbage collector has to do for it.
func BenchmarkBoot(b *testing.B) {
	b.ReportAllocs()
	runWorlds(b, 1, func(w *dst.World) {
		h := w.Host("a")
		for range b.N {
			h.Do(func() {})
			h.Boot(nil)
		}
	})
}

// BenchmarkProbe is one call of a probe on a host.
func BenchmarkProbe(b *testing.B) {
	runWorlds(b, 1, func(w *dst.World) {
		w.Host("a").Do(func() {
			for range b.N {
				probe.Sometimes(true, "a probe in a loop")
			}
		})
	})
}

// BenchmarkBuggify is one call of a Buggify. Of 16 sites some are active.
func BenchmarkBuggify(b *testing.B) {
	sites := strings.Split("0123456789abcdef", "")
	runWorlds(b, 1, func(w *dst.World) {
		w.Host("a").Do(func() {
			fired := 0
			for i := range b.N {
				if probe.Buggify(sites[i%len(sites)]) {
					fired++
				}
			}
			b.ReportMetric(float64(fired)/float64(b.N), "fired/op")
		})
	})
}

// Nothing is left of a world when the next one begins.
func TestNothingIsLeft(t *testing.T) {
	worlds := func(n int) {
		runWorlds(t, n, func(w *dst.World) {
			for _, name := range []string{"a", "b", "c"} {
				w.Host(name, func() error {
					go func() { select {} }()
					time.AfterFunc(time.Hour, func() { panic("a timer of a world that ended") })
					time.Sleep(time.Hour)
					return errors.New("was not destroyed")
				})
			}
			w.Always("quiet", func() error { return nil })
			w.Host("a").Disk().WriteFile("/data", make([]byte, 10000))
			w.Logf("hello")
			time.Sleep(time.Second)
			w.Host("b").Crash()
		})
	}
	measure := func() (heap uint64, goroutines int) {
		for range 3 {
			runtime.GC()
		}
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return m.HeapAlloc, runtime.NumGoroutine()
	}
	worlds(200)
	heap0, g0 := measure()
	worlds(2000)
	heap1, g1 := measure()
	if g1 != g0 {
		t.Errorf("%d goroutines before, %d after", g0, g1)
	}
	if heap1 > heap0+100<<10 {
		t.Errorf("the heap grew from %d to %d bytes over 2000 worlds", heap0, heap1)
	}
}
