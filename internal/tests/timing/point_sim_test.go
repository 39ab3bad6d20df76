//go:build dst

package timing

import (
	"os"
	"reflect"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/sched"
)

// count returns the number of seeds under which f returns true on a host.
func count(t *testing.T, f func() bool, opts ...dst.Option) (n int) {
	t.Helper()
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			if f() {
				n++
			}
		})
	}, append([]dst.Option{dst.Seeds(60)}, opts...)...)
	return n
}

// finds fails the test unless f returns true under some seed.
func finds(t *testing.T, f func() bool, opts ...dst.Option) {
	t.Helper()
	t.Setenv("DST_SHRINK", "0")
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			if f() {
				w.Failf("found")
			}
		})
	}, append(opts, dst.Seeds(1000), dst.ExpectFailure("found"))...)
}

type (
	embedded   struct{ sync.Mutex }
	embeddedRW struct{ *sync.RWMutex }
	wrapped    struct{ sync.Locker }
	loader     interface{ Load() *int }
)

// hide keeps the compiler from resolving a dynamic call.
//
//go:noinline
func hide[T any](v T) T { return v }

func lockUnlock[L sync.Locker](l L)              { l.Lock(); defer l.Unlock() }
func load[T any](p *atomic.Pointer[T]) func() *T { return p.Load }
func both(lock, unlock func())                   { lock(); unlock() }

// Each of these has exactly one synchronizing operation, not counting Unlock.
var forms = map[string]func(){
	"direct":             func() { mu := hide(new(sync.Mutex)); mu.Lock(); defer mu.Unlock() },
	"not inlined":        func() { mu := hide(new(sync.RWMutex)); mu.Lock(); defer mu.Unlock() },
	"Locker":             func() { l := hide[sync.Locker](new(sync.Mutex)); l.Lock(); defer l.Unlock() },
	"devirtualized":      func() { var l sync.Locker = new(sync.Mutex); l.Lock(); defer l.Unlock() },
	"known to SSA":       func() { l := wrapped{new(sync.Mutex)}; l.Lock(); defer l.Unlock() },
	"RLocker":            func() { lockUnlock(hide(new(sync.RWMutex).RLocker())) },
	"Cond.L":             func() { lockUnlock(sync.NewCond(new(sync.Mutex)).L) },
	"embedded":           func() { lockUnlock(hide[sync.Locker](new(embedded))) },
	"embedded pointer":   func() { lockUnlock(hide[sync.Locker](&embeddedRW{new(sync.RWMutex)})) },
	"embedded interface": func() { lockUnlock(hide[sync.Locker](&wrapped{new(sync.Mutex)})) },
	"type parameter":     func() { lockUnlock(new(sync.Mutex)) },
	"method value":       func() { mu := new(sync.Mutex); both(mu.Lock, mu.Unlock) },
	"interface's value":  func() { l := hide[sync.Locker](new(sync.RWMutex)); both(l.Lock, l.Unlock) },
	"method expression":  func() { e := new(embedded); (*embedded).Lock(e); hide((*embedded).Unlock)(e) },
	"function value":     func() { hide(atomic.AddInt64)(new(int64), 1) },
	"generic interface":  func() { hide[loader](new(atomic.Pointer[int])).Load() },
	"generic value":      func() { hide(new(atomic.Pointer[int]).Load)() },
	"value in generic":   func() { load(new(atomic.Pointer[int]))() },
	"WaitGroup":          func() { hide(new(sync.WaitGroup).Add)(1) },
	"Map":                func() { hide(new(sync.Map).Store)(1, 2) },
	"OnceValue":          func() { sync.OnceValue(func() int { return 1 })() },
	"reflection":         func() { reflect.ValueOf(new(atomic.Bool)).MethodByName("Load").Call(nil) },
}

// A second point for one call would make runs depend on inlining.
func TestEveryFormHasOnePoint(t *testing.T) {
	defer sched.Rest()
	points := func(f func()) int {
		fewest := 100
		for seed := range uint64(8) { // Unlock is a point under some
			w := sched.New(seed)
			w.Follow(&sched.Plan{Focus: sched.Focus{Log: true}})
			if err := w.Run(f); err != nil {
				t.Fatal(err)
			}
			fewest = min(fewest, len(w.Operations()))
		}
		return fewest
	}
	none := points(func() {})
	for name, f := range forms {
		if n := points(f) - none; n != 1 {
			t.Errorf("%s has %d scheduling points, want 1", name, n)
		}
	}
}

func twice(f func()) {
	var wg sync.WaitGroup
	wg.Go(f)
	wg.Go(f)
	wg.Wait()
}

func TestRaces(t *testing.T) {
	for name, lost := range map[string]func() bool{
		"through Cond.L": func() bool {
			c, n := sync.NewCond(new(sync.Mutex)), 0
			twice(func() {
				c.L.Lock()
				seen := n
				c.L.Unlock()
				c.L.Lock()
				n = seen + 1
				c.L.Unlock()
			})
			return n != 2
		},
		"under a read lock": func() bool {
			var mu sync.RWMutex
			var n atomic.Int32
			twice(func() {
				mu.RLock()
				defer mu.RUnlock()
				n.Store(n.Load() + 1)
			})
			return n.Load() != 2
		},
		"TryLock against Lock": func() bool {
			var mu sync.Mutex
			go lockUnlock(&mu)
			return !mu.TryLock()
		},
	} {
		t.Run(name, func(t *testing.T) {
			finds(t, lost)
			finds(t, func() bool { return !lost() })
		})
	}
}

// Goroutines interleave and stall under the lock, but a crash never sees that.
func TestCriticalSectionsComplete(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var mu sync.RWMutex
		var inside atomic.Int32
		w.Host("a", func() error {
			for _, l := range []sync.Locker{&mu, &mu, mu.RLocker(), mu.RLocker()} {
				go func() {
					for ; ; time.Sleep(time.Microsecond) {
						l.Lock()
						inside.Add(1)
						inside.Add(-1)
						l.Unlock()
					}
				}()
			}
			select {}
		})
		for range 20 {
			time.Sleep(time.Duration(20+w.Rand().IntN(50)) * time.Microsecond)
			if w.Host("a").Crash(); inside.Load() != 0 || !mu.TryLock() {
				w.Fatalf("the crash interrupted a critical section")
			}
			mu.Unlock()
			w.Host("a").Restart()
		}
	}, dst.Seeds(30), dst.MaxStall(time.Millisecond))
}

func TestExitCompletesCriticalSections(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var mu sync.Mutex
		var n atomic.Int32
		w.Host("a", func() error {
			go func() {
				mu.Lock()
				defer mu.Unlock()
				n.Add(1)
				n.Add(1)
			}()
			if n.Load(); w.Seed()%2 == 0 {
				os.Exit(0)
			}
			return nil
		})
		if time.Sleep(time.Second); !mu.TryLock() {
			w.Failf("the process ended in a critical section")
		}
	}, dst.Seeds(100), stalls)
}
