package panics

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// A Tracker follows the panics of a world whose deferred calls are running. One of those may yet recover
// the panic, so it is no failure so far. Meanwhile the calls may wake other goroutines, which then fail
// too, end the process, or let the body return. Whatever would destroy the goroutine therefore waits
// for it: see [Tracker.Await].
//
// Unless noted, its methods are called in kernel context.
type Tracker struct {
	world   World
	sw      *sched.World
	request *trial.Request
	out     *trial.Outcome

	unwindings []*unwinding // oldest first
	delaying   []*unwinding // those that have delayed the end of a process
	rehearsals *Rehearsals
}

// A World is the world of a [Tracker].
type World interface {
	// Counts reports whether a panic that ends a process now fails the seed.
	Counts(p *sched.Process, runtimeError bool) bool
	HostName(*sched.Process) string // "" for the test

	Ignores() bool // whether failures of the calling goroutine no longer count
	Fail(event.Failure)
	KeepAt(index int, f event.Failure) // among the outcome's failures, even if Fail would ignore it
}

// NewTracker returns the tracker for an attempt at a run.
func NewTracker(w World, request *trial.Request, out *trial.Outcome, earlier *Rehearsals) *Tracker {
	return &Tracker{world: w, sw: out.World, request: request, out: out, rehearsals: earlier}
}

// An unwinding is a panic whose deferred calls are running.
type unwinding struct {
	panicID
	process *sched.Process
	subject string // who panicked, as a failure names it
	value   any
	text    string // see Describe
	stack   []uintptr
	earlier int           // how many failures precede it
	at      time.Duration // later than began if it was recovered and raised again

	evidence  bool // it fails the seed if its deferred calls are cut short, since control flow has other values
	late      bool // it began when failures no longer counted
	nested    bool // one of its deferred calls has panicked too
	recovered bool // but the deferred call has not returned, and may panic again
	logged    bool // that call has written output
	judged    bool // it has become a failure, or has ended its process
}

// A panicID identifies a panic in all attempts at a run.
type panicID struct {
	goroutine uint32
	began     time.Duration
}

// Unwinding reports whether any panic is in progress.
func (t *Tracker) Unwinding() bool { return len(t.unwindings) > 0 }

// own returns the panic of the calling goroutine, or nil.
func (t *Tracker) own() *unwinding {
	goroutine := sched.CurrentGoroutine()
	for _, u := range t.unwindings {
		if u.goroutine == goroutine {
			return u
		}
	}
	return nil
}

// Begin records that the calling goroutine panics.
func (t *Tracker) Begin(subject string, value any, text string) {
	u := t.own()
	if u != nil && u.recovered && t.sw.Elapsed()-u.began >= repanicTimeout { // this one is unrelated
		t.end(u)
		u = nil
	}
	switch {
	case u == nil:
		u = &unwinding{
			panicID: panicID{sched.CurrentGoroutine(), t.sw.Elapsed()}, process: sched.CurrentProcess(),
			subject: subject, earlier: len(t.out.Failures), late: t.world.Ignores(),
		}
		t.unwindings = append(t.unwindings, u)
	case !u.recovered:
		u.nested = true
		return
	}
	// A panic that is raised again has begun where it first did, unless the deferred call has a bug of its own.
	if _, isRuntimes := value.(runtime.Error); u.stack == nil || isRuntimes && text != u.text {
		u.stack = t.stackOf(value)
	}
	u.at = t.sw.Elapsed()
	u.value = value
	u.text = text
	u.nested = false
	u.recovered = false
	u.logged = false
	_, isMessage := value.(string)
	u.evidence = (isMessage || u.isRuntimeError()) && t.counts(u)
}

// stacks holds recent stacks by their hashes. Some decoders panic at the end of each message.
var stacks [256]struct {
	hash uint64
	pcs  []uintptr
}

// stackOf returns the stack of the caller of Begin, which must not be changed.
func (t *Tracker) stackOf(value any) []uintptr {
	hash := sched.StackHash()
	known := &stacks[hash>>1%uint64(len(stacks))]
	_, maySkipFrame := value.(runtime.Error) // a signal may interrupt a function without a frame pointer
	if known.hash != hash || hash == 0 || maySkipFrame {
		pcs := make([]uintptr, 64)
		known.hash, known.pcs = hash, pcs[:runtime.Callers(3, pcs)]
	}
	return known.pcs
}

// Recover records that a deferred call has recovered the panic of the calling goroutine.
func (t *Tracker) Recover() {
	if u := t.own(); u != nil {
		u.recovered = true
	}
}

// Wrote records that the calling goroutine has written a line of output.
func (t *Tracker) Wrote() {
	if u := t.own(); u != nil && u.recovered {
		u.logged = true
	}
}

// A recovery identifies the place and the manner of one.
type recovery struct {
	stack  uint64
	guard  uintptr
	skip   int
	value  Value
	logged bool
}

// intended holds the recoveries that are known to be control flow. Some decoders make one for each message.
var intended = map[recovery]bool{}

// Caught reports whether the recovery that the calling goroutine has just made hides a bug, and then
// returns its stack. The guard is given as for [Capture].
func (t *Tracker) Caught(v Value, entry uintptr, skip int) (s Stack, caught bool) {
	u := t.own()
	key := recovery{stack: sched.StackHash(), guard: entry, skip: skip, value: v, logged: u != nil && u.logged}
	if v.Text != abortHandler {
		key.value.Text = ""
	}
	if intended[key] {
		return s, false
	}
	s, ok := Capture(entry, skip)
	caught = ok && !s.Intended(v, key.logged)
	if !caught && v.Class == Explicit && key.stack != 0 { // the hash may skip a frame of a runtime error
		intended[key] = true
	}
	return s, caught
}

// First returns the value of the calling goroutine's panic and the stack at which it began, if it has one.
// Nested reports that one of its deferred calls has panicked too.
func (t *Tracker) First() (value any, stack []uintptr, nested bool) {
	u := t.own()
	if u == nil {
		return nil, nil, false
	}
	return u.value, u.stack, u.nested
}

// Judge records that nothing has recovered the panic of the calling goroutine.
func (t *Tracker) Judge() {
	if u := t.own(); u != nil {
		u.judged = true
	}
}

// Fail records failures as of the beginning of the calling goroutine's panic, if it has one.
func (t *Tracker) Fail(failures ...event.Failure) { t.fail(t.own(), failures...) }

// FailCaught is like Fail, for a panic that has not ended its process.
func (t *Tracker) FailCaught(f event.Failure) {
	u := t.own()
	f.Recovered = u == nil || u.recovered // only its output shows the panic of an ordinary executable
	if u != nil && u.recovered {
		u.judged = true
	}
	t.fail(u, f)
}

// Abandon ends the panic of the calling goroutine, whose deferred calls will never finish.
func (t *Tracker) Abandon(reason string) { t.abandon(t.own(), reason) }

// End forgets the panic of the calling goroutine.
func (t *Tracker) End() { t.end(t.own()) }

// end forgets u, which may be nil.
func (t *Tracker) end(u *unwinding) {
	t.unwindings = slices.DeleteFunc(t.unwindings, func(other *unwinding) bool { return other == u })
}

// fail records failures as of the beginning of u, before those that u may have caused. U may be
// nil, as for a fatal error.
func (t *Tracker) fail(u *unwinding, failures ...event.Failure) {
	for _, f := range failures {
		if u == nil || u.late {
			t.world.Fail(f)
			continue
		}
		f.At = u.at
		before := len(t.out.Failures)
		t.world.KeepAt(u.earlier, f)
		for _, later := range t.unwindings[slices.Index(t.unwindings, u):] {
			later.earlier += len(t.out.Failures) - before
		}
	}
}

// isRuntimeError reports whether u would probably fail the seed even if it were recovered.
func (u *unwinding) isRuntimeError() bool { return ClassOfText(u.text) != Explicit }

// counts reports whether u would fail the seed if nothing recovered it.
func (t *Tracker) counts(u *unwinding) bool { return t.world.Counts(u.process, u.isRuntimeError()) }

// abandon ends u, which may be nil and whose deferred calls will never finish. The seed fails unless
// it has been recovered.
func (t *Tracker) abandon(u *unwinding, reason string) {
	if u != nil && !u.recovered && t.counts(u) {
		t.failUnfinished(u, reason)
	}
	t.end(u)
}

func (t *Tracker) failUnfinished(u *unwinding, reason string) {
	u.judged = true
	stack := event.ProgramStack(u.stack)
	if !u.isRuntimeError() {
		stack = belowLogger(stack)
	}
	t.fail(u, event.Failure{
		Kind: event.Panic, Host: t.world.HostName(u.process), Text: u.text,
		Message: fmt.Sprintf("%s panicked: %s (%s)", u.subject, u.text, reason),
		Stack:   stack, Place: event.Innermost(stack),
	})
}

const neverReturned = "a deferred function never returned"

// Conclude judges the panics that are left when the run has ended with err. It is called outside
// of the world.
func (t *Tracker) Conclude(err error) {
	var blocked []sched.Wait
	oldEnough := t.sw.Elapsed()
	if deadlock, ok := errors.AsType[*sched.DeadlockError](err); ok {
		blocked = deadlock.Blocked
	} else if limit, ok := errors.AsType[*sched.LimitError](err); ok {
		blocked = limit.Blocked
		oldEnough -= stuckAfter
	}
	for _, u := range slices.Clone(t.unwindings) {
		isBlocked := slices.ContainsFunc(blocked, func(b sched.Wait) bool { return b.Number == u.goroutine })
		switch {
		case u.judged:
		case isBlocked && u.began <= oldEnough && !u.late:
			t.abandon(u, neverReturned)
		case u.evidence && !u.late && !t.rehearsals.recovered[u.panicID]:
			t.failUnfinished(u, "its process ended during the deferred calls")
		}
	}
}
