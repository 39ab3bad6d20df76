package sched

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hashtable"
)

// Decisions are recorded so that a run can be repeated with some of them left out. That is how a
// failure is made smaller, and how the faults that it needs are found: see package shrink. It works
// because a decision is keyed by what it is about, not by how many draws came before: the third
// packet from a to b is lost or not, whatever else happens in the run.

// A Choice is a kind of random decision.
type Choice uint8

const (
	ChooseOther   Choice = iota // what has no harmless alternative, such as the number of a port: no plan changes it
	ChooseLatency               // how long a packet travels
	ChooseLoss
	ChooseBurst // whether a link begins to lose packets, or ends
	ChooseCorruption
	ChooseDuplicate
	ChooseReorder
	ChooseRule // whether a rule applies to a packet, and how
	ChooseName // how a name server fails
	ChooseIO   // how a call of a file system fails
	ChooseTime // how long it takes
	ChooseWrite
	ChoosePower // what a loss of power leaves of a file
	ChooseClock
	ChooseProbe     // what a Buggify or a Knob of the program does
	ChooseFault     // a fault of the test's: whether it happens, and how
	ChooseOperation // an operation of the test's workload
	ChooseStall     // a goroutine is stalled
	ChooseQuirk     // a host does what Linux or Go may do, instead of the tidiest thing
	NumChoices
)

// choiceTexts has for each choice its name, a text for one decision (%s is its subject, %d which
// decision about that subject it is), and a text for n of them.
var choiceTexts = [NumChoices]struct{ name, one, all string }{
	ChooseOther:      {"other", "%s: %d", "%d other decisions"},
	ChooseLatency:    {"latency", "%s: latency of packet %d", "the latency of %d packets"},
	ChooseLoss:       {"loss", "%s: packet %d dropped", "%d dropped packets"},
	ChooseBurst:      {"burst", "%s: burst of packet loss at packet %d", "%d packets in bursts of loss"},
	ChooseCorruption: {"corruption", "%s: packet %d corrupted", "%d corrupted packets"},
	ChooseDuplicate:  {"duplicate", "%s: packet %d duplicated", "%d duplicated packets"},
	ChooseReorder:    {"reorder", "%s: packet %d reordered", "%d reordered packets"},
	ChooseRule:       {"rule", "%s to packet %d", "%d packets affected by network faults"},
	ChooseName:       {"name", "%s's DNS query %d failed or was delayed", "%d failed or delayed DNS queries"},
	ChooseIO:         {"io", "%s: call %d failed", "%d disk errors"},
	ChooseTime:       {"time", "%s: latency of call %d", "the latency of %d file operations"},
	ChooseWrite:      {"write", "%s: page write %d was corrupted", "%d corrupted disk pages"},
	ChoosePower:      {"power", "%s: unsynced data in power loss %d", "unsynced data of up to %d files lost with the power"},
	ChooseClock:      {"clock", "%s's clock was wrong (adjustment %d)", "%d clock errors"},
	ChooseProbe:      {"probe", "%s fired (call %d)", "%d Buggify and Knob calls"},
	ChooseFault:      {"fault", "%s (fault %d)", "%d faults"},
	ChooseOperation:  {"operation", "%s %d", "%d operations"},
	ChooseStall:      {"stall", "a goroutine of %s was stalled (visit %d of a site)", "%d stalls"},
	ChooseQuirk:      {"quirk", "%[1]s", "%d quirks of Linux and Go"},
}

func (c Choice) String() string { return choiceTexts[c].name }

// All returns in words what n decisions of a kind decided.
func (c Choice) All(n int) string { return fmt.Sprintf(choiceTexts[c].all, n) }

// A Subject is what decisions are about: a link, a file, a host.
type Subject interface {
	Key() uint64    // the same in every run of the program
	String() string // for people
}

// A Thing is a Subject that is nothing but a name.
type Thing string

// Key is a hash of the name.
func (t Thing) Key() uint64    { return NewStream(0, string(t)).state }
func (t Thing) String() string { return string(t) }

// On begins a decision: the draws up to the next call belong to it. They follow from the seed,
// the kind of decision, its subject, and which decision of that kind about that subject it is.
// So they do not depend on what else was drawn, and one decision can be left out while all
// others stay. If the run follows a [Plan], all draws of a decision that the plan does not keep
// are zero, which is always the harmless choice.
//
//	if s.On(ChooseLoss, link, n).Chance(0.05) { … } // is packet n of the link lost?
func (s *Stream) On(c Choice, about Subject, nth uint64) *Stream {
	key := about.Key()
	s.state = s.first(c, key, nth)
	if s.w != nil && s.w.decisions != nil {
		s.log = s.w.decisions
		if c == ChooseOther || s.w.Unplanned { // not recorded: no plan changes it
			s.state ^= s.log.salt
			s.log, s.calm, s.mark = nil, false, 0
			return s
		}
		var as uint64
		as, s.calm = s.log.begin(s.w, c, about, Decision{Choice: c, Key: key, Nth: nth, Mark: s.mark})
		s.state = s.first(c, key, as) ^ s.log.salt
		if p := s.log.plan; p != nil && p.Salt != 0 && c < ChooseProbe {
			s.state ^= mix(p.Salt)
		}
		s.state ^= s.log.change(s.state)
		s.mark = 0
	}
	return s
}

// first returns the state from which the draws of a decision follow.
func (s *Stream) first(c Choice, key, nth uint64) uint64 {
	return mix(mix(s.base^key)^nth) ^ uint64(c)*0x9e3779b97f4a7c15
}

// Marks reports whether decisions are recorded, or are found by their marks. Otherwise Mark is not
// worth the time that a hash takes.
func (s *Stream) Marks() bool {
	if s.w == nil || s.w.decisions == nil {
		return false
	}
	plan := s.w.decisions.plan
	return !s.w.Unrecorded || plan != nil && plan.ByMark
}

// Mark identifies the next decision by its content, such as a hash of the packet, which is not 0.
// Where a change of the run adds or removes packets, the fifth one is another than before; a
// plan can find it by its mark.
func (s *Stream) Mark(hash uint64) { s.mark = hash }

// A Decision is a random decision of a run that had an effect: a draw that was not zero.
type Decision struct {
	Choice Choice
	Key    uint64 // of its subject
	Nth    uint64 // which one of this kind about this subject
	Mark   uint64 // see [Stream.Mark]; 0 if there is none
	Again  uint64 // how many decisions with this mark came before
	About  string // the subject, for people
	At     int64  // virtual time

	Delay time.Duration // of a stall; a plan that keeps the decision may change it
}

// identity returns the decision without what does not identify it, as a key for maps.
func (d Decision) identity(byMark bool) Decision {
	if byMark && d.Mark != 0 {
		return Decision{Choice: d.Choice, Key: d.Key, Mark: d.Mark, Again: d.Again}
	}
	return Decision{Choice: d.Choice, Key: d.Key, Nth: d.Nth}
}

func (d Decision) String() string {
	nth := d.Nth
	if ChooseLatency <= d.Choice && d.Choice <= ChooseReorder {
		nth >>= 1 // a packet and its duplicate have a number each, for their own latencies
	}
	return fmt.Sprintf(choiceTexts[d.Choice].one, d.About, nth)
}

// decisions are those of one run: which were made, and the plan that says which to keep.
type decisions struct {
	plan  *Plan
	made  []Decision              // the last one stays only if drawn is set when the next begins
	drawn bool                    // the last of them had an effect
	salt  uint64                  // changes all draws, if not 0: see Redraw
	again hashtable.Table[uint64] // how many decisions had a mark, by a hash of their identity
	bytes []byte                  // change the draws of some: see Change

	listed uint32     // a bit for each kind in plan.Keep
	quirks []Decision // kept apart from made: see drawQuirk
}

// begin notes a decision. It returns the number with which it is drawn, and whether its draws
// are zero. The number is the one in the plan: the packet may have another one in this run, but is
// to meet the same fate.
func (ds *decisions) begin(w *World, c Choice, about Subject, d Decision) (as uint64, calm bool) {
	// Each packet has several decisions, and a rerun's plan omits most of their kinds altogether.
	if ds.plan != nil && !ds.plan.KeepsAll(c) && ds.listed&(1<<c) == 0 {
		return 0, true
	}
	if d.Mark != 0 {
		again := ds.again.At(mix(mix(d.Key^uint64(c)) ^ d.Mark))
		d.Again = *again
		*again++
	}
	nth, kept := ds.plan.keeps(d)
	if !kept {
		return 0, true
	}
	if w.Unrecorded && c != ChooseStall { // a stall keeps its length in its decision
		return nth, false
	}
	d.Nth = nth
	// Most decisions have no effect: no loss, no fault. Those are dropped as soon as the next begins.
	if n := len(ds.made); n > 0 && !ds.drawn {
		ds.made = ds.made[:n-1]
	}
	d.About, d.At = about.String(), w.Now()
	ds.made = append(ds.made, d)
	ds.drawn = false
	if w.observer != nil {
		w.observer.Decided(d)
	}
	return d.Nth, false
}

// RecordDecisions makes the world remember its decisions.
func (w *World) RecordDecisions() {
	if w.decisions == nil {
		w.decisions = new(decisions)
	}
}

// Decisions returns the decisions of the run that had an effect, in their order.
func (w *World) Decisions() []Decision {
	ds := w.decisions
	if ds == nil {
		return nil
	}
	made := ds.made
	if n := len(made); n > 0 && !ds.drawn {
		made = made[:n-1]
	}
	if len(ds.quirks) > 0 {
		made = slices.Concat(made, ds.quirks)
		slices.SortStableFunc(made, func(a, b Decision) int { return cmp.Compare(a.At, b.At) })
	}
	return made
}

// Missing returns the decisions that the plan keeps and that the run never made, or that had no
// effect in it.
func (w *World) Missing() (list []Decision) {
	p := w.decisions.plan
	made := map[Decision]bool{}
	for _, d := range w.Decisions() {
		made[d.identity(p.ByMark)] = true
	}
	for _, d := range p.Keep {
		if !made[d.identity(p.ByMark)] {
			list = append(list, d)
		}
	}
	return list
}

// A Plan says which random decisions a run makes as the seed says. All others are drawn as zero:
// no fault, no delay.
type Plan struct {
	Kinds  [NumChoices]bool // all decisions of these kinds are kept …
	Keep   []Decision       // … and these
	ByMark bool             // identify those by their marks, where they have one, instead of by their numbers
	Salt   uint64           // if not 0: draw the schedule and what the network and disks do anew, but no faults and operations
	Calm   [][2]uint64      // steps, half-open, in which the schedule is calm: see [World.Calm]
	Drop   []Decision       // calm, though their kinds are kept

	Deviations []Deviation // apply during the steps in Calm
	Focus      Focus

	kept map[Decision]Decision // Keep, by identity
}

// KeepsAll reports whether the plan keeps all decisions of a kind.
func (p *Plan) KeepsAll(c Choice) bool { return p.Kinds[c] }

// KeepAll says whether the plan keeps all decisions of a kind, or only those in Keep.
func (p *Plan) KeepAll(c Choice, all bool) { p.Kinds[c] = all }

// keeps reports whether the plan keeps a decision, and under which number. A nil plan keeps all.
func (p *Plan) keeps(d Decision) (nth uint64, ok bool) {
	if p == nil {
		return d.Nth, true
	}
	id := d.identity(p.ByMark)
	if slices.ContainsFunc(p.Drop, func(o Decision) bool { return o.identity(p.ByMark) == id }) {
		return 0, false
	}
	if p.KeepsAll(d.Choice) {
		return d.Nth, true
	}
	kept, ok := p.kept[id]
	return kept.Nth, ok
}

// Follow makes the world follow a plan. It is called before Run.
func (w *World) Follow(p *Plan) {
	w.RecordDecisions()
	p.kept = map[Decision]Decision{}
	for _, d := range p.Keep {
		p.kept[d.identity(p.ByMark)] = d
		w.decisions.listed |= 1 << d.Choice
	}
	w.decisions.plan = p
	w.script = p.script()
	for _, c := range p.Calm {
		w.Calm(c[0], c[1])
	}
	if p.Salt != 0 {
		w.rt.rng ^= mix(p.Salt)
		w.rt.schedule.key ^= mix(p.Salt)
	}
}

// Change draws decisions anew, for one who looks for a run by changing bytes. Each byte is that of
// some decisions, and changes nothing if it is 0: so most of a run stays as it was. It is called
// before Run.
func (w *World) Change(bytes []byte) {
	w.RecordDecisions()
	w.decisions.bytes = bytes
	w.rt.schedule.key ^= w.decisions.change(0)
}

// change returns what changes a decision, given the state from which its draws follow.
func (ds *decisions) change(state uint64) uint64 {
	if len(ds.bytes) == 0 {
		return 0
	}
	n := state % uint64(len(ds.bytes))
	if ds.bytes[n] == 0 {
		return 0
	}
	return mix(n<<8 | uint64(ds.bytes[n]))
}

// Redraw draws everything random anew from a virtual time on. Up to there the run stays as it
// was; what follows is one of its many possible continuations. How many of these fail says
// how much was decided by then. It is called before Run.
func (w *World) Redraw(from int64, salt uint64) {
	w.RecordDecisions()
	w.At(from, func() {
		w.decisions.salt = mix(salt)
		w.rt.rng ^= w.decisions.salt
		w.rt.schedule.key ^= w.decisions.salt
		for _, m := range w.machines {
			for _, p := range m.processes {
				p.rt.rng ^= w.decisions.salt
			}
		}
	})
}
