package shrink

import (
	"cmp"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
)

// The numbers of reruns for each phase of an inputSearch.
const (
	thriftyInputRuns = 20
	usualInputRuns   = 100
)

// mostInputs is the number of needed draws beyond which any draw may only shift the run.
const mostInputs = 12

// Inputs are the draws of the test that a failure needs.
type Inputs struct {
	Keys    []uint64
	Lowered []draw.Draw // those that also fail with a smaller value, each with the smallest
	Passing *trial.Plan // the smallest run with another value for one of them, if that passes
}

// An inputSearch looks for the draws of the smallest run that its failure needs. Such a draw avoids the
// failure at one end of its range.
type inputSearch struct {
	*Search
	run       []draw.Draw
	witnesses []trial.Plan // other timings under which the run fails
	needed    []neededDraw
	left      int // reruns in this phase
}

type neededDraw struct {
	index    int // in the run
	avoiding end
}

// FindInputs returns the test's draws that the failure needs, unless they are more than a reader can use.
// It adopts no run with other values: those may collide, so that a correct program fails too.
func (s *Search) FindInputs() (needed Inputs) {
	s.countAs("inputs", func() {
		s.removeOperations()
		x := &inputSearch{Search: s, run: s.draws()}
		if len(x.movable(firstChoice))+len(x.movable(lastChoice)) == 0 || !x.findWitnesses() {
			return
		}
		x.findNeeded()
		if len(x.needed) > mostInputs {
			return
		}
		x.beginPhase()
		var strong []neededDraw
		for _, n := range x.needed {
			d := x.run[n.index]
			d.Value = x.lowest(n.index)
			if n.isWeak(d) {
				continue
			}
			strong = append(strong, n)
			needed.Keys = append(needed.Keys, d.Key)
			if d.Value != x.run[n.index].Value {
				needed.Lowered = append(needed.Lowered, d)
			}
		}
		needed.Passing = x.passing(strong)
	})
	return needed
}

// isThrifty reports whether reruns are slow, other diagnoses need the time, or faults explain more.
func (x *inputSearch) isThrifty() bool { return x.opts.Slow || x.opts.Frugal || x.Faults() > 0 }

func (x *inputSearch) beginPhase() {
	x.left = usualInputRuns
	if x.isThrifty() {
		x.left = thriftyInputRuns
	}
}

// findWitnesses reports whether the effect of a draw can be told from luck. Any other number shifts
// the run, so a failure that needs a fault or a schedule must also recur under other timings.
func (x *inputSearch) findWitnesses() bool {
	const enough, attempts = 2, 3
	if x.Faults() == 0 && !NeedsSchedule(&x.plan) {
		return true
	}
	for n := uint64(1); n <= attempts && len(x.witnesses) < enough; n++ {
		p := retimed(x.plan, n)
		if x.Fails(x.runDealt(trial.Input{Plan: &p}, x.run, held).Summary) {
			x.witnesses = append(x.witnesses, p)
		}
	}
	return len(x.witnesses) == enough
}

// findNeeded starts with the last choices, since a first one tends to turn on an option with failures of
// its own. A thrifty search cannot afford to tell those apart.
func (x *inputSearch) findNeeded() {
	x.beginPhase()
	x.exploreSites(x.movable(lastChoice), lastChoice)

	isTooCostly := func(i int) bool { return x.isThrifty() && x.run[i].Bound >= fewChoices }
	x.beginPhase()
	x.exploreSites(slices.DeleteFunc(x.movable(firstChoice), isTooCostly), firstChoice)
}

// exploreSites is like explore. If there is time, it moves one site at a time: draws that are moved together
// may collide, and fail for that reason.
func (x *inputSearch) exploreSites(group []int, e end) {
	if x.isThrifty() {
		x.explore(group, e)
		return
	}
	start := 0
	for _, next := range append(x.siteStarts(group), len(group)) {
		x.explore(group[start:next], e)
		start = next
	}
}

// movable returns the test's own draws that are not at an end, and not known to be needed. Those of a
// site are adjacent.
func (x *inputSearch) movable(e end) []int {
	var list []int
	order := map[draw.Site]int{}
	values := valuesAt(e, x.run)
	for i, d := range x.run {
		order[d.Site] = cmp.Or(order[d.Site], len(order)+1)
		isNeeded := slices.ContainsFunc(x.needed, func(n neededDraw) bool { return n.index == i })
		if len(d.Stack) > 0 && d.Value != values[i] && !isNeeded {
			list = append(list, i)
		}
	}
	slices.SortStableFunc(list, func(i, j int) int { return cmp.Compare(order[x.run[i].Site], order[x.run[j].Site]) })
	return list
}

// lowest returns the smallest value of a draw with which the run still fails.
func (x *inputSearch) lowest(i int) uint64 {
	d := x.run[i]
	lowest := d.Value
	fails := func(value uint64, _ ...uint64) bool {
		if x.left <= 0 {
			return false
		}
		x.left--
		draws := slices.Clone(x.run)
		draws[i].Value = value
		if !x.Fails(x.runDealt(trial.Input{Plan: new(x.plan)}, draws, held).Summary) {
			return false
		}
		lowest = value
		return true
	}
	isSearchable := 0 < d.Bound && d.Bound <= math.MaxInt32
	if d.Value == 0 || fails(0) || !isSearchable || d.Value == 1 || fails(1) {
		return lowest
	}
	Boundary(int(d.Value), 1, 1, func(n int) uint64 { return uint64(n) }, fails) //nolint:gosec // they are small
	return lowest
}

// isWeak reports whether nearly all values of a draw fail, as where it only leaves an option off.
func (n neededDraw) isWeak(lowest draw.Draw) bool {
	return n.avoiding == firstChoice && lowest.Bound >= fewChoices && lowest.Value == 1
}

// explore adds the needed draws among some, by moving ever smaller groups of them to an end. It reports
// whether the whole group made a difference.
func (x *inputSearch) explore(group []int, e end) bool {
	if len(group) == 0 || x.left <= 0 || len(x.needed) > mostInputs {
		return false
	}
	r := x.move(x.plan, group, e)
	if x.Fails(r.Summary) {
		return false
	}
	if len(group) > 1 {
		x.exploreHalves(group, e)
	} else if x.avoidsAlways(r, group, e) {
		x.needed = append(x.needed, neededDraw{index: group[0], avoiding: e})
	}
	return true
}

// exploreHalves is like explore, for a group that is known to make a difference.
func (x *inputSearch) exploreHalves(group []int, e end) {
	middle := x.middle(group)
	early, late := group[:middle], group[middle:]
	if x.explore(early, e) || len(late) == 1 {
		x.explore(late, e)
	} else if x.left > 0 {
		x.exploreHalves(late, e)
	}
}

// middle returns where to split a group. It halves its sites, or else its draws.
func (x *inputSearch) middle(group []int) int {
	starts := x.siteStarts(group)
	if len(starts) == 0 {
		return len(group) / 2
	}
	return starts[len(starts)/2]
}

// siteStarts returns where the draws of each site begin in a group, apart from the first.
func (x *inputSearch) siteStarts(group []int) (starts []int) {
	for k := 1; k < len(group); k++ {
		if x.run[group[k]].Site != x.run[group[k-1]].Site {
			starts = append(starts, k)
		}
	}
	return starts
}

// avoidsAlways reports whether a run with moved draws gets past the failure despite its faults, and whether
// those under the other timings do too.
func (x *inputSearch) avoidsAlways(r dealtRun, group []int, e end) bool {
	recurs := func(p trial.Plan) bool { return x.Fails(x.move(p, group, e).Summary) }
	failsLater := r.At > x.failure().At // a program may have another bug
	avoids := (r.Passed || failsLater) && !r.lacksFault
	return avoids && !slices.ContainsFunc(x.witnesses, recurs)
}

// move runs a plan with some draws at an end. Their sites also give that to the draws beyond the
// failure, any of which could cause it again.
func (x *inputSearch) move(p trial.Plan, group []int, e end) dealtRun {
	const mostFurther = 1000 // a loop may draw until it gets another number
	x.left--
	return x.runDealt(trial.Input{Plan: &p}, x.moved(group, e), func() dealing {
		values := newEnds(e)
		further := map[draw.Site]int{}
		for _, i := range group {
			further[x.run[i].Site] = mostFurther
		}
		return func(t *draw.Table, d draw.Draw) (uint64, bool) {
			atEnd := values.next(d)
			value, ok := t.Held(d)
			if ok || further[d.Site] == 0 {
				return value, ok
			}
			further[d.Site]--
			return atEnd, true
		}
	})
}

// moved returns the run's draws with some at an end.
func (x *inputSearch) moved(group []int, e end) []draw.Draw {
	list := slices.Clone(x.run)
	values := valuesAt(e, x.run)
	for _, i := range group {
		list[i].Value = values[i]
	}
	return list
}

// passing returns a plan that passes with another value for the first needed draw, or nil. Beside faults,
// the run without one of those is the better contrast.
func (x *inputSearch) passing(needed []neededDraw) *trial.Plan {
	if len(needed) == 0 || x.Faults() > 0 {
		return nil
	}
	r := x.move(x.plan, []int{needed[0].index}, needed[0].avoiding)
	if !r.Passed {
		return nil
	}
	return new(trial.WithInputs(x.plan, draw.Changes(r.draws)))
}
