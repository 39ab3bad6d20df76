//go:build dst

package timing

import (
	"context"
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

func init() {
	ctx, cancel := context.WithTimeout(context.Background(), initPause)
	defer cancel()
	<-ctx.Done()
}

// driftAtInit is how far the clock moved while a timer expired that the initializer did not wait for.
var driftAtInit time.Duration

func init() {
	start := time.Now()
	fired := make(chan struct{})
	timer := time.NewTimer(initPause)
	go func() {
		<-timer.C
		close(fired)
	}()
	<-fired
	driftAtInit = time.Since(start)
}

func TestInitializerSeesItsPauses(t *testing.T) {
	for _, kind := range []string{"Sleep", "After", "Ticker", "Reset"} {
		if got := pausesAtInit[kind]; got != 3 {
			t.Errorf("%s: got %d pauses, want 3", kind, got)
		}
	}
	if driftAtInit != 0 {
		t.Errorf("another goroutine's timer moved the clock by %v, want 0", driftAtInit)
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
