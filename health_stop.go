package dst

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	_ "unsafe" // for go:linkname

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// StopTimeout sets how long the host's process may take to end after SIGTERM, before it is killed. It
// applies to [Host.Stop], to the [Restarts] of Chaos and to the check [Stops]. The default is 10
// seconds, as for docker stop. It panics if d is not positive.
func (h *Host) StopTimeout(d time.Duration) *Host {
	if d <= 0 {
		panic(fmt.Sprintf("dst: StopTimeout of host %q: expected a positive duration, found %v", h.name, d))
	}
	h.w.in()
	sched.Enter()
	defer sched.Leave()
	h.stopTimeout = min(d, longestWait)
	return h
}

func (h *Host) grace() time.Duration { return cmp.Or(h.stopTimeout, stopGrace) }

// shutdownHook is called by the net/http of simulation builds when the context of Server.Shutdown ends
// before the requests do. See internal/seam/files/net/http.
//
//go:linkname shutdownHook
var shutdownHook func() //nolint:unused // read by net/http

func init() { shutdownHook = shutdownGaveUp }

func shutdownGaveUp() {
	w := current.Load()
	if w == nil || w.sw != sched.Current() {
		return
	}
	sched.EnterCall()
	defer sched.LeaveCall()
	if h := w.hostOf(sched.CurrentProcess()); h != nil && h.current.Stopping {
		h.current.gaveUp = event.Callers()
	}
}

// idleBeforeStop precedes the stop that confirms a failed one. The Shutdown of net/http waits up to
// 5 seconds for a connection that a client has dialed and not yet used.
const idleBeforeStop = 6 * time.Second

// checkStops stops the hosts. A host may need another one to stop well, as to leave a cluster. So an
// appeal confirms a failed stop by a run in which that host stops first.
func (c *Clients) checkStops() {
	w := c.h.w
	w.persist(time.Minute, func() bool { return !w.retrying() })
	sched.Enter()
	hosts, first := slices.Clone(w.hosts), w.lookup(w.terms.stopsFirst)
	sched.Leave()
	if first != nil {
		time.Sleep(idleBeforeStop) //dst:ignore wallclock virtual: it runs in a world
		hosts = append(slices.DeleteFunc(hosts, func(h *Host) bool { return h == first }), first)
	}
	for _, h := range slices.Backward(hosts) {
		if !slices.Contains(w.terms.stopsWell, h.name) {
			c.checkStop(h)
		}
	}
}

func (c *Clients) checkStop(h *Host) {
	w := h.w
	sched.Enter()
	b, checked := h.current, h.underTest() && h.main != nil && !h.m.Paused()
	if checked {
		b.overdue = func() {
			f := c.failure("stop of "+h.name, "host %s is still running %v after %s", h.name, h.grace(), h.stopSignalName())
			w.stopUnlessKnown(w.blame(f, b.mainGoroutine()))
		}
	} else if b.Stopping && b.End != nil && b.End.FailedStop(h.stopSignal) {
		w.warn(fmt.Sprintf("host %s failed when the test stopped it; the check Stops judges only the hosts that run when the body returns", h.name))
	}
	sched.Leave()
	if !checked {
		return
	}
	h.Stop()
	if f := c.stopFailure(h, b); f != nil {
		w.fatalUnlessKnown(*f)
	}
}

// stopFailure returns the failure for a process that the check has stopped, or nil.
func (c *Clients) stopFailure(h *Host, b *boot) *event.Failure {
	sched.Enter()
	defer sched.Leave()
	if b.End == nil {
		return nil
	}
	if !b.End.FailedStop(h.stopSignal) && b.gaveUp == nil {
		if b.End.CanceledWork() {
			h.w.warn(fmt.Sprintf("the stop of host %s may have canceled its final work; return nil if it has not: it %s", h.name, withoutValues(b.End.Text)))
		}
		return nil
	}
	if b.HadBadDisk() { // Close is right to report a write that has failed earlier
		h.w.warn(fmt.Sprintf("host %s failed to stop after a fault of its disk, which does not fail the seed", h.name))
		return nil
	}
	how := "it " + strings.ReplaceAll(b.End.Text, "\n", "; ")
	if b.gaveUp != nil {
		how = fmt.Sprintf("http.Server.Shutdown (%v) gave up on a request that was still running, and %s", b.gaveUp[0], how)
	}
	f := c.failure("failed stop of "+h.name, "host %s did not stop cleanly after %s: %s", h.name, h.stopSignalName(), how)
	if f.Kind, f.Host = event.EarlyExit, h.name; b.End.Err == nil {
		last, tail := h.outputTail()
		f.Message, f.Detail = f.Message+last, tail
	}
	h.w.failedStop = &f
	return &f
}

// mainGoroutine returns the number of the goroutine that runs main, or 0.
func (b *boot) mainGoroutine() uint32 {
	if i := slices.IndexFunc(b.tasks, func(t *task) bool { return t.kind == taskMain }); i >= 0 {
		return b.tasks[i].goroutine
	}
	return 0
}
