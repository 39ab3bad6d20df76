package shrink

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// PatienceFactor is how many times as long a rerun waits as the runs that pass have needed.
const PatienceFactor = 3

// Retreat is called if the smallest run has failed only for lack of patience. It goes back to the last
// run that fails with the new patience, or else to the original one.
func (s *Search) Retreat(original Variant, patience time.Duration) {
	s.patience = patience
	s.settled = false
	s.lasts = false
	s.results = nil
	s.effort.fruitless = 0
	list := slices.Concat([]Variant{original}, s.adopted)
	s.adopted = nil
	s.plan = original.Plan
	s.scenario = original.Scenario
	s.made = s.opts.Target.Decisions
	s.smallest = nil
	s.countAs("retreat", func() {
		variant := func(i int) Variant { return list[i] }
		fails := func(v Variant, _ ...Variant) bool { return s.tryScenario(v.Plan, v.Scenario.Taken(v.Plan.Keep)) }
		Boundary(0, len(list)-1, 1, variant, fails)
	})
}

// isolated reports whether a few faults of Chaos are left, after the search has removed others or has
// long tried to. Even if it has then run out of time, reruns can test each of them.
func (s *Search) isolated() bool {
	const long = 50 // reruns
	n := s.ChaosFaults()
	searched := n < len(Of(sched.ChooseFault, s.opts.Target.Decisions)) || s.runs >= long
	return searched && 0 < n && n < Few
}

// Brief returns the last of the smaller runs whose plan lists few decisions, if it has no more faults
// than the smallest one. It has more operations or timing, which cost no lines.
func (s *Search) Brief() (v Variant, ok bool) {
	const mostLines = 8
	for _, v := range slices.Backward(s.adopted) {
		if len(Of(sched.ChooseFault, v.Plan.Keep)) > s.ChaosFaults() || v.Plan.KeepsAll(sched.ChooseFault) {
			break
		}
		if len(v.Plan.Keep)+len(v.Plan.Deviations) <= mostLines {
			return v, true
		}
	}
	return Variant{}, false
}

// Input returns the request for the variant, without the steps that its plan leaves out.
func (v Variant) Input() trial.Input {
	taken := v.Scenario.Taken(v.Plan.Keep)
	return trial.Input{Plan: v.Plan.Taking(taken), Scenario: taken}
}
