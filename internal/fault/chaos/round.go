package chaos

import (
	"slices"
	"time"
)

// In most seeds, faults come in rounds. The next one waits while the workload has starved for too much
// of the time. Otherwise a service that is slow to recover does little else, and never gets to a
// snapshot or a compaction.
type rounds struct {
	length time.Duration // of a round; 0: faults never wait
	limit  float64       // the part of the time for which the workload may starve
}

type roundState struct {
	earlier time.Duration // for how long the workload had starved when the engine began
	end     int64         // of the latest round
	givenUp bool          // its successes are rare, with or without faults
}

// rests reports whether random faults have to wait, for the workload or for a pause at a rare line.
// Otherwise it may begin a round. Listed faults never wait, but their run keeps track too: see Engine.inject.
func (e *Engine) rests() bool {
	if e.config.repeats == nil && slices.ContainsFunc(e.active, func(f *fault) bool { return f.displaces }) {
		return true
	}
	r, now := &e.rounds, e.sim.Now()
	if e.profile.rounds.length == 0 || r.givenUp || now < r.end {
		return false
	}
	if float64(e.world.Starved()-r.earlier) <= e.profile.rounds.limit*float64(now-e.start) {
		r.end = now + int64(e.profile.rounds.length)
		return false
	}
	r.givenUp = time.Duration(now-r.end) > e.length(halfOfRun)
	return !r.givenUp
}
