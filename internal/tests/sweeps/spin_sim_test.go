//go:build dst

package sweeps

import (
	"math/rand"
	"os"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/sweep/harness"
	"github.com/dstkit/dst/internal/tests/child"
	"github.com/dstkit/dst/sched"
)

// visitAll draws until it has seen three members, beside a ticker that shares its lock.
func visitAll(members int, each func()) error {
	var mu sync.Mutex
	go func() {
		for range time.Tick(10 * time.Millisecond) {
			drawMember(&mu, members)
		}
	}()
	for seen := map[int]bool{}; len(seen) < 3; {
		seen[drawMember(&mu, members)] = true
		each()
	}
	return nil
}

func drawMember(mu *sync.Mutex, members int) int {
	mu.Lock()
	defer mu.Unlock()
	return rand.Perm(members)[0]
}

// every returns a function that calls f at each nth call.
func every(n int, f func()) func() {
	calls := 0
	return func() {
		if calls++; calls%n == 0 {
			f()
		}
	}
}

// hasSuspect reports whether the watchdog has noticed a long computation. How much virtual time that
// takes depends on the machine.
func hasSuspect() bool {
	sched.Enter()
	defer sched.Leave()
	w := sched.Current()
	return hook.Of(w).Spinning(w) != nil
}

func init() {
	child.Tests["spin"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			members := 3
			if w.Seed() == 1 {
				members = 2
			}
			for _, name := range []string{"a", "b"} {
				w.Host(name, func() error { return visitAll(members, every(5000, runtime.Gosched)) })
			}
			time.Sleep(10 * time.Minute)
		}, dst.Seeds(3))
	}
	child.Tests["brief-spin"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			var blocks atomic.Bool
			rest := func() {
				if blocks.Load() {
					select {}
				}
			}
			h := w.Host("a", func() error { return visitAll(2, every(5000, rest)) })
			for !hasSuspect() {
				time.Sleep(100 * time.Millisecond)
			}
			if os.Getenv("CRASHES") != "" {
				h.Crash()
			}
			blocks.Store(os.Getenv("BLOCKS") != "")
			time.Sleep(100 * time.Millisecond)
		}, dst.Seeds(1))
	}
	// Seed 7 computes for hours, in many short pieces.
	child.Tests["endless-work"] = func(t *testing.T) {
		harness.Grace, _ = time.ParseDuration(os.Getenv("GRACE"))
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 7 {
				rest := func() { time.Sleep(time.Millisecond) }
				w.Host("a", func() error { return visitAll(2, every(500_000, rest)) })
				time.Sleep(10 * time.Hour)
			}
		}, dst.Seeds(1))
	}
}

func TestSpinBesideATicker(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("computes for ten seconds")
	}
	child.Run(t, "spin", "-test.timeout=5m").Has(t, "1 of 3 seeds failed", "spins: ", "at sweeps.visitAll (spin_sim_test.go:")
}

// The seed rests now and then, so it is no spin, however long it takes.
func TestSeedEndsSoonAfterTheTime(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("computes until the time is up")
	}
	const message = "seed 7 was cut off without a verdict"
	run := func(grace string, args ...string) child.Result {
		return child.RunEnv(t, "endless-work", []string{"GRACE=" + grace}, args...)
	}
	run("14s", "-dst.time=1ms", "-dst.seed=7").Has(t, message, "-dst.seed=7").HasNot(t, "spins", "passed")
	run("1s", "-dst.time=1ms", "-dst.seeds=7-18", "-dst.workers=12").Has(t, message).HasNot(t, "worker ended")
	run("1m", "-dst.time=1ms", "-dst.seed=6").Passes(t).HasNot(t, "cut off")
}

func TestSpinThatOutlivesTheBody(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	const notice = "may loop without end"
	child.Run(t, "brief-spin").Passes(t).Says(t, notice, "spin_sim_test.go:")
	child.RunEnv(t, "brief-spin", []string{"CRASHES=1"}).Passes(t).Says(t, notice, "spin_sim_test.go:")
	child.RunEnv(t, "brief-spin", []string{"BLOCKS=1"}).Passes(t).HasNot(t, notice)
}
