package shrink

import (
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
	plan     trial.Plan
	scenario *point.Scenario  // or nil
	faults   []sched.Decision // of the run
	acts     []*track.Act
	visits   []track.Visit
	size     int      // of the run; an attempt has fewer faults
	suspects []string // see Search
	victim   string   // see victimOf
	random   *sched.Stream
	lessons  *lessons         // including the attempts that have only been drawn
	omitted  []sched.Decision // by the attempt that is being drawn

	end   time.Duration // of the run's load, or its last act if that is later
	grace time.Duration // see Search.grace
	rest  time.Duration // that a short attempt gives the service after a fault, or 0 if none is short

	// longest bounds a prolonged outage. Chaos could have drawn it too, so a correct service survives it.
	longest time.Duration
}

func newSampler(s *Search, acts []*track.Act, visits []track.Visit) *sampler {
	m := &sampler{
		plan: s.plan, scenario: s.scenario, faults: Of(sched.ChooseFault, s.made),
		acts: acts, visits: visits, suspects: s.opts.Suspects, grace: s.grace(),
		lessons: &s.lessons, random: sched.NewStream(uint64(len(visits)+len(s.lessons.tried)), "sampler"),
	}
	m.victim = victimOf(s.failure().Message, acts)
	m.size = len(m.faults)
	if !s.isScripted() {
		// A drawn fault may have many acts, as a restart storm has. Even a step in place of a single
		// act is a gain, since it outlasts edits.
		m.size = max(len(m.faults), min(len(acts), readable+1), 2)
	}
	for _, d := range Of(sched.ChooseFault, s.opts.Target.Decisions) {
		m.longest = max(m.longest, (timeOf(d)-acts[0].Start)/2)
	}
	m.end = max(lastOperation(s.made), acts[len(acts)-1].At)
	if load := lastOperation(s.opts.Target.Decisions) - acts[0].Start; s.opts.Slow && load > 0 {
		m.rest = max(load/restsInLoad, time.Second)
	}
	return m
}

// A sample is one way to draw an attempt with fewer faults. Its argument is a plan with other timing.
type sample struct {
	name  string  // as for a pass
	share float64 // of the work, until hits raise it
	draw  func(*sampler, trial.Plan) trial.Input
}

// samples lists the ways that take turns, since none is best for all failures. Bold ones, which keep
// only a few faults, tend to succeed soon or never. So those in cautious.go get the larger shares.
var samples = []*sample{
	{"unlikely", 4, (*sampler).withoutUnlikely},
	{"last", 1, func(m *sampler, p trial.Plan) trial.Input { return m.short(quiet(p), m.lastActs(1)) }},
	{"noisy", 1, func(m *sampler, p trial.Plan) trial.Input { return m.repeated(p, m.lastActs(2)) }},
	{"restart", 1, func(m *sampler, p trial.Plan) trial.Input { return m.short(p, m.afterRestart(2)) }},
	{"four", 1, func(m *sampler, p trial.Plan) trial.Input { return m.short(quiet(p), m.someActs(4)) }},
	{"span", 3, (*sampler).withoutSpan},
	{"window", 1, func(m *sampler, p trial.Plan) trial.Input { return m.short(p, m.window()) }},
	{"thin", 2, (*sampler).withoutKind},
	{"two", 1, func(m *sampler, p trial.Plan) trial.Input { return m.repeated(quiet(p), m.someActs(1+m.random.N(2))) }},
	{"splice", 1, (*sampler).splice},
	{"most", 1, (*sampler).most},
}

// An attempt is a run that a sample has drawn.
type attempt struct {
	trial.Input
	key     uint64
	sample  *sample
	omitted []sched.Decision // the faults that it lacks, if it differs in nothing else
}

// faithfulSamples come first. They have a few of the last acts, at their own times.
var faithfulSamples = []*sample{
	faithful((*sampler).lastActs, 1),
	faithful((*sampler).lastOnVictim, 1),
	faithful((*sampler).afterRestart, 2),
	faithful((*sampler).lastActs, 2),
	faithful((*sampler).lastOnVictim, 3),
}

func faithful(choose func(*sampler, int) []*track.Act, n int) *sample {
	return &sample{name: "faithful", draw: func(m *sampler, _ trial.Plan) trial.Input {
		return m.cued(quiet(m.plan), m.cues(choose(m, n)))
	}}
}

// faithfulAttempts returns an attempt of each of some samples.
func (m *sampler) faithfulAttempts(first []*sample) (list []attempt) {
	for _, s := range first {
		list = append(list, m.draw(s, m.plan))
	}
	return list
}

// attempts returns n new attempts, each for the case that those before it miss. It changes l.
func (m *sampler) attempts(l *lessons, n int) (list []attempt) {
	const redraws = 8
	m.lessons = l
	for range n {
		s := l.next()
		salt := uint64(len(l.tried))
		p := redrawPower(trial.WithLoadEnd(m.plan, 0), salt)
		a := m.draw(s, p)
		for left := redraws; left > 0 && l.tried[a.key]; left-- {
			a = m.draw(s, p)
		}
		if l.tried[a.key] { // a small run has few cautious attempts
			a.Plan = new(redrawPower(*a.Plan, salt))
			a.key = a.Key()
			a.omitted = nil
		}
		l.noteMiss(&a, l.records[s].usualWork())
		list = append(list, a)
	}
	return list
}

func (m *sampler) draw(s *sample, p trial.Plan) attempt {
	m.omitted = nil
	in := s.draw(m, p)
	return attempt{Input: in, key: in.Key(), sample: s, omitted: m.omitted}
}

// quiet returns p without packet loss and stalls. Few failures need them, and they are hard to remove later.
func quiet(p trial.Plan) trial.Plan {
	return Only(Only(p, sched.ChooseLoss, nil), sched.ChooseStall, nil)
}

// cued returns an attempt with cues in place of the run's faults.
func (m *sampler) cued(p trial.Plan, cues []point.Cue) trial.Input {
	scenario := &point.Scenario{Cues: cues, Chaos: m.acts[0].Chaos}
	p = Only(withoutActs(p, m.acts), sched.ChooseFault, nil)
	return trial.Input{Plan: p.Taking(scenario), Scenario: scenario}
}

// repeated returns an attempt that has some acts at a random earlier time, and then several times more.
func (m *sampler) repeated(p trial.Plan, acts []*track.Act) trial.Input {
	cues := m.cues(acts)
	if len(cues) > 0 {
		cues[0].Delay = time.Duration(float64(cues[0].Delay) * m.random.Float64())
	}
	m.prolong(cues)
	in := m.cued(p, repeat(cues, min(maxCues, m.size-1), m.random))
	in.Horizon = noHorizon
	return in
}

// short is like repeated, but has its acts early and close together, and then ends the load. That takes
// less time, and leaves fewer operations to repair the damage.
func (m *sampler) short(p trial.Plan, acts []*track.Act) trial.Input {
	const rounds = 3
	cues := m.cues(acts)
	if m.rest == 0 || len(cues) == 0 {
		return m.repeated(p, acts)
	}
	cues[0].Delay = min(cues[0].Delay, time.Duration(2*float64(m.rest)*m.random.Float64()))
	for i := 1; i < len(cues); i++ {
		cues[i].Delay = min(cues[i].Delay, cues[i-1].For+m.rest)
	}
	m.prolong(cues)
	last := acts[len(acts)-1]
	extra := max(cues[len(cues)-1].For-last.For, 0)
	cues = repeat(cues, min(rounds*len(cues), maxCues, m.size-1), m.random)
	at := acts[0].Start
	for i := range cues {
		cue := &cues[i]
		cue.Delay += time.Duration(cue.Share * float64(restsInLoad*m.rest) / 2)
		cue.Share = 0
		at += cue.Delay + cue.Later + max(cue.Wait, m.rest)/4 // it also waits for its point
	}
	return m.endingAfter(m.cued(p, cues), last, at+extra)
}

// endingAfter returns an attempt with a load that ends soon after an act, which has moved to another time.
func (m *sampler) endingAfter(in trial.Input, a *track.Act, at time.Duration) trial.Input {
	if m.rest == 0 {
		return in
	}
	end := at + min(m.end-a.At, a.For+m.rest)
	in.Plan = new(trial.WithLoadEnd(*in.Plan, end))
	in.Horizon = end + m.grace
	return in
}

// most returns an attempt for a failure to which many faults contribute.
func (m *sampler) most(p trial.Plan) trial.Input {
	return m.short(p, m.someActs(min((m.size+2)/2, 2*maxCues)))
}

// prolong makes some of the cues last longer, and moves the later ones by as much. That widens the window
// of a race, and lets one outage reach a timeout to which several have added up.
func (m *sampler) prolong(cues []point.Cue) {
	if m.random.N(3) == 0 {
		return
	}
	for i := range cues {
		cue := &cues[i]
		isOutage := cue.Kind.Interrupts() || cue.Kind == point.Partition || cue.Kind == point.Unplug
		if !isOutage || cue.For >= m.longest || m.random.N(max(len(cues), 2)) > 0 {
			continue
		}
		extra := time.Duration(m.random.Float64() * float64(max(2*m.rest, cue.For)))
		extra = min(extra, m.longest-cue.For)
		if i+1 < len(cues) && cues[i+1].Delay >= cue.For {
			cues[i+1].Delay += extra
		}
		cue.For += extra
	}
}

// cues returns cues for some acts, at about their own times.
func (m *sampler) cues(acts []*track.Act) (cues []point.Cue) {
	previous := &track.Act{At: acts[0].Start, Visits: acts[0].From}
	for i, a := range acts {
		cue := point.Cue{Step: point.Step{Action: a.Action}, Delay: a.At - previous.At, Fresh: len(cues) == 0}
		// A fault that prepares another rarely needs its line, which only an omitted fault may lead to.
		if a.Stall > 0 && i < len(acts)-1 && m.random.N(2) == 0 {
			cue.Stall = 0
			cues = append(cues, cue)
			previous = a
			continue
		}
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
			cue.Delay -= cue.Later
			m.aim(&cue, a, previous)
		}
		cues = append(cues, cue)
		previous = a
	}
	return cues
}

// aim makes a cue wait until about the visit before that of its act, so a rare point may come earlier. A
// fault that was aimed at a call on a file keeps its caller, since few of the calls may be vulnerable.
func (m *sampler) aim(cue *point.Cue, a, previous *track.Act) {
	var callers []uint64
	for _, v := range m.visits[min(previous.Visits, a.Visits):a.Visits] {
		if v.Caller != 0 && cue.Matches(&v.Visit) {
			callers = append(callers, v.Caller)
		}
	}
	visits := max(cue.Nth, 1)
	if a.Site != nil && len(callers) > 0 {
		cue.Caller = callers[len(callers)-1]
		visits = len(slices.DeleteFunc(callers, func(caller uint64) bool { return caller != cue.Caller }))
	}
	interval := cue.Delay / time.Duration(visits)
	cue.Delay -= interval
	cue.Nth = 1
	if m.rest > 0 {
		cue.Wait = max(2*interval, m.rest)
	}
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
func Resample(s *point.Scenario, n uint64) (*trial.Plan, *point.Scenario) {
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
	p := Only(*trial.WholePlan(), sched.ChooseFault, nil)
	p.Salt = n
	resampled := &point.Scenario{Cues: cues, Chaos: s.Chaos}
	return p.Taking(resampled), resampled
}
