package hunt

import (
	"context"
	"sync"
	"time"
)

// A clock measures the time of a hunt. It is paused while programs are built for its tests.
type clock struct {
	mu     sync.Mutex
	pauses int           // that have not ended
	since  time.Time     // the start of the first of them
	lost   time.Duration // in earlier pauses
}

// now returns the real time, less that for which the clock has stood still.
//
//dst:ignore wallclock a command, outside of worlds
func (c *clock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pauses > 0 {
		return c.since.Add(-c.lost)
	}
	return time.Now().Add(-c.lost)
}

//dst:ignore wallclock a command, outside of worlds
func (c *clock) pause() (resume func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.pauses++; c.pauses == 1 {
		c.since = time.Now()
	}
	return func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.pauses--; c.pauses == 0 {
			c.lost += time.Since(c.since)
		}
	}
}

// A timeout is a context that is canceled at a time of a clock, so its real deadline may move.
type timeout struct {
	context.Context
	clock *clock
	end   time.Time
}

func (t timeout) left() time.Duration { return t.end.Sub(t.clock.now()) }

//dst:ignore wallclock a command, outside of worlds
func (t timeout) Deadline() (time.Time, bool) { return time.Now().Add(t.left()), true }

// withTimeout is like [context.WithTimeout], by this clock.
//
//dst:ignore wallclock a command, outside of worlds
func (c *clock) withTimeout(parent context.Context, d time.Duration) (timeout, context.CancelFunc) {
	const resolution = 10 * time.Millisecond
	ctx, cancel := context.WithCancel(parent)
	t := timeout{ctx, c, c.now().Add(d)}
	go func() {
		defer cancel()
		for ctx.Err() == nil && t.left() > 0 {
			select {
			case <-ctx.Done():
			case <-time.After(max(t.left(), resolution)):
			}
		}
	}()
	return t, cancel
}
