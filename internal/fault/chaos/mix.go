package chaos

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// A pace says how often faults come, and how long they last. The zero pace has no faults.
type pace struct {
	interval    time.Duration // mean time between faults
	short, long time.Duration // range of fault durations
	partition   time.Duration // maximum duration of a partition
	victim      float64       // position in [0, 1) of the host that gets most faults; negative: none
}

// A selection holds the timed kinds of a run.
type selection struct {
	kinds   []*kind
	weights []float64 // of each kind
	sum     float64   // of weights
}

// drawMix draws a selection among some kinds, and a pace. They share a stream, but only the selection
// is drawn again when the candidates change.
func (e *Engine) drawMix(candidates []*kind, used usage) (s selection, m pace) {
	d := e.draws("mix", 0)
	drawnFaultFree := d.N(32) == 0 && e.config.Mode.Profile == ""
	if drawnFaultFree || e.profile.name == faultFree {
		return selection{}, pace{}
	}
	// Few kinds find more bugs than many: each occurs more often, and none keeps the service from
	// reaching the state in which another would hurt. So the number of kinds is log-uniform.
	n := int(math.Exp2(d.Float64() * math.Log2(float64(len(candidates)+1))))
	if n == 1 && d.N(2) == 1 {
		n = min(3, len(candidates))
	}
	rank := map[*kind]float64{}
	for _, k := range candidates {
		rank[k] = d.Exp() / k.weightFor(used) // the lowest n are a weighted sample
	}
	slices.SortStableFunc(candidates, func(a, b *kind) int { return cmp.Compare(rank[a], rank[b]) })
	for _, k := range candidates[:min(n, len(candidates))] {
		s.add(k, math.Exp2(4*d.Float64()-2)*math.Sqrt(k.weightFor(used)))
	}
	m.interval = between(d, max(e.length(faultIntervals.shortest), time.Millisecond), max(e.length(faultIntervals.longest), time.Millisecond))
	m.long = min(between(d, m.interval/8, m.interval*4), e.length(longestFault))
	m.short = m.long / 100
	m.partition = min(between(d, m.interval/4, m.interval*8), e.length(longestFault)) // longer, to overlap other faults
	// Many bugs need two faults on one host: it acknowledges a write while partitioned, then crashes.
	if m.victim = d.Float64(); d.N(2) == 1 {
		m.victim = -1
	}
	return s, m
}

// selectKinds returns the selection among the timed kinds that can have an effect. Each group that
// the profile has, such as its main kinds or its side kinds, gets the same share of the faults.
func (e *Engine) selectKinds(candidates []*kind, used usage) selection {
	p := &e.profile
	if slices.ContainsFunc(e.possible(), func(k *kind) bool { return p.isMain(k) && k.affects&^e.adapted.used == 0 }) {
		e.had = p.name
	}
	if e.had == onlyPauses {
		return selection{}
	}
	usual, _ := e.drawMix(candidates, used)
	if !slices.ContainsFunc(candidates, p.isMain) {
		return usual
	}
	key := e.draws("kinds", 0).Uint64()
	shuffle(candidates, key)
	var main, optIn, sides []*kind
	for _, k := range candidates {
		switch {
		case p.isMain(k):
			if len(main) == 0 || rankOf(k, key) < mainChance {
				main = append(main, k)
			}
		case e.favors(k):
			optIn = append(optIn, k)
		case len(sides) < p.sides && !k.variant && k.weightFor(used) < commonWeight:
			sides = append(sides, k)
		}
	}
	var s selection
	for _, group := range [][]*kind{main, optIn, sides} {
		for _, k := range group {
			s.add(k, 1/float64(len(group)))
		}
	}
	if p.sides > 0 {
		for i, k := range usual.kinds {
			s.add(k, usual.weights[i]/usual.sum)
		}
	}
	return s
}

// shuffle puts a list into the random order that a key selects. The order of two elements does not
// depend on the others, so a selection changes little when the workload uses another facility.
func shuffle[T fmt.Stringer](list []T, key uint64) {
	slices.SortFunc(list, func(a, b T) int { return cmp.Compare(rankOf(a, key), rankOf(b, key)) })
}

func rankOf(x fmt.Stringer, key uint64) float64 { return uniform(sched.Thing(x.String()).Key(), key) }

const (
	mainChance   = 2.0 / 3 // of each main kind to be in a run
	commonWeight = 4       // drawMix selects a kind of this weight so often that it need not be a side kind
)

func (s *selection) add(k *kind, weight float64) {
	if !slices.Contains(s.kinds, k) {
		s.kinds = append(s.kinds, k)
		s.weights = append(s.weights, 0)
	}
	s.weights[slices.Index(s.kinds, k)] += weight
	s.sum += weight
}

// timed returns the kinds that have timed faults.
func timed(list []*kind) []*kind {
	return slices.DeleteFunc(list, func(k *kind) bool { return k.draw == nil })
}

// share returns the part of the run's faults that are of kind k.
func (e *Engine) share(k *kind) float64 {
	switch e.had {
	case faultFree:
		return 0
	case onlyPauses: // most come during another pause, and are dropped
		return pick(k.pausesAtLines(), e.shareAtLines(12*k.weight), 0)
	}
	s := &e.selection
	if i := slices.IndexFunc(s.kinds, func(other *kind) bool { return other == k || k.follows && other.bit == k.bit }); i >= 0 {
		return s.weights[i]/s.sum + e.profile.extras[k]
	}
	return e.profile.extras[k]
}

// gap draws the time from one fault to the next. A quarter of the faults come in bursts.
func (m pace) gap(d *sched.Stream) int64 {
	if m.interval == 0 {
		return math.MaxInt64 / 2
	}
	gap := float64(m.interval) * d.Exp()
	if d.N(4) == 0 {
		gap /= 50
	}
	return int64(gap) + 1
}

func (s *selection) kind(d *sched.Stream) *kind {
	x := d.Float64() * s.sum
	for i, w := range s.weights {
		if x -= w; x < 0 {
			return s.kinds[i]
		}
	}
	return s.kinds[len(s.kinds)-1]
}

func (m pace) duration(d *sched.Stream) time.Duration {
	return max(between(d, m.short, m.long), time.Microsecond)
}

// patience draws how long a fault waits for the call or message that it is aimed at.
func (m pace) patience(d *sched.Stream) time.Duration { return between(d, m.interval/4, 2*m.interval) }

// order shuffles the hosts, and usually puts the victim first.
func (m pace) order(d *sched.Stream, hosts []Host) []Host {
	order := shuffled(d, hosts)
	if d.N(4) > 0 && m.victim >= 0 && len(hosts) > 0 {
		i := slices.Index(order, hosts[int(m.victim*float64(len(hosts)))])
		order[0], order[i] = order[i], order[0]
	}
	return order
}

func (m pace) String() string {
	if m.interval == 0 {
		return "a fault-free run"
	}
	return fmt.Sprintf("a fault about every %v, lasting %v to %v", text.Span(m.interval), text.Span(m.short), text.Span(m.long))
}

// between draws a log-uniform duration from lo to hi.
func between(d *sched.Stream, lo, hi time.Duration) time.Duration {
	x := d.Float64()
	if hi <= lo {
		return hi
	}
	lo = max(lo, time.Microsecond)
	return time.Duration(float64(lo) * math.Pow(float64(hi)/float64(lo), x))
}

func shuffled(d *sched.Stream, hosts []Host) []Host {
	order := slices.Clone(hosts)
	for i := len(order) - 1; i > 0; i-- {
		j := d.N(i + 1)
		order[i], order[j] = order[j], order[i]
	}
	return order
}
