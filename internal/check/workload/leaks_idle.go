package workload

import (
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/sched"
)

// A correct program may release a resource late: at the timeout of an idle session, or in a finalizer.

const (
	longestIdleness = 24 * time.Hour

	// idleSteps is what any run may spend on that, since tickers make idle time costly. A longer run may
	// double its steps.
	idleSteps = 500_000
)

// outlastIdleness lets the world idle, and returns those of the growing classes that stay above their
// level before the repetitions.
func (l *leakCheck) outlastIdleness(left []growth) []growth {
	if len(left) == 0 {
		return nil
	}
	w, before := l.w, l.census()
	end := w.sw.Elapsed() + longestIdleness
	lastStep := w.sw.Steps() + max(idleSteps, w.sw.Steps())
	isOver := func() bool { return w.sw.Elapsed() >= end || w.sw.Steps() >= lastStep }
	for pause := time.Minute; len(left) > 0 && !isOver(); pause *= 2 {
		l.idle(min(pause, end-w.sw.Elapsed()), isOver)
		l.finalize(classesOf(left))
		now := l.census()
		left = slices.DeleteFunc(left, func(g growth) bool {
			return before.Count(g.Class)-now.Count(g.Class) >= g.Count-g.first
		})
	}
	return left
}

// idle sleeps for d, or until isOver reports true.
func (l *leakCheck) idle(d time.Duration, isOver func() bool) {
	const looks = 60
	for i := 0; i < looks && !isOver(); i++ {
		time.Sleep(d / looks) //dst:ignore wallclock virtual: it runs in a world
	}
}

// hasFinalizers reports whether a garbage collection could make a difference to the hosts.
func (w *Checker) hasFinalizers() bool { return sched.Attachments() > w.attachments }

// finalize runs the finalizers of the processes with one of some classes of goroutines, if the hosts have
// any. A descriptor that only a finalizer closes has leaked all the same.
func (l *leakCheck) finalize(classes []leaks.Class) {
	const collections = 3 // a pool keeps its items through one, and a finalizer may release another object
	hosts := map[string]bool{}
	for _, c := range classes {
		hosts[c.Host] = hosts[c.Host] || c.Kind == leaks.Goroutine
	}
	for i := 0; i < collections && l.w.Collects && l.w.hasFinalizers(); i++ {
		sched.Enter()
		for _, h := range l.w.CheckedHosts() {
			if p := h.UnderTest(); p != nil && hosts[h.String()] {
				p.Scheduled().Go(runtime.GC)
			}
		}
		sched.Leave()
		time.Sleep(time.Second) //dst:ignore wallclock virtual: it runs in a world
	}
}
