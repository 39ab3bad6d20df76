package sched

import (
	"math"
	"time"

	"github.com/dstkit/dst/internal/base/hashtable"
)

// A stallBudget keeps stalls within what a busy machine does. Without it, many short stalls would
// add up to any timeout. Stalls that overlap count once.
type stallBudget struct {
	bound  int64
	credit int64 // the longest stall that may begin now
	spent  int64
	at     int64 // the virtual time of these figures
	booked int64 // each stall moves this time ahead, which limits their number

	reserve int64 // of credit, for the stalls that wait for a reply
}

const (
	stallRecovery = 10 // nanoseconds without a stall earn one of credit
	minStall      = int64(2 * time.Microsecond)

	// A run with fewer stalls is easier to minimize.
	stallBurst   = 32
	stallSpacing = int64(100 * time.Millisecond)
)

func newStallBudget(bound time.Duration, now int64) stallBudget {
	return stallBudget{bound: int64(bound), credit: int64(bound), at: now}
}

// advance accounts for the time up to now, during all or none of which a goroutine was stalled.
func (b *stallBudget) advance(now int64, stalled bool) {
	if passed := now - b.at; stalled {
		b.credit, b.spent = b.credit-passed, b.spent+passed
	} else {
		b.credit = min(b.bound, b.credit+passed/stallRecovery)
	}
	b.at = now
}

// spare returns the longest ordinary stall that may begin now.
func (b *stallBudget) spare() int64 { return b.credit - b.reserve }

// take reports whether another stall may begin, which then books some time.
func (b *stallBudget) take(spacing int64) bool {
	if b.spare() < min(minStall, b.bound) || b.booked > b.at+stallBurst*stallSpacing {
		return false
	}
	b.booked = max(b.booked, b.at) + spacing
	return true
}

// A stallMix is one seed's choice of where goroutines stall and for how long. Each seed enables
// a random subset of the sites, so a site that runs once has the same chance as one in a hot loop.
type stallMix struct {
	key    uint64
	masks  [moments]uint64
	aimed  float64 // the share of stalls that last until just after a timer or packet
	long   float64 // the share of the others that use all credit
	whole  bool    // a stall affects all goroutines of a process
	jitter bool    // stalls are short, and frequent at all sites
	sites  hashtable.Table[siteVisits]

	frequent bool // most stalls end at once, so more of them may begin
}

// siteVisits counts the recent visits of a site on one machine.
type siteVisits struct {
	recent, all uint64
	since       int64
}

// drawStallMix returns nil for a seed without stalls. More seeds have them if they are not just one
// of the faults of Chaos.
func drawStallMix(r *Stream, requested bool) *stallMix {
	if n := r.N(4); n == 0 || n == 1 && !requested {
		return nil
	}
	m := &stallMix{key: r.Uint64()}
	m.aimed = [...]float64{0, 0.5, 1}[r.N(3)]
	m.long = [...]float64{0.1, 0.9}[r.N(2)]
	// Programs have from ten to thousands of sites.
	rarity := 1 + r.N(4)
	if r.N(4) == 0 {
		rarity += 4
	}
	m.masks = [moments]uint64{Running: 1<<rarity - 1, Waking: 1<<(rarity-1) - 1, Starting: 1<<(rarity-1) - 1}
	if r.N(8) == 0 { // threads wait for a core, but are not preempted
		m.masks = [moments]uint64{Running: math.MaxUint64, Waking: m.masks[Waking] >> 1, Starting: m.masks[Starting] >> 1}
	}
	if r.N(8) == 0 {
		m.whole, m.aimed = true, 0
	}
	if r.N(4) == 0 && requested {
		m.jitter, m.whole = true, false
		m.masks = [moments]uint64{Running: [...]uint64{3, math.MaxUint64}[r.N(2)]}
	}
	return m
}

// enables reports whether a stall may begin at a site. The runtime makes the same test.
func (m *stallMix) enables(at *stallPoint) bool { return mix(at.site^m.key)&m.masks[at.moment] == 0 }

// A stallLength says when a stall ends. The zero value means no stall.
type stallLength struct {
	most    int64
	wakeups uint64 // if not 0: after this many wakeups in the process, plus margin
	margin  int64
	reply   replyKind
}

// draw decides on a stall at an enabled site.
func (m *stallMix) draw(machine *Machine, at *stallPoint, budget *stallBudget) stallLength {
	// The chance falls with each visit, and recovers with time, so stalls go on throughout a run.
	site, now := at.site+uint64(machine.id), budget.at
	v := m.sites.At(site)
	if now-v.since > int64(time.Second) {
		v.recent, v.since = v.recent/2, now
	}
	v.recent++
	v.all++
	r := Stream{state: mix(mix(m.key+site) ^ v.all)}
	if ds := machine.w.decisions; ds != nil {
		r.state ^= ds.salt ^ ds.change(r.state)
	}
	chance, spacing := 1/float64(v.recent+1), stallSpacing
	if m.jitter {
		chance, spacing = 16/float64(v.recent+64), stallSpacing/4
	} else if m.frequent {
		spacing /= 16
	}
	if !r.Chance(chance) || !budget.take(spacing) {
		return stallLength{}
	}
	switch {
	case m.jitter:
		return stallLength{most: min(logUniform(&r, budget.bound>>10+1, budget.bound>>4+1), budget.spare())}
	case r.Chance(m.aimed):
		margin := logUniform(&r, minStall, 100*minStall)
		if own := at.timer - now; own > 0 && own+margin <= budget.spare() && r.N(2) == 0 {
			return stallLength{most: own + margin} // nothing waits for this timer yet
		}
		return stallLength{most: budget.spare(), wakeups: drawWakeups(&r), margin: margin}
	case r.Chance(m.long):
		return stallLength{most: budget.spare()}
	}
	return stallLength{most: min(logUniform(&r, budget.bound>>11+1, budget.bound), budget.spare())}
}

// drawWakeups returns the number of wakeups that a stall waits for: 1 in half of all cases, at most 7.
func drawWakeups(r *Stream) uint64 { return uint64(max(1, logUniform(r, 1, 16)/2)) }

func logUniform(r *Stream, lo, hi int64) int64 {
	return int64(float64(lo) * math.Pow(float64(hi)/float64(lo), r.Float64()))
}
