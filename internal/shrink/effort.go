package shrink

import "github.com/dstkit/dst/internal/event/trial"

// An effort counts reruns. One that is abandoned early counts in proportion to its steps.
type effort struct {
	fruitless float64 // since a fault of Chaos was last removed
	gained    bool    // that has happened
	whole     uint64  // the steps of the latest rerun that was not abandoned
}

func (e *effort) add(r trial.Summary) {
	const least = 0.2 // for booting the hosts
	share := 1.0
	switch {
	case !r.Abandoned:
		e.whole = r.Steps
	case r.Steps < e.whole:
		share = max(float64(r.Steps)/float64(e.whole), least)
	}
	e.fruitless += share
}

func (e *effort) noteProgress() {
	e.fruitless = 0
	e.gained = true
}
