//go:build dst

package quirks

import (
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// acceptsEveryTick passes ticks through a rate limit of one event for each period.
func acceptsEveryTick(v variant) bool {
	shortest := timeout
	if v == correct {
		shortest /= 2
	}
	ticker := time.NewTicker(timeout)
	defer ticker.Stop()
	last := <-ticker.C
	for range 20 {
		tick := <-ticker.C
		if tick.Sub(last) < shortest {
			return false
		}
		last = tick
	}
	return true
}

// seesNoClockStep compares the wall clock with the monotonic one.
func seesNoClockStep(v variant) bool {
	var tolerance time.Duration
	if v == correct {
		tolerance = time.Millisecond
	}
	start := time.Now()
	for range 20 {
		time.Sleep(timeout)
		now := time.Now()
		if step := now.Round(0).Sub(start.Round(0)) - now.Sub(start); step.Abs() > tolerance {
			return false
		}
	}
	return true
}

// makesUniqueIDs has concurrent requests take their IDs from the clock. The twin reads it under a lock.
func makesUniqueIDs(v variant) bool {
	var mu sync.Mutex
	var requests sync.WaitGroup
	var ids [4]int64
	for i := range ids {
		requests.Go(func() {
			if v == correct {
				mu.Lock()
				defer mu.Unlock()
			}
			ids[i] = time.Now().UnixNano()
		})
	}
	requests.Wait()
	slices.Sort(ids[:])
	return len(slices.Compact(ids[:])) == len(ids)
}

// A reading that follows another one is later, however the goroutines have communicated.
func TestOrderedReadingsDiffer(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			var latest atomic.Int64
			var readers sync.WaitGroup
			sent := make(chan int64, 100)
			follow := func(earlier int64) int64 {
				now := time.Now().UnixNano()
				if now <= earlier {
					w.Failf("read %d after %d", now, earlier)
				}
				return now
			}
			sent <- 0
			for range 20 {
				readers.Go(func() { follow(follow(0)) })
				readers.Go(func() { latest.Store(follow(latest.Load())) })
				readers.Go(func() { sent <- follow(<-sent) })
				readers.Go(func() {
					start := follow(0)
					time.Sleep(5 * time.Microsecond)
					follow(start + 5000)
				})
			}
			readers.Wait()
		})
	}, dst.Seeds(seeds))
}

// keepsCount counts requests in an object that it takes from a pool.
func keepsCount(v variant) bool {
	const requests = 20
	pool := sync.Pool{New: func() any { return new(int) }}
	total := 0
	for range requests {
		count, _ := pool.Get().(*int)
		if v == correct {
			*count = total
		}
		*count++
		total = *count
		pool.Put(count)
		time.Sleep(timeout)
	}
	return total == requests
}

// No quirk may show a time that is out of order.
func TestReadingsKeepOrder(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			for d := range 200 * time.Nanosecond {
				start := time.Now()
				fired := <-time.After(d)
				end := time.Now()
				if fired.Sub(start) < d || end.Before(fired) {
					w.Fatalf("a timer of %v fired at %v, between %v and %v", d, fired, start, end)
				}
				if fired.UnixNano() < start.Add(d).UnixNano() || end.UnixNano() < fired.UnixNano() {
					w.Fatalf("by the wall clock, a timer of %v fired at %v, between %v and %v", d, fired, start, end)
				}
			}
		})
	}, dst.Seeds(seeds))
}

// A goroutine that does not block stays on its core, as the standard library's tests of Pool expect.
func TestPoolReturnsItemAtOnce(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("a").Do(func() {
			for range 20 {
				var pool sync.Pool
				pool.Put(new(int))
				if pool.Get() == nil {
					w.Fatalf("Get missed the item of the previous Put")
				}
				time.Sleep(timeout)
			}
		})
	}, dst.Seeds(seeds))
}

func init() {
	child.Tests["group"] = func(t *testing.T) {
		dst.Run(t, func(w *dst.World) {
			var works bool
			w.Host("racer").Do(func() {
				order := make(chan int, 4)
				for i := range cap(order) {
					go func() { order <- i }()
				}
				works = [...]int{<-order, <-order, <-order, <-order} != [...]int{2, 0, 3, 1}
			})
			for _, name := range []string{"a", "b", "c", "d", "e", "f"} {
				w.Host(name).Do(func() { works = works || keepsCount(buggy) })
			}
			if !works {
				w.Failf("wrong result")
			}
		}, dst.Seeds(10_000))
	}
}

// A list of quirks would mislead if they may only have shifted a race.
func TestUntestedQuirksAreNotNamed(t *testing.T) {
	if testing.Short() {
		t.Skip("minimizes a failure")
	}
	child.RunIn(t, t.TempDir(), "group", nil, "-dst.shrink=1m", "-test.failfast").Has(t, "6 quirks of Linux and Go, tested only together")
}
