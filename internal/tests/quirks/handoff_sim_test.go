//go:build dst

package quirks

import (
	"context"
	"expvar"
	"iter"
	"os"
	"reflect"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A handoff returns a function that makes a change, and one that reports whether it has happened.
type handoff func() (publish func(), sees func() bool)

var handoffs = map[string]handoff{
	"len": func() (func(), func() bool) {
		ch := make(chan int, 1)
		return func() { ch <- 1 }, func() bool { return len(ch) > 0 }
	},
	"reflected len": func() (func(), func() bool) {
		ch := make(chan int, 1)
		return func() { ch <- 1 }, func() bool { return reflect.ValueOf(ch).Len() > 0 }
	},
	"TryLock": func() (func(), func() bool) {
		var mu sync.Mutex
		mu.Lock()
		return mu.Unlock, mu.TryLock
	},
	"context": func() (func(), func() bool) {
		ctx, cancel := context.WithCancel(context.Background())
		return cancel, func() bool { return ctx.Err() != nil }
	},
	"Map": func() (func(), func() bool) {
		var m sync.Map
		return func() { m.Store(1, 1) }, func() bool { return m.CompareAndDelete(1, 1) }
	},
	"Pool": func() (func(), func() bool) {
		var pool sync.Pool
		return func() { pool.Put(new(int)) }, func() bool { return pool.Get() != nil }
	},
	"Timer.Stop": func() (func(), func() bool) {
		timer := time.NewTimer(time.Hour)
		return func() { timer.Stop() }, func() bool { return !timer.Stop() }
	},
	"Timer.Reset": func() (func(), func() bool) {
		timer := time.NewTimer(time.Hour)
		return func() { timer.Stop() }, func() bool { return !timer.Reset(time.Hour) }
	},
	"atomic of the standard library": func() (func(), func() bool) {
		var n expvar.Int
		return func() { n.Add(1) }, func() bool { return n.Value() > 0 }
	},
	"lock of the standard library": func() (func(), func() bool) {
		check(os.Unsetenv("DONE"))
		return func() { check(os.Setenv("DONE", "1")) }, func() bool { return os.Getenv("DONE") != "" }
	},
	"NumGoroutine": func() (func(), func() bool) {
		before := runtime.NumGoroutine()
		return func() {}, func() bool { return runtime.NumGoroutine() == before+1 }
	},
	"coroutine": func() (func(), func() bool) {
		ch := make(chan int, 1)
		next, stop := iter.Pull(func(yield func(int) bool) { yield(len(ch)) })
		return func() { ch <- 1 }, func() bool {
			defer stop()
			n, _ := next()
			return n > 0
		}
	},
}

func TestReadingAfterHandoffIsLater(t *testing.T) {
	for name, handoff := range handoffs {
		t.Run(name, func(t *testing.T) {
			dst.Run(t, func(w *dst.World) {
				w.Host("a").Do(func() {
					for range 10 {
						publish, sees := handoff()
						var first, second int64
						var both sync.WaitGroup
						both.Go(func() {
							first = time.Now().UnixNano()
							publish()
						})
						both.Go(func() {
							if sees() {
								second = time.Now().UnixNano()
							}
						})
						both.Wait()
						if second != 0 && second <= first {
							w.Fatalf("read %d after %d", second, first)
						}
						time.Sleep(time.Millisecond)
					}
				})
			}, dst.Seeds(seeds))
		})
	}
}
