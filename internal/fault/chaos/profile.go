package chaos

import (
	"cmp"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

// A profile is the mode of a seed: all that it decides once for a call of Chaos.
type profile struct {
	*preset
	pace
	rounds        rounds
	extras        map[*kind]float64 // the shares of kinds that are only aimed, in addition to the selection's
	sides         int               // the number of rare kinds that a broad run has besides its main ones; 0 in a narrow run
	withLines     bool              // a broad run also has the kinds of the preset lines
	favorsOptIn   bool              // the kinds that the test has added to the default count as main ones
	sparesPower   bool              // crashes replace power losses, so a service without fsync shows its other bugs
	crashesPauses bool              // see fault.leadsToCrash

	// A random continuation of a run draws these again.
	blind       bool // usage is ignored, so that a fault can also hit the first use of a facility
	longOutages bool // see fault.prolong
}

const (
	fewFaults = 3
	maxSides  = 16 // enough for each kind to take effect in an eighth of the seeds
)

// drawProfile sets the engine's profile. Each choice has a stream of its own, so a new one changes no
// other. Some limit the possible kinds, though, so their order matters.
func (e *Engine) drawProfile() {
	c, p := &e.config, &e.profile
	p.preset = e.drawPreset()
	if c.Kinds&crashes != 0 && p.name != onlyPower {
		p.sparesPower = c.Kinds&powerLosses == 0 || p.name == noPower || e.draws("no power losses", 0).N(4) == 0
	}
	if d := e.draws("rounds", 0); c.repeats == nil && d.N(8) > 0 {
		p.rounds = rounds{length: e.drawLength(d, roundLengths), limit: 0.3 + 0.3*d.Float64()}
	}
	_, p.pace = e.drawMix(timed(e.possible()), everything)
	e.had = mixed
	if p.interval == 0 {
		p.preset = presetNamed(faultFree)
		e.had = faultFree
	}
	if p.lengths != (span{}) {
		p.short = e.length(p.lengths.shortest)
		p.long = e.length(p.lengths.longest)
		p.partition = p.long
	}
	if p.few {
		c.MaxFaults = min(1+e.draws("few", 0).N(fewFaults), cmp.Or(c.MaxFaults, fewFaults))
	}
	if !p.pure {
		e.drawSides()
	}
	if e.sim.MayStall() && c.repeats == nil {
		e.drawLockStalls()
	}
	e.drawLeanings()
	e.drawExtras()
}

func (e *Engine) drawExtras() {
	e.profile.extras = map[*kind]float64{}
	for _, k := range e.possible() {
		if k.draw == nil {
			e.drawExtra(k)
		}
	}
	e.ensureMainKind()
}

// drawSides decides whether the run is narrow or broad. A narrow run has only its main kinds, so a
// frequent bug of another kind cannot end it. A broad run adds those of the presets mixed and lines,
// which have thousands of points to cover and need more seeds than their own.
func (e *Engine) drawSides() {
	p := &e.profile
	d := e.draws("sides", 0)
	p.favorsOptIn = d.N(4) > 0
	if d.N(3) == 0 {
		return
	}
	p.sides = 1 + d.N(maxSides)
	// Without replicas, faults at lines keep a service down for much of the run.
	p.withLines = !p.noLines && d.Float64() < pick(mayReplicate(e), 0.8, 0.5)
}

// favors reports whether a kind that the test has asked for counts as a main one. A run has only some of
// several custom kinds, so that one cannot hide the bugs of another.
func (e *Engine) favors(k *kind) bool {
	switch {
	case !e.profile.favorsOptIn:
		return false
	case k.custom != nil:
		return len(e.config.Custom) == 1 || e.draws("favor "+k.name, 0).N(2) == 0
	case k.zonal:
		return e.profile.sides > 0
	}
	return k.optIn
}

// drawLeanings draws the last group of the profile's fields.
func (e *Engine) drawLeanings() {
	e.profile.blind = e.draws("blind", 0).N(16) == 0
	e.profile.longOutages = e.draws("long outages", 0).N(4) == 0
}

// drawLockStalls decides whether goroutines may stall while they hold a lock. A process must not
// end or pause then, since the test may share the lock. So some of the seeds with stalls give up
// the kinds that can do that, if their profiles can do without them.
func (e *Engine) drawLockStalls() {
	var harmless Kinds
	needsOthers := false
	for _, k := range e.possible() {
		if k.class == sched.ClassNetwork || k.class == sched.ClassConnection || k.class == sched.ClassClock || k.bit == askedBit {
			harmless |= 1 << k.bit
		} else if e.profile.isMain(k) {
			needsOthers = true
		}
	}
	on := e.config.Down < 0 || len(e.possible()) == 0
	ends := func(s point.Step) bool {
		return s.Kind != point.Apply && !slices.Contains(names(harmless.rows()), s.Origin)
	}
	needsOthers = needsOthers || e.config.Degraded || e.plansStep(ends)
	losesDisks := e.config.LostDisks && e.profile.favorsOptIn
	mayGiveUp := harmless != 0 && !needsOthers && !losesDisks
	odds := pick(e.profile.main != nil, 2, 4)
	if !on && mayGiveUp && e.draws("lock stalls", 0).N(odds) == 0 {
		on, e.config.Kinds = true, e.config.Kinds&(harmless|1<<stallsBit)
	}
	e.sim.StallUnderLocks(on)
}

// drawExtra decides whether the run has a kind that is only aimed.
func (e *Engine) drawExtra(k *kind) {
	p := &e.profile
	var chance float64
	switch {
	case p.isMain(k):
		chance = max(k.odds, 0.5)
	case k.atAnyLine() && p.withLines:
		chance = k.odds
	case k.atLines(): // they would use up Down
	case e.favors(k):
		chance = 1
	case p.sides > 0:
		chance = 1.0 / 3
	}
	if len(timed(e.possible())) == 0 {
		chance = 1
	}
	if d := e.draws(k.name, 0); d.Float64() < chance {
		e.addExtra(k, d)
	}
}

// ensureMainKind adds a main kind to a profile that has no timed one, and has drawn none of the others.
func (e *Engine) ensureMainKind() {
	main := slices.DeleteFunc(e.possible(), func(k *kind) bool { return !e.profile.isMain(k) })
	occurs := func(k *kind) bool { return k.draw != nil || e.profile.extras[k] > 0 }
	if len(main) > 0 && !slices.ContainsFunc(main, occurs) {
		e.addExtra(main[0], e.draws("main kind", 0))
	}
}

// addExtra draws the share of a kind that is only aimed.
func (e *Engine) addExtra(k *kind, d *sched.Stream) {
	p := &e.profile
	p.extras[k] = math.Exp2(2*d.Float64() - 1)
	if k.atLines() {
		p.extras[k] = e.shareAtLines(k.weight * p.extras[k])
	}
	if k.aim == crashAtLine {
		p.crashesPauses = mayReplicate(e) && d.N(2) == 0
	}
}
