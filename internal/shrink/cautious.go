package shrink

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// The samples in this file keep the run exactly as it is up to the first fault that they remove. They
// gain less than the others, but do not lose a rare state that the earlier faults have reached.

// splice keeps the faults up to a random one, and moves the last few acts up to its time.
func (m *sampler) splice(other trial.Plan) trial.Input {
	tail := m.lastActs(1 + m.random.N(readable))
	room := len(m.faults) - len(tail) - 1 // for the faults that stay
	cues := m.cues(tail)
	if room < 1 || len(cues) == 0 {
		return m.most(other)
	}
	n := 1 + m.random.N(room)
	at := timeOf(m.faults[n])
	cues[0].Delay = at - tail[0].Start
	final := tail[len(tail)-1]
	return m.endingAfter(m.continued(m.plan, m.faults[:n], cues), final, at+final.At-tail[0].At+m.rest/2)
}

// withoutUnlikely leaves out the faults that are least likely to be needed, as many as gives the highest
// expected gain.
func (m *sampler) withoutUnlikely(other trial.Plan) trial.Input {
	if len(m.faults) == 1 {
		return m.most(other)
	}
	chances := m.chances()
	order := m.ascending(chances)
	n := 1
	for n < len(order)-1 && float64(n+1)*(1-chances[order[n]]) > float64(n) {
		n++
	}
	return m.keeping(m.faultsAt(order[n:]))
}

// faultsAt returns some of the run's faults, in their order.
func (m *sampler) faultsAt(positions []int) (list []sched.Decision) {
	for _, i := range slices.Sorted(slices.Values(positions)) {
		list = append(list, m.faults[i])
	}
	return list
}

// withoutSpan leaves out from an eighth to half of the faults, in a row.
func (m *sampler) withoutSpan(other trial.Plan) trial.Input {
	n := len(m.faults)
	if n == 1 {
		return m.most(other)
	}
	length := max(n>>(1+m.random.N(3)), 1)
	from := m.random.N(max((n-1)/length, 1)) * length
	return m.keeping(slices.Concat(m.faults[:from], m.faults[from+length:]))
}

// withoutKind leaves out the faults of one kind, preferably a frequent one. The last fault stays.
func (m *sampler) withoutKind(other trial.Plan) trial.Input {
	last := len(m.faults) - 1
	kind := kindOfFault(m.faults[m.random.N(max(last, 1))], m.acts)
	kept := slices.DeleteFunc(slices.Clone(m.faults[:last]), func(d sched.Decision) bool {
		return kindOfFault(d, m.acts) == kind
	})
	if len(kept) == last {
		return m.most(other)
	}
	return m.keeping(append(kept, m.faults[last]))
}

// keeping returns the run with only some of its faults. A step counts visits from the one before it, so
// the steps that follow a missing one become cues, at about their own times.
func (m *sampler) keeping(faults []sched.Decision) trial.Input {
	m.omitted = slices.DeleteFunc(slices.Clone(m.faults), func(d sched.Decision) bool { return hasFault(faults, d) })
	var exact []sched.Decision
	var moved []*track.Act
	steps := uint64(0)
	for _, d := range faults {
		switch a := actOf(d, m.acts); {
		case !point.IsStepDecision(d):
			exact = append(exact, d)
		case d.Nth == steps:
			exact = append(exact, d)
			steps++
		case a != nil:
			moved = append(moved, a)
		}
	}
	if len(moved) == 0 {
		return m.continued(m.plan, exact, nil)
	}
	return m.continued(m.plan, exact, m.cues(moved))
}

// continued returns an attempt with some of the run's faults, and then cues. The delay of the first
// cue is given from the start of Chaos.
func (m *sampler) continued(p trial.Plan, faults []sched.Decision, cues []point.Cue) trial.Input {
	for _, d := range slices.Backward(faults) {
		if point.IsStepDecision(d) && len(cues) > 0 {
			cues[0].Delay = max(cues[0].Delay-(timeOf(d)-m.acts[0].Start), 0)
			break
		}
	}
	p = Only(p, sched.ChooseFault, faults)
	scenario := cmp.Or(m.scenario.Taken(p.Keep), &point.Scenario{Chaos: m.acts[0].Chaos})
	scenario.Cues = cues
	return trial.Input{Plan: p.Taking(scenario), Scenario: scenario}
}

// actOf returns the last act of a fault, or nil.
func actOf(d sched.Decision, acts []*track.Act) *track.Act {
	for _, a := range slices.Backward(acts) {
		if a.Decision.Key == d.Key && a.Decision.Nth == d.Nth {
			return a
		}
	}
	return nil
}

// kindOfFault returns the kind of a fault's last act, or "" if it has none.
func kindOfFault(d sched.Decision, acts []*track.Act) string {
	return kindOf(cmp.Or(actOf(d, acts), new(track.Act)))
}
