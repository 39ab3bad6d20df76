//go:build dst

package timing

import (
	"context"
	"errors"
	"os"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

const initPause = 2 * time.Millisecond

// pausesAtInit has the number of pauses that each kind of loop took until its deadline.
var pausesAtInit = map[string]int{}

// Timers that are set during initialization and received from afterwards.
var (
	tickerForTests = time.NewTicker(time.Millisecond)
	tickerForWorld = time.NewTicker(time.Millisecond)
)

// countPauses pauses until the clock has advanced by three pauses.
func countPauses(pause func()) (n int) {
	for start := time.Now(); time.Since(start) < 3*initPause; n++ {
		pause()
	}
	return n
}

func init() {
	pausesAtInit["Sleep"] = countPauses(func() { time.Sleep(initPause) })
}

func init() {
	pausesAtInit["After"] = countPauses(func() { <-time.After(initPause) })
}

func init() {
	ticker := time.NewTicker(initPause)
	defer ticker.Stop()
	timeout := time.After(time.Hour)
	pausesAtInit["Ticker"] = countPauses(func() {
		select {
		case <-ticker.C:
		case <-timeout:
		}
	})
}

func init() {
	timer := time.NewTimer(time.Hour)
	pausesAtInit["Reset"] = countPauses(func() {
		timer.Reset(initPause)
		<-timer.C
	})
}

// indirectPauses has the number of pauses of loops that do not wait for the timer themselves. A busy
// machine can add some.
var indirectPauses = map[string]int{}

func init() {
	indirectPauses["context"] = countPauses(func() {
		ctx, cancel := context.WithTimeout(context.Background(), initPause)
		defer cancel()
		<-ctx.Done()
	})
}

func init() {
	indirectPauses["AfterFunc"] = countPauses(func() {
		fired := make(chan struct{})
		time.AfterFunc(initPause, func() { close(fired) })
		<-fired
	})
}

func init() {
	result := make(chan int)
	go func() { result <- countPauses(func() { time.Sleep(initPause) }) }()
	indirectPauses["goroutine"] = <-result
}

func init() {
	r, w, err := os.Pipe()
	if err != nil {
		panic(err)
	}
	indirectPauses["deadline"] = countPauses(func() {
		_ = r.SetReadDeadline(time.Now().Add(initPause)) // a pipe has deadlines
		_, _ = r.Read(make([]byte, 1))                   // it times out
	})
	_ = errors.Join(r.Close(), w.Close()) // nothing was written
}

// driftAtInit is how far the clock moved while an initializer ran beside another goroutine's sleep.
var driftAtInit time.Duration

func init() {
	start := time.Now()
	var slept atomic.Bool
	go func() {
		time.Sleep(10 * initPause)
		slept.Store(true)
	}()
	for !slept.Load() {
		_ = syscall.Nanosleep(&syscall.Timespec{Nsec: int64(initPause)}, nil) // the loop repeats it
	}
	driftAtInit = time.Since(start)
}

// endOfInit is a reading of the clock after a pause.
var endOfInit time.Time

func init() {
	time.Sleep(10 * initPause)
	endOfInit = time.Now()
}

func TestInitializerSeesItsPauses(t *testing.T) {
	for _, kind := range []string{"Sleep", "After", "Ticker", "Reset"} {
		if got := pausesAtInit[kind]; got != 3 {
			t.Errorf("%s: got %d pauses, want 3", kind, got)
		}
	}
	for _, kind := range []string{"context", "AfterFunc", "goroutine", "deadline"} {
		if got := indirectPauses[kind]; got < 3 {
			t.Errorf("%s: got %d pauses, want at least 3", kind, got)
		}
	}
	if driftAtInit != 0 {
		t.Errorf("another goroutine's sleep moved the clock by %v, want 0", driftAtInit)
	}
	if since := time.Since(endOfInit); since < 0 {
		t.Errorf("the clock went back by %v after initialization", -since)
	}
}

func TestTimerOfInitializerExpiresInPlainTest(t *testing.T) {
	select {
	case <-tickerForTests.C:
	case <-time.After(time.Minute):
		t.Error("got no tick in a minute")
	}
}

func TestTimerOfInitializerStaysOutOfWorlds(t *testing.T) {
	time.Sleep(initPause) // a tick is due
	dst.Run(t, func(w *dst.World) {
		select {
		case <-tickerForWorld.C:
			w.Failf("got a tick of the real clock")
		case <-time.After(time.Hour):
		}
	})
}
