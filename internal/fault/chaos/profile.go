package chaos

import (
	"fmt"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A preset is a named profile. Some faults find their bugs only if they have much of a run to
// themselves.
type preset struct {
	name   string
	finds  string     // the kind of bug that it is for
	needs  string     // what a test must have for it
	shares [3]int     // of the seeds, for each shape of test; without any, only -dst.profile selects it
	since  generation // the first that draws it, or 0

	// main selects the kinds that it concentrates on, or is nil. The timed ones among them replace
	// all other timed kinds. Kinds at lines occur only if it selects them.
	main func(*kind) bool
}

// The shapes of tests.
const (
	replicas  = iota // three or more targets
	manyKinds        // otherwise, over four timed kinds; most bugs need one, and lines keep them away
	fewKinds
)

const (
	mixed      = "mixed"      // also stands in for a preset that the test cannot have
	onlyPauses = "pauses"     // see Engine.noteStore
	faultFree  = "fault-free" // has its share in Engine.drawMix
)

// presets lists the named profiles. Saved failures depend on the order, so new ones go at the end.
var presets = []preset{
	{name: faultFree, finds: "bugs that need no fault"},
	{name: mixed, finds: "bugs that need a few ordinary faults", shares: [3]int{manyKinds: 3, fewKinds: 1}},
	{
		name: onlyPauses, finds: "a deposed leader that acts on an old check",
		needs:  "three targets that write files and may go down, Pauses, and only default Kinds",
		shares: [3]int{replicas: 2}, main: (*kind).pausesAtLines,
	},
	{
		name: "sequences", finds: "lost decisions, and bugs in catching up",
		needs:  "two targets that may go down, and Partitions with Crashes, PowerLosses or Pauses",
		shares: [3]int{replicas: 1, fewKinds: 1}, main: (*kind).isSequence,
	},
	{
		name: "lines", finds: "races between a goroutine and a pause, shutdown or crash",
		needs:  "a target that may go down, and either Pauses, or Stalls with Restarts, Crashes or PowerLosses",
		shares: [3]int{replicas: 3, manyKinds: 1, fewKinds: 4}, main: (*kind).atLines,
	},
}

func (p *preset) isMain(k *kind) bool { return p.main != nil && p.main(k) }

// presetNamed returns the preset with a name, or nil.
func presetNamed(name string) *preset {
	if i := slices.IndexFunc(presets, func(p preset) bool { return p.name == name }); i >= 0 {
		return &presets[i]
	}
	return nil
}

// CheckProfile returns an error unless name is that of a profile, or empty.
func CheckProfile(name string) error {
	if name == "" || presetNamed(name) != nil {
		return nil
	}
	var choices string
	for _, p := range presets {
		choices += fmt.Sprintf("\n\t%-11s for %s", p.name, p.finds)
	}
	return fmt.Errorf("expected a profile of Chaos, found %q; use one of these:%s", name, choices)
}

// ExplainProfile returns why a run has had another profile than the selected one, or none.
func ExplainProfile(selected, had string) notice.Notice {
	if had == "" {
		return notice.ProfileWithoutChaos.With(selected)
	}
	return notice.ProfileRuledOut.With(had, selected, presetNamed(selected).needs)
}

// A profile is the mode of a seed: all that it decides once for a call of Chaos.
type profile struct {
	*preset
	pace
	rounds        rounds
	extras        map[*kind]float64 // the shares of kinds that are only aimed, in addition to the selection's
	sparesPower   bool              // crashes replace power losses, so a service without fsync shows its other bugs
	crashesPauses bool              // see fault.leadsToCrash

	// A random continuation of a run draws these again.
	blind           bool // usage is ignored, so that a fault can also hit the first use of a facility
	longOutages     bool // see fault.prolong
	morePower       bool // see Engine.favorPowerLosses
	sparesProcesses bool // no kind ends a process, since a restart would erase damage that a check looks for
	onlyDiskErrors  bool // with sparesProcesses; their weight is too low otherwise
}

// drawProfile sets the engine's profile. Each choice has a stream of its own, so a new one changes no
// other. Some limit the possible kinds, though, so their order matters.
func (e *Engine) drawProfile() {
	c, p := &e.config, &e.profile
	p.preset = e.drawPreset()
	if e.has(profiles) && c.Kinds&crashes != 0 {
		p.sparesPower = c.Kinds&powerLosses == 0 || e.draws("no power losses", 0).N(4) == 0
	}
	if d := e.draws("rounds", 0); e.has(profiles) && c.repeats == nil && d.N(8) > 0 {
		p.rounds = rounds{length: e.drawLength(d, roundLengths), limit: 0.3 + 0.3*d.Float64()}
	}
	_, p.pace = e.drawMix(timed(e.possible()), everything)
	e.had = mixed
	if p.interval == 0 {
		p.preset = presetNamed(faultFree)
		e.had = faultFree
	}
	if e.sim.MayStall() && c.repeats == nil {
		e.drawLockStalls()
	}
	e.drawLeanings()
	p.extras = map[*kind]float64{}
	for _, k := range e.possible() {
		switch d := e.draws(k.name, 0); {
		case k.draw != nil:
		case k.atLines():
			e.drawLineShare(k, d)
		case d.N(3) == 0 || len(timed(e.possible())) == 0:
			p.extras[k] = math.Exp2(2*d.Float64() - 1)
		}
	}
}

func (e *Engine) drawPreset() *preset {
	shape, offset := fewKinds, 0
	switch {
	case e.config.Mode.Profile != "":
		return presetNamed(e.config.Mode.Profile)
	case !e.has(profiles):
		return presetNamed(mixed)
	case mayReplicate(e):
		shape = replicas
		offset = 1 // saved failures depend on it
	case len(timed(e.possible())) > 4:
		shape = manyKinds
	}
	var slots []*preset
	for i, p := range presets {
		if e.has(p.since) {
			slots = append(slots, slices.Repeat([]*preset{&presets[i]}, p.shares[shape])...)
		}
	}
	return slots[(e.draws("style", 0).N(len(slots))+offset)%len(slots)]
}

// drawLeanings draws the last group of the profile's fields.
func (e *Engine) drawLeanings() {
	p, sparing := &e.profile, e.draws("no restarts", 0)
	p.blind = e.draws("blind", 0).N(16) == 0
	p.longOutages = e.draws("long outages", 0).N(4) == 0
	p.morePower = e.has(profiles) && e.draws("more power losses", 0).N(8) > 0
	p.sparesProcesses = sparing.N(5) == 0 && e.config.KeepsDamage && e.mayGiveUpKinds()
	p.onlyDiskErrors = sparing.N(2) == 0
}

// mayGiveUpKinds reports false if the user has selected a profile for its main kinds.
func (e *Engine) mayGiveUpKinds() bool { return e.config.Mode.Profile == "" || e.profile.main == nil }

// drawLockStalls decides whether goroutines may stall while they hold a lock. A process must not
// end or pause then, since the test may share the lock. So a quarter of the seeds with stalls give
// up the kinds that can do that.
func (e *Engine) drawLockStalls() {
	var harmless Kinds
	for _, k := range e.possible() {
		if k.class == sched.ClassNetwork || k.class == sched.ClassConnection || k.class == sched.ClassClock {
			harmless |= 1 << k.bit
		}
	}
	on := e.config.Down < 0 || len(e.possible()) == 0
	ends := func(s point.Step) bool { return !slices.Contains(names(harmless.rows()), s.Origin) }
	mayGiveUp := harmless != 0 && !e.config.Degraded && !e.plansStep(ends) && e.mayGiveUpKinds()
	if !on && mayGiveUp && e.draws("lock stalls", 0).N(4) == 0 {
		on, e.config.Kinds = true, e.config.Kinds&(harmless|1<<stallsBit)
	}
	e.sim.StallUnderLocks(on)
}

// drawLineShare adds a kind at lines to the extras, if the profile is to have it.
func (e *Engine) drawLineShare(k *kind, d *sched.Stream) {
	p := &e.profile
	if !p.isMain(k) || p.name == onlyPauses || k.endsProcesses() && p.sparesProcesses {
		return
	}
	e.had = p.name
	if d.Float64() < k.odds {
		p.extras[k] = e.shareAtLines(k.weight * math.Exp2(2*d.Float64()-1))
		if k.aim == crashAtLine {
			p.crashesPauses = mayReplicate(e) && d.N(2) == 0
		}
	}
}
