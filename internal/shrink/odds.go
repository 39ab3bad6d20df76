package shrink

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// The severities of acts. A mild one is rarely needed, and its removal hardly shifts the run.
const (
	mild     = 0.25
	moderate = 1
	severe   = 3
)

func severity(a *track.Act) float64 {
	isOutage := a.Kind == point.Pause || a.Kind == point.Partition || a.Kind == point.Unplug
	switch {
	case a.Kind.OnDatagram() || a.Kind == point.Rule || a.Kind == point.ClockStep:
		return mild
	case a.Kind.OnConnection() || isOutage && a.For < time.Second:
		return moderate
	}
	return severe
}

// weight returns how likely the failure is to need an act, compared to the others.
func (m *sampler) weight(a *track.Act) float64 {
	w := severity(a)
	if rank := slices.Index(m.suspects, kindOf(a)); rank >= 0 {
		w += severe / float64(rank+1)
	}
	if hostOf(a) == m.victim {
		w *= 2
	}
	return w
}

// kindOf returns the name under which [trial.Faults] counts an act.
func kindOf(a *track.Act) string {
	return cmp.Or(map[point.Kind]string{point.Crash: "crashes", point.PowerLoss: "power losses"}[a.Kind], a.Origin)
}

// chances estimates, for each of the run's faults, the probability that the run passes without it. A
// miss raises those of the faults that its attempt has omitted, by Bayes' rule.
func (m *sampler) chances() []float64 {
	const (
		usualNeeds = 2   // beside the last fault
		lastChance = 0.7 // trimFaults has removed those that follow the damage
		recurrence = 0.8 // the chance that a run with all needed faults fails
		highest    = 0.95
	)
	chances := make([]float64, len(m.faults))
	total := 0.0
	for i, d := range m.faults {
		chances[i] = mild
		if a := actOf(d, m.acts); a != nil {
			chances[i] = m.weight(a)
		}
		total += chances[i]
	}
	for i := range chances {
		chances[i] = min(usualNeeds*chances[i]/total, lastChance)
	}
	chances[len(chances)-1] = lastChance

	for _, omitted := range m.lessons.missed {
		var positions []int
		hit := recurrence
		for i, d := range m.faults {
			if hasFault(omitted, d) {
				positions = append(positions, i)
				hit *= 1 - chances[i]
			}
		}
		for _, i := range positions {
			chances[i] = min(chances[i]/(1-hit), highest)
		}
	}
	return chances
}

// hasFault reports whether a list has a fault, perhaps at another time.
func hasFault(list []sched.Decision, d sched.Decision) bool {
	return slices.ContainsFunc(list, func(other sched.Decision) bool { return other.Key == d.Key && other.Nth == d.Nth })
}

// ascending returns the positions of some chances, roughly from the lowest to the highest.
func (m *sampler) ascending(chances []float64) []int {
	var positions []int
	var blurred []float64
	for i, chance := range chances {
		positions = append(positions, i)
		blurred = append(blurred, chance*(0.5+m.random.Float64()))
	}
	slices.SortStableFunc(positions, func(i, j int) int { return cmp.Compare(blurred[i], blurred[j]) })
	return positions
}
