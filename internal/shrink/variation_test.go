package shrink

import (
	"testing"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
)

// An edit that adds a request to each round moves a step of round ten by ten visits.
func TestVariationsFollowLateStep(t *testing.T) {
	const (
		savedVisit = 37
		variations = 48
		rounds     = 15
	)
	var step point.Step
	step.Nth = savedVisit
	scenario := &point.Scenario{Steps: []point.Step{step}}
	tried := map[int]bool{}
	for n := 1; n <= variations; n++ {
		_, varied := Variation(trial.Plan{}, scenario, n)
		tried[varied.Steps[0].Nth] = true
	}
	for visit := savedVisit - 1; visit <= savedVisit+rounds; visit++ {
		if !tried[visit] {
			t.Errorf("no variation moves the step to visit %d", visit)
		}
	}
}
