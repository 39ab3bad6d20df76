//go:build dst

package points

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
)

// A lease is granted to one worker at a time, with a number that increases.
type lease struct {
	length  time.Duration
	granted atomic.Int64 // the number of the latest holder
	expires atomic.Int64
}

// acquire returns the caller's number, or 0 if the lease is taken.
func (l *lease) acquire(now time.Duration) int64 {
	expires := l.expires.Load()
	if int64(now) < expires || !l.expires.CompareAndSwap(expires, int64(now+l.length)) {
		return 0
	}
	return l.granted.Add(1)
}

// actsAfterExpiry reports whether a worker has acted on a lease that had passed to the other one since
// its check.
func actsAfterExpiry(w *dst.World, length time.Duration) bool {
	l := &lease{length: length}
	var stale atomic.Bool
	for _, name := range []string{"a", "b"} {
		w.Host(name, func() error {
			for {
				asked := w.Elapsed()
				number := l.acquire(asked)
				for number > 0 && w.Elapsed()-asked < length/2 {
					if l.granted.Load() > number {
						stale.Store(true)
					}
					time.Sleep(200 * time.Millisecond)
				}
				time.Sleep(300 * time.Millisecond)
			}
		})
	}
	w.Chaos(dst.Chaos{}).Wait()
	return stale.Load()
}

func TestPausesAtLinesOutlastLeases(t *testing.T) {
	const seeds = 200
	t.Setenv("DST_PROFILE", "pauses")
	for _, c := range []struct {
		length time.Duration
		least  int
	}{{2 * time.Second, seeds / 2}, {10 * time.Second, 3}} {
		n := share(t, seeds, func(w *dst.World) bool { return actsAfterExpiry(w, c.length) })
		if n < c.least {
			t.Errorf("%d of %d seeds outlasted a lease of %v, want at least %d", n, seeds, c.length, c.least)
		}
	}
}
