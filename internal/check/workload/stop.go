package workload

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// stopper returns the first workload with the check Stops, or nil. It is called in kernel context.
func (w *Checker) stopper() *Clients {
	i := slices.IndexFunc(w.workloads, func(c *Clients) bool { return c.load.Checks&Stops != 0 })
	if i < 0 {
		return nil
	}
	return w.workloads[i]
}

// checkStops stops the hosts. A host may need another one to stop well, as to leave a cluster. So an
// appeal confirms a failed stop by a run without the earlier ones.
func (w *Checker) checkStops() {
	sched.Enter()
	isWanted := w.stopper() != nil
	hosts := w.CheckedHosts()
	sched.Leave()
	if !isWanted || !w.affords(gracefulStops) {
		return
	}
	w.persist(time.Minute, func() bool { return !w.retrying() })
	for _, h := range slices.Backward(hosts) {
		if !slices.Contains(w.terms.Spared, h.String()) {
			w.checkStop(h)
		}
	}
}

func (w *Checker) checkStop(h Host) {
	sched.Enter()
	isChecked := h.UnderTest() != nil && h.HasMain() && !h.Paused()
	w.stopping = w.stopping || isChecked
	w.failedStop = nil
	sched.Leave()
	if !isChecked {
		return
	}
	h.Stop()
	sched.Enter()
	f := w.failedStop
	if f != nil && h.Life().End.Err == nil && f.Kind == event.EarlyExit { // its output is complete only now
		h.LastOutput().AddTo(f)
	}
	if f != nil && !w.Failed() && !w.out.IsKnown(*f) {
		w.facts.FailedStop = f
	}
	if w.facts.FailedStop == nil {
		w.facts.Stopped = append(w.facts.Stopped, h.String())
	}
	sched.Leave()
	if f != nil {
		w.fatalUnlessKnown(*f)
	}
}

// FailedStop is called in kernel context when the host's process is about to end. If that is a stop which
// the check Stops objects to, it returns the failure, for the rule on endings to judge. The check's own
// stops come after the recovery, so it judges those itself, and only a disk error excuses them.
func (w *Checker) FailedStop(h Host, e life.Ending) *event.Failure {
	c, p := w.stopper(), h.Life()
	if c == nil || !p.Terminating() || h.UnderTest() == nil || !h.HasMain() {
		return nil
	}
	f := c.judgeStop(h, e)
	if !w.stopping {
		return f
	}
	if e.Cause == life.Overdue || !p.HadBadDisk() { // Close is right to report a write that has failed earlier
		w.failedStop = f
	}
	return nil
}

// judgeStop returns the failure for a process that is ending after a request to terminate, or nil.
func (c *Clients) judgeStop(h Host, e life.Ending) *event.Failure {
	p := h.Life()
	if e.Cause == life.Overdue {
		f := c.failure("is still running", "host %s is still running %v after %s", h.String(), h.StopTimeout(), life.SignalName(p.StopSignal))
		f.Host = h.String()
		return new(c.w.Blame(f, h.MainGoroutine()))
	}
	if e.Cause != life.Returned && e.Cause != life.Exited {
		return nil
	}
	how := "it " + strings.ReplaceAll(e.Text, "\n", "; ")
	cut := slices.IndexFunc(p.Shutdowns, func(s *life.Shutdown) bool { return s.GaveUp || !s.TimedOut && s.Busy() })
	switch {
	case cut >= 0 && p.Shutdowns[cut].GaveUp:
		how = fmt.Sprintf("http.Server.Shutdown (%v) gave up on a request that was still running, and %s", p.Shutdowns[cut].Call, how)
	case cut >= 0:
		how = fmt.Sprintf("http.Server.Shutdown (%v) was still waiting for a request when %s", p.Shutdowns[cut].Call, how)
	case slices.ContainsFunc(p.Shutdowns, func(s *life.Shutdown) bool { return s.TimedOut }): // an error only reports that
		return nil
	case !e.FailedStop(p.StopSignal):
		wait, found := c.w.abandonedWait(h)
		if !found {
			return nil
		}
		how = fmt.Sprintf("it gave up on the goroutines that a WaitGroup (%v) waited for, and %s", wait, how)
	}
	f := c.failure("", "host %s did not stop cleanly after %s: %s", h.String(), life.SignalName(p.StopSignal), how)
	f.Kind, f.Host, f.Text = event.EarlyExit, h.String(), how
	return &f
}

// abandonedWait returns where the stop of an idle process has long been waiting for a WaitGroup, as the
// process ends. A timeout has then cut the wait short. Under load, that is what such a timeout is for.
func (w *Checker) abandonedWait(h Host) (place event.Frame, found bool) {
	const long = time.Second
	began := h.Life().StopBegan
	if !w.stopping || w.sw.Elapsed()-began < long {
		return place, false
	}
	for _, g := range inventory.New(w.sw).Goroutines(h.UnderTest().Scheduled()) {
		if g.State == "sync.WaitGroup.Wait" && g.Since >= began && w.sw.Elapsed()-g.Since >= long {
			return event.Innermost(g.Frames), true
		}
	}
	return place, false
}
