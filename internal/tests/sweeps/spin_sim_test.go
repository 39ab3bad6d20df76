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
	"github.com/dstkit/dst/internal/sweep/harness"
	"github.com/dstkit/dst/internal/tests/child"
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

// compute takes about a nanosecond for each round.
func compute(rounds int) (x uint64) {
	for range rounds {
		x = x*6364136223846793005 + x>>7 + 1
	}
	return x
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
			w.Host("a", func() error { return visitAll(2, every(5000, rest)) })
			time.Sleep(200 * time.Millisecond)
			blocks.Store(os.Getenv("BLOCKS") != "")
		}, dst.Seeds(1))
	}
	child.Tests["long-computation"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() { w.Logf("%v", compute(1e9)) })
			w.Host("b", func() error { w.Logf("%v", compute(1e9)); return idle() })
			time.Sleep(time.Second)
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
	run("1s", "-dst.time=1ms", "-dst.seeds=7-18", "-dst.workers=12").Has(t, message).HasNot(t, "fewer workers")
	run("1m", "-dst.time=1ms", "-dst.seed=6").Passes(t).HasNot(t, "cut off")
}

func TestSpinThatOutlivesTheBody(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	child.Run(t, "brief-spin", longTimeout).Has(t, "host a", "sweeps.visitAll (spin_sim_test.go:", "DST_LIMITS=steps=off")
	child.RunEnv(t, "brief-spin", []string{"BLOCKS=1"}).Passes(t)
	child.Run(t, "long-computation", "-dst.notices=all=fail", longTimeout).Passes(t)
}
