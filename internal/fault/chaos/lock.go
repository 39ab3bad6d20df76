package chaos

import (
	"sync"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
)

// A function that runs as a host may share a lock with the test. A fault at a line therefore lets
// the process run on briefly before it ends, so that its goroutines leave their critical sections.
const (
	shortRunOut = 50 * time.Microsecond  // for sections that do not block
	longRunOut  = 400 * time.Microsecond // for those that read a file, such as that of a time zone
)

// endangersLock reports whether a fault would keep a lock from the test. A kill does not, because
// of [Engine.runOut].
func (e *Engine) endangersLock(v *track.Visit, kind point.Kind) bool {
	return v.Locked && !kind.Kills() && !e.sites.at(v.Index).host.OwnsLocks()
}

// runOut calls kill once the goroutines of h have had time to leave their critical sections. The
// long wait ends before a change of a file, which could repair the state on disk.
func (e *Engine) runOut(h Host, kill func()) {
	if h.OwnsLocks() {
		e.sim.After(shortRunOut, kill)
		return
	}
	watched := e.activityOf(h)
	end := sync.OnceFunc(func() {
		watched.onChange = nil
		kill()
	})
	endEarly := func(verdict *point.Verdict) { e.whileSuspended(verdict, end) }
	e.sim.After(shortRunOut, func() { watched.onChange = endEarly })
	e.sim.After(longRunOut, end)
}
