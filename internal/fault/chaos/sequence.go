package chaos

import (
	"slices"
	"time"

	"github.com/dstkit/dst/sched"
)

// A sequence is a few ordinary faults in an order that independent ones rarely have. Each keeps to the
// limits, and a plan can omit each.
type sequence struct {
	*fault // that it stands for, and that never begins

	d     *sched.Stream
	at    time.Duration // of the next fault, from now
	count uint64        // of its faults so far
}

// maxSequence bounds the faults of a sequence.
const maxSequence = 8

func (k *kind) isSequence() bool { return k.sequence != nil }

func (f *fault) sequenceKey() sched.Thing { return f.key + " sequence" }

// hasListedSequence reports whether f stands for a sequence with a fault in Config.Listed.
func (f *fault) hasListedSequence() bool {
	return slices.ContainsFunc(f.e.config.Listed, func(d sched.Decision) bool {
		return d.Nth/maxSequence == f.index && d.Key == f.sequenceKey().Key()
	})
}

// drawSequence schedules the faults of a sequence, unless they would disturb those of an earlier one.
func drawSequence(f *fault, d *sched.Stream) {
	e := f.e
	planned := e.config.repeats != nil || f.hasListedSequence()
	if e.sim.Now() < e.sequenceEnd && !planned {
		return
	}
	s := &sequence{fault: f, d: d}
	f.kind.sequence(s)
	e.sequenceEnd = e.sim.Now() + int64(s.at+e.length(shortTimeout))
}

// shiftMajority cuts a minority off, so that it falls behind. Then it reconnects those hosts, kills
// another, and cuts off the rest. That one alone has to preserve what the first majority has decided.
func shiftMajority(s *sequence) {
	half := 1 + len(s.order)/2
	pivot, behind, rest := s.order[0], s.order[1:half], s.order[half:]
	s.at += s.addPartition(behind, s.e.drawLength(s.d, fallingBehind))
	downtime := between(s.d, time.Millisecond, s.e.length(quickRestart))
	s.addKill(pivot, downtime, true)
	if !s.e.config.Split { // there has to be a majority at all times
		s.at += downtime + time.Microsecond
	}
	s.at += s.addPartition(rest, s.e.drawLength(s.d, takingOver))
}

// relapse lets a host fall behind, and interrupts it while it catches up.
func relapse(s *sequence) {
	s.at += s.addPartition(s.order[:1], s.e.drawLength(s.d, fallingBehind))
	for range 1 + s.d.N(3) {
		s.at += s.e.drawLength(s.d, catchingUp)
		length := s.e.drawLength(s.d, relapses)
		if s.d.N(2) == 0 {
			s.addKill(s.order[0], length, s.d.N(2) == 0)
		} else {
			s.addPartition(s.order[:1], length)
		}
		s.at += length
	}
}

// wakeAlone pauses a host until the others have given up on it. When it resumes, only clients reach it.
func wakeAlone(s *sequence) {
	length := s.e.drawLength(s.d, fallingBehind)
	s.add(pausesBit, s.order[:1], func(f *fault) { f.pause(length) })
	s.at += length - time.Millisecond
	s.at += s.addPartition(s.order[:1], s.e.drawLength(s.d, fallingBehind))
}

// addPartition cuts hosts off from the others, and returns the time until that has healed.
func (s *sequence) addPartition(hosts []Host, length time.Duration) time.Duration {
	others := slices.DeleteFunc(slices.Clone(s.order), func(h Host) bool { return slices.Contains(hosts, h) })
	s.add(partitionsBit, hosts, func(f *fault) { f.cut(twoWay(hosts, others), length) })
	return length + time.Microsecond
}

// addKill adds a power loss or a crash, as preferred if the run allows it.
func (s *sequence) addKill(h Host, downtime time.Duration, prefersPower bool) {
	kinds := s.e.config.Kinds
	mayCutPower := kinds&powerLosses != 0 && !s.e.profile.sparesPower
	power := mayCutPower && (prefersPower || kinds&crashes == 0)
	s.add(pick[uint8](power, powerLossesBit, crashesBit), []Host{h}, func(f *fault) {
		f.interrupt(nil, killKind(power), f.order, downtime)
	})
}

// add schedules a fault of the first kind with a bit.
func (s *sequence) add(bit uint8, hosts []Host, fill func(*fault)) {
	e := s.e
	index := s.index*maxSequence + s.count
	s.count++
	e.sim.After(s.at, func() {
		if e.stopped {
			return
		}
		k := e.selected[slices.IndexFunc(e.selected, func(k *kind) bool { return k.bit == bit })]
		f := e.newFault(k, s.sequenceKey(), index)
		f.order = hosts
		fill(f)
		e.attempt(f)
	})
}

func mayShift(e *Engine) bool { return mayReplicate(e) && mayRelapse(e) }

func mayRelapse(e *Engine) bool {
	return severalTargets(e) && oneMayFail(e) && e.config.Kinds&(crashes|powerLosses) != 0
}

func mayWakeAlone(e *Engine) bool {
	return severalTargets(e) && oneMayFail(e) && e.config.Kinds&(1<<pausesBit) != 0
}
