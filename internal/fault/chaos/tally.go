package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// Tally adds the profile and the faults of e, which may be nil, to t. A fault that kills hosts counts as
// its crashes and power losses, unless it damages files.
func (e *Engine) Tally(t *trial.Faults) {
	if e == nil || e.config.repeats != nil {
		return
	}
	t.Profile = e.had
	e.probeEffects()
	for _, f := range e.begun {
		switch {
		case f.rots:
			t.Add(f.kind.name, point.DiskDamage, 1)
		case f.crashes+f.powerLosses > 0:
			t.Add(kindOfBit(crashesBit).name, point.Crashes, f.crashes)
			t.Add(kindOfBit(powerLossesBit).name, point.Crashes|point.LostData, f.powerLosses)
		case f.kind != nil:
			t.Add(f.kind.name, f.family(), 1)
		}
	}
}

// Effective returns how many faults of e, which may be nil, have taken effect.
func (e *Engine) Effective() (n uint64) {
	if e == nil {
		return 0
	}
	for _, f := range e.begun {
		if f.tookEffect() {
			n++
		}
	}
	return n
}

func (f *fault) tookEffect() bool {
	return f.kind != nil && (!f.kind.in(badDisks) || f.hasFailedCall())
}

// anyFault lets a sweep detect that no seed had a fault.
var anyFault = trial.Site{Kind: probing.Chaos}

// probeEffects tells the sweep which kinds could apply to the run, and whether they and the profile
// have taken effect.
func (e *Engine) probeEffects() {
	var effective, probed Kinds
	hadMain := e.had == inSequence && e.sequenceEnd > 0 // the faults of a sequence have ordinary kinds
	for _, f := range e.begun {
		if !f.tookEffect() {
			continue
		}
		effective |= 1<<f.kind.bit | pick(f.crashes > 0, crashes, 0) | pick(f.powerLosses > 0, powerLosses, 0)
		hadMain = hadMain || e.profile.isMain(f.kind)
	}
	if e.had == e.profile.name && e.profile.main != nil {
		e.world.Probe(trial.Site{Kind: probing.Profile, Name: e.had}, hadMain)
	}
	if e.config.Mode.Profile != "" { // the user has chosen to leave kinds out
		return
	}
	for _, k := range e.allowed {
		applies := !k.variant && k.affects&^e.adapted.used == 0
		if k.counted {
			hasBegun := slices.ContainsFunc(e.begun, func(f *fault) bool { return f.kind == k })
			e.world.Probe(trial.Site{Kind: probing.Fault, Name: k.name}, hasBegun)
		} else if applies && !k.in(probed) {
			probed |= 1 << k.bit
			e.world.Probe(trial.Site{Kind: probing.Fault, Name: k.name}, k.in(effective))
		}
	}
}

func kindOfBit(bit int) *kind { return Kinds(1 << bit).rows()[0] }

func (f *fault) family() point.Family {
	switch {
	case f.rots || f.kind.optIn && f.Class == sched.ClassDisk:
		return point.DiskDamage
	case f.empties:
		return point.LostDisks
	case f.kind.in(badDisks):
		return point.DiskErrors
	}
	return point.FamilyOf(f.Class)
}
