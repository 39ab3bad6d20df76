//go:build dst

package timing

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"
	"sort"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

func fibonacci(n int) int {
	if n < 2 {
		return n
	}
	return fibonacci(n-1) + fibonacci(n-2)
}

func sum(n int) (total int) {
	for i := range n {
		total += i * i
	}
	return total
}

var block, numbers = make([]byte, 1<<17), make([]int, 8000)

// Each of these takes some tens of microseconds on a real machine.
var work = map[string]func(){
	"hash":      func() { sha256.Sum256(block) },
	"interface": func() { sha256.New().Write(block) },
	"loop":      func() { _ = sum(50_000) },
	"recursion": func() { _ = fibonacci(21) },
	"generic":   func() { slices.Sort(numbers) },
	"any":       func() { sort.Slice(numbers, func(i, j int) bool { return i < j }) },
	"result":    func() { _, _ = json.Marshal(&numbers) },
}

// Each of these calls f for a duration, or until it returns false.
var loops = map[string]func(d time.Duration, f func() bool){
	"clock": func(d time.Duration, f func() bool) {
		for start := time.Now(); time.Since(start) < d && f(); {
			continue
		}
	},
	"select": func(d time.Duration, f func() bool) {
		for done := time.After(d); f(); {
			select {
			case <-done:
				return
			default:
			}
		}
	},
	"context": func(d time.Duration, f func() bool) {
		ctx, cancel := context.WithTimeout(context.Background(), d)
		defer cancel()
		for range 1 << 30 {
			if ctx.Err() != nil || !f() {
				return
			}
		}
	},
	"goroutines": func(d time.Duration, f func() bool) {
		var stop atomic.Bool
		time.AfterFunc(d, func() { stop.Store(true) })
		for more := true; more && !stop.Load(); {
			var wg sync.WaitGroup
			wg.Go(func() { more = f() })
			wg.Wait()
		}
	},
}

func TestWorkTakesTime(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for seconds")
	}
	for kind, f := range work {
		for name, loop := range loops {
			n := 0
			count(t, func() bool {
				n = 0
				loop(5*time.Millisecond, func() bool { f(); n++; return n < 600 })
				return true
			}, dst.Seeds(1), dst.Twice())
			if n < 30 || n >= 600 {
				t.Errorf("%s, %s: %d rounds in 5ms, want 30 to 599", kind, name, n)
			}
		}
	}
}

func TestWorkDoesNotFreezeOtherHosts(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("busy").Go(func() { time.Sleep(time.Millisecond); _ = sum(20_000_000) })
		w.Host("idle").Do(func() {
			for range 10 {
				start := time.Now()
				if time.Sleep(time.Millisecond); time.Since(start) > 3*time.Millisecond {
					w.Fatalf("a sleep of 1ms took %v", time.Since(start))
				}
			}
		})
	})
}

func TestSharedSetupIsFree(t *testing.T) {
	table := sync.OnceValue(func() int { return sum(5_000_000) })
	if count(t, func() bool {
		start := time.Now()
		table()
		return time.Since(start) > time.Microsecond
	}, dst.Seeds(2), dst.Twice()) != 0 {
		t.Error("the first run paid for filling a cache")
	}
}

func TestEndlessLoopsEndWithoutEstimate(t *testing.T) {
	for name, loop := range map[string]func(work func()){
		"clock": func(work func()) {
			for end := time.Now().Add(time.Second); time.Now().Before(end); {
				work()
			}
		},
		"flag": func(work func()) {
			var stop atomic.Bool
			time.AfterFunc(time.Second, func() { stop.Store(true) })
			for !stop.Load() {
				work()
			}
		},
		"select": func(work func()) {
			for done := time.After(time.Second); ; {
				select {
				case <-done:
					return
				default:
					work()
				}
			}
		},
	} {
		dst.Run(t, func(w *dst.World) {
			n := 0
			loop(func() {
				if n++; n > 20_000 {
					w.Fatalf("%s: only %v have passed after %d rounds", name, w.Elapsed(), n)
				}
			})
		}, dst.Seeds(1))
	}
}

func TestWorkMeetsRealisticTimeouts(t *testing.T) {
	for name, late := range map[string]func() bool{
		"a finite loop that polls": func() bool {
			ctx, cancel := context.WithTimeout(context.Background(), 10*time.Millisecond)
			defer cancel()
			for n := 0; ctx.Err() == nil; n++ {
				if hide(n) == 100_000 {
					return false
				}
			}
			return true
		},
		"work before the timeout began": func() bool {
			go time.Sleep(time.Hour)
			_ = sum(20_000_000)
			start := time.Now()
			time.Sleep(time.Millisecond)
			return time.Since(start) > 2*time.Millisecond
		},
	} {
		if count(t, late, dst.Seeds(2)) != 0 {
			t.Errorf("%s timed out", name)
		}
	}
}

func TestHostsComputeInParallel(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		done := make(chan int)
		for _, name := range "abcdefgh" {
			w.Host(string(name)).Go(func() { done <- sum(5_000_000) })
		}
		for range 8 {
			<-done
		}
		if d := w.Elapsed(); d < 3*time.Millisecond || d > 6*time.Millisecond {
			w.Failf("5ms of work on each host took %v", d)
		}
	}, dst.Seeds(2))
}
