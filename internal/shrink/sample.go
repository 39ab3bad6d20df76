package shrink

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// maxCues bounds the cues of an attempt that repeats its faults.
const maxCues = 10

// A sampler draws runs that resemble a failing one, but have fewer faults. They keep its seed, which
// has also chosen the configuration and the workload.
type sampler struct {
	plan     sched.Plan
	faults   []sched.Decision // of the run
	acts     []*track.Act
	visits   []track.Visit
	size     int      // of the run; an attempt has fewer faults
	suspects []string // see Search
	random   *sched.Stream
}

func newSampler(s *Search, acts []*track.Act, visits []track.Visit) *sampler {
	m := &sampler{plan: trial.WithLoadEnd(s.Plan, 0), faults: Of(sched.ChooseFault, s.Made), acts: acts, visits: visits, suspects: s.Suspects}
	switch {
	case len(acts) == 0:
	case s.isScripted():
		m.size = len(m.faults)
	default:
		// A drawn fault may have many acts, as a restart storm has. Even a step in place of a single
		// act is a gain, since it outlasts edits.
		m.size = max(len(m.faults), min(len(acts), readable+1), 2)
	}
	m.random = sched.NewStream(uint64(len(visits)), "sampler")
	return m
}

// A sample is one way to draw an attempt with fewer faults.
type sample struct {
	name string // as for a pass
	draw func(*sampler, sched.Plan) trial.Input
}

// samples lists the ways that take turns, since none is best for all failures.
var samples = []sample{
	{"last", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.lastActs(1)) }},
	{"noisy", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(p, m.lastActs(2)) }},
	{"most", (*sampler).most},
	{"four", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(4)) }},
	{"one", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(1)) }},
	{"two", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(2)) }},
	{"most", (*sampler).most},
	{"three", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(3)) }},
}

// attempts returns n attempts, and the name of each. The first two have the last faults at their own times.
func (m *sampler) attempts(n int) (list []trial.Input, names []string) {
	for size := 1; size <= 2; size++ {
		list = append(list, m.cued(quiet(m.plan), m.cues(m.lastActs(size))))
		names = append(names, "faithful")
	}
	for len(list) < n {
		for _, s := range samples {
			list = append(list, s.draw(m, redrawPower(m.plan, uint64(len(list)))))
			names = append(names, s.name)
		}
	}
	return list[:n], names[:n]
}

// quiet returns p without packet loss and stalls. Few failures need them, and they are hard to remove later.
func quiet(p sched.Plan) sched.Plan {
	return Only(Only(p, sched.ChooseLoss, nil), sched.ChooseStall, nil)
}

// cued returns an attempt with cues in place of the run's faults.
func (m *sampler) cued(p sched.Plan, cues []point.Cue) trial.Input {
	scenario := &point.Scenario{Cues: cues, Chaos: m.acts[0].Chaos}
	p = Only(withoutActs(p, m.acts), sched.ChooseFault, nil)
	return trial.Input{Plan: scenario.Plan(p), Scenario: scenario}
}

// repeated returns an attempt that has some acts at a random earlier time, and then several times more.
func (m *sampler) repeated(p sched.Plan, acts []*track.Act) trial.Input {
	cues := m.cues(acts)
	if len(cues) > 0 {
		cues[0].Delay = time.Duration(float64(cues[0].Delay) * m.random.Float64())
	}
	return m.cued(p, repeat(cues, min(maxCues, m.size-1), m.random))
}

// most returns an attempt for a failure to which many faults contribute. Drawn faults stay drawn, since
// some, such as a slow disk, have no cue. It keeps the last of them, and half of the others.
func (m *sampler) most(p sched.Plan) trial.Input {
	if len(m.faults) == 1 || drawnFaults(m.faults) < len(m.faults) {
		return m.repeated(quiet(p), m.someActs(m.size*3/4))
	}
	list := slices.Clone(m.faults)
	for len(list) > (len(m.faults)+1)/2 {
		i := m.random.N(len(list) - 1)
		list = slices.Delete(list, i, i+1)
	}
	return trial.Input{Plan: new(Only(quiet(p), sched.ChooseFault, list)), Scenario: new(point.Scenario)}
}

// lastActs returns the last n acts, but fewer than the run's size.
func (m *sampler) lastActs(n int) []*track.Act { return m.acts[max(0, len(m.acts)-min(n, m.size-1)):] }

// someActs draws n acts, but fewer than the run's size. It prefers the latest, rare and suspected
// kinds, and those on the host of the last one.
func (m *sampler) someActs(n int) []*track.Act {
	kinds := map[point.Kind]int{}
	for _, a := range m.acts {
		kinds[a.Kind]++
	}
	final := m.acts[len(m.acts)-1]
	rank := map[*track.Act]float64{}
	for i, a := range m.acts {
		age := float64(len(m.acts) - i)
		weight := 8/(age*age) + 1/float64(kinds[a.Kind])
		if rank := slices.Index(m.suspects, kindOf(a)); rank >= 0 {
			weight += 8 / float64((rank+1)*kinds[a.Kind])
		}
		if a.Victim() == final.Victim() {
			weight *= 2
		}
		rank[a] = m.random.Exp() / weight // the lowest are a weighted sample
	}
	list := slices.SortedStableFunc(slices.Values(m.acts), func(a, b *track.Act) int { return cmp.Compare(rank[a], rank[b]) })
	list = list[:min(n, m.size-1, len(list))]
	return slices.DeleteFunc(slices.Clone(m.acts), func(a *track.Act) bool { return !slices.Contains(list, a) })
}

// cues returns cues for some acts, at about their own times.
func (m *sampler) cues(acts []*track.Act) (cues []point.Cue) {
	previous := &track.Act{At: acts[0].Start, Visits: acts[0].From}
	for _, a := range acts {
		cue := point.Cue{Step: point.Step{Action: a.Action}, Delay: a.At - previous.At, Fresh: len(cues) == 0}
		steps, exact := anchoring{a, m.visits, previous.Visits}.steps()
		needsPlace := a.Connection != nil || a.Kind.OnCall() || a.Stall > 0
		mayBeAimed := a.Site != nil || a.Kind.Kills()
		if len(steps) == 0 && needsPlace {
			continue
		}
		keepsPlace := needsPlace
		if !needsPlace && mayBeAimed && len(steps) > 0 {
			keepsPlace = m.random.N(4) > 0
		}
		if keepsPlace {
			cue.Step = steps[exact]
			// The cue waits until about the visit before its own, so a rare point may come earlier.
			cue.Delay -= cue.Later
			cue.Delay -= cue.Delay / time.Duration(max(cue.Nth, 1))
			cue.Nth = 1
		}
		cues = append(cues, cue)
		previous = a
	}
	return cues
}

// repeat returns as many rounds of some cues as fit into a limit, and at least one. Each round is
// another chance, since trimFaults removes those after the hit.
func repeat(round []point.Cue, limit int, random *sched.Stream) (cues []point.Cue) {
	if len(round) == 0 {
		return nil
	}
	for range max(1, limit/len(round)) {
		first := round[0]
		first.Fresh = true
		first.Shift = max(0, random.N(6)-1)
		first.Nth = max(1, random.N(4))
		if len(cues) > 0 {
			first.Delay = round[len(round)-1].For
			first.Share = (1 + 3*random.Float64()) / 25 // for the service to recover
		}
		cues = append(append(cues, first), round[1:]...)
	}
	return cues
}

// Resample returns the nth search, from 1, for the failure of a scenario in a changed program. It
// repeats the faults on any host that gets to their points, with the whole workload and random timing.
// A fix tends to move lines, so half of the searches take any line of the same function.
func Resample(s *point.Scenario, n uint64) (*sched.Plan, *point.Scenario) {
	const lines = 30
	random := sched.NewStream(n, "resample")
	var round []point.Cue
	for _, step := range s.Steps {
		round = append(round, point.Cue{Step: step})
	}
	round[0].Share = random.Float64() * random.Float64() / 2
	cues := repeat(round, maxCues, random)
	anyLine := random.N(2) == 0
	for i := range cues {
		if cue := &cues[i]; cue.Op == point.Run && anyLine {
			function, _, _ := strings.Cut(cue.Pattern, "+")
			cue.Pattern = function + "+*"
			cue.Nth += random.N(lines)
		}
	}
	p := Only(*sched.Whole(), sched.ChooseFault, nil)
	p.Salt = n
	resampled := &point.Scenario{Cues: cues, Chaos: s.Chaos}
	return resampled.Plan(p), resampled
}
