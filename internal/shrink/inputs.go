package shrink

import (
	"cmp"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// The numbers of reruns that look for the inputs at each end of their ranges.
const (
	slowInputRuns  = 20
	cheapInputRuns = 75
)

// mostInputs is the number of needed draws beyond which any draw may only shift the run.
const mostInputs = 8

// Draws with fewer than fewChoices select a case. Those with up to manyChoices also turn on an option with
// some probability.
const fewChoices, manyChoices = 5, 256

// An end is a side of the range of a draw. A failure that needs a draw passes at one of them.
type end uint8

const (
	firstChoice end = iota
	lastChoice
)

// value returns the choice at this end for the nth draw of a site. Draws with many choices get
// different ones, since a test may rely on them being unique.
func (e end) value(bound, nth uint64) uint64 {
	switch {
	case bound == 0:
		nth |= nth << 32 // some methods use only one half
	case bound >= manyChoices:
		nth %= bound
	default:
		nth = 0
	}
	if e == lastChoice {
		return bound - 1 - nth
	}
	return nth
}

// An inputSearch looks for the draws of the smallest run that its failure needs.
type inputSearch struct {
	*Search
	run       []draw.Draw
	nth       []uint64     // of each draw among those of its site
	witnesses []sched.Plan // other timings under which the run fails
	needed    []neededDraw
	left      int // reruns
}

// A neededDraw avoids the failure at an end of its range.
type neededDraw struct {
	index    int // in the run
	avoiding end
}

// Inputs are the draws of the test that a failure needs.
type Inputs struct {
	Keys    []uint64
	Passing *sched.Plan // the smallest run with another value for one of them, if that passes
}

// ReduceInputs moves the test's draws toward their first choices. It returns those that the failure needs,
// unless they are more than a reader can use.
func (s *Search) ReduceInputs() (needed Inputs) {
	s.countAs("inputs", func() {
		x := newInputSearch(s)
		if len(x.movable(lastChoice))+len(x.movable(firstChoice)) == 0 || !x.findWitnesses() {
			return
		}
		x.refill()
		x.explore(x.movable(lastChoice), lastChoice)
		x.refill()
		x.explore(slices.DeleteFunc(x.movable(firstChoice), x.isSettled), firstChoice)
		if len(x.needed) > mostInputs {
			return
		}
		x.refill()
		run := x.simplify()
		x.needed = slices.DeleteFunc(x.needed, x.isWeak)
		needed = Inputs{Keys: x.keysIn(run), Passing: x.passing()}
	})
	return needed
}

func newInputSearch(s *Search) *inputSearch {
	x := &inputSearch{Search: s, run: slices.Clone(s.draws())}
	counts := map[draw.Site]uint64{}
	for _, d := range x.run {
		x.nth = append(x.nth, counts[d.Site])
		counts[d.Site]++
	}
	return x
}

func (x *inputSearch) refill() {
	x.left = cheapInputRuns
	if x.opts.Slow {
		x.left = slowInputRuns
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

// movable returns the test's own draws that are not at an end, and not known to be needed. Those of a
// site are adjacent.
func (x *inputSearch) movable(e end) []int {
	var list []int
	order := map[draw.Site]int{}
	for i, d := range x.run {
		order[d.Site] = cmp.Or(order[d.Site], len(order)+1)
		isAtEnd := d.Value == e.value(d.Bound, x.nth[i])
		isNeeded := slices.ContainsFunc(x.needed, func(n neededDraw) bool { return n.index == i })
		if len(d.Stack) > 0 && !isAtEnd && !isNeeded {
			list = append(list, i)
		}
	}
	slices.SortStableFunc(list, func(i, j int) int { return cmp.Compare(order[x.run[i].Site], order[x.run[j].Site]) })
	return list
}

// isSettled reports whether a slow run cannot afford the first choice of a draw whose last one has made no
// difference. That first choice tends to turn on an option, with failures of its own.
func (x *inputSearch) isSettled(i int) bool {
	d := x.run[i]
	isOption := fewChoices <= d.Bound && d.Bound < manyChoices
	return x.opts.Slow && isOption && d.Value < d.Bound-1
}

// isWeak reports whether nearly all values of a draw fail, as where it only leaves an option off.
func (x *inputSearch) isWeak(n neededDraw) bool {
	d := x.run[n.index]
	return n.avoiding == firstChoice && d.Bound >= fewChoices && d.Value == 1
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
	var starts []int
	for k := 1; k < len(group); k++ {
		if x.run[group[k]].Site != x.run[group[k-1]].Site {
			starts = append(starts, k)
		}
	}
	if len(starts) == 0 {
		return len(group) / 2
	}
	return starts[len(starts)/2]
}

// avoidsAlways reports whether a run with moved draws gets past the failure, and whether those under the
// other timings do too.
func (x *inputSearch) avoidsAlways(r dealtRun, group []int, e end) bool {
	recurs := func(p sched.Plan) bool { return x.Fails(x.move(p, group, e).Summary) }
	failsLater := r.At > x.failure().At // a program may have another bug
	return (r.Passed || failsLater) && !slices.ContainsFunc(x.witnesses, recurs)
}

// move runs a plan with some draws at an end. Their sites also give that to the draws beyond the
// failure, any of which could cause it again.
func (x *inputSearch) move(p sched.Plan, group []int, e end) dealtRun {
	const mostFurther = 1000 // a loop may draw until it gets another number
	x.left--
	return x.runDealt(trial.Input{Plan: &p}, x.moved(group, e), func() dealing {
		counts := map[draw.Site]uint64{}
		further := map[draw.Site]int{}
		for _, i := range group {
			further[x.run[i].Site] = mostFurther
		}
		return func(t *draw.Table, d draw.Draw) (uint64, bool) {
			counts[d.Site]++
			value, ok := t.Held(d)
			if ok || further[d.Site] == 0 {
				return value, ok
			}
			further[d.Site]--
			return e.value(d.Bound, counts[d.Site]-1), true
		}
	})
}

// moved returns the run's draws with some at an end.
func (x *inputSearch) moved(group []int, e end) []draw.Draw {
	list := slices.Clone(x.run)
	for _, i := range group {
		list[i].Value = e.value(list[i].Bound, x.nth[i])
	}
	return list
}

// simplify adopts a run in which the needed draws are as small as they can be. Without faults, the others
// get their first choices. It returns the draws of that run.
func (x *inputSearch) simplify() []draw.Draw {
	const mostMoved = 64 // each is a line of a saved failure
	result := x.run
	steps := x.failure().Steps
	try := func(draws []draw.Draw) bool {
		x.left--
		r := x.runDealt(trial.Input{Plan: new(x.plan)}, draws, held)
		isLonger := r.Steps > steps+steps/10 // the first choice may turn on a feature
		if !x.Fails(r.Summary) || isLonger {
			return false
		}
		x.run = draws
		result = r.draws
		return true
	}
	if others := x.movable(firstChoice); x.Faults() == 0 && 0 < len(others) && len(others) <= mostMoved {
		try(x.moved(others, firstChoice))
	}
	for _, n := range x.needed {
		x.lower(n.index, try)
	}
	if !x.try(trial.WithInputs(x.plan, draw.Changes(result))) {
		return nil
	}
	return result
}

// lower tries smaller values for a draw.
func (x *inputSearch) lower(i int, try func([]draw.Draw) bool) {
	d := x.run[i]
	first := firstChoice.value(d.Bound, x.nth[i])
	holds := func(value uint64, _ ...uint64) bool {
		draws := slices.Clone(x.run)
		draws[i].Value = value
		return x.left > 0 && try(draws)
	}
	if d.Value <= first || holds(first) || d.Bound == 0 || d.Bound > math.MaxInt32 {
		return
	}
	if d.Value == first+1 || holds(first+1) {
		return
	}
	Boundary(int(d.Value), int(first+1), 1, func(n int) uint64 { return uint64(n) }, holds) //nolint:gosec // they are small
}

// passing returns a plan that passes with another value for the first needed draw, or nil. Beside faults,
// the run without one of those is the better contrast.
func (x *inputSearch) passing() *sched.Plan {
	if len(x.needed) == 0 || x.Faults() > 0 {
		return nil
	}
	r := x.move(x.plan, []int{x.needed[0].index}, x.needed[0].avoiding)
	if !r.Passed {
		return nil
	}
	return new(trial.WithInputs(x.plan, draw.Changes(r.draws)))
}

// keysIn returns the keys that the needed draws have in a run with the same values.
func (x *inputSearch) keysIn(run []draw.Draw) []uint64 {
	var keys []uint64
	for _, n := range x.needed {
		needed := x.run[n.index]
		same := slices.DeleteFunc(slices.Clone(run), func(d draw.Draw) bool {
			return d.Site != needed.Site || d.Value != needed.Value || slices.Contains(keys, d.Key)
		})
		if len(same) > 0 {
			own := slices.IndexFunc(same, func(d draw.Draw) bool { return d.Key == needed.Key })
			keys = append(keys, same[max(own, 0)].Key)
		}
	}
	return keys
}
