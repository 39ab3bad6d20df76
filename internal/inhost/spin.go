//go:build dstsim

package inhost

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/inhost/wire"
)

// spins waits for about d. It returns true early if the world stays busy for a hundredth of d, or if
// one goroutine does not block for that long, up to longest. It is called outside kernel context.
func (r *faultRun) spins(d time.Duration) bool {
	const parts, interval = 100, 100 * time.Millisecond
	const longest = 300 * time.Millisecond // of polling, which takes seconds of real time
	watch := spinWatch{run: r, least: min(d/parts, longest), step: steps()}
	for range parts {
		if !settle(0) {
			if time.Sleep(d / parts); !settle(0) {
				return true
			}
			continue
		}
		for range d / parts / interval {
			if watch.found() {
				return true
			}
			time.Sleep(interval)
		}
	}
	return false
}

// A spinWatch finds a loop that only polls. Such a loop makes a step only after thousands of
// iterations, so it costs much real time although the world does not look busy.
type spinWatch struct {
	run   *faultRun
	least time.Duration // for which the loop must run

	// The latest sample.
	runnable []wire.Goroutine
	at       time.Time
	step     uint64
}

// found takes a sample if one is due, and reports whether a goroutine has not blocked since the last.
func (w *spinWatch) found() bool {
	const (
		idle    = 100 // steps that are not worth a sample
		looping = 500 // steps that tell a loop from a few long computations
	)
	if n := steps() - w.step; n < idle || len(w.runnable) > 0 && (n < looping || time.Since(w.at) < w.least) {
		return false
	}
	earlier := w.runnable
	record(func() {
		w.runnable = slices.DeleteFunc(w.run.held.Goroutines(w.run.process), func(g wire.Goroutine) bool { return g.State != "runnable" })
	})
	w.at, w.step = time.Now(), steps()
	return slices.ContainsFunc(w.runnable, func(g wire.Goroutine) bool {
		return slices.ContainsFunc(earlier, func(e wire.Goroutine) bool { return e.Go == g.Go && e.Since == g.Since })
	})
}
