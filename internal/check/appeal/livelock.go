package appeal

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

const (
	rushSteps = 500_000 // without a rest, at which a run is first stopped

	// A loop grows with the speed of the machine if it makes this many times more steps or round trips.
	growthFactor = 4

	// workFactor raises the limit after a rush that was work. Longer work would have seemed a livelock.
	workFactor = 16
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
	if h.run.BusyInScript && h.usualFacts().BusyInScript { // as in a benchmark or a stress test
		return h.watching(trial.Watch{Rush: limit.Off})
	}

	// The loop may depend on how the rush began, so only its end is faster. That has as many steps under any limit.
	const hastened = rushSteps / 5 * 4
	rush := h.run.Rush
	length := float64(h.run.elapsed-rush.Start) * hastened / float64(allowed)
	speedup := trial.Speedup{From: h.run.elapsed - time.Duration(length), Until: h.run.elapsed}
	faster := h.consult(*h.watching(trial.Watch{Rush: allowed + (trial.SpeedupFactor-1)*rushSteps, Speedup: speedup}))
	fillsTime := faster.elapsed >= speedup.Until && faster.Rush.Steps >= rush.Steps+(growthFactor-1)*rushSteps
	runsAway := faster.Livelock || slices.ContainsFunc(faster.failures, isSpin) // before its time is up
	if faster.Rush.Start == rush.Start && (fillsTime || runsAway) {
		return nil
	}

	// A livelock may still follow the work.
	return h.watching(trial.Watch{Rush: workFactor * allowed})
}

func isSpin(f event.Failure) bool { return f.IsSpin() }

// usualFacts returns the facts of the first seed without faults, which show what the test does by design.
func (h *hearing) usualFacts() trial.Facts {
	const duration = 2 * time.Minute
	if h.usual != nil {
		return *h.usual
	}
	facts := h.control(1, h.watched(bodyWithoutFaults(trial.Input{Mode: h.Mode}, duration))).Facts
	if !h.out.Unsettled {
		h.usual = &facts
	}
	return facts
}

// bodyWithoutFaults needs a limit, since the body may wait for the effect of a fault forever.
func bodyWithoutFaults(in trial.Input, duration time.Duration) trial.Input {
	in = undisturbed(in)
	in.Change.KeepLinks = true
	in.Extent = trial.ToEndOfBody
	in.Terms.Limit = duration
	return in
}
