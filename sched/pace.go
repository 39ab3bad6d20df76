package sched

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/limit"
)

// A pacer counts a world's steps in windows of virtual time. It enforces the pace and the limit on
// steps through rt.maxSteps, so a run that stays within both is not changed.
type pacer struct {
	bound     hook.Pace // whose excess ends the run
	throttled bool      // its excess only ends the window early, as under a CPU quota
	from      uint64    // the step before which it does not apply

	pause time.Duration // if not 0, passes at once after the step from

	began int64  // of the current window
	first uint64 // its first step
	most  uint64 // steps in one of the earlier windows

	overrun   *ResourceError // once the run is only going on for samples
	sampledAt int64          // since when
	traced    *Trace         // the run's own trace meanwhile
}

// sampledSteps is how many further steps show what keeps a run busy.
const sampledSteps = 2000

// limitPace makes the run end with a [ResourceError] if it exceeds a pace.
func (w *World) limitPace(bound hook.Pace) {
	w.pacer.bound = bound
	w.beginWindow()
}

// throttle holds the run to a pace from a step on. A loop that only lets time pass then takes fewer
// steps, while other work takes as many as before.
func (w *World) throttle(bound hook.Pace, from uint64) {
	w.pacer.throttled = true
	w.pacer.from = from
	w.limitPace(bound)
}

// pauseAt lets time pass after a step, as if the machine had been suspended.
func (w *World) pauseAt(step uint64, d time.Duration) {
	w.pacer.pause = d
	w.pacer.from = step
	w.beginWindow()
}

// peakPace returns the most steps in one window so far.
func (w *World) peakPace() uint64 { return max(w.pacer.most, w.rt.steps-w.pacer.first) }

func (w *World) beginWindow() {
	p := &w.pacer
	p.most = w.peakPace()
	p.began = w.rt.now
	p.first = w.rt.steps
	if p.overrun != nil {
		return
	}
	w.rt.maxSteps = w.stepLimit()
	if p.bound.Steps > 0 {
		w.rt.maxSteps = min(w.rt.maxSteps, max(p.first, p.from)+p.bound.Steps)
	}
	if p.pause > 0 {
		w.rt.maxSteps = min(w.rt.maxSteps, p.from)
	}
}

func (w *World) stepLimit() uint64 { return uint64(w.limits[limit.Steps]) } //nolint:gosec // it is positive

// keepPace begins another window if the current one is over. It is called whenever timers are due.
func (w *World) keepPace() {
	p := &w.pacer
	isOver := p.bound.Steps > 0 && w.rt.now-p.began >= int64(p.bound.Window)
	if isOver && w.rt.steps <= w.rt.maxSteps {
		w.beginWindow()
	}
}

// checkSteps is called by the engine when the run is beyond rt.maxSteps. It returns nil if that goes on.
func (w *World) checkSteps() *ResourceError {
	p := &w.pacer
	overLimit := w.rt.steps > w.stepLimit()
	switch {
	case p.overrun != nil:
		return p.overrun
	case p.pause > 0 && !overLimit:
		w.rt.now += int64(p.pause)
		p.pause = 0
		w.beginWindow()
	case p.throttled && !overLimit:
		w.rt.now = max(w.rt.now, p.began+int64(p.bound.Window))
		w.beginWindow()
	default:
		p.overrun = w.topUser(limit.Steps)
		p.overrun.excess = &hook.Excess{Steps: true, Pace: !overLimit}
		p.sampledAt = w.rt.now
		p.traced = w.trace
		w.Record()
		w.rt.maxSteps = w.rt.steps + sampledSteps
	}
	return nil
}

// endSamples makes an overrun the result of the run, whatever has ended it since.
func (w *World) endSamples() {
	if w.pacer.overrun == nil {
		return
	}
	w.problem = w.pacer.overrun
	t := w.trace
	excess := w.pacer.overrun.excess
	excess.Last = hook.Pace{Steps: sampledSteps, Window: time.Duration(w.rt.now - w.pacer.sampledAt)}
	for _, s := range t.Steps {
		if s.stack != 0 {
			excess.Samples = append(excess.Samples, hook.Sample{Host: w.nameOf(s.Host), Stack: trimStack(t.stacks[s.stack][:])})
		}
	}
	w.trace = w.pacer.traced
}

// trimStack returns the program counters before the first zero.
func trimStack(pc []uintptr) []uintptr {
	if end := slices.Index(pc, 0); end >= 0 {
		return pc[:end]
	}
	return pc
}

// excessOf describes a result of [World.Run] that is a [ResourceError] or a [SpinError].
func excessOf(err error) hook.Excess {
	if e, ok := errors.AsType[*ResourceError](err); ok {
		excess := *cmp.Or(e.excess, new(hook.Excess))
		if e.user != nil && e.user.id != 0 {
			excess.Host = e.user.name
		}
		return excess
	}
	if e, ok := errors.AsType[*SpinError](err); ok && e.excess != nil {
		return *e.excess
	}
	return hook.Excess{}
}
