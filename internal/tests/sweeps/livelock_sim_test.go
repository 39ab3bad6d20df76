//go:build dst

package sweeps

import (
	"context"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

func retry(pause time.Duration) error {
	for {
		time.Sleep(pause)
	}
}

func work(steps int) error {
	for range steps {
		runtime.Gosched()
	}
	return nil
}

// drain does not notice that its channel is closed.
func drain(selects bool) error {
	jobs := make(chan int)
	close(jobs)
	tick := time.Tick(time.Second)
	for selects {
		select {
		case <-jobs:
		case <-tick:
		}
	}
	for {
		<-jobs
	}
}

// workUntil makes 700,000 steps, unless its time is up before.
func workUntil(timeout time.Duration) error {
	end := time.Now().Add(timeout)
	for i := 0; i < 700 && time.Now().Before(end); i++ {
		_ = work(1000)
	}
	return nil
}

func spinForASecond() error {
	for end := time.Now().Add(time.Second); time.Now().Before(end); {
		runtime.Gosched()
	}
	return nil
}

// readClosedFile logs an error that will never go away.
func readClosedFile() error {
	f, err := os.Create("/data")
	if err != nil {
		return err
	}
	_ = f.Close()
	for {
		if _, err := f.Read(nil); err != nil {
			_, _ = os.Stderr.WriteString("!\n")
		}
		_ = work(50)
	}
}

// oddSeed runs one main under seed 7, and a calm one under the others.
func oddSeed(odd func() error) func(*dst.World) { return oddSeedFor(4*time.Second, odd) }

func oddSeedFor(d time.Duration, odd func() error) func(*dst.World) {
	return func(w *dst.World) {
		if w.Seed() == 7 {
			w.Host("a", odd)
		} else {
			w.Host("a", func() error { return retry(10 * time.Millisecond) })
		}
		time.Sleep(d)
	}
}

// servedBeside has a client on an instant network. It pauses only if the server has a loop instead.
func servedBeside(loop bool) func(*dst.World) {
	return func(w *dst.World) {
		w.Host("db", func() error {
			if loop {
				go func() { _ = drain(true) }()
			}
			return serveAfter(0)
		}).WaitTCP(7)
		var pause time.Duration
		if loop {
			pause = 2 * time.Millisecond
		}
		w.Host("api", polling(map[byte]time.Duration{'y': pause}))
		time.Sleep(2 * time.Second)
	}
}

func init() {
	busy := func() error { return retry(10 * time.Microsecond) }
	child.Tests["livelock"] = func(t *testing.T) { dst.Run(t, oddSeed(busy), dst.Seeds(20)) }
	child.Tests["passing-livelock"] = func(t *testing.T) { dst.Run(t, oddSeed(spinForASecond), dst.Seeds(20)) }
	child.Tests["constant-livelock"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", spinForASecond)
			time.Sleep(time.Second)
		}, dst.Seeds(1))
	}
	child.Tests["benchmark"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a").Do(func() { _ = spinForASecond() })
			_ = work(9_000_000)
		}, dst.Seeds(1))
	}
	child.Tests["livelock-in-Do"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if w.Seed() == 2 {
				w.Host("a").Do(func() { _ = spinForASecond() })
			}
		}, dst.Seeds(2))
	}
	child.Tests["livelock-beside-traffic"] = func(t *testing.T) { dst.Run(t, servedBeside(true), dst.Seeds(1)) }
	child.Tests["only-traffic"] = func(t *testing.T) { dst.Run(t, servedBeside(false), dst.Seeds(2)) }
	child.Tests["logging-livelock"] = func(t *testing.T) { dst.Run(t, oddSeed(readClosedFile), dst.Seeds(7)) }
	child.Tests["closed-select"] = func(t *testing.T) {
		dst.Run(t, oddSeedFor(700*time.Millisecond, func() error { return drain(true) }), dst.Seeds(20))
	}
	child.Tests["closed-receive"] = func(t *testing.T) {
		dst.Run(t, oddSeedFor(700*time.Millisecond, func() error { return drain(false) }), dst.Seeds(20))
	}
	child.Tests["closed-latch"] = func(t *testing.T) {
		dst.Run(t, oddSeed(func() error {
			ready := make(chan int)
			close(ready)
			for range 6_000_000 {
				<-ready
			}
			return nil
		}), dst.Seeds(20))
	}
	child.Tests["always-busy"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			w.Host("a", func() error { return work(510_000) })
			time.Sleep(time.Second)
		}, dst.Seeds(5))
	}
	child.Tests["much-work"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			steps := 100
			if w.Seed() == 7 {
				steps = 700_000
			}
			w.Host("a").Do(func() { _ = work(steps) })
		}, dst.Seeds(20))
	}
	child.Tests["much-background-work"] = func(t *testing.T) {
		dst.Run(t, oddSeed(func() error { return work(700_000) }), dst.Seeds(20))
	}
	child.Tests["work-with-timeout"] = func(t *testing.T) {
		dst.Run(t, oddSeed(func() error { return workUntil(850 * time.Millisecond) }), dst.Seeds(20))
	}
	child.Tests["late-steps"] = func(t *testing.T) {
		runs, completed := 0, 0
		dst.Run(t, func(w *dst.World) {
			runs++
			lose(w)
			time.Sleep(time.Minute)
			completed++
		})
		if completed < runs {
			t.Log("some reruns were cut short")
		}
	}
	child.Tests["rare-leak"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			if os.Getenv("LARGE") != "" {
				w.Host("peer", func() error { return retry(2 * time.Millisecond) })
			}
			var kept []*os.File
			leak := func(_ context.Context, call dst.Call) error {
				if call.ID%60 != 0 {
					return nil
				}
				f, err := os.Open("/")
				kept = append(kept, f)
				return err
			}
			w.Host("app").Clients(dst.Workload{Checks: dst.NoLeaks}, dst.Op{Name: "open", Do: leak}).Wait()
		})
	}
}

func TestLivelockLetsTheSweepGoOn(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs seeds up to their limit of steps")
	}
	const line = "livelock: host a is busy in sweeps.retry (livelock_sim_test.go:18)"
	for _, workers := range []string{"-dst.workers=0", "-dst.workers=2"} {
		child.Run(t, "livelock", workers).Has(t, "1 of 20 seeds failed", "seed 7 failed", line, "a faster machine only makes more")
	}
	child.RunEnv(t, "livelock", []string{"DST_LIMITS=steps=100000"}).Has(t, "1 of 20 seeds failed", line, "steps limit of 100000")
	child.Run(t, "passing-livelock").Has(t, "1 of 20 seeds failed", "livelock: host a is busy")
	child.Run(t, "livelock-in-Do").Has(t, "1 of 2 seeds failed", "livelock: host a is busy")
	child.Run(t, "logging-livelock").Has(t, "1 of 7 seeds failed", "livelock: host a is busy")
	child.Run(t, "livelock", "-dst.known=livelock").Passes(t).Says(t, "1 had a known failure")
}

func TestLoopOnAClosedChannelIsALivelock(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs seeds up to their limit of steps")
	}
	const line = "livelock: host a is busy in sweeps.drain (livelock_sim_test.go:"
	child.Run(t, "closed-select").Has(t, "1 of 20 seeds failed", line)
	child.Run(t, "closed-receive").Has(t, "1 of 20 seeds failed", line)
	child.Run(t, "closed-latch").Passes(t).Says(t, "seed 7 passed, but took")
}

func TestLivelockInEverySeedFails(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs seeds up to their limit of steps")
	}
	child.Run(t, "constant-livelock").Has(t, "livelock: host a is busy in sweeps.spinForASecond", "DST_LIMITS=steps=off")
	child.Run(t, "livelock-beside-traffic").Has(t, "livelock: host db is busy in sweeps.drain")
	child.Run(t, "only-traffic").Passes(t)
	child.Run(t, "benchmark").Passes(t)
	child.RunEnv(t, "constant-livelock", []string{"DST_LIMITS=steps=off"}).Passes(t).HasNot(t, "is busy")
}

func TestExpensiveSeedIsNoLivelock(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("runs seeds up to their limit of steps")
	}
	const notice = "seed 7 passed, but took"
	child.Run(t, "much-work").Passes(t).Says(t, notice)
	child.Run(t, "much-background-work").Passes(t).Says(t, notice)
	child.Run(t, "work-with-timeout").Passes(t).Says(t, notice)
	child.RunEnv(t, "livelock", []string{"DST_LIMITS=steps=off"}).Passes(t).Says(t, notice)
	child.Run(t, "always-busy").Passes(t).HasNot(t, "passed, but took", "is busy")
}

func TestLimitOnStepsStopsAHopelessSweep(t *testing.T) {
	child.RunEnv(t, "livelock", []string{"DST_LIMITS=steps=100"}).Has(t, "stopped after a seed exceeded a resource limit", "3 of seeds 1-20 ran")
}

func TestRerunsEndAtTheirFailure(t *testing.T) {
	newProject(t, "late-steps").run("-dst.seed=14", "-dst.workers=0", "-dst.shrink=10s").Has(t, "minimized run", "some reruns were cut short")
}

func TestSavedFailureGetsAllExperiments(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("minimizes failures")
	}
	p := newProject(t, "rare-leak")
	p.run("LARGE=1", "-dst.seed=2").Passes(t)
	p.run("-dst.seed=2", "-dst.shrink=1s").Has(t, "file leak")
	p.run("LARGE=1", "-dst.seeds=kept", "-dst.shrink=0").Has(t, "file leak").HasNot(t, "out of date")
}
