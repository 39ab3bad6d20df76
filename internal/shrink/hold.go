package shrink

import (
	"slices"

	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// A run may pass without a fault only because the test then draws other numbers. A rerun that holds those
// fixed tells such a fault from a cause.

// A dealing returns the value that a table has for a draw, if any.
type dealing func(*draw.Table, draw.Draw) (value uint64, ok bool)

// A dealtRun is a rerun whose draws have been recorded.
type dealtRun struct {
	trial.Summary
	draws      []draw.Draw // up to its failure
	lacksFault bool        // that its plan keeps, as when the point of a step has a name that the test has drawn
}

// runDealt runs an input whose draws come from those of an earlier run. The result is zero if time has
// run out.
func (s *Search) runDealt(in trial.Input, earlier []draw.Draw, deal func() dealing) dealtRun {
	if !s.HasTime() {
		return dealtRun{}
	}
	in.Extent = s.opts.Extent
	req := trial.Request{Input: in, Record: trial.Record{Inputs: true}}
	req.Deal = func() draw.Dealer {
		table := draw.NewTable(earlier)
		next := deal()
		return func(d draw.Draw) uint64 {
			if value, ok := next(table, d); ok {
				return value
			}
			return table.Fresh(d)
		}
	}
	o := s.Observe(req)
	r := dealtRun{Summary: o.Summary(), draws: o.InputsToFailure()}
	r.lacksFault = slices.ContainsFunc(o.Missing(), func(d sched.Decision) bool { return d.Choice == sched.ChooseFault })
	if r.Hurried && !s.Fails(r.Summary) { // with more time, it may pass
		r.Summary = trial.Summary{}
	}
	return r
}

func held() dealing { return (*draw.Table).Held }

func latestFirst() dealing { return (*draw.Table).Latest }

// draws returns the test's draws in the smallest run, or nil if there is no time to find them.
func (s *Search) draws() []draw.Draw {
	if len(s.opts.Draws) == 0 {
		return nil
	}
	if len(s.adopted) == 0 {
		return s.opts.Draws
	}
	in := trial.Input{Plan: &s.plan, Scenario: s.scenario}
	if s.drawsKey != in.Key() {
		s.drawsKey = in.Key()
		s.knownDraws = s.runDealt(in, nil, held).draws
	}
	return s.knownDraws
}

// hold runs a variant of the smallest run with the numbers that the test has drawn there, dealt in the
// first way. The other ways get a try if the variant leaves some numbers out. It returns the inputs that
// repeat the run, and whether that has failed like the target.
func (s *Search) hold(in trial.Input, draws []draw.Draw, ways ...func() dealing) (inputs []draw.Input, fails bool) {
	first := s.runDealt(in, draws, ways[0])
	if s.Fails(first.Summary) || !draw.Lacks(first.draws, draws) {
		return draw.Changes(first.draws), s.Fails(first.Summary)
	}
	for _, way := range ways[1:] {
		if r := s.runDealt(in, draws, way); s.Fails(r.Summary) {
			return draw.Changes(r.draws), true
		}
	}
	return draw.Changes(first.draws), false
}

// removeFaults tries the run with only some of the faults of Chaos, but with the same draws and calls.
// It returns the plan of that run, and whether it has adopted it.
func (s *Search) removeFaults(kept []sched.Decision, ways ...func() dealing) (p trial.Plan, adopted bool) {
	p = Only(s.plan, sched.ChooseFault, kept)
	scenario := s.scenario.Taken(p.Keep)
	loads := slices.DeleteFunc(slices.Clone(s.made), func(d sched.Decision) bool { return !trial.IsLoadAfterFaults(d) })
	if p.KeepsAll(sched.ChooseOperation) {
		p.Keep = append(slices.DeleteFunc(p.Keep, trial.IsLoadAfterFaults), loads...)
	}
	mayFail := len(loads) > 0 || p.Script != nil
	if draws := s.draws(); len(draws) > 0 {
		var inputs []draw.Input
		inputs, mayFail = s.hold(Variant{Plan: p, Scenario: scenario}.Input(), draws, ways...)
		p = trial.WithInputs(p, inputs)
	}
	if !mayFail || !s.tryScenario(p, scenario) {
		return p, false
	}
	s.releaseInputs()
	return s.plan, true
}

// removeOperations tries the run with the same draws, but without its operations, or else without the load
// after the faults. Like a fault, those can change which numbers the test draws afterwards.
func (s *Search) removeOperations() {
	all := Of(sched.ChooseOperation, s.made)
	attempts := [][]sched.Decision{nil}
	if others := slices.DeleteFunc(slices.Clone(all), trial.IsLoadAfterFaults); 0 < len(others) && len(others) < len(all) {
		attempts = append(attempts, others)
	}
	for _, kept := range attempts {
		if len(all) == 0 || len(s.draws()) == 0 {
			return
		}
		p := Only(s.plan, sched.ChooseOperation, kept)
		inputs, fails := s.hold(trial.Input{Plan: &p}, s.draws(), held)
		if fails && s.try(trial.WithInputs(p, inputs)) {
			s.releaseInputs()
			return
		}
	}
}

// releaseInputs gives back the seed's values to the draws that need not be held.
func (s *Search) releaseInputs() {
	most := Few
	if s.opts.Slow {
		most = 0
	}
	only := func(inputs []draw.Input) trial.Plan { return trial.WithInputs(s.plan, slices.Clone(inputs)) }
	bisect(s.plan.Inputs, most, s.opts.Rerunner.Width(), only, s.try)
}

// FailsWithoutFaults reports whether the run fails with the same draws and no fault of Chaos.
func (s *Search) FailsWithoutFaults() bool {
	_, fails := s.removeFaults(nil, held)
	return fails
}

// NeedsNoInjection reports whether the run passes without the faults that the test injects itself only
// because it then draws other numbers.
func (s *Search) NeedsNoInjection() bool {
	if len(s.opts.Draws) == 0 || s.ChaosFaults() > 0 {
		return false
	}
	without := trial.Input{Plan: new(s.plan), Change: trial.Change{OmitFrom: 1}}
	if !s.Run(without).Passed {
		return false
	}
	_, fails := s.hold(without, s.draws(), held, latestFirst)
	return fails
}
