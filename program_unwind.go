package dst

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// An unwinding is a panic whose deferred calls are running. One of them may yet recover it, so it is
// no failure so far. Meanwhile those calls may wake other goroutines, which then fail too, end the
// process, or let the body return. Whatever would destroy the goroutine therefore waits for it: see
// afterPanics.
//
// Unless noted, the functions in this file are called in kernel context.
type unwinding struct {
	panicID
	process *sched.Process
	subject string // who panicked, as a failure names it
	value   any
	text    string // see panics.Describe
	stack   []uintptr
	earlier int           // how many failures precede it
	at      time.Duration // later than began if it was recovered and raised again

	late      bool // it began when failures no longer counted
	nested    bool // one of its deferred calls has panicked too
	recovered bool // but the deferred call has not returned, and may panic again
	judged    bool // it has become a failure, or has ended its process
}

// A panicID identifies a panic in all attempts at a run.
type panicID struct {
	goroutine uint32
	began     time.Duration
}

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
	if u != nil && u.recovered && w.sw.Elapsed()-u.began >= repanicTimeout { // this one is unrelated
		w.endUnwinding(u)
		u = nil
	}
	switch {
	case u == nil:
		u = &unwinding{
			panicID: panicID{sched.CurrentGoroutine(), w.sw.Elapsed()}, process: sched.CurrentProcess(),
			subject: subject, earlier: len(w.out.Failures), late: w.lingering || w.isLate(),
		}
		w.unwindings = append(w.unwindings, u)
	case !u.recovered:
		u.nested = true
		return
	}
	u.at = w.sw.Elapsed()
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

// failPanic records failures as of the beginning of u, before those that u may have caused. U may be
// nil, as for a fatal error.
func (w *World) failPanic(u *unwinding, failures ...event.Failure) {
	for _, f := range failures {
		if u == nil || u.late {
			w.fail(f)
			continue
		}
		f.At = u.at
		before := len(w.out.Failures)
		w.keepAt(u.earlier, f)
		for _, later := range w.unwindings[slices.Index(w.unwindings, u):] {
			later.earlier += len(w.out.Failures) - before
		}
	}
}

// isRuntimeError reports whether u would probably fail the seed even if it were recovered.
func (u *unwinding) isRuntimeError() bool { return panics.ClassOfText(u.text) != panics.Explicit }

// counts reports whether u would fail the seed if nothing recovered it.
func (w *World) counts(u *unwinding) bool {
	h := w.hostOf(u.process)
	if h == nil {
		return true
	}
	e := life.Ending{Cause: life.Panicked, Code: 2, RuntimeError: u.isRuntimeError()}
	return life.Judge(e, h.circumstances(e)).Seed == life.Fails
}

// abandon ends u, which may be nil and whose deferred calls will never finish. The seed fails unless
// it has been recovered.
func (w *World) abandon(u *unwinding, reason string) {
	if u != nil && !u.recovered && w.counts(u) {
		u.judged = true
		stack := event.ProgramStack(u.stack)
		w.failPanic(u, event.Failure{
			Kind: event.Panic, Host: w.hostOf(u.process).label(), Name: event.Shape(u.text),
			Message: fmt.Sprintf("%s panicked: %s (%s)", u.subject, u.text, reason),
			Stack:   stack, Place: event.Innermost(stack),
		})
	}
	w.endUnwinding(u)
}

const neverReturned = "a deferred function never returned"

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
		harmless := w.rehearsals.recovered[u.panicID] || u.recovered && !u.isRuntimeError()
		switch {
		case u.judged:
		case isBlocked && u.began <= oldEnough && !u.late:
			w.abandon(u, neverReturned)
		case !harmless && w.counts(u):
			place := event.Innermost(event.ProgramStack(u.stack))
			w.warn(notice.UnjudgedPanic.With(notice.Host(w.hostOf(u.process).label()), place))
		}
	}
}
