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

// A mix is one seed's selection of fault kinds and its pace. The zero mix has no faults.
type mix struct {
	selection
	extras      map[*kind]float64 // the shares of kinds that are only aimed, in addition to the selection's
	interval    time.Duration     // mean time between faults
	short, long time.Duration     // range of fault durations
	partition   time.Duration     // maximum duration of a partition
	victim      float64           // position in [0, 1) of the host that gets most faults; negative: none
}

// A selection holds the kinds of a mix.
type selection struct {
	kinds   []*kind
	weights []float64 // of each kind
	sum     float64   // of weights
}

func (e *Engine) drawMix(candidates []*kind, used usage) (m mix) {
	d := e.draws("mix", 0)
	if d.N(32) == 0 {
		return mix{}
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
		w := math.Exp2(4*d.Float64()-2) * math.Sqrt(k.weightFor(used))
		m.kinds, m.weights, m.sum = append(m.kinds, k), append(m.weights, w), m.sum+w
	}
	m.interval = between(d, max(e.length(faultIntervals.shortest), time.Millisecond), max(e.length(faultIntervals.longest), time.Millisecond))
	m.long = min(between(d, m.interval/8, m.interval*4), e.length(longestFault))
	m.short = m.long / 100
	m.partition = min(between(d, m.interval/4, m.interval*8), e.length(longestFault)) // longer, to overlap other faults
	// Many bugs need two faults on one host: it acknowledges a write while partitioned, then crashes.
	if m.victim = d.Float64(); d.N(2) == 1 {
		m.victim = -1
	}
	return m
}

// drawSparesPower reports whether the run does without power losses. A service that does not sync would
// otherwise show little but its known loss of data.
func (e *Engine) drawSparesPower() bool {
	if !e.has(profiles) || e.config.Kinds&crashes == 0 {
		return false
	}
	return e.config.Kinds&powerLosses == 0 || e.draws("no power losses", 0).N(4) == 0
}

// timed returns the kinds that have timed faults.
func timed(list []*kind) []*kind {
	return slices.DeleteFunc(list, func(k *kind) bool { return k.draw == nil })
}

// selectExtras selects some of the kinds that are only aimed. If there are no others, it selects all.
func (e *Engine) selectExtras() {
	extras, alone := map[*kind]float64{}, len(timed(e.possible())) == 0
	for _, k := range e.aiming.kinds {
		onlyAimed := k.draw == nil && !k.atLines() && e.style != onlyPauses
		if d := e.draws(k.name, 0); onlyAimed && (d.N(3) == 0 || alone) {
			extras[k.kind] = math.Exp2(2*d.Float64() - 1)
		}
	}
	e.drawLineShares(extras)
	e.mix.extras = extras
	for _, h := range e.world.Hosts() {
		e.watchLines(h)
	}
}

// share returns the part of the mix's faults that are of kind k.
func (m *mix) share(k *kind) float64 {
	if m.interval == 0 {
		return 0
	}
	if i := slices.IndexFunc(m.kinds, func(other *kind) bool { return other == k || k.follows && other.bit == k.bit }); i >= 0 {
		return m.weights[i]/m.sum + m.extras[k]
	}
	return m.extras[k]
}

// gap draws the time from one fault to the next. A quarter of the faults come in bursts.
func (m mix) gap(d *sched.Stream) int64 {
	if m.interval == 0 {
		return math.MaxInt64 / 2
	}
	gap := float64(m.interval) * d.Exp()
	if d.N(4) == 0 {
		gap /= 50
	}
	return int64(gap) + 1
}

func (m mix) kind(d *sched.Stream) *kind {
	x := d.Float64() * m.sum
	for i, w := range m.weights {
		if x -= w; x < 0 {
			return m.kinds[i]
		}
	}
	return m.kinds[len(m.kinds)-1]
}

func (m mix) duration(d *sched.Stream) time.Duration {
	return max(between(d, m.short, m.long), time.Microsecond)
}

// patience draws how long a fault waits for the call or message that it is aimed at.
func (m mix) patience(d *sched.Stream) time.Duration { return between(d, m.interval/4, 2*m.interval) }

// order shuffles the hosts, and usually puts the victim first.
func (m mix) order(d *sched.Stream, hosts []Host) []Host {
	order := shuffled(d, hosts)
	if d.N(4) > 0 && m.victim >= 0 && len(hosts) > 0 {
		i := slices.Index(order, hosts[int(m.victim*float64(len(hosts)))])
		order[0], order[i] = order[i], order[0]
	}
	return order
}

func (m mix) String() string {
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
