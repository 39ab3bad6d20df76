package diagnose

import (
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// maxDeviations bounds both the rounds of a narrowing and the deviations that one round adds.
const maxDeviations = 24

// A narrowing replaces a random schedule by the default one with a few deviations, and preserves
// the outcome of the run: the failure or, if the default schedule fails, a pass.
type narrowing struct {
	*inquiry
	plan   trial.Plan
	wanted func(trial.Summary) bool
}

func hasDefaultSchedule(p trial.Plan) bool { return slices.Equal(p.Calm, shrink.DefaultSchedule()) }

// defaultFrom returns the plan with the default schedule from a step on.
func (n *narrowing) defaultFrom(step int) trial.Plan {
	p, rest := n.plan, shrink.DefaultSchedule()[0]
	rest[0] = uint64(step)
	p.Calm = append(slices.DeleteFunc(slices.Clone(p.Calm), func(c [2]uint64) bool { return c[0] >= rest[0] }), rest)
	return p
}

// replace returns p with other deviations, or none, in place of number i, which may be a new one.
func replace(p trial.Plan, i int, with ...sched.Deviation) trial.Plan {
	p.Deviations = slices.Concat(p.Deviations[:i], with, p.Deviations[min(i+1, len(p.Deviations)):])
	return p
}

// try adopts p if it has the wanted outcome.
func (n *narrowing) try(p trial.Plan) bool {
	ok := n.wanted(n.search.Run(trial.Input{Plan: &p}))
	if ok {
		n.plan = p
	}
	return ok
}

// boundary bisects between variant good, which has the wanted outcome, and variant bad. It returns
// a good variant, which is next to a bad one unless time ran out.
func (n *narrowing) boundary(good, bad int, variant func(int) trial.Plan) int {
	input := func(i int) trial.Input { return trial.Input{Plan: new(variant(i))} }
	wanted := func(in trial.Input, next ...trial.Input) bool { return n.wanted(n.search.Run(in, next...)) }
	return shrink.Boundary(good, bad, n.Runs.Width(), input, wanted)
}

// focused runs p in this process. If time has run out, the outcome is that of an abandoned run.
func (q *inquiry) focused(p trial.Plan, f sched.Focus) *trial.Outcome {
	if p.Focus = f; !q.search.HasTime() {
		return &trial.Outcome{World: sched.New(0), Abandoned: true}
	}
	return q.search.Observe(trial.Request{Input: trial.Input{Plan: &p}})
}

// narrow finds the last step of the random schedule that the outcome needs, replaces that step by
// deviations, and repeats on the steps before it. A step that cannot be replaced ends the search.
func (n *narrowing) narrow() {
	steps := int(n.search.Run(trial.Input{Plan: new(n.plan)}).Steps)
	for round := 0; !n.try(n.defaultFrom(0)) && round < maxDeviations && steps > 0; round++ {
		steps = n.boundary(steps, 0, n.defaultFrom) - 1
		if !n.try(n.defaultFrom(steps+1)) || !n.imitate(steps) {
			break
		}
		n.prune()
	}
	n.prune()
}

// imitate starts the default schedule at a step, and adds a deviation wherever the run first differs
// from that of the current plan, until it has the same outcome.
func (n *narrowing) imitate(step int) bool {
	focus, p := sched.Focus{Step: uint64(step), Log: true}, n.defaultFrom(step)
	model := n.focused(n.plan, focus).Operations()
	for range maxDeviations {
		ops, i := n.focused(p, focus).Operations(), 0
		for i < min(len(ops), len(model)) && ops[i].At == model[i].At && ops[i].Case == model[i].Case {
			i++
		}
		if i == min(len(ops), len(model)) {
			break
		}
		d, end := sched.Deviation{At: ops[i].At}, len(p.Deviations)
		if j := indexAt(model, d.At); j == i {
			d.Case = model[i].Case
		} else if n.try(replace(p, end, d)) { // an open-ended delay survives more changes to the run
			return true
		} else if j > i {
			d.Until = model[j-1].At
		}
		if slices.Contains(p.Deviations, d) {
			break
		}
		if p = replace(p, end, d); n.try(p) {
			return true
		}
	}
	return false
}

func indexAt(ops []sched.Operation, at sched.Position) int {
	return slices.IndexFunc(ops, func(o sched.Operation) bool { return o.At == at })
}

// prune removes the deviations, and the ends of delays, that the outcome does not need.
func (n *narrowing) prune() {
	for i := 0; i < len(n.plan.Deviations); i++ {
		d := n.plan.Deviations[i]
		open := sched.Deviation{At: d.At, Case: d.Case}
		if n.try(replace(n.plan, i)) || d != open && n.try(replace(n.plan, i, open)) {
			i = -1
		}
	}
}

// contested returns the operation that deviation i is about, as it is in the run without it. For a
// delay, that is the last operation of the goroutine at which the delay still has its effect.
// Unless anyTurn is set, it is the delayed operation itself or in the turn that this one starts.
func (n *narrowing) contested(i int, anyTurn bool) (sched.Operation, bool) {
	d := n.plan.Deviations[i]
	own := slices.DeleteFunc(n.focused(replace(n.plan, i), sched.Focus{At: d.At, Log: true}).Operations(), func(o sched.Operation) bool {
		return o.At != d.At && o.Turn != d.At && (!anyTurn || d.Case != 0 || o.At.Goroutine != d.At.Goroutine)
	})
	if len(own) == 0 {
		return sched.Operation{}, false
	}
	return own[n.boundary(0, len(own), func(j int) trial.Plan { return n.moved(i, own[j].At) })], true
}

func (n *narrowing) moved(i int, to sched.Position) trial.Plan {
	d := n.plan.Deviations[i]
	d.At = to
	return replace(n.plan, i, d)
}

// sharpen moves each delay to its contested operation. If late wake-up is enough, it does not
// preempt the goroutine.
func (n *narrowing) sharpen() {
	for i, d := range slices.Backward(n.plan.Deviations) {
		if u := d.Until; u != (sched.Position{}) { // the end of a delay may hide a second preemption
			next := sched.Position{Goroutine: u.Goroutine, Op: u.Op + 1}
			n.try(replace(n.plan, i, sched.Deviation{At: d.At}, sched.Deviation{At: next}))
		}
	}
	turns := map[sched.Position]sched.Position{}
	for i := range n.plan.Deviations {
		if o, ok := n.contested(i, true); ok && n.try(n.moved(i, o.At)) {
			turns[o.At] = o.Turn
		}
	}
	n.prune()
	for i, d := range n.plan.Deviations {
		if turn, ok := turns[d.At]; ok && d == (sched.Deviation{At: d.At}) {
			n.try(n.moved(i, turn))
		}
	}
	n.prune()
}
