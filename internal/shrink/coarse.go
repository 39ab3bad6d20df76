package shrink

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// listFaults limits the plan to the faults up to the failure. A smaller run may last longer, and must
// not fail by a later one.
func (s *Search) listFaults() {
	s.plan = Only(s.plan, sched.ChooseFault, Of(sched.ChooseFault, s.made))
	for c := range sched.ChooseStall {
		s.plan.Kinds[c] = s.plan.Kinds[c] && len(Of(c, s.made)) > 0
	}
}

// removeQuirks tries without quirks. Late timers shift the whole run, so they may have to stay for
// now. The plan then lists the remaining quirks, so that a smaller run gets no others.
func (s *Search) removeQuirks() {
	quirks := Of(sched.ChooseQuirk, s.made)
	s.plan = Only(s.plan, sched.ChooseQuirk, quirks)
	if len(quirks) == 0 || s.try(Only(s.plan, sched.ChooseQuirk, nil)) {
		return
	}
	if i := slices.IndexFunc(quirks, IsLateTimers); i >= 0 && len(quirks) > 1 {
		s.try(Only(s.plan, sched.ChooseQuirk, quirks[i:i+1]))
	}
}

// removeStalls tries without stalls, and else with a list of them. Drawn stalls depend on each other
// through their budget, and listed ones do not.
func (s *Search) removeStalls() {
	stalls := Of(sched.ChooseStall, s.made)
	none := Only(s.plan, sched.ChooseStall, nil)
	listed := Only(s.plan, sched.ChooseStall, stalls)
	if len(stalls) == 0 {
		s.plan = none
	} else if !s.try(none, listed) {
		s.try(listed)
	}
}

// settle lowers the limit of a slow run with few faults, since the rest only shortens that run.
func (s *Search) settle() {
	const (
		runsInAll   = 50
		runsFromNow = 15
	)
	s.settled = true
	s.expired = false
	s.limit.Runs = max(runsInAll, s.runs+runsFromNow)
	if s.opts.Frugal {
		s.limit.Runs = s.runs + runsFromNow
	}
	s.limit.Allowance = min(s.limit.Allowance, s.Allowance()*2/3)
}

// secure is the last step toward a saved failure that outlasts edits: those change any random schedule.
func (s *Search) secure() {
	s.removeNoise()
	s.lasts = true
}

// MaxAllowance is the result of [Search.Allowance] until a run has settled.
const MaxAllowance = time.Minute

// Allowance bounds the CPU time that the whole diagnosis is worth, apart from a number of reruns. A slow
// run with at most one fault can only lose operations, which are expensive to remove.
func (s *Search) Allowance() time.Duration {
	switch {
	case s.settled && s.opts.Frugal:
		return 6 * time.Second
	case s.settled && s.ChaosFaults() <= 1:
		return 20 * time.Second
	}
	return MaxAllowance
}

// shortenLoad ends Chaos and the clients soon after the last fault, or else halfway to their last
// operation. That makes all further reruns cheaper.
func (s *Search) shortenLoad() {
	const margin = time.Second
	operations := Of(sched.ChooseOperation, s.made)
	isPresumed := s.opts.Target.Kind == event.Leak && s.opts.Target.Hurried // a short load would take far more repetitions
	if len(operations) == 0 || isPresumed {
		return
	}
	first := operations[0].At
	for _, d := range Of(sched.ChooseFault, s.made) {
		first = max(first, d.At)
	}
	soon := time.Duration(first-sched.Epoch) + margin
	last := lastOperation(s.made)
	for _, end := range []time.Duration{soon, (soon + last) / 2} {
		if end+margin > last || s.try(trial.WithLoadEnd(s.plan, end)) {
			return
		}
	}
}

// removeOperationNames tries without all operations of each name, the most frequent first.
func (s *Search) removeOperationNames() {
	const mostNames = 12
	sizes := map[uint64]int{}
	for _, d := range Of(sched.ChooseOperation, s.made) {
		sizes[d.Key]++
	}
	names := slices.SortedFunc(maps.Keys(sizes), func(a, b uint64) int {
		return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b))
	})
	for _, name := range names[:min(len(names), mostNames)] {
		rest := slices.DeleteFunc(Of(sched.ChooseOperation, s.made), func(d sched.Decision) bool { return d.Key == name })
		s.try(Only(s.plan, sched.ChooseOperation, rest))
	}
}

// halveOperations keeps halving the operations from either end.
func (s *Search) halveOperations() {
	for {
		ops := Of(sched.ChooseOperation, s.made)
		early, late := Only(s.plan, sched.ChooseOperation, ops[:len(ops)/2]), Only(s.plan, sched.ChooseOperation, ops[len(ops)/2:])
		if len(ops) <= Few || !s.try(late, early) && !s.try(early) {
			return
		}
	}
}
