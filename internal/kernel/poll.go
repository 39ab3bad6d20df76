//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// How package net waits for a socket, here as on Linux:
//
//   1. PollOpen, when the socket is made.
//   2. Before a read, PollReset, which fails if the descriptor is closing
//      or the deadline has passed.
//   3. The read itself, which returns EAGAIN if there is nothing, since
//      package net makes every socket non-blocking.
//   4. After EAGAIN PollTry, again and again until it says what ended the
//      wait; then once more from 3.
//   5. PollUnblock and PollClose, when the socket is closed.
//
// Between two steps, other goroutines may run. If data arrives between 3 and 4,
// the file calls changed, the state becomes pollReady, and PollTry does not
// wait. So no wake-up is lost.

// These are the poller's answers, which package internal/poll knows by the same
// numbers.
const (
	PollOK          = 0
	PollClosing     = 1
	PollTimeout     = 2
	PollNotPollable = 3
)

// A pollDesc is the counterpart of the runtime's pollDesc (runtime/netpoll.go).
//
// Readiness is edge-triggered, as with epoll: it is recorded when the file
// changes, and used up by one wait. A state that is out of date does no harm:
// the read finds nothing, and waits again.
//
// The real one needs sequence numbers, because a timer may fire after it was
// stopped. Here a cancelled event does not fire, so there are none.
type pollDesc struct {
	k       *Kernel
	f       *file    // nil while free
	p       *Process // whose descriptor fd is
	fd      uintptr
	index   int    // in Kernel.polls
	uses    uint64 // times that it was opened, which tells a stale ctx from a valid one
	closing bool
	half    [2]pollHalf   // for reading and for writing
	both    bothDeadlines // the event's handler, if one deadline holds for both
}

// A pollHalf is the side for reading or for writing. At most one goroutine
// waits on each: package internal/poll has a lock for each direction.
//
// Its state is pollNil, pollReady (a notification that nobody has used yet) or
// pollWait (a goroutine waits, or is about to).
//
// What happens in a state:
//
//	state   unblock(ready)   unblock(!ready)   PollReset   PollTry
//	nil     ready            nil               nil         wait: park
//	ready   ready            ready             nil         nil: PollOK
//	wait    ready, wakes     nil, wakes        nil         wait: park again
type pollHalf struct {
	state    uint8
	waited   bool  // the goroutine that was woken has not run yet
	deadline int64 // virtual time; 0: none, negative: past
	waiter   sched.Waiter
	event    sched.Event // at the deadline
	reason   string      // "read udp4 10.0.0.1:53", for reports; made when first needed
}

const (
	pollNil = iota
	pollReady
	pollWait
)

// Package internal/poll keeps a number for each poll descriptor, where the real
// runtime has a pointer. It consists of bit 62, which no pointer has, some bits
// of the kernel's serial number, its slot, the index in Kernel.polls, and some
// bits of the number of uses. So a number that outlives its world or its
// descriptor is recognised as stale.
//
//	bit 62   bits 44–61      bits 34–43   bits 14–33   bits 0–13
//	1        serial number   slot         index        uses
const (
	ctxBit    = 1 << 62
	useBits   = 14
	indexBits = 20
	slotBits  = 10
)

// ctx returns the number that stands for the descriptor as long as it is open.
func (pd *pollDesc) ctx() uintptr {
	const serialBits = 62 - useBits - indexBits - slotBits
	v := uint64(ctxBit)
	v |= pd.k.serial % (1 << serialBits) << (useBits + indexBits + slotBits)
	v |= uint64(pd.k.slot) << (useBits + indexBits)
	v |= uint64(pd.index) << useBits
	v |= pd.uses % (1 << useBits)
	return uintptr(v)
}

// IsPoll reports whether ctx stands for a simulated poll descriptor, not for
// one of the runtime's.
func IsPoll(ctx uintptr) bool { return uint64(ctx)>>62 == 1 }

// pollOf returns the descriptor that ctx stands for, or nil if that has been
// closed.
func pollOf(ctx uintptr) *pollDesc {
	k := kernels[uint64(ctx)>>(useBits+indexBits)%(1<<slotBits)].Load()
	if k == nil {
		return nil
	}
	i := uint64(ctx) >> useBits % (1 << indexBits)
	if i >= uint64(len(k.polls)) {
		return nil
	}
	if pd := k.polls[i]; pd.f != nil && pd.ctx() == ctx {
		return pd
	}
	return nil
}

// half returns the index in pollDesc.half of a mode, 'r' or 'w'.
func half(mode int) int {
	if mode == 'w' {
		return 1
	}
	return 0
}

// PollOpen begins polling a descriptor. A file of a disk is always ready and
// cannot be polled: EPERM, as from epoll_ctl(2), on which package os reads it
// without the poller.
func (p *Process) PollOpen(fd int) (ctx uintptr, errno syscall.Errno) {
	f := p.lookup(uintptr(fd))
	switch {
	case f == nil:
		return 0, syscall.EBADF
	case !f.pollable():
		return 0, syscall.EPERM
	}
	// One poll descriptor for each descriptor, as an epoll set has it.
	for _, pd := range f.polls {
		if pd.p == p && pd.fd == uintptr(fd) {
			return 0, syscall.EEXIST
		}
	}
	k := p.k
	var pd *pollDesc
	if n := len(k.freePolls); n > 0 {
		pd, k.freePolls = k.freePolls[n-1], k.freePolls[:n-1]
	} else if len(k.polls) < 1<<indexBits {
		pd = &pollDesc{k: k, index: len(k.polls)}
		k.polls = append(k.polls, pd)
	} else {
		return 0, syscall.ENOSPC
	}
	pd.f, pd.p, pd.fd, pd.closing = f, p, uintptr(fd), false
	pd.uses++
	for i := range pd.half {
		h := &pd.half[i]
		h.state, h.waited, h.deadline, h.reason = pollNil, false, 0, ""
		h.waiter = sched.Waiter{}
	}
	f.polls = append(f.polls, pd)
	// epoll_ctl(2) reports what is ready already, and so does this.
	pd.update()
	return pd.ctx(), 0
}

// release frees the descriptor: ctx is stale from here on. The event of a
// deadline must not fire for the next user.
func (pd *pollDesc) release() {
	f := pd.f
	for i, other := range f.polls {
		if other == pd {
			f.polls = append(f.polls[:i], f.polls[i+1:]...)
			break
		}
	}
	for i := range pd.half {
		pd.k.w.Cancel(&pd.half[i].event)
		pd.half[i].waiter = sched.Waiter{}
		pd.half[i].reason = ""
	}
	pd.f, pd.p = nil, nil
	pd.k.freePolls = append(pd.k.freePolls, pd)
}

// releasePolls frees the poll descriptors of a program that has ended. Their files may stay open,
// in another process or in the next program of this one.
func (p *Process) releasePolls() {
	for _, pd := range p.k.polls {
		if pd.p == p {
			pd.release()
		}
	}
}

// PollClose ends polling. PollUnblock was called before, so nobody waits any
// more.
func PollClose(ctx uintptr) {
	if pd := pollOf(ctx); pd != nil {
		pd.release()
	}
}

// check returns what ends a wait before it has begun: the descriptor is
// closing, or the deadline has passed.
func (pd *pollDesc) check(h *pollHalf) int {
	switch {
	case pd.closing:
		return PollClosing
	case h.deadline < 0:
		return PollTimeout
	}
	return PollOK
}

// PollReset prepares for an attempt in a mode, 'r' or 'w': readiness that was
// recorded before is forgotten, as the attempt will find out by itself. A stale
// descriptor counts as closing.
func PollReset(ctx uintptr, mode int) int {
	pd := pollOf(ctx)
	if pd == nil {
		return PollClosing
	}
	h := &pd.half[half(mode)]
	if res := pd.check(h); res != PollOK {
		return res
	}
	h.state = pollNil
	return PollOK
}

// PollTry is one step of waiting for readiness in a mode. If res is negative,
// the caller parks on w, outside of kernel context, giving reason as what it
// waits for, and calls PollTry again.
func PollTry(ctx uintptr, mode int) (res int, w *sched.Waiter, reason string) {
	pd := pollOf(ctx)
	if pd == nil {
		return PollClosing, nil, ""
	}
	h := &pd.half[half(mode)]
	// Readiness that has woken a goroutine wins over a deadline or a close that
	// came since, as in the runtime's poll_runtime_pollWait. For a goroutine
	// that comes new, those two count first.
	if !h.waited {
		if res := pd.check(h); res != PollOK {
			return res, nil, ""
		}
	}
	if h.state == pollWait && h.waiter.Waiting() {
		// A bug of ours: internal/poll's locks prevent it.
		panic("kernel: two goroutines wait for one poll descriptor in one mode")
	}
	h.waited = false
	if h.state == pollReady {
		h.state = pollNil
		return PollOK, nil, ""
	}
	if res := pd.check(h); res != PollOK {
		h.state = pollNil
		return res, nil, ""
	}
	h.state, h.waited = pollWait, true
	if mode == 'r' {
		pd.f.awaited = true
	}
	if h.reason == "" {
		h.reason = [2]string{"read ", "write "}[half(mode)] + pd.f.name()
	}
	return -1, &h.waiter, h.reason
}

// PollTryCanceled is PollTry for runtime_pollWaitCanceled, which ignores
// deadlines and closing. Only Windows calls that; it is here because the
// interface has it.
func PollTryCanceled(ctx uintptr, mode int) (done bool, w *sched.Waiter) {
	pd := pollOf(ctx)
	if pd == nil {
		return true, nil
	}
	h := &pd.half[half(mode)]
	if h.state == pollReady {
		h.state, h.waited = pollNil, false
		return true, nil
	}
	h.state, h.waited = pollWait, true
	return false, &h.waiter
}

// unblock records readiness, or with ready false just ends a wait, and wakes
// the goroutine that waits. If nobody does, only readiness is kept: a deadline
// or a close is found by check.
func (h *pollHalf) unblock(ready bool) {
	old := h.state
	if old == pollReady || old == pollNil && !ready {
		return
	}
	h.state = pollNil
	if ready {
		h.state = pollReady
	}
	if old == pollWait {
		wake(&h.waiter)
	}
}

// Fire runs at the deadline. It is past from now on, until the program sets
// another.
func (h *pollHalf) Fire() {
	h.deadline = -1
	h.unblock(false)
}

// bothDeadlines runs at a deadline that holds for reading and writing, as
// SetDeadline sets it: one event instead of two.
type bothDeadlines struct{ pd *pollDesc }

func (b *bothDeadlines) Fire() {
	b.pd.half[0].Fire()
	b.pd.half[1].Fire()
}

// PollSetDeadline sets the deadline of a mode, 'r', 'w' or 'r'+'w': d
// nanoseconds from now by the host's clock, none if d is 0, and past if d is
// negative.
func PollSetDeadline(ctx uintptr, d int64, mode int) {
	pd := pollOf(ctx)
	if pd == nil || pd.closing {
		return
	}
	w := pd.k.w
	if d > 0 {
		// A deadline in the far future overflows, and is as far away as
		// possible.
		if d = pd.f.owner.after(d); d <= 0 {
			d = math.MaxInt64
		}
	}
	r, wr := &pd.half[0], &pd.half[1]
	oldR, oldW := r.deadline, wr.deadline
	if mode == 'r' || mode == 'r'+'w' {
		r.deadline = d
	}
	if mode == 'w' || mode == 'r'+'w' {
		wr.deadline = d
	}
	// One event serves both sides if they have one deadline. It is scheduled
	// again only if something has changed: of events that are due at the same
	// time, the one scheduled first comes first.
	if r.deadline != oldR || wr.deadline != oldW {
		same := r.deadline > 0 && r.deadline == wr.deadline
		switch {
		case same:
			pd.both.pd = pd
			w.Schedule(&r.event, r.deadline, &pd.both)
		case r.deadline > 0:
			w.Schedule(&r.event, r.deadline, r)
		default:
			w.Cancel(&r.event)
		}
		if wr.deadline > 0 && !same {
			w.Schedule(&wr.event, wr.deadline, wr)
		} else {
			w.Cancel(&wr.event)
		}
	}
	// A deadline in the past ends a wait that has begun: this is how programs
	// cancel reads.
	if r.deadline < 0 {
		r.unblock(false)
	}
	if wr.deadline < 0 {
		wr.unblock(false)
	}
}

// PollUnblock says that the descriptor is closing, and ends the waits on it.
func PollUnblock(ctx uintptr) {
	pd := pollOf(ctx)
	if pd == nil {
		return
	}
	pd.closing = true
	for i := range pd.half {
		h := &pd.half[i]
		pd.k.w.Cancel(&h.event)
		// The goroutine was woken by readiness but has not run. In some runs
		// (see New) the close wins, and it is told that the descriptor is
		// closed, as if the poller had not asked epoll in time.
		if h.waited && h.state == pollReady && pd.missesReadiness() {
			h.state = pollNil
		}
		h.unblock(false)
	}
}

// update records what the file is ready for.
func (pd *pollDesc) update() {
	r, w := pd.f.ready()
	if r {
		pd.f.arrivedAt = pd.k.w.Now()
		pd.half[0].unblock(true)
	}
	if w {
		pd.half[1].unblock(true)
	}
}

// changed is called whenever the file's readiness may have changed. Too often
// is harmless: whoever is woken tries again. Not often enough is a goroutine
// that waits for ever.
func (f *file) changed() { f.changedBy(^uint32(0)) }

// changedBy is changed for a change that only concerns the epoll events in key.
// Linux passes such a key when it wakes waiters, and edge-triggered watches
// depend on it: a socket that becomes writable is no event for who watches it
// for reading.
func (f *file) changedBy(key uint32) {
	for _, pd := range f.polls {
		pd.update()
	}
	for _, it := range f.watches {
		it.notify(key)
	}
	if f.signaled != 0 && key&epollIn != 0 {
		f.signalInput()
	}
	f.wakeAll()
}
