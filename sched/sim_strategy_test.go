//go:build dstsim

package sched_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/sched"
)

// crowd is a program in which much can come before other things: its log says what did.
func crowd() string {
	var mu sync.Mutex
	var log []byte
	var turn atomic.Int32
	say := func(format string, a ...any) {
		mu.Lock()
		log = fmt.Appendf(log, format, a...)
		mu.Unlock()
	}
	var all sync.WaitGroup
	c := make(chan int, 2)
	for i := range 4 {
		all.Go(func() {
			for n := range 5 {
				say("%d.%d(%d) ", i, n, turn.Add(1))
				if i%2 == 0 {
					c <- i
				} else {
					say("%d<-%d ", i, <-c)
				}
			}
		})
	}
	all.Wait()
	return string(log)
}

func runCrowd(t *testing.T, seed uint64, set func(w *sched.World)) (log string, w *sched.World) {
	w = sched.New(seed)
	set(w)
	if err := w.Run(func() { log = crowd() }); err != nil {
		t.Fatalf("seed %d, %s: %v", seed, w.Strategy(), err)
	}
	return log, w
}

func TestStrategies(t *testing.T) {
	seen := map[string]bool{}
	for _, name := range sched.Strategies() {
		logs := map[string]bool{}
		for seed := range uint64(50) {
			set := func(w *sched.World) {
				if err := w.SetStrategy(name); err != nil {
					t.Fatal(err)
				}
			}
			log, w := runCrowd(t, seed, set)
			again, w2 := runCrowd(t, seed, set)
			if log != again || w.Fingerprint() != w2.Fingerprint() {
				t.Fatalf("%s: two runs of seed %d differ:\n%s\n%s", name, seed, log, again)
			}
			logs[log], seen[log] = true, true
		}
		if len(logs) < 20 {
			t.Errorf("%s: 50 seeds made %d different runs, want at least 20", name, len(logs))
		}
	}
	if err := sched.New(1).SetStrategy("best"); err == nil {
		t.Error("a strategy that does not exist was set")
	}
}

func TestSeedsDrawStrategies(t *testing.T) {
	n := map[string]int{}
	for seed := range uint64(1000) {
		n[sched.New(seed).Strategy()]++
	}
	for _, name := range sched.Strategies() {
		if n[name] == 0 {
			t.Errorf("none of 1000 seeds chose %s", name)
		}
	}
}

// TestCalm makes whole runs calm, under all strategies: they are the same one.
func TestCalm(t *testing.T) {
	first := ""
	for _, name := range sched.Strategies() {
		for seed := range uint64(5) {
			log, w := runCrowd(t, seed, func(w *sched.World) {
				w.SetStrategy(name)
				w.Calm(10, 1<<40)
				w.Calm(0, 20)
			})
			log = fmt.Sprintf("%s in %d steps and %v", log, w.Steps(), w.Elapsed())
			if first == "" {
				first = log
			}
			if log != first {
				t.Fatalf("%s, seed %d, calm: got\n%s\nwant\n%s", name, seed, log, first)
			}
			if mean := w.Elapsed() / time.Duration(w.Steps()); mean != 1011 {
				t.Fatalf("a calm step costs %v, want 1.011µs", mean)
			}
		}
	}
}

// TestCalmParts makes a part of a run calm: what was before stays as it was.
func TestCalmParts(t *testing.T) {
	changed := 0
	for seed := range uint64(50) {
		var steps [2][]uint64
		for i := range steps {
			w := sched.New(seed)
			if i == 1 {
				w.Calm(12, 20)
			}
			w.Record()
			if err := w.Run(func() { crowd() }); err != nil {
				t.Fatal(err)
			}
			for _, s := range w.Trace().Steps {
				steps[i] = append(steps[i], uint64(s.When))
			}
		}
		for i := range 12 {
			if steps[0][i] != steps[1][i] {
				t.Fatalf("seed %d: step %d is another one, though calm begins at 12", seed, i)
			}
		}
		if fmt.Sprint(steps[0]) != fmt.Sprint(steps[1]) {
			changed++
		}
	}
	if changed < 40 {
		t.Errorf("calm changed %d runs of 50", changed)
	}
}

// TestWatcherIsLeftAlone has a check use locks: it goes on until it is done.
func TestWatcherIsLeftAlone(t *testing.T) {
	for _, name := range sched.Strategies() {
		for seed := range uint64(20) {
			w := sched.New(seed)
			w.SetStrategy(name)
			var n, looked atomic.Int32
			err := w.Run(func() {
				w.Watch(func() {
					before := n.Load()
					looked.Add(1)
					if after := n.Load(); after != before {
						t.Errorf("%s, seed %d: the world went on during a check", name, seed)
					}
				})
				var all sync.WaitGroup
				for range 3 {
					all.Go(func() {
						for range 20 {
							n.Add(1)
							time.Sleep(time.Microsecond)
						}
					})
				}
				all.Wait()
			})
			if err != nil || looked.Load() < 20 {
				t.Fatalf("%s, seed %d: %d checks, %v", name, seed, looked.Load(), err)
			}
		}
	}
}

func TestLoggingOperationsKeepsTheRun(t *testing.T) {
	for seed := range uint64(50) {
		p := sched.Plan{Calm: [][2]uint64{{seed, 2 * seed}}}
		want, plain := runCrowd(t, seed, func(w *sched.World) { w.Follow(&p) })
		p.Focus.Log = true
		got, logged := runCrowd(t, seed, func(w *sched.World) { w.Follow(&p) })
		if got != want || logged.Fingerprint() != plain.Fingerprint() {
			t.Errorf("seed %d: logging changed the run:\n%s\n%s", seed, want, got)
		}
		seen := map[sched.Position]bool{}
		for _, o := range logged.Operations() {
			seen[o.At] = true
		}
		if n := len(logged.Operations()); n == 0 || n != len(seen) {
			t.Errorf("seed %d: %d operations at %d positions", seed, n, len(seen))
		}
	}
}
