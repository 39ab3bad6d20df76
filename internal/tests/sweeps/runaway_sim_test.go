//go:build dst

package sweeps

import (
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// These flags let slow reruns finish on a busy machine. A diagnosis also ends before the test's timeout.
const (
	unhurried   = "-dst.shrink=1h"
	longTimeout = "-test.timeout=9m"
)

// afterCrashes runs a store that calls resume with the number of its earlier crashes. The first
// five seeds have none.
func afterCrashes(resume func(crashes int) error) func(*testing.T) {
	main := func() error {
		boots, _ := os.ReadFile("/boots") // it is missing at first
		if err := os.WriteFile("/boots", append(boots, 'x'), 0o600); err != nil {
			return err
		}
		if len(boots) > 0 {
			time.Sleep(6 * time.Second) // until the faults have ended
			_ = resume(len(boots))
		}
		return idle()
	}
	return func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			if w.Seed() > 5 {
				withFaults(w, main, dst.Crashes)
				time.Sleep(20 * time.Second)
			}
		}, dst.Seeds(8))
	}
}

func hoard(int) error {
	var kept [][]byte
	for len(kept) < 1<<20 {
		kept = append(kept, make([]byte, 1<<20))
		_ = work(100)
	}
	return nil
}

func init() {
	child.Tests["livelock after crash"] = afterCrashes(func(int) error { return spinForASecond() })
	child.Tests["memory after crash"] = afterCrashes(hoard)
	child.Tests["buffers"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			a := w.Host("a", func() error {
				buffers := make([][]byte, w.Seed())
				for i := range 16 {
					buffers[i%len(buffers)] = make([]byte, 8<<20)
				}
				time.Sleep(time.Hour)
				runtime.KeepAlive(buffers)
				return nil
			})
			time.Sleep(time.Second)
			if w.Seed() > 16 {
				a.Crash()
			}
		})
	}
	child.Tests["peak"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() {
				buffers := make([][]byte, w.Seed())
				for i := range 96 {
					buffers[i%len(buffers)] = make([]byte, 1<<20)
				}
				runtime.KeepAlive(buffers)
			})
		})
	}
	child.Tests["failure behind slow seed"] = func(t *testing.T) {
		t.Helper()
		dst.Run(t, func(w *dst.World) {
			switch w.Seed() {
			case 2:
				_ = work(10_000_000)
			case 3:
				w.Failf("a write was lost")
			}
		}, dst.Seeds(1), dst.LimitResources(dst.Resources{Steps: -1}))
	}
	child.Tests["work, then livelock"] = afterCrashes(func(crashes int) error {
		end := time.Now().Add(time.Second)
		for n := 0; crashes == 1 && n < 700 || crashes > 1 && time.Now().Before(end); n++ {
			_ = work(1000)
		}
		return nil
	})
}

func TestLivelockIsDiagnosed(t *testing.T) {
	if testing.Short() {
		t.Skip("its runs are slow")
	}
	dir := t.TempDir()
	child.RunIn(t, dir, "livelock after crash", nil, unhurried, longTimeout, "-dst.v").
		Has(t, "because store crashed", "->1 others", "-dst.avoid=crash")
	child.RunIn(t, dir, "livelock after crash", nil, "-dst.seeds=kept").Has(t, "livelock: host store is busy")
}

// After one crash the store is as busy, but it gets work done.
func TestLivelockIsNotMinimizedToWork(t *testing.T) {
	if testing.Short() {
		t.Skip("its runs are slow")
	}
	child.RunIn(t, t.TempDir(), "work, then livelock", nil, unhurried, longTimeout, "-dst.v").
		Has(t, "livelock: host store", "->2 others", `-dst.known=^sweeps\.work:$`)
}

func TestExceededLimitIsDiagnosed(t *testing.T) {
	if testing.Short() {
		t.Skip("its runs are slow")
	}
	dir := t.TempDir()
	env := []string{"DST_LIMITS=memory=64MiB"}
	r := child.RunIn(t, dir, "memory after crash", env, unhurried, longTimeout).
		Has(t, "because store crashed", "-dst.avoid=crash")
	r.HasNot(t, "-dst.known") // it does not apply to limits
	child.RunIn(t, dir, "memory after crash", env, "-dst.seeds=kept").Has(t, "exceeded the memory limit")
}

func TestRunawayIsNotDiagnosedBeyondBudget(t *testing.T) {
	env := []string{"DST_LIMITS=memory=64MiB"}
	r := child.RunIn(t, t.TempDir(), "memory after crash", env, "-dst.shrink=1ms").Has(t, "diagnose in about")
	r.HasNot(t, "page:")
}

// The run or the host ends before the watchdog looks at it. The seed is the number of buffers that stay reachable.
func TestMemoryIsCheckedAtTheEnd(t *testing.T) {
	env := []string{"DST_LIMITS=memory=64MiB"}
	child.RunEnv(t, "buffers", env, "-dst.seed=16").Has(t, "host a exceeded the memory limit")
	child.RunEnv(t, "buffers", env, "-dst.seed=17").Has(t, "host a exceeded the memory limit")
	child.RunEnv(t, "buffers", append(env, "GOGC=off"), "-dst.seed=1").Passes(t)
}

// The host drops its memory within milliseconds, and before the heap is large enough for a collection.
// The seed is the number of MiB that it holds at once.
func TestBriefPeakOfMemory(t *testing.T) {
	env := []string{"DST_LIMITS=memory=16MiB"}
	for range 3 {
		child.RunEnv(t, "peak", env, "-dst.seed=96").Has(t, "exceeded the memory limit")
	}
	child.RunEnv(t, "peak", env, "-dst.seed=8").Passes(t)
}

func TestAdvisedLimitHoldsTheObject(t *testing.T) {
	child.RunEnv(t, "buffers", []string{"DST_LIMITS=memory=1MiB"}, "-dst.seed=1").
		Has(t, "one object of 8 MiB", "DST_LIMITS=memory=16MiB")
}

// One worker prints its failure while the other uses up the budget. On a busy machine, it may not get to.
func TestAnnouncedFailureOutlastsBudget(t *testing.T) {
	if testing.Short() {
		t.Skip("runs several sweeps")
	}
	r := child.Run(t, "failure behind slow seed", "-dst.budget=200ms", "-dst.workers=2")
	if r.Failed != strings.Contains(r.Out, "seed 3 failed") {
		t.Errorf("the verdict contradicts the output:\n%s", r.Out)
	}
}
