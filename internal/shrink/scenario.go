package shrink

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// maxSteps is the length of the longest scenario that is worth a try.
const maxSteps = 24

// A draft is a step with the simpler ones that may replace it, best first.
type draft struct {
	point.Step
	simpler []point.Step
}

// drawnFaults counts the faults of Chaos among some decisions, apart from the steps of a scenario.
func drawnFaults(list []sched.Decision) int {
	return len(slices.DeleteFunc(Of(sched.ChooseFault, list), point.IsStepDecision))
}

// script replaces the faults of Chaos by the steps of a scenario, if the run then still fails. Faults
// without an equivalent step stay in the plan. If time has run out, it makes two runs at most.
func (s *Search) script() {
	faults := s.ChaosFaults()
	worthOvertime := faults <= Few && !s.isScripted()
	if faults == 0 || s.expired && !worthOvertime {
		return
	}
	acts, visits := s.history()
	if len(acts) == 0 || len(acts) > maxSteps { // a long chain of needless steps would not outlast an edit either
		return
	}
	if s.settled && s.opts.Frugal && len(acts) >= Few { // there is no time to drop most kills of a restart storm
		return
	}
	var drafts []draft
	from := acts[0].From
	for _, a := range acts {
		if steps, exact := (anchoring{a, visits, from}).steps(); len(steps) > 0 {
			drafts, from = append(drafts, draft{steps[exact], steps[:exact+1]}), max(a.Visits, from)
		}
	}
	w := &writer{Search: s, chaos: acts[0].Chaos}
	req := w.request(drafts, withoutActs(s.plan, acts))
	req.Extent = s.opts.Extent
	exact := len(drafts) > 0 && w.adopt(drafts, req, s.RunHere(trial.Request{Input: req}).Summary())
	if !exact {
		if !s.isScripted() {
			return
		}
		w = s.ownWriter()
	}
	w.weakenSteps()
	w.dropSteps()
	w.simplifySteps()
	w.roundDurations()
	if s.plan.KeepsAll(sched.ChoosePower) && !s.expired {
		s.reduce(sched.ChoosePower)
	}
}

// weakenScenario tries a crash in place of each power loss of the search's scenario.
func (s *Search) weakenScenario() { s.ownWriter().weakenSteps() }

// isScripted reports whether all faults of Chaos are steps of the scenario.
func (s *Search) isScripted() bool { return s.scenario != nil && drawnFaults(s.made) == 0 }

// ownWriter returns a writer that starts from the search's scenario.
func (s *Search) ownWriter() *writer {
	w := &writer{Search: s, chaos: s.scenario.Chaos}
	for _, step := range s.scenario.Steps {
		w.drafts = append(w.drafts, draft{step, []point.Step{step}})
	}
	return w
}

// history returns the acts of Chaos before the failure, and the visits of the run. There are no acts
// if they come from several calls of Chaos.
func (s *Search) history() ([]*track.Act, []track.Visit) {
	in := trial.Input{Plan: &s.plan, Scenario: s.scenario, Extent: s.opts.Extent}
	o := s.RunHere(trial.Request{Input: in, Record: trial.Record{History: true}})
	if !s.Fails(o.Summary()) {
		return nil, nil
	}
	acts := slices.DeleteFunc(o.History.Acts, func(a *track.Act) bool {
		return a.Decision.Choice != sched.ChooseFault || a.At > o.Failures[0].At
	})
	if len(acts) == 0 || acts[0].Chaos != acts[len(acts)-1].Chaos {
		return nil, nil
	}
	return acts, o.History.Visits
}

// withoutActs returns a plan without the steps of a scenario, and without the faults of some acts.
func withoutActs(p trial.Plan, acts []*track.Act) trial.Plan {
	p.Keep = slices.DeleteFunc(slices.Clone(p.Keep), func(d sched.Decision) bool {
		return point.IsStepDecision(d) || slices.ContainsFunc(acts, func(a *track.Act) bool {
			return d.Choice == sched.ChooseFault && a.Decision.Key == d.Key && a.Decision.Nth == d.Nth ||
				d.Choice == sched.ChooseIO && a.Kind == point.Fail
		})
	})
	return p
}

// A writer looks for the simplest scenario that fails.
type writer struct {
	*Search
	chaos  int // see [point.Scenario]
	drafts []draft
}

func (w *writer) request(drafts []draft, rest trial.Plan) trial.Input {
	s := &point.Scenario{Chaos: w.chaos}
	for _, d := range drafts {
		s.Steps = append(s.Steps, d.Step)
	}
	return trial.Input{Plan: rest.Taking(s), Scenario: s}
}

// adopt makes a request the search's smallest run if it has failed, after taking all of its steps.
func (w *writer) adopt(drafts []draft, req trial.Input, r trial.Summary) bool {
	taken := slices.DeleteFunc(slices.Clone(r.Decisions), func(d sched.Decision) bool { return !point.IsStepDecision(d) })
	complete := len(taken) >= len(drafts) && !slices.ContainsFunc(req.Scenario.Steps, isUnreadable)
	if !complete || !w.Search.adopt(*req.Plan, req.Scenario, r) {
		return false
	}
	w.drafts = drafts
	return true
}

// try adopts some drafts if their run fails. What a power loss destroys depends on all that preceded
// it, so other outcomes get a try too.
func (w *writer) try(drafts []draft) bool {
	const redraws = 3
	list := []trial.Input{w.request(drafts, w.plan)}
	losesPower := func(d draft) bool { return d.Kind == point.PowerLoss }
	weakened := slices.ContainsFunc(w.drafts, losesPower) && !slices.ContainsFunc(drafts, losesPower)
	losesData := len(Of(sched.ChoosePower, w.made)) > 0 && !weakened
	for n := uint64(1); n <= redraws && losesData; n++ {
		list = append(list, w.request(drafts, redrawPower(w.plan, n)))
	}
	for i, req := range list {
		if w.adopt(drafts, req, w.Run(req, list[i+1:]...)) {
			return true
		}
	}
	return false
}

// redrawPower returns a plan under which power losses have their nth other outcome.
func redrawPower(p trial.Plan, n uint64) trial.Plan {
	p = withAll(p, sched.ChoosePower)
	p.Salt += n
	return p
}

// with returns the drafts with another step at position i.
func (w *writer) with(i int, s point.Step) []draft {
	list := slices.Clone(w.drafts)
	list[i].Step = s
	return list
}

// weakenSteps tries a crash in place of each power loss or lost disk.
func (w *writer) weakenSteps() {
	for i := range w.drafts {
		if kind := w.drafts[i].Kind; kind != point.PowerLoss && kind != point.LoseDisk {
			continue
		}
		list := slices.Clone(w.drafts)
		d := &list[i]
		d.Kind = point.Crash
		d.simpler = slices.Clone(d.simpler)
		for j := range d.simpler {
			d.simpler[j].Kind = point.Crash
		}
		w.try(list)
	}
}

// dropSteps removes the steps that the failure does not need, such as most kills of a restart storm.
func (w *writer) dropSteps() {
	for i := len(w.drafts) - 1; i >= 0 && len(w.drafts) > 1; i-- {
		without := slices.Delete(slices.Clone(w.drafts), i, i+1)
		if !w.try(without) && i < len(without) { // the next step now counts from an earlier moment
			without = slices.Clone(without)
			without[i].Nth += w.drafts[i].Nth
			w.try(without)
		}
	}
}

// simplifySteps prefers the first visit of a point, and a fault or a copy that needs no delay.
func (w *writer) simplifySteps() {
	for i, d := range w.drafts {
		for _, s := range d.simpler {
			first := s
			if first.Nth = 1; w.try(w.with(i, first)) || w.try(w.with(i, s)) {
				break
			}
		}
		w.advance(i)
		if s := w.drafts[i].Step; s.Kind == point.Duplicate && s.For > 0 {
			s.For = 0
			w.try(w.with(i, s))
		}
	}
}

// advance tries an early visit for a lost disk, which has nothing to lose at the first. After an
// edit, the run may end before a late one.
func (w *writer) advance(i int) {
	const early = 4
	if s := w.drafts[i].Step; s.Kind == point.LoseDisk && s.Nth > 2*early {
		s.Nth = early
		w.try(w.with(i, s))
	}
}

func (w *writer) roundDurations() {
	for i, d := range w.drafts {
		s := d.Step
		s.Later, s.For, s.By = round(s.Later), round(s.For), round(s.By)
		s.Stall = round(s.Stall)
		w.try(w.with(i, s))
	}
}

// round rounds d away from zero, to two digits.
func round(d time.Duration) time.Duration {
	if d < 0 {
		return -round(-d)
	}
	unit := time.Duration(1)
	for d/unit >= 100 {
		unit *= 10
	}
	return (d + unit - 1).Truncate(unit)
}

// Variation returns the nth variation, from 1, of the run that a scenario makes under a plan. The
// faults stay, but what an edit to the program tends to change is random: timing, the outcome of
// a power loss, the operations of the workload, and the visit at which a step happens.
//
// A fix often changes a file by other calls, such as a rename instead of a truncation. So half of
// the variations move the steps at a change of a file to any change of that file.
func Variation(p trial.Plan, s *point.Scenario, n int) (*trial.Plan, *point.Scenario) {
	p = trial.WithLoadEnd(p, 0) // a step may come later
	p.Salt += uint64(n)         //nolint:gosec // n is positive
	kinds := []sched.Choice{sched.ChoosePower, sched.ChooseLatency, sched.ChooseTime, sched.ChooseRule}
	if n%2 == 1 {
		kinds = append(kinds, sched.ChooseOperation)
	}
	if NeedsSchedule(&p) {
		p.Calm, p.Deviations, kinds = nil, nil, append(kinds, sched.ChooseStall)
	}
	for _, c := range kinds {
		p = withAll(p, c)
	}
	varied := &point.Scenario{Steps: slices.Clone(s.Steps), Chaos: s.Chaos}
	for i := range varied.Steps {
		switch step := &varied.Steps[i]; {
		case n/2%2 == 0 || step.Op&point.Changes == 0:
		case step.Kind != point.Fail:
			step.Op = point.Changes
		case step.Err == syscall.ENOSPC:
			step.Op |= point.Create | point.Write | point.Rename
		}
	}
	step := &varied.Steps[n%len(s.Steps)]
	step.Nth = max(1, max(1, step.Nth)+visitShift(n))
	return &p, varied
}

// visitShift returns by how many visits the nth variation moves a step. Each small shift gets several
// variations. The larger ones follow, since an edit that adds a visit to each round of a workload moves
// a late step by as many rounds.
func visitShift(n int) int {
	const repeats = 4
	small := [...]int{0, 1, 0, 2, -1, 3, 0, 5, 4}
	if n < repeats*len(small) {
		return small[n/repeats]
	}
	return slices.Max(small[:]) + 1 + n - repeats*len(small)
}

// NeedsSchedule reports whether a minimized plan depends on the order or the stalls of goroutines.
func NeedsSchedule(p *trial.Plan) bool {
	return !slices.Equal(p.Calm, DefaultSchedule()) || len(p.Deviations) > 0 || p.KeepsAll(sched.ChooseStall) || len(Of(sched.ChooseStall, p.Keep)) > 0
}
