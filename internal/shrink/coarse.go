package shrink

import (
	"cmp"
	"maps"
	"slices"

	"github.com/dstkit/dst/sched"
)

// Coarsen is the first step for a world so slow that there is time for few reruns. It reduces the
// faults of Chaos, and removes other decisions only in large groups.
func (s *Search) Coarsen() {
	s.coarsened = true
	s.listFaults()
	s.removeQuirks()
	if s.tryScenario(Only(s.Plan, sched.ChooseFault, nil), nil) {
		s.removeKinds()
		s.removeOperationNames()
		s.trimOperations()
		return
	}
	s.refocus(briefly)
	if s.isScripted() {
		s.ownWriter().weakenSteps()
	}
}

// Tidy follows Coarsen with the cheap steps that help a reader most.
func (s *Search) Tidy() {
	if !s.isScripted() {
		s.reduce(sched.ChooseFault)
	}
	s.removeKinds()
	s.removeOperationNames()
	s.script()
	s.trimOperations()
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
