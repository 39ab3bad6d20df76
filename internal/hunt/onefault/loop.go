package onefault

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

var mayEnd = Exhibit{Clause: "A computation that ends much later looks the same."}

// loop returns the finding for a loop of non-test code that the fault has started.
func (j *trial) loop(c Consequence, stack []event.Frame, clause string) []Finding {
	line := j.Line(stack)
	return []Finding{{Consequence: c, Place: line, Line: line, Clause: line.Func() + " loops without end", Exhibits: []Exhibit{{clause, stack}, mayEnd}}}
}

// exhausting reports a loop that has stopped the run: it has never blocked, or has used up a resource,
// such as the output, before the test could end.
func (j *trial) exhausting() []Finding {
	f := j.Failure
	if f.Kind != event.Runaway || !j.isOwn(f.Stack) {
		return nil
	}
	// A failed test may have skipped the call that stops a loop which was busy before the fault.
	wasInLoop := func(g wire.Goroutine) bool {
		return isRunnable(g) && slices.ContainsFunc(g.Frames, func(at event.Frame) bool { return at.Function == f.Place.Function })
	}
	mayBeUnstopped := j.clean.Busy || j.Failed && slices.ContainsFunc(j.Hit.Goroutines[1:], wasInLoop)
	afterTest := j.At > 0
	if afterTest && (f.Name != event.Spin || mayBeUnstopped) {
		return nil
	}
	return j.loop(Hang, f.Stack, f.Message)
}

// looping reports the loop that has kept a hung test busy.
func (j *trial) looping() []Finding {
	g, ok := j.busiest()
	if !j.Slowed || !ok {
		return nil
	}
	return j.loop(Hang, g.Frames, "it stays busy, and the test does not end")
}

// spinning reports a loop that goes on after the test. A failed test may have skipped the call that
// stops a loop, so the loop must then be the one that got the fault.
func (j *trial) spinning() []Finding {
	g, ok := j.busiest()
	newlyBusy := j.Busy && !j.clean.Busy
	mayBeUnstopped := j.Failed && g.Go != j.faulted.Go
	if !newlyBusy || !ok || mayBeUnstopped {
		return nil
	}
	return j.loop(Leak, g.Frames, "it stays busy after the test")
}

// busiest returns the goroutine of non-test code that has run last. The one that got the fault has
// precedence, since the others may only be serving its retries.
func (j *trial) busiest() (g wire.Goroutine, ok bool) {
	const recently = 200 * time.Millisecond
	latest := j.At
	for _, g := range j.Goroutines {
		latest = max(latest, g.Since)
	}
	ranAt := func(g wire.Goroutine) time.Duration {
		if isRunnable(g) {
			return latest + 1
		}
		return g.Since
	}
	active := slices.DeleteFunc(slices.Clone(j.Goroutines), func(g wire.Goroutine) bool {
		return !j.isOwn(g.Frames) || ranAt(g) < latest-recently
	})
	if len(active) == 0 {
		return g, false
	}
	if i := slices.IndexFunc(active, func(g wire.Goroutine) bool { return g.Go == j.faulted.Go }); i >= 0 {
		return active[i], true
	}
	return slices.MaxFunc(active, func(a, b wire.Goroutine) int { return cmp.Compare(ranAt(a), ranAt(b)) }), true
}
