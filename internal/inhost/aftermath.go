//go:build dstsim

package inhost

import (
	"os"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// end records how the tests have ended.
func (r *faultRun) end(how wire.Ending) {
	r.Ending, r.At, r.Failed = how, r.net.World().Elapsed(), len(current.failures) > 0
	w := r.net.World()
	r.Steps = w.Steps()
	r.Slowed = r.slowFrom > 0 && r.Steps > r.slowFrom
	w.Throttle(sched.Pace{}, 0)
}

// returned is called by the test's process, outside kernel context, when all tests have ended.
func (r *faultRun) returned() {
	record(func() { r.end(wire.Returned) })
	spinning := r.spins(request.Faults.Patience)
	record(func() { r.Busy = spinning })
	r.listRemains()
}

// continues reports whether a call of t.FailNow returns. The bound ends loops that rely on it.
func (r *faultRun) continues() bool {
	const most = 100
	r.continued++
	r.Looped = r.continued > most
	return r.Hit != nil && request.Faults.Continue && !r.Looped
}

// failing is called outside kernel context when a test is about to fail.
func (r *faultRun) failing() {
	var first bool
	record(func() {
		first = r.Hit != nil && r.Hit.FailedAt == 0
		if first {
			r.Hit.Failing = r.held.Current().Stack
			r.Hit.FailedAt = r.net.World().Elapsed()
		}
	})
	if first && request.Faults.Hold > 0 {
		time.Sleep(request.Faults.Hold)
	}
}

// recovered is the hook for a runtime error that a catch-all has recovered from.
func (r *faultRun) recovered(event.Failure) {
	if r.process == nil || sched.CurrentProcess() != r.process {
		return
	}
	g := r.held.Current()
	sameLine := func(old wire.Goroutine) bool { return event.Innermost(old.Frames) == event.Innermost(g.Frames) }
	if !slices.ContainsFunc(r.Recovered, sameLine) {
		r.Recovered = append(r.Recovered, g)
	}
}

// result returns the aftermath once the world has ended. Without its list of remains, a run must not
// look like one that has left nothing behind.
func (r *faultRun) result() *wire.Aftermath {
	if r.completeDatagrams(); !r.complete {
		if r.Ending = ""; current.concluded && current.service == nil {
			r.Ending = wire.Exited
		}
	}
	return &r.Aftermath
}

// abandon runs on a new goroutine of the test's process, outside kernel context, when the tests hang.
func (r *faultRun) abandon() {
	r.listRemains()
	os.Exit(1)
}

// panicked is called on the goroutine whose panic ends the test's process.
func (r *faultRun) panicked() {
	if !r.complete && r.process != nil {
		r.end(wire.Panicked)
		r.Goroutines, r.complete = r.goroutines(), true
		if r.Hit != nil && r.Hit.FailedAt == 0 {
			r.Hit.FailedAt = r.At
		}
	}
}

// findLost runs on a new goroutine of the test's process, outside kernel context.
func (r *faultRun) findLost() {
	sched.Enter()
	defer sched.Leave()
	r.held.FindLost()
}

// listRemains lists the descriptors and the other goroutines of the calling process. It is called
// outside kernel context.
func (r *faultRun) listRemains() {
	sched.Enter()
	defer sched.Leave()
	r.Goroutines, r.complete = r.held.Goroutines(r.process), true
	for _, d := range r.held.Descriptors(kernel.Of(r.process)) {
		if d.Opener == nil { // it was opened before the tests started
			continue
		}
		open := wire.Descriptor{Path: d.Path, Opener: *d.Opener}
		if c := d.Connection; c != nil {
			open.Peer, open.Accepted, open.Reset = c.Server, !d.Client, r.Hit != nil && c == r.faulted.connection
		}
		r.Descriptors = append(r.Descriptors, open)
	}
	for _, w := range sched.Current().Waits() {
		if g := event.GoroutineOf(&w, false); g.Locking() && len(w.For) > 0 && w.Process == r.process.Name() {
			r.Locks = append(r.Locks, wire.LockWait{Stack: g.Stack, Locked: event.FrameOf(w.For[0].Locked), Self: w.For[0].Number == w.Number})
		}
	}
}

// faultLimit returns the virtual time that a run with [wire.Faults] needs at most.
func faultLimit() time.Duration {
	limit := max(request.Faults.Deadline, timeLimit()) + request.Faults.Patience
	for _, v := range request.Variants {
		limit = max(limit, v.Deadline+v.Patience)
	}
	return limit + time.Minute
}

// selectVariant is the hook that makes a seed of the sweep select one of the request's variants.
func selectVariant(seed uint64) uint64 {
	v := &request.Variants[seed-1]
	request.Test, request.Pattern, request.Skip, request.Faults = v.Test, v.Pattern, v.Skip, &v.Faults
	return wire.FaultSeed
}
