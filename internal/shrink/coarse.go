package shrink

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// listFaults limits the plan to the faults up to the failure. A smaller run may last longer, and must
// not fail by a later one.
func (s *Search) listFaults() {
	s.Plan = Only(s.Plan, sched.ChooseFault, Of(sched.ChooseFault, s.Made))
	for c := range s.Plan.Kinds {
		s.Plan.Kinds[c] = s.Plan.Kinds[c] && len(Of(sched.Choice(c), s.Made)) > 0
	}
}

// removeQuirks tries without quirks. Late timers shift the whole run, so they may have to stay for
// now. The plan then lists the remaining quirks, so that a smaller run gets no others.
func (s *Search) removeQuirks() {
	quirks := Of(sched.ChooseQuirk, s.Made)
	s.Plan = Only(s.Plan, sched.ChooseQuirk, quirks)
	if len(quirks) == 0 || s.try(Only(s.Plan, sched.ChooseQuirk, nil)) {
		return
	}
	if i := slices.IndexFunc(quirks, IsLateTimers); i >= 0 && len(quirks) > 1 {
		s.try(Only(s.Plan, sched.ChooseQuirk, quirks[i:i+1]))
	}
}

// removeStalls tries without stalls, and else with a list of them. Drawn stalls depend on each other
// through their budget, and listed ones do not.
func (s *Search) removeStalls() {
	stalls := Of(sched.ChooseStall, s.Made)
	none := Only(s.Plan, sched.ChooseStall, nil)
	listed := Only(s.Plan, sched.ChooseStall, stalls)
	if len(stalls) == 0 {
		s.Plan = none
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
	s.Settled = true
	s.Expired = false
	s.Limit.Runs = max(runsInAll, s.Runs+runsFromNow)
	if s.Frugal {
		s.Limit.Runs = s.Runs + runsFromNow
	}
	s.Limit.Allowance = min(s.Limit.Allowance, s.Allowance()*2/3)
}

// Allowance bounds the CPU time that the whole diagnosis is worth, apart from a number of reruns. A slow
// run with at most one fault can only lose operations, which are expensive to remove.
func (s *Search) Allowance() time.Duration {
	switch {
	case s.Settled && s.Frugal:
		return 6 * time.Second
	case s.Settled && s.ChaosFaults() <= 1:
		return 20 * time.Second
	}
	return time.Minute
}

// shortenLoad ends Chaos and the clients soon after the last fault, or else halfway to their last
// operation. That makes all further reruns cheaper.
func (s *Search) shortenLoad() {
	const margin = time.Second
	operations := Of(sched.ChooseOperation, s.Made)
	if len(operations) == 0 {
		return
	}
	first := operations[0].At
	for _, d := range Of(sched.ChooseFault, s.Made) {
		first = max(first, d.At)
	}
	soon := time.Duration(first-sched.Epoch) + margin
	last := lastOperation(s.Made)
	for _, end := range []time.Duration{soon, (soon + last) / 2} {
		if end+margin > last || s.try(trial.WithLoadEnd(s.Plan, end)) {
			return
		}
	}
}

// removeOperationNames tries without all operations of each name, the most frequent first.
func (s *Search) removeOperationNames() {
	const mostNames = 12
	sizes := map[uint64]int{}
	for _, d := range Of(sched.ChooseOperation, s.Made) {
		sizes[d.Key]++
	}
	names := slices.SortedFunc(maps.Keys(sizes), func(a, b uint64) int {
		return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b))
	})
	for _, name := range names[:min(len(names), mostNames)] {
		rest := slices.DeleteFunc(Of(sched.ChooseOperation, s.Made), func(d sched.Decision) bool { return d.Key == name })
		s.try(Only(s.Plan, sched.ChooseOperation, rest))
	}
}

// halveOperations keeps halving the operations from either end.
func (s *Search) halveOperations() {
	for {
		ops := Of(sched.ChooseOperation, s.Made)
		early, late := Only(s.Plan, sched.ChooseOperation, ops[:len(ops)/2]), Only(s.Plan, sched.ChooseOperation, ops[len(ops)/2:])
		if len(ops) <= Few || !s.try(late, early) && !s.try(early) {
			return
		}
	}
}
