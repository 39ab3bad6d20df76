package appeal

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/generation"
	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event/trial"
)

// A run is suspected of a livelock if it is far busier than the test's first seeds. Those are the same
// in every process, so a seed still has one result. They run only when a suspicion needs them.
const (
	window     = 10 * time.Second // of virtual time
	busySteps  = 500_000          // in a window; fewer are never suspected
	busyFactor = 20               // times the median peak of the first seeds
	firstSeeds = 5

	periodicFactor = 4 // by which the pace of a periodic run may vary
)

// A norm is what the first seeds of a test have in the median.
type norm struct {
	peak, steps uint64

	// If most of them are busy, the test has no livelocks other than by its limit. This is then the
	// first of those.
	busy *suspect
}

// A suspect is a run that was stopped for its pace.
type suspect struct {
	evidence
	pace hook.Pace // that it has exceeded
}

// pace returns the pace whose excess is suspected. The norm may be nil.
func (n *norm) pace() hook.Pace {
	switch {
	case n == nil:
		return hook.Pace{Steps: busySteps, Window: window}
	case n.busy != nil:
		return hook.Pace{}
	}
	return hook.Pace{Steps: max(busySteps, busyFactor*n.peak), Window: window}
}

// limit returns the steps after which any suspected run is a livelock.
func (n *norm) limit() uint64 {
	const least, factor = 5_000_000, 50
	return max(least, factor*n.steps)
}

// watched returns the input with the watch that a run starts with.
func (s *Settler) watched(in trial.Input) trial.Input {
	if !s.Tool && s.Seeds >= firstSeeds {
		in.Watch = trial.Watch{Pace: s.norm.pace()}
	}
	return in
}

// watching returns the input of the latest run with another watch.
func (h *hearing) watching(w trial.Watch) *trial.Input {
	in := h.in
	in.Watch = w
	return &in
}

// usualPace runs the first seeds at the first suspicion, and holds the run to their pace instead.
func usualPace(h *hearing) *trial.Input {
	if !h.run.Busy || h.norm != nil {
		return nil
	}
	measured := h.measureNorm()
	if h.out.Unsettled {
		return nil
	}
	h.norm = measured
	if h.norm.pace() == h.in.Watch.Pace {
		return nil
	}
	return h.watching(trial.Watch{Pace: h.norm.pace()})
}

func (h *hearing) measureNorm() *norm {
	var peaks, steps []uint64
	var busy []suspect
	in := h.watched(trial.Input{Mode: h.Mode, Extent: trial.ToEndOfBody})
	for seed := uint64(1); seed <= firstSeeds; seed++ {
		e := h.control(seed, in)
		if e.Busy {
			busy = append(busy, suspect{e, in.Watch.Pace})
		}
		if 2*len(busy) > firstSeeds {
			return &norm{busy: &busy[0]}
		}
		peaks = append(peaks, e.PeakPace)
		steps = append(steps, e.steps)
	}
	slices.Sort(peaks)
	slices.Sort(steps)
	return &norm{peak: peaks[firstSeeds/2], steps: steps[firstSeeds/2]}
}

// NoteLivelock records that the appeals of an input, perhaps in another process, have ended with a run
// that was stopped for its pace after so many steps. Their experiments are then not repeated.
func (s *Settler) NoteLivelock(seed uint64, in trial.Input, steps uint64) {
	if s.livelocks == nil {
		s.livelocks = map[controlKey]uint64{}
	}
	s.livelocks[controlKey{seed, in.Key()}] = steps
}

// doubtsLivelock reports whether the latest run was stopped for its pace, and needs experiments.
func (h *hearing) doubtsLivelock() bool {
	if !h.run.Busy || h.suspect != nil || h.in.Patience > 0 {
		return false
	}
	return h.livelocks[controlKey{h.run.seed, h.first.Key()}] != h.run.steps
}

// shortIntervals allows a higher pace to a run that is only periodic, as with frequent heartbeats: it
// slows down if its pauses last longer, and no fault has made it busy. A livelock may still follow.
func shortIntervals(h *hearing) *trial.Input {
	if !h.doubtsLivelock() || !h.in.Generation.Has(generation.FurtherChecks) {
		return nil
	}
	pace := h.in.Watch.Pace
	start := h.consult(*h.watching(trial.Watch{Steps: h.run.steps - pace.Steps/2}))
	stretched := h.consult(*h.watching(trial.Watch{Stretch: start.steps, Steps: h.run.steps}))
	speed := func(end evidence) float64 {
		return float64(end.steps-start.steps) / (end.elapsed - start.elapsed).Seconds()
	}
	slowsDown := 2*speed(stretched) < speed(h.run)
	if !slowsDown {
		return nil
	}

	control := undisturbed(h.in)
	control.Watch.Pace = hook.Pace{Steps: pace.Steps / periodicFactor, Window: pace.Window}
	if !h.consult(control).Busy {
		return nil
	}
	pace.Steps *= periodicFactor
	return h.watching(trial.Watch{Pace: pace})
}

// busyRun lets a run that was stopped for its pace go on, up to a limit on its steps.
func busyRun(h *hearing) *trial.Input {
	if !h.doubtsLivelock() {
		return nil
	}
	h.suspect = &suspect{h.run, h.in.Watch.Pace}
	allowed := h.suspect.pace.Steps / h.norm.pace().Steps // by shortIntervals
	return h.watching(trial.Watch{Steps: allowed * h.norm.limit()})
}

// idleLoop stops the suspect for its pace after all, if its full run has only let time pass.
func idleLoop(h *hearing) *trial.Input {
	isFullRun := h.suspect != nil && h.in.Watch.Steps > 0
	if !isFullRun || !h.onlyPassesTime(h.suspect) {
		return nil
	}
	return h.watching(trial.Watch{Pace: h.suspect.pace})
}

// busyTest makes the experiments of idleLoop for one seed of a test that is busy in most of them. Such
// a test may be a benchmark, so the result is only a notice.
func busyTest(h *hearing) *trial.Input {
	if h.norm == nil || h.norm.busy == nil {
		return nil
	}
	stopped := h.norm.busy
	if stopped.seed == h.run.seed && stopped.BusyLine != "" && h.onlyPassesTime(stopped) {
		h.out.Notices.Add(notice.BusyTest.With(stopped.BusyLine + " only to let time pass; most seeds are that busy, so none fails as a livelock"))
	}
	return nil
}

// onlyPassesTime reports whether the latest run, which is the suspect in full, has passed and takes
// fewer steps when it has less time. Work takes as many as before, so those of the loop achieve nothing.
func (h *hearing) onlyPassesTime(stopped *suspect) bool {
	full := h.run
	from := max(stopped.steps-stopped.PeakPace, 1) // about when its last window began
	busyOnlyInChecks := full.BodySteps <= from
	if full.failed || busyOnlyInChecks {
		return false
	}
	stepsWith := func(watch trial.Watch) uint64 {
		watch.Steps = 2 * full.steps
		in := h.watching(watch)
		in.Extent = trial.ToEndOfBody
		return h.consult(*in).BodySteps
	}
	step := max(stopped.LastPace.Window/time.Duration(stopped.LastPace.Steps), 1) //nolint:gosec // there are few samples

	// Half the speed makes a difference that other changes of the run cannot hide.
	// The windows are short, so that the pauses let few timeouts expire.
	const short = 100 * time.Millisecond
	half := hook.Pace{Steps: uint64(short/step)/2 + 1, Window: short} //nolint:gosec // it is positive
	slow := stepsWith(trial.Watch{Pace: half, Throttle: from})
	if slow < from || 4*(slow-from) >= 3*(full.BodySteps-from) { // it is 0 after a failure
		return false
	}

	// That may also have cut work short at its deadline. One brief pause does not.
	const lost, tolerance = 25_000, 5_000 // steps
	paused := stepsWith(trial.Watch{Pause: lost * step, Throttle: stopped.steps})
	return max(paused, full.BodySteps)-min(paused, full.BodySteps) > tolerance
}
