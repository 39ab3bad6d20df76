package sched

import (
	"errors"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
)

// A Pace bounds the steps that a world makes in each window of virtual time. The zero Pace has no bound.
type Pace struct {
	Steps  uint64
	Window time.Duration
}

// A Rush is a part of a run in which the world never rests: it does not idle, and hardly writes.
type Rush struct {
	Start time.Duration // since the world began
	Steps uint64
}

// A rest ends a [Rush]. It is either of these.
const (
	restTime   = 100 * time.Microsecond // for which no goroutine runs or is stalled
	restWrites = 2000                   // that the hosts have made since the rush began
)

// A pacer enforces all bounds on a world's steps through rt.maxSteps, so a run that stays within them
// is not changed.
type pacer struct {
	rushBegan  int64  // of the current rush
	rushFirst  uint64 // its first step
	rushWrites int
	rushLimit  uint64 // if not 0, a longer rush ends the run

	lastStep uint64 // if not 0, the run ends after it

	quota       Pace   // whose excess ends the window early, as under a CPU quota
	quotaFrom   uint64 // the step before which it does not apply
	windowBegan int64
	windowFirst uint64

	overrun *ResourceError // once the run is only going on for samples
	traced  *Trace         // the run's own trace meanwhile
}

// sampledSteps is how many further steps show what keeps a run busy.
const sampledSteps = 2000

// LimitRush makes the run end with a [ResourceError] if a rush has more steps.
func (w *World) LimitRush(steps uint64) {
	w.pacer.rushLimit = steps
	w.setMaxSteps()
}

// StopAt makes the run end with a [ResourceError] after a step.
func (w *World) StopAt(step uint64) {
	w.pacer.lastStep = step
	w.setMaxSteps()
}

// SpeedUp shortens steps, computation and the briefest pauses by a factor.
func (w *World) SpeedUp(factor int64) { w.rt.speedup = factor }

// CurrentRush returns the current rush, or the one that has ended the run.
func (w *World) CurrentRush() Rush {
	return Rush{Start: time.Duration(w.pacer.rushBegan - Epoch), Steps: w.rt.steps - w.pacer.rushFirst}
}

func (w *World) beginRush(now int64) {
	p := &w.pacer
	if w.rt.steps > w.rt.maxSteps || p.overrun != nil {
		return
	}
	p.rushBegan = now
	p.rushFirst = w.rt.steps
	p.rushWrites = 0
	w.setMaxSteps()
}

// Wrote notes that a host has sent data or written to a file, which a loop that only burns time does
// not. It is called in kernel context.
func (w *World) Wrote() {
	w.pacer.rushWrites++
	if w.pacer.rushWrites >= restWrites {
		w.beginRush(w.rt.now)
	}
}

// awaitRest lets a long rush go on until it ends, if rushes are limited. A loop without end then
// reaches that limit or the watchdog's, although the test does not wait for it.
//
//go:norace
func (w *World) awaitRest() {
	const long = 100 * time.Millisecond
	p := &w.pacer
	began := p.rushBegan
	if p.rushLimit == 0 || w.rt.now-began < int64(long) {
		return
	}
	for w.rt.runnable > 0 && p.rushBegan == began {
		runtime.Gosched()
	}
}

// Throttle holds the run to a pace from a step on.
func (w *World) Throttle(quota Pace, from uint64) {
	w.pacer.quota = quota
	w.pacer.quotaFrom = from
	w.beginWindow()
}

func (w *World) beginWindow() {
	w.pacer.windowBegan = w.rt.now
	w.pacer.windowFirst = w.rt.steps
	w.setMaxSteps()
}

// keepPace begins another window if the current one is over. It is called whenever timers are due.
func (w *World) keepPace() {
	p := &w.pacer
	isOver := p.quota.Steps > 0 && w.rt.now-p.windowBegan >= int64(p.quota.Window)
	if isOver && w.rt.steps <= w.rt.maxSteps {
		w.beginWindow()
	}
}

// setMaxSteps tells the runtime of the nearest bound.
func (w *World) setMaxSteps() {
	p := &w.pacer
	if p.overrun != nil {
		return
	}
	most := w.stepLimit()
	if p.rushLimit > 0 {
		most = min(most, p.rushFirst+p.rushLimit)
	}
	if p.lastStep > 0 {
		most = min(most, p.lastStep)
	}
	if p.quota.Steps > 0 {
		most = min(most, max(p.windowFirst, p.quotaFrom)+p.quota.Steps)
	}
	w.rt.maxSteps = most
}

func (w *World) stepLimit() uint64 { return uint64(w.limits[limit.Steps]) } //nolint:gosec // it is positive

// checkSteps is called by the engine when the run is beyond rt.maxSteps. It returns nil if that goes on.
func (w *World) checkSteps() *ResourceError {
	p := &w.pacer
	overLimit := w.rt.steps > w.stepLimit()
	switch {
	case p.overrun != nil:
		return p.overrun
	case p.quota.Steps > 0 && !overLimit:
		w.rt.now = max(w.rt.now, p.windowBegan+int64(p.quota.Window))
		w.beginWindow()
	default:
		p.overrun = w.topUser(limit.Steps)
		p.overrun.excess = Excess{Steps: true, Watched: !overLimit}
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
	excess := &w.pacer.overrun.excess
	for _, s := range t.Steps {
		if s.stack != 0 {
			excess.Samples = append(excess.Samples, Sample{Host: w.nameOf(s.Host), Stack: trimStack(t.stacks[s.stack][:])})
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

// An Excess describes a run that has exceeded a resource limit, or a bound of the watch for livelocks.
type Excess struct {
	Watched bool     // it has exceeded such a bound, and no limit
	Steps   bool     // it has made too many steps, in either sense
	Memory  bool     // it has exceeded that limit, or was stopped on its way there
	Host    string   // that has used the most, or ""
	Samples []Sample // of the last steps or of a spin; otherwise one for the place that has used the most
}

// A Sample is where a goroutine was at one time.
type Sample struct {
	Host  string
	Stack []uintptr
}

// ExcessOf describes a result of [World.Run] that is a [ResourceError] or a [SpinError].
func ExcessOf(err error) Excess {
	if e, ok := errors.AsType[*ResourceError](err); ok {
		excess := e.excess
		excess.Memory = e.resource == limit.Memory
		if e.user != nil && e.user.id != 0 {
			excess.Host = e.user.name
		}
		return excess
	}
	if e, ok := errors.AsType[*SpinError](err); ok {
		return e.excess
	}
	return Excess{}
}

// Unpriced reports whether a loop has timed assembly or C again and again, at no cost in virtual time.
func (w *World) Unpriced() bool { return w.rt.unpriced }
