package sched

import (
	"time"

	"github.com/dstkit/dst/internal/base/hashtable"
)

// A goroutine that sends a request often prepares for the reply only afterwards. That goes wrong if
// it is late by a round trip, at one site among hundreds. An ordinary mix rarely enables that site.
//
// So unless a seed stalls whole processes, any site may have a stall that lasts until the reply has arrived,
// provided that a message is sent at that moment. The message need not come from the goroutine
// itself, which may have handed it to another through a channel, a queue or a go statement. Nothing
// has to know about such a handover: the goroutine stalls on trial while the others run, and stays
// stalled only if its process sends something before they have all blocked.

// replyStalls holds the state of those stalls.
type replyStalls struct {
	sites  hashtable.Table[replySite] // by site and machine
	booked int64                      // as in stallBudget, which counts only the ordinary stalls
}

// A replySite counts what has happened at a site on one machine.
type replySite struct {
	visits uint64
	tries  int // each halves the chance of the next, so all sites get a turn
}

// A replyKind says whether a stall waits for a reply.
type replyKind uint8

const (
	noReply      replyKind = iota
	replyDue               // the process has just sent a message
	replyOnTrial           // it has yet to send one
)

const (
	sendingMoment = int64(200 * time.Microsecond) // how long before or after a site a message counts
	replySpacing  = stallSpacing / 4
)

// StallForReplies turns these stalls on or off, if the seed has them. It is called in kernel context.
func (w *World) StallForReplies(on bool) {
	s := &w.stalls
	if s.mix == nil || s.mix.whole || on == (s.replies != nil) {
		return
	}
	if s.replies, s.budget.reserve = nil, 0; on {
		// Code that runs for the first time attracts ordinary stalls, which would leave no credit.
		s.budget.reserve = s.budget.bound / 10
		s.replies = new(replyStalls)
		for _, m := range w.machines {
			m.sent = 0
		}
	}
	s.rt.masks = s.masks()
}

// Sending notes that the calling goroutine is about to send a message to another machine, and
// prolongs a stall on trial in its process.
func (w *World) Sending() {
	s := &w.stalls
	if s.replies == nil {
		return
	}
	p := CurrentProcess()
	p.m.sent = w.rt.now
	for _, st := range s.active {
		if st.process == p && st.onTrial.most > 0 {
			s.budget.advance(w.rt.now, true)
			st.reschedule(w.rt.now + max(1, min(st.onTrial.most, s.budget.credit)))
			st.woken, st.margin, st.onTrial = p.rt.woken+st.onTrial.wakeups, st.onTrial.margin, stallLength{}
		}
	}
}

// drawForReply decides on a stall of the calling goroutine until a reply has arrived.
func (w *World) drawForReply(p *Process, at *stallPoint) stallLength {
	s, now := &w.stalls, w.rt.now
	hasSent := now-p.m.sent < sendingMoment
	if !hasSent && w.rt.runnable == 0 || s.budget.credit < sendingMoment || s.replies.booked > now+stallBurst*stallSpacing {
		return stallLength{}
	}
	for _, st := range s.active {
		if st.process == p && st.forReply { // this goroutine may be the one that is to send or receive
			return stallLength{}
		}
	}
	key := at.site + uint64(p.m.id)
	site := s.replies.sites.At(key)
	site.visits++
	r := Stream{state: mix(mix(s.mix.key-key) ^ site.visits)}
	if ds := w.decisions; ds != nil {
		r.state ^= ds.salt ^ ds.change(r.state)
	}
	if !r.Chance(0.5 / float64(uint64(1)<<site.tries)) {
		return stallLength{}
	}
	site.tries++
	s.replies.booked = max(s.replies.booked, now) + replySpacing
	kind := replyOnTrial
	if hasSent {
		kind = replyDue
	}
	// The first wakeup is the reply, unless the process has other traffic. If none comes, the stall
	// usually leaves some credit for others.
	return stallLength{
		most:    min(logUniform(&r, s.bound.Nanoseconds()/8+1, 2*s.bound.Nanoseconds()), s.budget.credit),
		wakeups: drawWakeups(&r), margin: logUniform(&r, 10*minStall, 100*minStall),
		reply: kind,
	}
}
