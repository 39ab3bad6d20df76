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

const (
	maxCues     = 10 // of an attempt that repeats its faults
	restsInLoad = 10 // see sampler.rest
)

// A sampler draws runs that resemble a failing one, but have fewer faults. They keep its seed, which
// has also chosen the configuration and the workload.
type sampler struct {
	plan     sched.Plan
	scenario *point.Scenario  // or nil
	faults   []sched.Decision // of the run
	acts     []*track.Act
	visits   []track.Visit
	size     int      // of the run; an attempt has fewer faults
	suspects []string // see Search
	random   *sched.Stream

	end  time.Duration // of the run's load, or its last act if that is later
	rest time.Duration // that a short attempt gives the service after a fault, or 0 if none is short
}

func newSampler(s *Search, acts []*track.Act, visits []track.Visit) *sampler {
	m := &sampler{
		plan: s.Plan, scenario: s.Scenario, faults: Of(sched.ChooseFault, s.Made),
		acts: acts, visits: visits, suspects: s.Suspects,
		random: sched.NewStream(uint64(len(visits)), "sampler"),
	}
	m.size = len(m.faults)
	if !s.isScripted() {
		// A drawn fault may have many acts, as a restart storm has. Even a step in place of a single
		// act is a gain, since it outlasts edits.
		m.size = max(len(m.faults), min(len(acts), readable+1), 2)
	}
	m.end = max(lastOperation(s.Made), acts[len(acts)-1].At)
	if load := lastOperation(s.Target.Decisions) - acts[0].Start; s.Slow && load > 0 {
		m.rest = max(load/restsInLoad, time.Second)
	}
	return m
}

// A sample is one way to draw an attempt with fewer faults. Its argument is a plan with other timing.
type sample struct {
	name string // as for a pass
	draw func(*sampler, sched.Plan) trial.Input
}

// samples lists the ways that take turns, since none is best for all failures. Bold ones, which keep
// only a few faults, tend to succeed soon or never. So those in cautious.go get the later turns.
var samples = []sample{
	{"last", func(m *sampler, p sched.Plan) trial.Input { return m.short(quiet(p), m.lastActs(1)) }},
	{"noisy", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(p, m.lastActs(2)) }},
	{"splice", (*sampler).splice},
	{"four", func(m *sampler, p sched.Plan) trial.Input { return m.short(quiet(p), m.someActs(4)) }},
	{"span", (*sampler).withoutSpan},
	{"window", func(m *sampler, p sched.Plan) trial.Input { return m.short(p, m.window()) }},
	{"thin", (*sampler).withoutKind},
	{"two", func(m *sampler, p sched.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(1+m.random.N(2))) }},
	{"splice", (*sampler).splice},
	{"span", (*sampler).withoutSpan},
	{"most", (*sampler).most},
	{"span", (*sampler).withoutSpan},
	{"splice", (*sampler).splice},
	{"thin", (*sampler).withoutKind},
	{"span", (*sampler).withoutSpan},
}

// An attempt is a run that a sample has drawn.
type attempt struct {
	trial.Input
	sample *sample
}

// faithful has the last faults at their own times.
func faithful(n int) *sample {
	return &sample{"faithful", func(m *sampler, _ sched.Plan) trial.Input {
		return m.cued(quiet(m.plan), m.cues(m.lastActs(n)))
	}}
}

// attempts returns n attempts. Those of some samples come first, and then the table goes on from a row.
func (m *sampler) attempts(n int, first []*sample, row int) (list []attempt) {
	drawn := map[uint64]bool{}
	for i := range n {
		s := &samples[(row+max(i-len(first), 0))%len(samples)]
		if i < len(first) {
			s = first[i]
		}
		p := redrawPower(trial.WithLoadEnd(m.plan, 0), uint64(len(list)))
		in := s.draw(m, p)
		if drawn[in.Key()] { // a small run has few cautious attempts
			in.Plan = new(redrawPower(*in.Plan, uint64(len(list))))
		}
		drawn[in.Key()] = true
		list = append(list, attempt{in, s})
	}
	return list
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

// short is like repeated, but has its acts early and close together, and then ends the load. That takes
// less time, and leaves fewer operations to repair the damage.
func (m *sampler) short(p sched.Plan, acts []*track.Act) trial.Input {
	const rounds = 3
	cues := m.cues(acts)
	if m.rest == 0 || len(cues) == 0 {
		return m.repeated(p, acts)
	}
	cues[0].Delay = min(cues[0].Delay, time.Duration(2*float64(m.rest)*m.random.Float64()))
	for i := 1; i < len(cues); i++ {
		cues[i].Delay = min(cues[i].Delay, cues[i-1].For+m.rest)
	}
	cues = repeat(cues, min(rounds*len(cues), maxCues, m.size-1), m.random)
	at := acts[0].Start
	for i := range cues {
		cue := &cues[i]
		cue.Delay += time.Duration(cue.Share * float64(restsInLoad*m.rest) / 2)
		cue.Share = 0
		at += cue.Delay + cue.Later + m.rest/4 // it also waits for its point
	}
	return m.cued(m.endingAfter(p, acts[len(acts)-1], at), cues)
}

// endingAfter returns p with a load that ends soon after an act, which has moved to another time.
func (m *sampler) endingAfter(p sched.Plan, a *track.Act, at time.Duration) sched.Plan {
	if m.rest == 0 {
		return p
	}
	return trial.WithLoadEnd(p, at+min(m.end-a.At, a.For+m.rest))
}

// most returns an attempt for a failure to which many faults contribute.
func (m *sampler) most(p sched.Plan) trial.Input {
	return m.short(p, m.someActs(min((m.size+2)/2, 2*maxCues)))
}

// window returns a few consecutive acts, which may do the damage, and the last one, which exposes it.
func (m *sampler) window() []*track.Act {
	to := 1 + m.random.N(len(m.acts))
	from := max(to-min(readable, m.size-2), 0)
	return slices.Compact(slices.Concat(m.acts[from:to], m.lastActs(1)))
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
		mayBeAimed := a.Site != nil || a.Kind.Kills() || a.Kind == point.LoseDisk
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
