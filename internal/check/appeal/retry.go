package appeal

import (
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/simnet"
)

// boundlessTrips is the least number of round trips at which a retry counts as unbounded.
const boundlessTrips = 5000

// retry stops a run in its longest rally, if that is a retry without backoff: it follows a fault, the
// fault-free run has none like it, and it grows with the outage.
func retry(h *hearing) *trial.Input {
	rally := h.run.Rally
	followsFault := h.run.FirstFault > 0 && rally.At >= h.run.FirstFault
	hasPassed := !h.run.failed && !h.run.Busy
	if !followsFault || !hasPassed || h.Tool {
		return nil
	}
	// The first seed spares all others of a busy test their own control runs.
	if isLike(h.usualFacts().Rally, rally) || !h.growsWithOutage(rally) {
		return nil
	}
	if isLike(h.consult(bodyWithoutFaults(h.in, 2*h.run.elapsed)).Rally, rally) {
		return nil
	}
	return h.watching(trial.Watch{Rush: h.in.Watch.Rush, Retry: rally})
}

// growsWithOutage makes the outage last for far more round trips, by making those faster. Work, a bounded
// retry and one that pauses then make about as many as before. So does a service that only follows the
// test's clients, since those are paused.
func (h *hearing) growsWithOutage(rally simnet.Rally) bool {
	speedup := trial.Speedup{
		From: rally.At, Until: rally.End, Client: rally.Client, Server: rally.Server,
		RoundTrips: max(boundlessTrips, growthFactor*rally.RoundTrips),
	}
	return h.consult(*h.watching(trial.Watch{Speedup: speedup})).RoundTrips >= speedup.RoundTrips
}

// isLike reports whether the rally of a fault-free run is long enough to explain another.
func isLike(usual, rally simnet.Rally) bool { return growthFactor*usual.RoundTrips > rally.RoundTrips }
