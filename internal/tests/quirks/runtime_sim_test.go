//go:build dst

package quirks

import (
	"sync"
	"testing"
	"time"

	"github.com/dstkit/dst"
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

func makesUniqueIDs(v variant) bool {
	var last int64
	for range 20 {
		id := time.Now().UnixNano()
		if v == correct {
			id = max(id, last+1)
		}
		if id <= last {
			return false
		}
		last = id
	}
	return true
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
