package selfcheck

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// maxVisits is how many visits with one key are spots. One line can hold a check and the act that follows it.
const maxVisits = 2

// A key identifies a fault point in all runs of a plan. It lacks the names of files, which may be random.
type key struct {
	op      point.Op
	stack   uint64
	message string // since a client may send all of its requests from one goroutine
}

// A spot is a visit of the service at a fault point, during a disturbed call.
type spot struct {
	key
	nth       int // among the visits with its key, from 1
	what      string
	goroutine uint32
	stack     []event.Frame
	isShared  bool // reads and writes both pass it, as when the service accepts a connection

	// fork is the outer part of the stack, down to the first frame in which it differs from that of the spot
	// before. Between two operations that belong together, the shortest fork ends in the function that makes both.
	fork []event.Frame

	// blamed is the part of the fork from its innermost line in the service's own code on, if it has one.
	blamed []event.Frame
}

// keyOf returns the key of a visit at a line, a file or a request to another host.
func (l *Lab) keyOf(v *track.Visit) (k key, ok bool) {
	isRequest := v.Op == point.Send && v.Client && v.Connection != nil
	if v.Host != l.world.Service.String() || v.Op&point.Network != 0 && !isRequest {
		return k, false
	}
	k = key{op: v.Op, stack: l.points.Caller()}
	if isRequest {
		k.message = v.Site.Subject
	}
	return k, true
}

// survey returns the spots of a step with some operations, from a run in which it is the first of the
// disturbed ones. It returns false if one of those could not be made.
func (e *experiment) survey(step int, ops point.Op) (spots []spot, ok bool) {
	visits := map[key]int{}
	note := func(v *track.Visit, _ *point.Verdict) {
		k, ok := e.keyOf(v)
		if !ok || k.op&ops == 0 {
			return
		}
		visits[k]++
		if visits[k] <= maxVisits {
			spots = append(spots, newSpot(k, visits[k], v, spots))
		}
	}
	ref := e.reference(e.disturbed(step), nil, noRestart)
	e.sample(ref, func(r *run, next int) {
		if next == step {
			e.beginWatch(ops, note)
			defer e.endWatch()
		}
		e.call(r, next)
	})
	wasSkipped := func(o *outcome) bool { return o.wasSkipped }
	if slices.ContainsFunc(ref.runs[0].outcomes[e.from:e.to], wasSkipped) {
		return nil, false
	}
	if ops&point.Run != 0 {
		e.markShared(spots, e.calls[step], ref.runs[len(ref.runs)-1])
	}
	isUnmasked := func(c *Call) bool { return e.maskOf(c).version == 1 }
	if spots != nil && slices.ContainsFunc(e.calls[e.to:], isUnmasked) { // or else the first trial would need all references
		e.sample(ref, e.call)
	}
	return spots, true
}

// markShared makes a read after the run that has surveyed a write, or the reverse, and marks the spots of both.
func (e *experiment) markShared(spots []spot, surveyed *Call, r *run) {
	other := slices.IndexFunc(e.calls[e.from:], func(c *Call) bool { return c.IsRead != surveyed.IsRead })
	if other < 0 {
		return
	}
	e.beginWatch(point.Run, func(v *track.Visit, _ *point.Verdict) {
		k, ok := e.keyOf(v)
		for i := range spots {
			spots[i].isShared = spots[i].isShared || ok && k == spots[i].key && k.op == point.Run
		}
	})
	e.finish(e.begin(e.calls[e.from+other], len(e.calls)+1, r.outcomes))
	e.endWatch()
}

func (l *Lab) beginWatch(ops point.Op, watch func(*track.Visit, *point.Verdict)) {
	l.watch = watch
	if ops&point.Run != 0 {
		l.world.Service.WatchLines(true)
	}
}

func (l *Lab) endWatch() {
	l.watch = nil
	l.points.UnwatchLines()
}

// newSpot returns the spot of the calling goroutine.
func newSpot(k key, nth int, v *track.Visit, earlier []spot) spot {
	s := spot{key: k, nth: nth, goroutine: sched.CurrentGoroutine(), stack: event.Callers()}
	s.what = fmt.Sprintf("it %v %s", v.Op, v.Site.Subject)
	if v.Op == point.Send {
		s.what += " to " + v.Peer
	}
	s.fork = s.forkAfter(earlier)
	s.blamed = ownPart(s.fork)
	return s
}

func (s *spot) forkAfter(earlier []spot) []event.Frame {
	for _, previous := range slices.Backward(earlier) {
		if previous.goroutine == s.goroutine {
			return s.stack[max(0, len(s.stack)-sharedFrames(s.stack, previous.stack)-1):]
		}
	}
	for i, frame := range slices.Backward(s.stack) {
		if earlier != nil && frame.InMainModule() { // the call has started this goroutine
			return s.stack[i:]
		}
	}
	return ownPart(s.stack)
}

// sharedFrames returns how many outer frames two stacks have in common.
func sharedFrames(a, b []event.Frame) (n int) {
	for n < min(len(a), len(b)) && a[len(a)-1-n] == b[len(b)-1-n] {
		n++
	}
	return n
}

// place returns the line that a finding at the spot is about.
func (s *spot) place() event.Frame { return event.Innermost(s.blamed) }

func ownPart(stack []event.Frame) []event.Frame { return stack[max(0, event.OwnFrame(stack)):] }

// where returns a text such as "main.go:71" or "it writes /data/log (main.go:71)".
func (s *spot) where() string {
	switch line := s.place().String(); {
	case s.op == point.Run:
		return line
	case line == "":
		return s.what
	default:
		return s.what + " (" + line + ")"
	}
}
