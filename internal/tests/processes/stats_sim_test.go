//go:build dst

package processes

import (
	"fmt"
	"hash/crc32"
	"math"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"runtime/pprof"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// What a process learns about memory and threads does not differ from run to run, and what it
// sets of the garbage collector is its own.
func TestMemoryStatistics(t *testing.T) {
	before := debug.SetGCPercent(100)
	defer debug.SetGCPercent(before)
	dst.Run(t, func(w *dst.World) {
		for _, name := range []string{"a", "b"} {
			w.Host(name).Do(func() {
				var told []any
				var m runtime.MemStats
				runtime.ReadMemStats(&m)
				told = append(told, m)
				var gc debug.GCStats
				debug.ReadGCStats(&gc)
				told = append(told, gc)
				samples := make([]metrics.Sample, 0, 100)
				for _, d := range metrics.All() {
					samples = append(samples, metrics.Sample{Name: d.Name})
				}
				metrics.Read(samples)
				for _, s := range samples {
					switch s.Value.Kind() {
					case metrics.KindUint64:
						told = append(told, s.Name, s.Value.Uint64())
					case metrics.KindFloat64:
						told = append(told, s.Name, s.Value.Float64())
					case metrics.KindFloat64Histogram:
						told = append(told, s.Name, s.Value.Float64Histogram().Counts)
					}
				}
				for _, p := range pprof.Profiles() {
					if p.Name() != "goroutine" {
						told = append(told, p.Name(), p.Count())
					}
				}
				if got := debug.SetGCPercent(-1); got != 100 {
					w.Failf("%s begins with a GC percentage of %d", name, got)
				}
				if got := debug.SetGCPercent(50); got != -1 {
					w.Failf("%s set the GC percentage to %d, not to -1", name, got)
				}
				if got := debug.SetMemoryLimit(1 << 30); got != math.MaxInt64 || debug.SetMemoryLimit(-1) != 1<<30 {
					w.Failf("%s begins with a memory limit of %d", name, got)
				}
				time.Sleep(time.Duration(crc32.ChecksumIEEE(fmt.Append(nil, told...)))) // another run if it differs
			})
		}
	}, dst.Seeds(3), dst.Twice())
	if got := debug.SetGCPercent(100); got != 100 {
		t.Errorf("the test has a GC percentage of %d, which hosts set", got)
	}
}

func TestForcedCollectionsAreCounted(t *testing.T) {
	body := func(w *dst.World) {
		h := w.Host("a")
		for range 2 { // each process counts from zero
			h.Do(func() { checkCollections(w) })
			h.Boot(nil)
		}
	}
	dst.Run(t, body, dst.Seeds(1))
	dst.Run(t, body, dst.Seeds(1), dst.CollectGarbage())
}

// checkCollections forces two collections, an hour apart, and checks all statistics about them.
func checkCollections(w *dst.World) {
	runtime.GC()
	time.Sleep(time.Hour)
	debug.FreeOSMemory()

	var gc debug.GCStats
	debug.ReadGCStats(&gc)
	if gc.NumGC != 2 || len(gc.Pause) != 2 || gc.PauseTotal != gc.Pause[0]+gc.Pause[1] ||
		time.Since(gc.LastGC).Abs() > time.Second || gc.PauseEnd[0].Sub(gc.PauseEnd[1]) < time.Hour {
		w.Failf("GCStats: %+v", gc)
	}
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	if m.NumGC != 2 || m.NumForcedGC != 2 || m.LastGC != uint64(gc.LastGC.UnixNano()) || m.PauseEnd[1] != m.LastGC {
		w.Failf("MemStats: NumGC %d, NumForcedGC %d, LastGC %d, PauseEnd %d", m.NumGC, m.NumForcedGC, m.LastGC, m.PauseEnd[:3])
	}
	samples := []metrics.Sample{
		{Name: "/gc/cycles/forced:gc-cycles"}, {Name: "/gc/cycles/total:gc-cycles"}, {Name: "/sched/pauses/total/gc:seconds"},
	}
	metrics.Read(samples)
	var pauses uint64
	for _, n := range samples[2].Value.Float64Histogram().Counts {
		pauses += n
	}
	if forced, total := samples[0].Value.Uint64(), samples[1].Value.Uint64(); forced != 2 || total != 2 || pauses != 4 {
		w.Failf("metrics: %d forced cycles, %d in total, %d pauses; want 2, 2, 4", forced, total, pauses)
	}
}
