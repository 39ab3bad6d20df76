package dst

import (
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/sched"
)

// How long to wait for the deferred calls of a panic, from its beginning.
const (
	stuckAfter     = limit.TCPGivesUp
	repanicTimeout = time.Minute // once it is recovered; the deferred call may go on forever
)

// maxRehearsals bounds how often a run starts again because of a panic.
const maxRehearsals = 8

// rehearsals holds the results of the discarded attempts at a run.
//
// A process that waits for a panic ends late, which can hide a bug or cause a false failure. That
// does not matter if the panic then ends the process. Otherwise the attempt was only a rehearsal, and
// the run starts again without that wait.
type rehearsals struct {
	count     int
	recovered map[panicID]bool // has an entry for each panic that has been waited for
}

var errRehearsal = errors.New("dst: the run starts again")

// add records the panics that have delayed the end of a process in vain, and reports whether there
// are any.
func (r *rehearsals) add(delaying []*unwinding) (again bool) {
	for _, u := range delaying {
		if u.judged {
			continue
		}
		if r.recovered == nil {
			r.recovered = map[panicID]bool{}
		}
		r.recovered[u.panicID] = u.recovered
		again = true
	}
	if again {
		r.count++
	}
	return again
}

// delayEnd reports whether the end of u's process is to wait for u. It is called in kernel context.
func (w *World) delayEnd(u *unwinding) bool {
	if slices.Contains(w.delaying, u) {
		return true
	}
	_, rehearsed := w.rehearsals.recovered[u.panicID]
	matters := w.counts(u) || w.hooks.Panicked != nil
	canRepeat := !w.request.Once && w.rehearsals.count < maxRehearsals
	if rehearsed || !matters || !canRepeat {
		return false
	}
	w.delaying = append(w.delaying, u)
	return true
}

// A doomed function selects the processes that are about to end. If it is nil, the world is.
type doomed func(*sched.Process) bool

// afterPanics calls then as soon as none of the current panics is left to wait for, which may be at
// once. If own is not nil, only the panics that began before it count, so no two goroutines wait for
// each other. It is called in kernel context.
func (w *World) afterPanics(own *unwinding, ends doomed, then func()) {
	list := w.unwindings
	if own != nil {
		list = list[:slices.Index(list, own)]
	}
	w.pollPanics(slices.Clone(list), ends, then)
}

// pollPanics implements afterPanics for a list of panics.
func (w *World) pollPanics(list []*unwinding, ends doomed, then func()) {
	now := w.sw.Elapsed()
	for _, u := range list {
		age := now - u.began
		over := u.judged || !slices.Contains(w.unwindings, u)
		cannotEnd := u.process.Dead() || u.process.Paused()
		switch {
		case u.late, over, cannotEnd, ends != nil && !ends(u.process):
		case u.recovered && age >= repanicTimeout:
		case age >= stuckAfter:
			// A goroutine that waits here may hold a lock that the deferred calls need.
			blockedByWait := slices.Contains(w.delaying, u) && !u.isRuntimeError()
			if !blockedByWait {
				w.abandon(u, neverReturned)
			}
		case ends == nil || w.delayEnd(u):
			pause := max(age/4, time.Microsecond)
			w.sw.SetLimit(max(w.limit, now+pause+time.Minute)) // the wait is not the program's fault
			w.sw.After(pause, func() { w.pollPanics(list, ends, then) })
			return
		}
	}
	inVain := func(u *unwinding) bool { return !u.judged && ends(u.process) }
	if ends != nil && slices.ContainsFunc(w.delaying, inVain) {
		w.sw.Stop(errRehearsal)
	}
	then()
}

// awaitPanics blocks for as long as afterPanics waits. In kernel context it does nothing.
func (w *World) awaitPanics(ends doomed) {
	if sched.InKernel() {
		return
	}
	var waiter sched.Waiter
	over := false
	sched.EnterCall()
	w.afterPanics(w.ownUnwinding(), ends, func() {
		over = true
		waiter.Wake()
	})
	mustWait := !over
	sched.LeaveCall()
	if mustWait {
		waiter.Wait("the deferred calls of a panic")
	}
}

// awaitOwnProcess is awaitPanics for a goroutine that is about to end its own process.
func (w *World) awaitOwnProcess() {
	own := sched.CurrentProcess()
	w.awaitPanics(func(p *sched.Process) bool { return p == own })
}

// awaitPanics is World.awaitPanics for a goroutine that is about to end all processes of the host.
func (h *Host) awaitPanics() {
	h.w.awaitPanics(func(p *sched.Process) bool { return h.w.hostOf(p) == h })
}

// awaitEnd is awaitPanics for a goroutine that is about to end the world.
func (w *World) awaitEnd() {
	sched.EnterCall()
	w.lingering = w.lingering || !w.out.Returned && len(w.unwindings) > 0
	sched.LeaveCall()
	w.awaitPanics(nil)
}
