package chaos

import (
	"slices"

	"github.com/dstkit/dst/internal/base/generation"
)

// A formerMix holds the choices of the generations before [generation.Portfolio]. Only their saved failures
// run the code in this file, so none of its draws may change.
type formerMix struct {
	morePower       bool   // see Engine.favorPowerLosses
	sparesProcesses bool   // no kind ends a process
	onlyDiskErrors  bool   // with sparesProcesses
	stores          []Host // see Engine.noteStore
}

const formerDiskWeight = 0.5

// has reports whether the run's generation has a feature.
func (e *Engine) has(f generation.Feature) bool { return e.config.Mode.Generation.Has(f) }

func (e *Engine) drawFormerPreset() *preset {
	slots := []string{mixed, inSequence, atLines, atLines, atLines, atLines}
	switch {
	case !e.has(generation.Profiles):
		return presetNamed(mixed)
	case mayReplicate(e):
		slots = []string{onlyPauses, inSequence, atLines, atLines, atLines, onlyPauses}
	case len(timed(e.possible())) > 4:
		slots = []string{mixed, mixed, mixed, atLines}
	}
	return presetNamed(slots[e.draws("style", 0).N(len(slots))])
}

func (e *Engine) drawFormerExtras() {
	sparing := e.draws("no restarts", 0)
	e.former.morePower = e.has(generation.Profiles) && e.draws("more power losses", 0).N(8) > 0
	e.former.sparesProcesses = sparing.N(5) == 0 && e.config.KeepsDamage
	e.former.onlyDiskErrors = sparing.N(2) == 0
	for _, k := range e.possible() {
		if k.draw == nil {
			e.drawFormerExtra(k)
		}
	}
}

func (e *Engine) drawFormerExtra(k *kind) {
	p := &e.profile
	d := e.draws(k.name, 0)
	if !k.atLines() {
		if d.N(3) == 0 || len(timed(e.possible())) == 0 {
			e.addExtra(k, d)
		}
		return
	}
	if p.name != atLines || k.endsProcesses() && e.former.sparesProcesses {
		return
	}
	e.had = p.name
	if d.Float64() < k.odds {
		e.addExtra(k, d)
	}
}

// selectFormerly returns the selection among the timed kinds that can have an effect.
func (e *Engine) selectFormerly(candidates []*kind, used usage) selection {
	candidates = e.sparing(candidates)
	if slices.ContainsFunc(candidates, e.profile.isMain) {
		candidates = slices.DeleteFunc(candidates, func(k *kind) bool { return !e.profile.isMain(k) })
		e.had = e.profile.name
	}
	selected, _ := e.drawMix(candidates, used)
	if used&diskWrites != 0 {
		e.favorPowerLosses(&selected, candidates)
	}
	return selected
}

// favorPowerLosses usually adds that kind to a selection without it. Most bugs of a store without replicas
// need one, so this makes up for the runs that spare power.
func (e *Engine) favorPowerLosses(s *selection, candidates []*kind) {
	k := kindOfBit(powerLossesBit)
	missing := len(s.kinds) > 0 && slices.Contains(candidates, k) && !slices.Contains(s.kinds, k)
	if missing && e.former.morePower && !mayReplicate(e) {
		s.add(k, s.sum)
	}
}

// sparing returns the candidates for a mix. It applies formerMix.sparesProcesses, provided that other
// kinds can do damage.
func (e *Engine) sparing(candidates []*kind) []*kind {
	if !e.former.sparesProcesses {
		return candidates
	}
	rest := slices.DeleteFunc(slices.Clone(candidates), (*kind).endsProcesses)
	disks := slices.DeleteFunc(slices.Clone(rest), func(k *kind) bool { return !k.in(badDisks) })
	if len(disks) > 0 && e.former.onlyDiskErrors {
		return disks
	}
	return pick(slices.ContainsFunc(rest, func(k *kind) bool { return k.aim != nil }), rest, candidates)
}

// noteStore is called when the Go program of h changes a file. Three such targets are probably
// replicas with a leader, which a pause can depose. Only then does the profile onlyPauses begin, in
// which one pause at a line follows another, while the other replicas are healthy.
func (e *Engine) noteStore(h Host) {
	if e.has(generation.Portfolio) || e.profile.name != onlyPauses || e.had == onlyPauses {
		return
	}
	if slices.Contains(e.former.stores, h) || !e.IsTarget(h) {
		return
	}
	e.former.stores = append(e.former.stores, h)
	mayPause := slices.ContainsFunc(e.possible(), e.profile.main)
	asksForMore := e.config.Kinds&^Default() != 0
	if len(e.former.stores) < 3 || !mayPause || asksForMore {
		return
	}
	e.world.Logf("chaos: selected only pauses at lines")
	e.had = onlyPauses
	e.selection = selection{}
	e.watchAllLines()
	e.aiming.current = false
}
