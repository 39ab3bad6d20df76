//go:build dst

package sweeps

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// In these tests, the seed is the number of MiB that the host holds at once.
func init() {
	child.Tests["heap after garbage"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			mebibytes := int(w.Seed())
			w.Host("a").Do(func() { runtime.KeepAlive(allocate(mebibytes)) })
		})
	}
	child.Tests["stacks"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			goroutines := 16 * w.Seed()
			w.Host("a").Do(func() {
				var sleepers sync.WaitGroup
				for range goroutines {
					sleepers.Go(sleepOnLargeStack)
				}
				sleepers.Wait()
			})
		})
	}
}

func allocate(mebibytes int) [][]byte {
	buffers := make([][]byte, mebibytes)
	for i := range buffers {
		buffers[i] = make([]byte, 1<<20)
	}
	return buffers
}

// sleepOnLargeStack needs a stack of 64 KiB.
func sleepOnLargeStack() {
	var frame [48 << 10]byte
	time.Sleep(time.Second)
	runtime.KeepAlive(&frame)
}

func TestBriefPeakOfStacks(t *testing.T) {
	env := []string{"DST_LIMITS=memory=16MiB"}
	for range 3 {
		child.RunEnv(t, "stacks", env, "-dst.seed=82").Has(t, "exceeded the memory limit")
	}
	child.RunEnv(t, "stacks", env, "-dst.seed=8").Passes(t)
}

// Seed 24 leaves garbage that is not worth a collection, and that the next seed must not be credited with.
func TestGarbageOfEarlierSeedHidesNoExcess(t *testing.T) {
	env := []string{"DST_LIMITS=memory=256MiB"}
	for range 3 {
		child.RunEnv(t, "heap after garbage", env, "-dst.seeds=24,322", "-dst.workers=1").Has(t, "exceeded the memory limit")
	}
	child.RunEnv(t, "heap after garbage", env, "-dst.seeds=24,240", "-dst.workers=1").Passes(t)
}
