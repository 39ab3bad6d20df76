package shrink

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// Coarsen removes the faults of Chaos by whole kinds and hosts, and the operations by ranges of time.
// It is the first step for a world so slow that there is time for only a few reruns. Effects holds the
// events of the decisions.
func (s *Search) Coarsen(effects map[sched.Decision]*event.Event) {
	s.listFaults()
	if s.try(Only(s.Plan, sched.ChooseFault, nil)) {
		s.removeKinds()
		s.trimOperations()
		return
	}
	type key struct{ Key, Nth uint64 } // the time of a decision may change
	faults := map[key]*event.Event{}
	for _, d := range Of(sched.ChooseFault, s.Made) {
		faults[key{d.Key, d.Nth}] = cmp.Or(effects[d], new(event.Event))
	}
	of := func(d sched.Decision) *event.Event { return cmp.Or(faults[key{d.Key, d.Nth}], new(event.Event)) }
	s.removeGroups(func(d sched.Decision) []string { return []string{string(rune('a' + of(d).Class))} })
	s.removeGroups(func(d sched.Decision) []string { return of(d).Hosts })
	s.removeGroups(func(d sched.Decision) []string { return []string{of(d).Fault} })
}

// removeGroups tries without each group of faults, the largest first. A fault may be in several.
func (s *Search) removeGroups(groupsOf func(sched.Decision) []string) {
	sizes := map[string]int{}
	for _, d := range Of(sched.ChooseFault, s.Made) {
		for _, group := range groupsOf(d) {
			sizes[group]++
		}
	}
	groups := slices.SortedFunc(maps.Keys(sizes), func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) })
	for i := range groups {
		all := Of(sched.ChooseFault, s.Made)
		var plans []sched.Plan
		for _, group := range groups[i:] {
			rest := slices.DeleteFunc(slices.Clone(all), func(d sched.Decision) bool { return slices.Contains(groupsOf(d), group) })
			if len(rest) > 0 && len(rest) < len(all) {
				plans = append(plans, Only(s.Plan, sched.ChooseFault, rest))
			} else if group == groups[i] {
				break
			}
		}
		if len(plans) > 0 && len(all) > 2 {
			s.try(plans[0], plans[1:]...)
		}
	}
}

// trimOperations keeps halving the operations from either end.
func (s *Search) trimOperations() {
	for {
		ops := Of(sched.ChooseOperation, s.Made)
		early, late := Only(s.Plan, sched.ChooseOperation, ops[:len(ops)/2]), Only(s.Plan, sched.ChooseOperation, ops[len(ops)/2:])
		if len(ops) <= Few || !s.try(late, early) && !s.try(early) {
			return
		}
	}
}
