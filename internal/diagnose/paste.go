package diagnose

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// pasteSeeds is how many of the first seeds get a try after the one that failed. Without Chaos, that
// one has other timing, and its power losses have other outcomes.
const pasteSeeds = 3

// offerScenario adds the Go lines of the minimized run's scenario to d. Pasted lines meet the whole
// workload and none of the other decisions of Chaos, so it runs them that way. If they pass, it
// tries other visits of their points, links with latency, and other seeds.
func (q *inquiry) offerScenario(d *report.Diagnosis) {
	s := q.search.Steps()
	if s == nil {
		return
	}
	d.Scenario = s.Source()
	if q.Failed.Cluster { // the test has no call of Chaos to replace
		return
	}
	reproduces := func(script point.Script, seed uint64) bool {
		// The message may differ, as by "after the faults".
		r := q.paste(script, seed).Summary()
		// Without Chaos, an exit may only be noticed. The failure that it has displaced then shows it.
		displaced := q.failure.Kind == event.EarlyExit && q.failure.Displaced != nil && r.Symptom.Check() == cause.Of(q.failure.Displaced).Check()
		target := q.search.Options().Target
		atSameCheck := r.Symptom.Check() == target.Symptom.Check() || displaced
		if !atSameCheck || r.Hindered || r.Expected != target.Expected {
			return false
		}
		d.Scenario, d.ScenarioSeed = script.Source(), &seed
		return true
	}
	own, scripts := q.Failed.Seed(), []point.Script{{Scenario: *s}}
	if reproduces(scripts[0], own) {
		return
	}
	scripts = append(scripts, q.recount(s)...)
	for _, script := range scripts {
		script.Latency = true
		scripts = append(scripts, script)
	}
	for _, script := range scripts[1:] {
		if !q.search.HasTime() || reproduces(script, own) {
			return
		}
	}
	for seed := uint64(1); seed <= pasteSeeds; seed++ {
		for _, script := range scripts {
			if seed != own && (!q.search.HasTime() || reproduces(script, seed)) {
				return
			}
		}
	}
}

// paste runs a seed with a script in place of Chaos.
func (q *inquiry) paste(script point.Script, seed uint64) *trial.Outcome {
	return q.search.RunApart(trial.Request{
		Input: trial.Input{Paste: &script},
		Hooks: trial.Hooks{Reseed: func(uint64) uint64 { return seed }},
	})
}

// recount returns variants of s that count the visits of the whole workload. In the first, each fault
// keeps its time. In the second, the last fault has the last visit, where no operation repairs it.
func (q *inquiry) recount(s *point.Scenario) (variants []point.Script) {
	taken := slices.DeleteFunc(slices.Clone(q.search.Made()), func(d sched.Decision) bool { return !point.IsStepDecision(d) })
	var (
		steps  []point.Step
		visits []time.Duration
	)
	for i, step := range s.Steps {
		if i >= len(taken) || !q.search.HasTime() {
			return nil
		}
		counter := point.Scenario{Steps: append(slices.Clone(steps), point.Step{Place: step.Place}), Chaos: s.Chaos}
		if visits = q.paste(point.Script{Scenario: counter}, q.Failed.Seed()).Visits; len(visits) == 0 {
			return nil
		}
		at := time.Duration(taken[i].At-sched.Epoch) - step.Later
		nearest := slices.MinFunc(visits, func(a, b time.Duration) int { return cmp.Compare((a - at).Abs(), (b - at).Abs()) })
		step.Nth = slices.Index(visits, nearest) + 1
		steps = append(steps, step)
	}
	final := &steps[len(steps)-1]
	for _, final.Nth = range slices.Compact([]int{final.Nth, len(visits)}) {
		if v := (point.Scenario{Steps: slices.Clone(steps), Chaos: s.Chaos}); !slices.Equal(v.Source(), s.Source()) {
			variants = append(variants, point.Script{Scenario: v})
		}
	}
	return variants
}
