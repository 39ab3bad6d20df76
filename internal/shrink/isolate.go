package shrink

import (
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// The numbers of runs for [writer.tryFew].
const (
	briefly    = 60
	thoroughly = 240 // if minimization was stuck
)

// isolate replaces all faults by steps for one or two of them, if the run then still fails. Where
// each fault sets the timing of the next, that takes far fewer runs than removing them one by one.
func (s *Search) isolate(runs int) {
	acts, visits := s.history()
	if len(acts) == 0 {
		return
	}
	if w := (writer{Search: s, chaos: acts[0].Chaos, rest: withoutActs(s.Plan, acts)}); w.tryFew(acts, visits, runs) {
		w.dropSteps()
		w.simplifySteps()
	}
}

// tryFew tries one or two of the last acts without any other fault, at their own visits and at the
// first ones. Often the others only lead the run to a state that it can also reach without them.
func (w *writer) tryFew(acts []*track.Act, visits []track.Visit, runs int) bool {
	const firstVisits = 40
	exact, movable := candidates(acts, visits)
	rest, power := Only(w.rest, sched.ChooseFault, nil), len(Of(sched.ChoosePower, w.Made)) > 0
	var (
		tries [][]draft
		list  []trial.Request
	)
	for round, nth := 0, 0; nth < firstVisits && len(list) < runs; round++ {
		scenarios := movable
		own := round == 0 || power && round%3 == 0 // a power loss has many outcomes
		if round == 0 {
			scenarios = slices.Concat(exact, movable)
		} else if !own {
			nth++
		}
		for _, steps := range scenarios {
			var drafts []draft
			for i, s := range steps {
				if i == 0 && !own {
					s.Nth = nth
				}
				drafts = append(drafts, draft{s, []point.Step{s}})
			}
			tries, list = append(tries, drafts), append(list, w.request(drafts, rest))
		}
		if power {
			rest = redrawPower(rest, 1)
		}
	}
	for i, req := range list {
		if w.adopt(tries[i], req, w.Run(req, list[i+1:]...)) {
			return true
		}
	}
	return false
}

// candidates returns short scenarios for the last acts of a run: those that are closest to what
// happened, and those that may also work at another visit. The very last act need not matter, since
// a check may see the damage much later.
func candidates(acts []*track.Act, visits []track.Visit) (exact, movable [][]point.Step) {
	const lastActs = 3
	add := func(steps ...point.Step) {
		alike := func(a, b point.Step) bool { return a.Place == b.Place && a.Kind == b.Kind && a.Later == b.Later }
		if !slices.ContainsFunc(movable, func(other []point.Step) bool { return slices.EqualFunc(other, steps, alike) }) {
			movable = append(movable, steps)
		}
	}
	var simplest []point.Step // latest first
	for _, a := range slices.Backward(acts[max(0, len(acts)-lastActs):]) {
		steps, closest := anchoring{a, visits, acts[0].From}.steps()
		if len(steps) == 0 {
			continue
		}
		for _, s := range steps[:closest+1] {
			if exact = append(exact, []point.Step{s}); s.Later == 0 || len(simplest) == 0 {
				add(s)
			}
		}
		simplest = append(simplest, steps[0])
	}
	for i, second := range simplest {
		second.Nth = 1
		for _, first := range simplest[i+1:] {
			add(first, second)
		}
	}
	return exact, movable
}
