package world

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// An openWait is a call of World.Eventually in progress.
type openWait struct {
	name    string
	within  time.Duration
	start   time.Duration
	failure event.Failure // has only the place of the call

	// These fields are used in kernel context.
	process   *sched.Process
	goroutine uint32
	last      error         // of its attempts, or nil
	attempt   event.Attempt // the latest that has failed
	expired   bool
}

// errNotReturned stands for the error of an attempt that is still running.
var errNotReturned = errors.New("its function has not returned")

// timeout returns the failure of a wait whose time is over.
func (p *openWait) timeout(err error) event.Failure {
	f := p.failure
	f.Kind = event.TimedOut
	f.Text = fmt.Sprintf("%s: %v", p.name, err)
	f.Waited = p.within
	f.Message = fmt.Sprintf("%v: %q still false after %v: %v", f.Place, p.name, p.within, err)
	return f.Reporting(p.name, err)
}

// beginWait notes a wait of the calling goroutine, until end is called.
func (c *checks) beginWait(p *openWait) (end func()) {
	sched.EnterCall()
	defer sched.LeaveCall()
	p.process = sched.CurrentProcess()
	p.goroutine = sched.CurrentGoroutine()
	c.waits = append(c.waits, p)
	return func() {
		sched.EnterCall()
		defer sched.LeaveCall()
		c.waits = slices.DeleteFunc(c.waits, func(other *openWait) bool { return other == p })
		if out := &c.w.out; !p.expired {
			out.LongestWait = max(out.LongestWait, c.w.sw.Elapsed()-p.start)
		}
	}
}

// noteAttempt notes that an attempt of a wait has failed.
func (c *checks) noteAttempt(p *openWait, began time.Duration) {
	sched.EnterCall()
	defer sched.LeaveCall()
	p.attempt = event.Attempt{Goroutine: p.goroutine, Began: began, Ended: c.w.sw.Elapsed()}
}

// expire records the failure of the calling goroutine's wait, and ends the goroutine. If that is not the
// body, and the body does not wait for it, it also ends the run.
func (c *checks) expire(p *openWait, err error) {
	w := c.w
	f := p.timeout(err)
	sched.EnterCall()
	f.Attempt = p.attempt
	p.expired = true
	w.out.WaitBegan = p.start
	endsBody := !w.status.cleanedUp && w.waits.awaited(w.status.body) == p.goroutine
	w.status.givenUp = w.status.givenUp || endsBody
	sched.LeaveCall()
	if !endsBody {
		w.status.fatal(f)
	}
	w.status.report(false, f)
	c.giveUp()
}

// giveUp ends the calling goroutine, which is the body or one that the body waits for. The body first makes the
// checks that can still run. Its deferred calls follow those, since they may close what the operations use.
func (c *checks) giveUp() {
	w := c.w
	sched.Enter()
	isBody := sched.CurrentGoroutine() == w.status.body
	w.status.cleanedUp = isBody
	sched.Leave()
	if isBody {
		w.checker.FinishEarly()
		sched.Enter()
		w.status.stop()
		sched.Leave()
	}
	runtime.Goexit()
}

// retry notes a failed attempt of the calling goroutine's innermost wait, if it has one. It ends the
// run if the wait has outlasted the patience of a diagnosis.
func (c *checks) retry(err error) {
	w := c.w
	sched.EnterCall()
	var p *openWait
	for _, other := range c.waits {
		if other.goroutine == sched.CurrentGoroutine() {
			p = other
		}
	}
	overdue := p != nil && w.request.Outlasts(w.sw.Elapsed()-p.start)
	w.out.Hurried = w.out.Hurried || overdue
	if p != nil {
		p.last = err
	}
	sched.LeaveCall()
	if overdue {
		c.expire(p, err)
	}
}

// waitsSince reports whether a wait that began by a given time is still in progress.
func (c *checks) waitsSince(t time.Duration) bool {
	return slices.ContainsFunc(c.waits, func(p *openWait) bool { return p.start <= t && !p.process.Dead() })
}

// blameWait returns the failure of a world that has reached its limit of virtual time. It is about
// the oldest wait that is still making attempts, if there is one.
func (c *checks) blameWait(hang event.Failure) event.Failure {
	i := slices.IndexFunc(c.waits, func(p *openWait) bool { return p.last != nil && !p.process.Dead() })
	if i < 0 {
		return hang
	}
	p := c.waits[i]
	f := p.timeout(p.last)
	f.Attempt = p.attempt
	f.Waited = c.w.sw.Elapsed() - p.start
	f.Message = fmt.Sprintf("%v: %q still false after %s, at the run's limit of %v: %v", f.Place, p.name, text.Span(f.Waited), hang.Waited, p.last)
	if f.Waited < limit.TCPGivesUp { // after that, the service is more likely stuck than slow
		f.Advice = fmt.Sprintf("the check would wait for %v; if recovery may take that long, raise dst.Limit", p.within)
	}
	return f
}
