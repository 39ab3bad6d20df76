package panics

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

// Rehearsals holds the results of the discarded attempts at a run.
//
// A process that waits for a panic ends late, which can hide a bug or cause a false failure. That
// does not matter if the panic then ends the process. Otherwise the attempt was only a rehearsal, and
// the run starts again without that wait.
type Rehearsals struct {
	count     int
	recovered map[panicID]bool // has an entry for each panic that has been waited for
}

var errRehearsal = errors.New("dst: the run starts again")

// Count returns the number of discarded attempts.
func (r *Rehearsals) Count() int { return r.count }

// Rehearsed reports whether the attempt, which has ended, has delayed the end of a process in vain. It
// then records the panics for the next attempt.
func (t *Tracker) Rehearsed() (again bool) {
	r := t.rehearsals
	for _, u := range t.delaying {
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
func (t *Tracker) delayEnd(u *unwinding) bool {
	if slices.Contains(t.delaying, u) {
		return true
	}
	_, rehearsed := t.rehearsals.recovered[u.panicID]
	matters := t.counts(u) || t.request.Panicked != nil
	canRepeat := !t.request.Once && t.rehearsals.count < maxRehearsals
	if rehearsed || !matters || !canRepeat {
		return false
	}
	t.delaying = append(t.delaying, u)
	return true
}

// A Doomed function selects the processes that are about to end. If it is nil, the world is.
type Doomed func(*sched.Process) bool

// AfterAll calls then as soon as no panic is left that the end of the world waits for.
func (t *Tracker) AfterAll(then func()) { t.after(nil, nil, then) }

// after calls then as soon as none of the current panics is left to wait for, which may be at
// once. If own is not nil, only the panics that began before it count, so no two goroutines wait for
// each other. It is called in kernel context.
func (t *Tracker) after(own *unwinding, ends Doomed, then func()) {
	list := t.unwindings
	if own != nil {
		list = list[:slices.Index(list, own)]
	}
	t.poll(slices.Clone(list), ends, then)
}

// poll implements after for a list of panics.
func (t *Tracker) poll(list []*unwinding, ends Doomed, then func()) {
	now := t.sw.Elapsed()
	for _, u := range list {
		age := now - u.began
		over := u.judged || !slices.Contains(t.unwindings, u)
		cannotEnd := u.process.Dead() || u.process.Paused()
		switch {
		case u.late, over, cannotEnd, ends != nil && !ends(u.process):
		case u.recovered && age >= repanicTimeout:
		case age >= stuckAfter:
			// A goroutine that waits here may hold a lock that the deferred calls need.
			blockedByWait := slices.Contains(t.delaying, u) && !u.isRuntimeError()
			if !blockedByWait {
				t.abandon(u, neverReturned)
			}
		case ends == nil || t.delayEnd(u):
			pause := max(age/4, time.Microsecond)
			t.sw.ExtendLimit(pause + time.Minute) // the wait is not the program's fault
			t.sw.After(pause, func() { t.poll(list, ends, then) })
			return
		}
	}
	inVain := func(u *unwinding) bool { return !u.judged && ends(u.process) }
	if ends != nil && slices.ContainsFunc(t.delaying, inVain) {
		t.sw.Stop(errRehearsal)
	}
	then()
}

// Await blocks a goroutine that is about to end some processes until their panics have a verdict. In
// kernel context it does nothing.
func (t *Tracker) Await(ends Doomed) {
	if sched.InKernel() {
		return
	}
	var waiter sched.Waiter
	over := false
	sched.EnterCall()
	t.after(t.own(), ends, func() {
		over = true
		waiter.Wake()
	})
	mustWait := !over
	sched.LeaveCall()
	if mustWait {
		waiter.Wait("the deferred calls of a panic")
	}
}

// AwaitOwnProcess is Await for a goroutine that is about to end its own process.
func (t *Tracker) AwaitOwnProcess() {
	own := sched.CurrentProcess()
	t.Await(func(p *sched.Process) bool { return p == own })
}
