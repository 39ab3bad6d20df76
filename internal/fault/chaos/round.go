package chaos

import (
	"slices"
	"time"
)

// In most seeds, faults come in rounds. The next one waits while the workload has starved for too much
// of the time. Otherwise a service that is slow to recover does little else, and never gets to a
// snapshot or a compaction.
type rounds struct {
	length  time.Duration // of a round; 0: faults never wait
	limit   float64       // the part of the time for which the workload may starve
	earlier time.Duration // for how long it had starved when the engine began
	end     int64         // of the latest round
}

func (e *Engine) drawRounds() rounds {
	d := e.draws("rounds", 0)
	if !e.has(profiles) || e.config.repeats != nil || d.N(8) == 0 {
		return rounds{}
	}
	return rounds{length: e.drawLength(d, roundLengths), limit: 0.3 + 0.3*d.Float64(), earlier: e.world.Starved(), end: e.start}
}

// rests reports whether random faults have to wait, for the workload or for a pause at a rare line.
// Otherwise it may begin a round. Listed faults never wait, but their run keeps track too: see Engine.inject.
func (e *Engine) rests() bool {
	if e.config.repeats == nil && slices.ContainsFunc(e.active, func(f *fault) bool { return f.displaces }) {
		return true
	}
	r, now := &e.rounds, e.sim.Now()
	if r.length == 0 || now < r.end {
		return false
	}
	if float64(e.world.Starved()-r.earlier) <= r.limit*float64(now-e.start) {
		r.end = now + int64(r.length)
		return false
	}
	if time.Duration(now-r.end) > e.length(halfOfRun) { // its successes are rare, with or without faults
		r.length = 0
	}
	return r.length > 0
}
