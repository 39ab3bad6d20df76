package shrink

import (
	"math"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
)

// A simplifier lowers the values of a run's draws.
type simplifier struct {
	*inputSearch
	dealt  []draw.Draw // like the run's draws, with the values that have failed
	result []draw.Draw // of that rerun, or nil
}

// simplify adopts a run in which the needed draws are as small as they can be. Without faults, the others
// get their first choices where that is safe. It reports whether the run has changed.
func (x *inputSearch) simplify() bool {
	const mostMoved = 64 // each is a line of a saved failure
	x.beginPhase()
	s := &simplifier{inputSearch: x, dealt: x.run}
	if x.Faults() == 0 {
		others := slices.DeleteFunc(x.movable(firstChoice), x.mayBePartOfName)
		if 0 < len(others) && len(others) <= mostMoved {
			s.fails(x.moved(others, firstChoice))
		}
	}
	firsts := valuesAt(firstChoice, x.run)
	for _, n := range x.needed {
		s.lower(n.index, firsts[n.index])
	}
	if s.result == nil || !x.try(trial.WithInputs(x.plan, draw.Changes(s.result))) {
		return false
	}
	x.run = s.result
	return true
}

// mayBePartOfName reports whether a draw has few choices, and its line makes others. Together, such draws
// may form names that the test relies on being unique.
func (x *inputSearch) mayBePartOfName(i int) bool {
	d := x.run[i]
	sameLine := func(other draw.Draw) bool {
		return other.Key != d.Key && event.Innermost(other.Stack) == event.Innermost(d.Stack)
	}
	return !isWide(d) && slices.ContainsFunc(x.run, sameLine)
}

// lower tries smaller values for a draw, down to its first choice.
func (s *simplifier) lower(i int, first uint64) {
	d := s.dealt[i]
	fails := func(value uint64, _ ...uint64) bool {
		draws := slices.Clone(s.dealt)
		draws[i].Value = value
		return s.fails(draws)
	}
	isSearchable := 0 < d.Bound && d.Bound <= math.MaxInt32
	if d.Value <= first || fails(first) || !isSearchable {
		return
	}
	if d.Value == first+1 || fails(first+1) {
		return
	}
	Boundary(int(d.Value), int(first+1), 1, func(n int) uint64 { return uint64(n) }, fails) //nolint:gosec // they are small
}

// fails reports whether a run with other values is simpler and has the failure, and then keeps those.
func (s *simplifier) fails(draws []draw.Draw) bool {
	if s.left <= 0 || countUnique(draws) < countUnique(s.dealt) {
		return false
	}
	s.left--
	r := s.runDealt(trial.Input{Plan: new(s.plan)}, draws, held)
	steps := s.failure().Steps
	isLonger := r.Steps > steps+steps/10 // the first choice may turn on a feature
	if !s.Fails(r.Summary) || isLonger {
		return false
	}
	// A thrifty search has no time to find its needed draws again, so they must keep their places.
	sameSite := func(a, b draw.Draw) bool { return a.Site == b.Site && a.Value == b.Value }
	if s.isThrifty() && !slices.EqualFunc(r.draws, draws, sameSite) {
		return false
	}
	s.dealt = draws
	s.result = r.draws
	return true
}

// countUnique counts the different values of the wide draws. With fewer, a correct program may fail.
func countUnique(draws []draw.Draw) int {
	values := map[[2]uint64]bool{}
	for _, d := range draws {
		if isWide(d) {
			values[[2]uint64{d.Bound, d.Value}] = true
		}
	}
	return len(values)
}
