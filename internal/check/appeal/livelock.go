package appeal

import "github.com/dstkit/dst/internal/event/trial"

const (
	rushSteps = 500_000 // without a rest, at which a run is first stopped

	// A loop grows with the speed of the machine if it makes this many times more steps or round trips.
	growthFactor = 4
)

// watched returns the input with the watch that a run starts with.
func (s *Settler) watched(in trial.Input) trial.Input {
	if !s.Tool {
		in.Watch = trial.Watch{Rush: rushSteps}
	}
	return in
}

// watching returns the input of the latest run with another watch.
func (h *hearing) watching(w trial.Watch) *trial.Input {
	in := h.in
	in.Watch = w
	return &in
}

// livelock is for a run that was stopped because it never rests. That stands if a far faster machine is
// busy for just as long, and only makes more steps. Work would be done early, or leave time to idle.
func livelock(h *hearing) *trial.Input {
	allowed := h.in.Watch.Rush
	isRetry := h.in.Watch.Retry.Step > 0
	if !h.run.Busy || isRetry || h.in.Patience > 0 {
		return nil
	}
	rush := h.run.Rush

	// The loop may depend on how the rush began, so the first fifth of that stays the same.
	speedup := trial.Speedup{From: rush.Start + (h.run.elapsed-rush.Start)/5, Until: h.run.elapsed}
	faster := h.consult(*h.watching(trial.Watch{Rush: trial.SpeedupFactor * allowed, Speedup: speedup}))
	neverRests := faster.Rush.Start == rush.Start && (faster.elapsed >= speedup.Until || faster.Livelock)
	if neverRests && faster.Rush.Steps >= growthFactor*rush.Steps {
		return nil
	}

	// A livelock may still follow the work.
	return h.watching(trial.Watch{Rush: growthFactor * allowed})
}
