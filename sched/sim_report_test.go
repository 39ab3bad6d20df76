//go:build dstsim

package sched_test

import (
	"context"
	"errors"
	"runtime"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/sched"
)

func mentions(t *testing.T, err error, parts ...string) {
	t.Helper()
	if err == nil {
		t.Fatal("no error")
	}
	for _, part := range parts {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("%q is not in:\n%v", part, err)
		}
	}
}

func TestDeadlock(t *testing.T) {
	w := sched.New(1)
	err := w.Run(func() {
		h := newProcess(w, "db")
		var mu sync.Mutex
		mu.Lock()
		h.Go(func() { mu.Lock() })
		time.NewTimer(time.Hour).Stop()
		time.AfterFunc(time.Hour, func() {}).Stop()
		time.AfterFunc(time.Hour, func() {}).Reset(time.Second)
		dead := newProcess(w, "dead")
		dead.Go(func() { time.Sleep(time.Hour) })
		time.Sleep(time.Second)
		sched.Enter()
		dead.Kill()
		sched.Leave()
		select {}
	})
	var deadlock *sched.DeadlockError
	if !errors.As(err, &deadlock) || len(deadlock.Goroutines) != 2 {
		t.Fatalf("got %v", err)
	}
	mentions(t, err, "deadlock", "host db", "sync.Mutex.Lock", "select (no cases)", "sim_report_test.go")
	if w.Elapsed() > time.Minute {
		t.Errorf("the clock went to a stopped timer: %v", w.Elapsed())
	}
}

func TestLimit(t *testing.T) {
	w := sched.New(1)
	w.SetLimit(time.Minute)
	err := w.Run(func() {
		for {
			time.Sleep(time.Second)
		}
	})
	var limit *sched.LimitError
	if !errors.As(err, &limit) {
		t.Fatalf("got %v", err)
	}
	mentions(t, err, "1m0s of virtual time", "[sleep]", "sim_report_test.go")
}

func TestEscape(t *testing.T) {
	c := make(chan int)
	begun := make(chan bool, 1)
	go func() {
		<-begun
		time.Sleep(10 * time.Millisecond)
		c <- 1
	}()
	w := sched.New(1)
	err := w.Run(func() {
		go func() { <-c }()
		time.Sleep(time.Second)
		begun <- true
		for {
			time.Sleep(time.Second)
		}
	})
	var escape *sched.EscapeError
	if !errors.As(err, &escape) {
		t.Fatalf("got %v", err)
	}
	mentions(t, err, "outside of the simulation", "TestEscape.func1")
}

// A loop that looks at memory until another goroutine, or a timer, has changed it gives
// them their turns, at the same points in every run.
func TestLoopThatNeedsOthers(t *testing.T) {
	const wait = 20 * time.Millisecond // hundreds of turns, and far from the watchdog's limit
	run := func(gc int) (uint64, int) {
		defer debug.SetGCPercent(debug.SetGCPercent(gc))
		w := sched.New(1)
		n := 0
		err := w.Run(func() {
			ctx, stop := context.WithTimeout(context.Background(), wait)
			defer stop()
			for ctx.Err() == nil {
				n++
			}
			var ready atomic.Bool
			go func() {
				for range 3 {
					runtime.Gosched()
				}
				ready.Store(true)
			}()
			for !ready.Load() {
				n++
			}
			ctx, stop = context.WithTimeout(context.Background(), wait)
			defer stop()
		again:
			if n++; ctx.Err() == nil {
				goto again
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		return w.Fingerprint(), n
	}
	fingerprint, n := run(100)
	if again, m := run(1); again != fingerprint || m != n {
		t.Errorf("fingerprints %#x and %#x, %d and %d iterations", fingerprint, again, n, m)
	}
}

func TestSpinForever(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for ten seconds of real time")
	}
	w := sched.New(1)
	err := w.Run(func() {
		newProcess(w, "busy").Go(func() {
			for {
			}
		})
		for {
			time.Sleep(time.Hour)
		}
	})
	var spin *sched.SpinError
	if !errors.As(err, &spin) {
		t.Fatalf("got %v", err)
	}
	mentions(t, err, "host busy spins", "TestSpinForever")
}

func TestHigherLimitOnStepsAllowsLongerSteps(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for eleven seconds")
	}
	var done atomic.Bool
	go func() {
		for start := cpu.Own(); cpu.Own()-start < 11*time.Second; {
			time.Sleep(100 * time.Millisecond)
		}
		done.Store(true)
	}()
	w := sched.New(1)
	w.LimitResources(limit.Defaults().With(limit.Set{limit.Steps: -1}))
	err := w.Run(func() {
		for !done.Load() {
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestShorterSpinLimit(t *testing.T) {
	w := sched.New(1)
	w.SpinLimit = 100 * time.Millisecond
	err := w.Run(func() {
		newProcess(w, "busy").Go(func() {
			for { //nolint:staticcheck // it is to spin
			}
		})
		for {
			time.Sleep(time.Hour)
		}
	})
	if spin, ok := errors.AsType[*sched.SpinError](err); !ok || spin.After >= 10*time.Second {
		t.Fatalf("got %v", err)
	}
}

func TestLoopOnTheClockEnds(t *testing.T) {
	w := sched.New(1)
	err := w.Run(func() {
		for end := time.Now().Add(time.Millisecond); time.Now().Before(end); {
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestDivergence(t *testing.T) {
	salt := 0
	run := func() *sched.Trace {
		w := sched.New(1)
		w.Record()
		salt++
		if err := w.Run(func() {
			h := newProcess(w, "db")
			done := make(chan bool)
			h.Go(func() {
				for i := range 5 {
					if i == 3 && salt == 2 {
						time.Sleep(time.Second) // the stray one
					}
					time.Sleep(time.Millisecond)
				}
				close(done)
			})
			<-done
		}); err != nil {
			t.Fatal(err)
		}
		return w.Trace()
	}
	a, b := run(), run()
	if d := a.Diff(a); d != nil {
		t.Fatalf("a run differs from itself: %v", d)
	}
	d := a.Diff(b)
	if d == nil {
		t.Fatal("no difference found")
	}
	mentions(t, d, "host db", "part at step", "sim_report_test.go")
	if salt = 0; a.Diff(run()) != nil {
		t.Error("two equal runs differ")
	}
}

// Watching and recording change nothing.
func TestObservingDoesNotDraw(t *testing.T) {
	run := func(prepare func(*sched.World)) uint64 {
		w := sched.New(3)
		prepare(w)
		if err := w.Run(func() {
			c := make(chan int)
			for i := range 5 {
				go func() {
					for range 20 {
						select {
						case c <- i:
						case <-c:
						case <-time.After(time.Millisecond):
						}
					}
				}()
			}
			time.Sleep(time.Second)
		}); err != nil {
			t.Fatal(err)
		}
		return w.Fingerprint()
	}
	plain := run(func(*sched.World) {})
	if got := run(func(w *sched.World) { w.Record() }); got != plain {
		t.Error("recording changes the run")
	}
}
