package shrink

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event/draw"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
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
	Passing *sched.Plan // the smallest run with another value for one of them, if that passes
}

// An inputSearch looks for the draws of the smallest run that its failure needs. Such a draw avoids the
// failure at one end of its range.
type inputSearch struct {
	*Search
	run       []draw.Draw
	witnesses []sched.Plan // other timings under which the run fails
	needed    []neededDraw
	left      int // reruns in this phase
}

type neededDraw struct {
	index    int // in the run
	avoiding end
}

// ReduceInputs moves the test's draws toward their first choices. It returns those that the failure needs,
// unless they are more than a reader can use.
func (s *Search) ReduceInputs() (needed Inputs) {
	s.countAs("inputs", func() {
		s.removeOperations()
		x := &inputSearch{Search: s, run: s.draws()}
		if len(x.movable(firstChoice))+len(x.movable(lastChoice)) == 0 || !x.findWitnesses() {
			return
		}
		x.findNeeded()
		if x.simplify() && !x.isThrifty() { // the simpler run may fail by other draws
			x.findNeeded()
		}
		if len(x.needed) > mostInputs {
			return
		}
		x.needed = slices.DeleteFunc(x.needed, x.isWeak)
		for _, n := range x.needed {
			needed.Keys = append(needed.Keys, x.run[n.index].Key)
		}
		needed.Passing = x.passing()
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
	x.needed = nil
	x.beginPhase()
	x.explore(x.movable(lastChoice), lastChoice)

	isTooCostly := func(i int) bool { return x.isThrifty() && x.run[i].Bound >= fewChoices && !isWide(x.run[i]) }
	x.beginPhase()
	x.explore(slices.DeleteFunc(x.movable(firstChoice), isTooCostly), firstChoice)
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

// avoidsAlways reports whether a run with moved draws gets past the failure despite its faults, and whether
// those under the other timings do too.
func (x *inputSearch) avoidsAlways(r dealtRun, group []int, e end) bool {
	recurs := func(p sched.Plan) bool { return x.Fails(x.move(p, group, e).Summary) }
	failsLater := r.At > x.failure().At // a program may have another bug
	avoids := (r.Passed || failsLater) && !r.lacksFault
	return avoids && !slices.ContainsFunc(x.witnesses, recurs)
}

// move runs a plan with some draws at an end. Their sites also give that to the draws beyond the
// failure, any of which could cause it again.
func (x *inputSearch) move(p sched.Plan, group []int, e end) dealtRun {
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
