package chaos

import (
	"cmp"
	"math/bits"
	"slices"
	"strconv"
	"time"

	"github.com/dstkit/dst/internal/base/hashtable"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// Each target gets about the same share of a seed's aimed faults, however often it is visited. The
// chance of a fault at a visit is
//
//	elapsed time ÷ (fault interval × number of targets × visits of this target)
const (
	aimedShare = 0.5   // of the faults of a kind that can be aimed
	headStart  = 0.125 // of Until: the time that counts as elapsed when faults begin
	minTargets = 8     // that are assumed to exist, so that the first ones do not get all faults
	maxChance  = 0.5   // at one visit
)

// A target is the moment before or after the calls at a point.
type target struct {
	// Each visit reads these, so they are adjacent in memory.
	aimed *kindSet // the kinds that can be aimed at it
	key   uint64   // of name
	seen  [2]bool  // whether it has had a visit on a connection, and one without

	// The first visit of each process may be a part of recovery, so those count as a second target.
	visits *[2]uint64 // the later ones, and the first ones; nil until Engine.beginTarget
	boot   int        // of the latest visit
	latest int64      // when that was

	name   sched.Thing      // the subject of its decisions
	listed []sched.Decision // in Config.Listed, and not yet injected
}

// A kindSet is an ordered set of kinds. Thousands of targets share a few sets, and so their rates.
type kindSet struct {
	kinds   []*aimedKind
	rate    float64 // the sum of their rates
	version int     // of those
	larger  map[*aimedKind]*kindSet
}

// with returns the set that has k in addition.
func (s *kindSet) with(k *aimedKind) *kindSet {
	if s.larger == nil {
		s.larger = map[*aimedKind]*kindSet{}
	}
	if s.larger[k] == nil {
		s.larger[k] = &kindSet{kinds: append(slices.Clip(s.kinds), k)}
	}
	return s.larger[k]
}

// aiming is an engine's state for the faults that are aimed at targets.
type aiming struct {
	key     uint64       // selects the visits that get a fault
	kinds   []*aimedKind // that are selected and possible
	current bool         // their rates are up to date
	version int          // of those rates

	none     kindSet               // the empty set, from which all others are made
	named    hashtable.Table[bool] // the keys of the targets
	lines    map[string][]*target  // the targets of each line, on all hosts
	counters pages[[2]uint64]      // see target.visits
	counted  int                   // how many of those are in use
}

// An aimedKind is a kind with the state of its targets.
type aimedKind struct {
	*kind
	targets int     // how many are known
	rate    float64 // faults for each nanosecond and target
}

// newAiming returns the state for those of the kinds that can be aimed.
func newAiming(kinds []*kind) aiming {
	a := aiming{lines: map[string][]*target{}}
	for _, k := range kinds {
		if k.aim != nil {
			a.kinds = append(a.kinds, &aimedKind{kind: k})
		}
	}
	return a
}

// beginTarget prepares a target for its first visit. All hosts share the counter of a line, so that a
// line that only the leader runs gets as many faults as one that all run.
func (e *Engine) beginTarget(t *target, v *track.Visit) {
	a := &e.aiming
	t.aimed = &a.none
	t.latest = e.start - 1
	if v.Op == point.Run {
		others := a.lines[v.Subject]
		a.lines[v.Subject] = append(others, t)
		if len(others) > 0 {
			t.visits = others[0].visits
			return
		}
	}
	t.visits = a.counters.at(a.counted)
	a.counted++
}

// addKinds adds the kinds that suit a visit to its target. One point may have messages of the same
// name over TCP and over UDP, so this is called for the first visit of each.
func (e *Engine) addKinds(t *target, both *targets, h Host, v *track.Visit) {
	for _, k := range e.aiming.kinds {
		if k.custom != both.custom {
			continue
		}
		if pick(v.After, k.aim.after, k.aim.before)&v.Op != 0 && !slices.Contains(t.aimed.kinds, k) && k.aim.suits(e, h, v) {
			t.aimed = t.aimed.with(k)
			if v.Op != point.Run { // otherwise another host has made those visits, and has counted the line
				k.targets += int(min(t.visits[0], 1) + min(t.visits[1], 1)) //nolint:gosec // at most 2
				e.aiming.current = false
			}
		}
	}
	if len(t.aimed.kinds) == 0 || t.name != "" {
		return
	}
	t.name = sched.Thing("chaos " + strconv.Itoa(e.nth) + pick(v.After, " after ", " before ") + v.Site.String())
	if both.caller != 0 {
		t.name += sched.Thing(" from " + strconv.FormatUint(both.caller, 16))
	}
	if both.custom != nil {
		t.name += sched.Thing(" for " + both.custom.Name)
	}
	t.key = t.name.Key()
	for *e.aiming.named.At(t.key) { // a request and a pushed message may have the same description
		t.name += "'"
		t.key = t.name.Key()
	}
	*e.aiming.named.At(t.key) = true
	for _, d := range e.config.Listed {
		if d.Key == t.key {
			t.listed = append(t.listed, d)
		}
	}
	slices.SortFunc(t.listed, func(a, b sched.Decision) int { return cmp.Compare(a.Nth, b.Nth) })
}

// Redraw is called when the run's random decisions change, on an engine that may be nil.
func (e *Engine) Redraw() {
	if e != nil {
		e.drawLeanings()
		e.aiming.key = e.draws("aim", 0).Uint64()
	}
}

// updateRates divides the mix's faults among the targets.
func (e *Engine) updateRates() {
	a := &e.aiming
	a.current = true
	a.version++
	for _, k := range a.kinds {
		k.rate = 0
		if share := e.share(k.kind); share > 0 {
			k.rate = aimedShare * k.aim.pace * share / float64(e.profile.interval) / float64(max(k.targets, minTargets))
		}
	}
}

// The number of the decision for an aimed fault holds a time and the kind's position in the table.
// A rerun injects a listed fault at the target's first visit from that time on. The time is halfway
// from the previous visit, so the fault keeps its place when operations or other faults are removed.
const kindBits = 6

// offerTarget counts a visit, and injects the fault that the seed or the plan has for it.
func (e *Engine) offerTarget(t *target, h Host, v *track.Visit, verdict *point.Verdict) {
	now, previous := e.sim.Now(), t.latest
	if len(t.aimed.kinds) == 0 || now == previous {
		return
	}
	first := pick(t.boot != v.Boot && v.Op != point.Run, 1, 0)
	t.boot, t.latest = v.Boot, now
	if t.visits[first]++; t.visits[first] == 1 {
		for _, k := range t.aimed.kinds {
			k.targets++
		}
		e.aiming.current = false
	}
	k := e.drawKind(t, first)
	if k == nil && e.config.Listed == nil {
		return
	}
	possible := func(k *kind) bool { return k != nil && !verdict.Decided() && k.aim.suits(e, h, v) }
	due := possible(k) && !e.rests() && !e.passesOver(t, h, v)
	var number uint64
	if e.config.Listed != nil {
		k, number = t.listedAt(now - e.start)
		due = possible(k)
	} else if due {
		number = uint64((previous+now+1)/2-e.start)<<kindBits | k.position()
	}
	if !due {
		return
	}
	f, d := e.newFault(k, t.name, number), e.draws(string(t.name), number)
	f.duration, f.order = e.profile.duration(d), []Host{h}
	if k.atLines() && !f.admitAtLine(time.Duration(now-previous)) {
		return
	}
	var later time.Duration
	if v.After && k.class == sched.ClassKill {
		later = moment(d)
	}
	k.aim.draw(f, d, &scene{*v, verdict})
	if e.endangersLock(v, f.action.Kind) {
		return
	}
	if f.aimAt(v, verdict, later); e.attempt(f) && len(t.listed) > 0 {
		t.listed = t.listed[1:]
	}
}

// listedAt returns the kind and number of the listed fault that is due after some time, or nil.
func (t *target) listedAt(elapsed int64) (*kind, uint64) {
	if len(t.listed) == 0 || int64(t.listed[0].Nth>>kindBits) > elapsed {
		return nil, 0
	}
	number := t.listed[0].Nth
	for _, k := range t.aimed.kinds {
		if k.position() == number%(1<<kindBits) {
			return k.kind, number
		}
	}
	return nil, 0
}

// drawKind returns the kind of the random fault at the latest visit, which is usually nil.
func (e *Engine) drawKind(t *target, first int) *kind {
	a := &e.aiming
	if !a.current {
		e.updateRates()
	}
	set := t.aimed
	if set.version != a.version {
		set.version, set.rate = a.version, 0
		for _, k := range set.kinds {
			set.rate += k.rate
		}
	}
	elapsed := float64(e.sim.Now()-e.start) + headStart*float64(e.config.Until)
	chance, x := min(set.rate*elapsed/float64(t.visits[first]), maxChance), uniform(t.key^a.key, 2*t.visits[first]+uint64(first))
	if x >= chance {
		return nil
	}
	x *= set.rate / chance
	for _, k := range t.aimed.kinds {
		if x -= k.rate; x < 0 {
			return k.kind
		}
	}
	return nil
}

// uniform hashes two numbers to one in [0, 1). A stream for each visit would be too slow.
func uniform(key, n uint64) float64 {
	const a, b = 0x9e3779b97f4a7c15, 0xd1b54a32d192ed03
	x := key + n*a
	hi, lo := bits.Mul64(x, x^b)
	return float64((hi^lo)*a>>11) / (1 << 53)
}

// leftToTargets reports whether a timed fault is dropped, because an aimed one takes its place.
func (e *Engine) leftToTargets(f *fault) bool {
	hasTargets := slices.ContainsFunc(e.aiming.kinds, func(k *aimedKind) bool { return k.kind == f.kind && k.targets > 0 })
	return !f.listed() && hasTargets && e.draws("aimed", f.index).Float64() < aimedShare
}
