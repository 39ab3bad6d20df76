package dst

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// An unwinding is a panic whose deferred calls are running. One of them may yet recover it, so it is
// no failure so far. Meanwhile those calls may wake other goroutines, which then fail too, end the
// process, or let the body return. Whatever would destroy the goroutine therefore waits for it.
//
// Unless noted, the functions in this file are called in kernel context.
type unwinding struct {
	goroutine uint32
	process   *sched.Process
	subject   string // who panicked, as a failure names it
	value     any
	text      string // see panics.Describe
	stack     []uintptr
	began     time.Duration
	earlier   int // how many failures precede it

	late      bool // it began when failures no longer counted
	nested    bool // one of its deferred calls has panicked too
	recovered bool // but the deferred call has not returned, and may panic again
}

// How long to wait for the deferred calls of a panic, from its beginning.
const (
	stuckAfter   = 20 * time.Minute       // at the end of the world; TCP gives up on a black hole sooner
	exitPatience = time.Minute            // at the end of a process, or once the panic is recovered
	stopPatience = 100 * time.Millisecond // during a planned stop, whose duration is checked
)

// ownUnwinding returns the panic of the calling goroutine, or nil.
func (w *World) ownUnwinding() *unwinding {
	goroutine := sched.CurrentGoroutine()
	for _, u := range w.unwindings {
		if u.goroutine == goroutine {
			return u
		}
	}
	return nil
}

// beginUnwinding records that the calling goroutine panics.
func (w *World) beginUnwinding(subject string, value any, text string) {
	u := w.ownUnwinding()
	switch {
	case u == nil:
		u = &unwinding{
			goroutine: sched.CurrentGoroutine(), process: sched.CurrentProcess(), subject: subject,
			began: w.sw.Elapsed(), earlier: len(w.out.Failures), late: w.lingering || w.isLate(),
		}
		w.unwindings = append(w.unwindings, u)
	case !u.recovered:
		u.nested = true
		return
	}
	u.value = value
	u.text = text
	u.nested = false
	u.recovered = false
	u.stack = make([]uintptr, 64)
	u.stack = u.stack[:runtime.Callers(2, u.stack)]
}

// endUnwinding forgets u, which may be nil.
func (w *World) endUnwinding(u *unwinding) {
	w.unwindings = slices.DeleteFunc(w.unwindings, func(other *unwinding) bool { return other == u })
}

// failPanic records f as of the beginning of u, before the failures that u may have caused. U may be
// nil, as for a fatal error.
func (w *World) failPanic(u *unwinding, f event.Failure) {
	if u == nil || u.late {
		w.fail(f)
		return
	}
	f.At = u.began
	before := len(w.out.Failures)
	w.keepAt(u.earlier, f)
	for _, later := range w.unwindings[slices.Index(w.unwindings, u)+1:] {
		later.earlier += len(w.out.Failures) - before
	}
}

// counts reports whether u would fail the seed if nothing recovered it.
func (w *World) counts(u *unwinding) bool {
	h := w.hostOf(u.process)
	if h == nil {
		return true
	}
	e := life.Ending{Cause: life.Panicked, Code: 2, RuntimeError: panics.ClassOfText(u.text) != panics.Explicit}
	return life.Judge(e, h.circumstances(e)).Seed == life.Fails
}

// abandon ends u, which may be nil and whose deferred calls will never finish. The seed fails unless
// it has been recovered.
func (w *World) abandon(u *unwinding, reason string) {
	if u != nil && !u.recovered && w.counts(u) {
		stack := event.ProgramStack(u.stack)
		w.failPanic(u, event.Failure{
			Kind: event.Panic, Host: w.hostOf(u.process).label(), Name: event.Shape(u.text),
			Message: fmt.Sprintf("%s panicked: %s (%s)", u.subject, u.text, reason),
			Stack:   stack, Place: event.Innermost(stack),
		})
	}
	w.endUnwinding(u)
}

// A patience returns how long after its beginning a panic is still waited for.
type patience func(*unwinding) time.Duration

// atWorldEnd is the patience of a world that is about to end.
func atWorldEnd(u *unwinding) time.Duration {
	if u.recovered {
		return exitPatience
	}
	return stuckAfter
}

// atProcessEnd returns the patience for the panics of the processes that are about to end.
func (w *World) atProcessEnd(ends func(*sched.Process) bool) patience {
	return func(u *unwinding) time.Duration {
		switch {
		case u.recovered || !ends(u.process):
			return 0
		case w.hostOf(u.process).current.Stopping:
			return stopPatience
		}
		return exitPatience
	}
}

const neverReturned = "a deferred function never returned"

// afterPanics calls then as soon as no panic is left to wait for, which may be at once. If own is not
// nil, only the panics that began before it count, so no two goroutines wait for each other.
func (w *World) afterPanics(own *unwinding, wait patience, then func()) {
	now := w.sw.Elapsed()
	for _, u := range slices.Clone(w.unwindings) {
		if u == own {
			break
		}
		age := now - u.began
		switch {
		case u.late || u.process.Dead() || u.process.Paused():
		case age < wait(u):
			pause := max(age/4, time.Microsecond)
			w.sw.SetLimit(max(w.limit, now+pause+exitPatience)) // the wait is not the program's fault
			w.sw.After(pause, func() { w.afterPanics(own, wait, then) })
			return
		case wait(u) == stuckAfter:
			w.abandon(u, neverReturned)
		}
	}
	then()
}

// awaitPanics blocks for as long as afterPanics waits. It is called outside kernel context, and
// otherwise does nothing.
func (w *World) awaitPanics(wait patience) {
	if sched.InKernel() {
		return
	}
	var waiter sched.Waiter
	over := false
	sched.EnterCall()
	w.afterPanics(w.ownUnwinding(), wait, func() {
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
	w.awaitPanics(w.atProcessEnd(func(p *sched.Process) bool { return p == own && p != w.body }))
}

// awaitPanics is World.awaitPanics for a goroutine that is about to end all processes of the host.
func (h *Host) awaitPanics() {
	h.w.awaitPanics(h.w.atProcessEnd(func(p *sched.Process) bool { return h.w.hostOf(p) == h }))
}

// awaitEnd is awaitPanics for a goroutine that is about to end the world.
func (w *World) awaitEnd() {
	sched.EnterCall()
	w.lingering = w.lingering || !w.out.Returned && len(w.unwindings) > 0
	sched.LeaveCall()
	w.awaitPanics(atWorldEnd)
}

// concludePanics judges the panics that are left when the run has ended with err. It is called outside
// of the world.
func (w *World) concludePanics(err error) {
	var blocked []sched.Wait
	oldEnough := w.sw.Elapsed()
	if deadlock, ok := errors.AsType[*sched.DeadlockError](err); ok {
		blocked = deadlock.Blocked
	} else if limit, ok := errors.AsType[*sched.LimitError](err); ok {
		blocked = limit.Blocked
		oldEnough -= stuckAfter
	}
	for _, u := range slices.Clone(w.unwindings) {
		isBlocked := slices.ContainsFunc(blocked, func(b sched.Wait) bool { return b.Number == u.goroutine })
		harmless := u.recovered && panics.ClassOfText(u.text) == panics.Explicit
		switch {
		case isBlocked && u.began <= oldEnough && !u.late:
			w.abandon(u, neverReturned)
		case !harmless && w.counts(u):
			place := event.Innermost(event.ProgramStack(u.stack))
			w.warn(fmt.Sprintf("%s panicked at %v, and was destroyed during the deferred calls, before the panic could be judged", u.subject, place))
		}
	}
}
