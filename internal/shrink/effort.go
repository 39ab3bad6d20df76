package shrink

import "github.com/dstkit/dst/internal/event/trial"

// An effort counts reruns. One that is abandoned early counts in proportion to its steps.
type effort struct {
	fruitless float64 // since a fault of Chaos was last removed
	steps     uint64  // of all reruns
	whole     uint64  // the steps of the latest rerun that was not abandoned, up to those of the failure
}

// add counts a rerun of a failure that has had some steps.
func (e *effort) add(r trial.Summary, original uint64) {
	const least = 0.2 // for booting the hosts
	share := 1.0
	switch {
	case !r.Abandoned:
		e.whole = min(r.Steps, original)
	case r.Steps < e.whole:
		share = max(float64(r.Steps)/float64(e.whole), least)
	}
	e.fruitless += share
	e.steps += r.Steps
}
