package sched

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hashtable"
)

// DefaultMaxStall is the usual bound on stalls. docs/measurements.md says how it was chosen.
const DefaultMaxStall = 50 * time.Millisecond

// A Moment says what a goroutine was doing when it was stalled.
type Moment uint8

// The moments of a stall.
const (
	Running  Moment = iota // about to synchronize, use the clock or make a system call
	Waking                 // from a sleep, a receive, a select or a blocking system call
	Starting               // before its function is called
	moments
)

// A Stall is a period in which a goroutine could run but does not, as if the operating system had
// given its core to another program.
type Stall struct {
	Moment Moment
	Start  uintptr // for Starting, the entry of the goroutine's function
	Whole  bool    // the other goroutines of the process stall too, as under a CPU quota
	Locked bool    // the goroutine holds a lock
}

// A stallPoint is a goroutine's arrival at a site where it may stall.
type stallPoint struct {
	site, goroutine uint64 // the same in every build of the program
	timer           int64  // when the last timer that the goroutine set is due
	start           uintptr
	moment          Moment
	locked          bool // the goroutine holds a lock
}

// An rtStalls selects the sites at which the runtime calls decide, in kernel context: those whose
// hash under key has none of the bits in their moment's mask.
type rtStalls struct {
	key    uint64
	masks  [moments]uint64
	decide func(stallPoint) bool
}

// stalls holds the state of a world's stalls.
type stalls struct {
	bound      time.Duration
	everywhere bool
	underLocks bool
	unlocked   int64 // when the last stall under a lock ended
	observe    func(Stall) (ended func())
	mayBeLate  bool      // see [World.Requested]
	drawn      bool      // the seed has chosen mix
	mix        *stallMix // nil if the seed has no stalls

	rt      rtStalls
	arrived func(m *Machine, locked bool) (held bool) // see WatchLines
	active  []*stall
	budget  stallBudget
	late    *lateWakeups            // nil until the first request to a server
	replies *replyStalls            // or nil
	visits  hashtable.Table[uint64] // of a site by a goroutine, while decisions are recorded
}

// A stall is in progress. Its event ends it.
type stall struct {
	Event
	locked   bool // one of its goroutines holds a lock
	process  *Process
	held     []heldGoroutine
	decision int    // index in decisions.made, if decisions are recorded
	ended    func() // of the observer, or nil

	// If woken is not 0, the stall ends margin after the process's counter reaches it.
	woken  uint64
	margin int64

	forReply bool        // see replyStalls
	onTrial  stallLength // if not zero: its length from the moment that the process sends a message
}

type heldGoroutine struct {
	g  uintptr
	id uint32
}

// hold adds the calling goroutine to the stall.
func (st *stall) hold(at *stallPoint) {
	st.locked = st.locked || at.locked
	g, id := rtSelf()
	st.held = append(st.held, heldGoroutine{g, id})
	st.process.m.w.note(KindFault, st.process.id, uint64(id))
}

// SetMaxStall lets the goroutines of all machines and of the test stall. Together, stalls take at
// most d plus a tenth of the time between them. Zero disables stalls, even those that
// [Machine.SetStalls] enables. It is called before Run, and before machines are declared.
func (w *World) SetMaxStall(d time.Duration) {
	w.stalls.bound, w.stalls.everywhere, w.stalls.underLocks = min(d, DefaultLimit), true, true
	w.machines[0].SetStalls(true)
	w.stalls.mayBeLate = true
}

// StallFree reports whether a seed has no stalls under [World.SetMaxStall], whatever the bound.
func StallFree(seed uint64) bool { return drawStallMix(NewStream(seed, "stalls"), true) == nil }

// SetStalls says whether goroutines of the machine may stall. Under some seeds none does. It is
// called before Run or in kernel context.
func (m *Machine) SetStalls(on bool) {
	w, s := m.w, &m.w.stalls
	if m.stalls = on || s.everywhere; !m.stalls {
		for _, st := range s.active {
			if st.process.m == m {
				st.endBy(w.rt.now)
			}
		}
		return
	}
	if !s.drawn && s.bound > 0 {
		if s.drawn, s.mix = true, drawStallMix(NewStream(w.seed, "stalls"), s.everywhere); s.mix != nil {
			s.budget = newStallBudget(s.bound, w.rt.now)
			s.rt = rtStalls{s.mix.key, s.masks(), w.decideStall}
			rtSetStalls(w.rt, &s.rt)
		}
	}
}

// EndStalls makes all stalled goroutines runnable, and disables stalls on all machines, also on
// those declared later. It is called in kernel context.
func (w *World) EndStalls() {
	w.stalls.everywhere, w.stalls.late = false, nil
	for _, m := range w.machines {
		m.stalls = false
	}
	for len(w.stalls.active) > 0 {
		w.Cancel(&w.stalls.active[0].Event)
		w.stalls.active[0].Fire()
	}
}

// MayStall reports whether stalls were enabled, and the seed is one that has them.
func (w *World) MayStall() bool { return w.stalls.mix != nil }

// ObserveStalls calls began on each goroutine that is about to stall, after its decision was
// recorded, and the result of began when that stall ends. Both run in kernel context.
func (w *World) ObserveStalls(began func(Stall) (ended func())) { w.stalls.observe = began }

// Stalled returns the virtual time during which at least one goroutine was stalled.
func (w *World) Stalled() time.Duration {
	b := w.stalls.budget
	b.advance(w.rt.now, len(w.stalls.active) > 0)
	return time.Duration(b.spent)
}

// decideStall reports whether the calling goroutine stalls.
func (w *World) decideStall(point stallPoint) bool {
	at := &point // each copy would wait for the separate stores of its fields
	s, p, ds := &w.stalls, CurrentProcess(), w.decisions
	if s.arrived != nil && at.moment == Running && s.arrived(p.m, at.locked) {
		return true
	}
	if s.mix == nil {
		return false
	}
	var late lateWakeup
	if s.late != nil && at.moment == Waking {
		late = w.classifyWakeup(p.m, at)
	}
	if !p.m.stalls && late.party == nil || at.locked && !s.underLocks {
		return false
	}
	// This runs at most scheduling points, so the Decision is made only when it is needed.
	key := at.site ^ at.goroutine
	var nth uint64
	enabled := late.party != nil || s.mix.enables(at)
	forReply := s.replies != nil && at.moment == Running
	if ds != nil && (enabled || forReply) {
		visits := s.visits.At(key)
		*visits++
		nth = *visits
	}
	for _, st := range s.active {
		if s.mix.whole && st.process == p {
			st.hold(at)
			return true
		}
	}
	if !enabled && !forReply {
		return false
	}
	s.budget.advance(w.rt.now, len(s.active) > 0)
	var length stallLength
	if ds != nil && ds.plan != nil && !ds.plan.KeepsAll(ChooseStall) {
		length.most = int64(ds.plan.kept[Decision{Choice: ChooseStall, Key: key, Nth: nth}].Delay)
	} else if late.party != nil {
		length = w.drawLateness(at, late)
	} else {
		if enabled {
			length = s.mix.draw(p.m, at, &s.budget)
		}
		if forReply && length.most == 0 {
			length = w.drawForReply(p, at)
		}
	}
	return length.most > 0 && w.beginStall(p, Decision{Choice: ChooseStall, Key: key, Nth: nth}, at, length)
}

// beginStall records a stall of the calling goroutine and schedules its end. It returns false if
// the plan drops the decision.
func (w *World) beginStall(p *Process, d Decision, at *stallPoint, length stallLength) bool {
	s, st := &w.stalls, &stall{process: p, margin: length.margin, forReply: length.reply != noReply}
	if length.reply == replyOnTrial {
		st.onTrial, length = length, stallLength{most: sendingMoment}
	}
	if ds := w.decisions; ds != nil {
		if _, dropped := ds.begin(w, ChooseStall, Thing(hostName(p.name)), d); dropped {
			return false
		}
		st.decision, ds.drawn = len(ds.made)-1, true
		ds.made[st.decision].Delay = time.Duration(length.most)
	}
	if length.wakeups > 0 {
		st.woken = p.rt.woken + length.wakeups
	}
	if s.observe != nil {
		st.ended = s.observe(Stall{at.moment, at.start, s.mix.whole, at.locked})
	}
	if s.active = append(s.active, st); s.mix.whole {
		clear(s.rt.masks[:]) // the other goroutines stop at any site
	}
	st.hold(at)
	w.Schedule(&st.Event, w.rt.now+length.most, st)
	return true
}

// endBy shortens the stall so that it ends at the given time, or earlier.
func (st *stall) endBy(when int64) {
	if st.woken, st.onTrial = 0, (stallLength{}); when < st.when {
		st.reschedule(when)
	}
}

// reschedule moves the end of the stall.
func (st *stall) reschedule(when int64) {
	w := st.process.m.w
	if w.Schedule(&st.Event, when, st); w.decisions != nil {
		d := &w.decisions.made[st.decision]
		d.Delay = time.Duration(when - d.At)
	}
}

// Fire ends the stall.
func (st *stall) Fire() {
	w := st.process.m.w
	w.stalls.budget.advance(w.rt.now, true)
	w.stalls.active = slices.DeleteFunc(w.stalls.active, func(other *stall) bool { return other == st })
	if st.locked {
		w.stalls.unlocked = w.rt.now
	}
	if st.ended != nil {
		st.ended()
	}
	if len(w.stalls.active) == 0 {
		w.stalls.rt.masks = w.stalls.masks()
	}
	for _, h := range st.held {
		rtUnstall(w.rt, h.g, h.id)
	}
}

// noticeWakeups schedules the end of the stalls that have waited for a timer or packet.
func (w *World) noticeWakeups() {
	for _, st := range w.stalls.active {
		if st.woken != 0 && st.process.rt.woken >= st.woken {
			st.endBy(w.rt.now + st.margin)
		}
	}
}

// releaseIdle is called when nothing else happens until next. If a stall would wait in vain for a
// wakeup, it ends now, which saves the budget for others. The result is the new value of next.
func (w *World) releaseIdle(next int64) int64 {
	for _, st := range slices.Backward(w.stalls.active) {
		if st.onTrial.most > 0 { // nothing was sent; a recorded stall must have a length
			st.endBy(w.rt.now + 1)
			next = min(next, st.when)
		} else if st.woken != 0 && st.when <= next {
			st.endBy(w.rt.now)
			return w.rt.now
		}
	}
	return next
}
