package onefault

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// A Consequence is a kind of bug that a fault can show. Baselines hold its text.
type Consequence string

// The consequences.
const (
	Hang  Consequence = "hang"
	Leak  Consequence = "leak"
	Twice Consequence = "twice"
	Panic Consequence = "panic"

	// Duplicate is a test that fails if a datagram arrives twice. Most such tests only count calls.
	Duplicate Consequence = "duplicate"
)

// A Finding is a bug that one run shows.
type Finding struct {
	Consequence Consequence
	Place       event.Frame // in the function that is to blame, which may be a dependency's
	Line        event.Frame // of the module, or zero
	Clause      string      // what happens, without the fault
	Exhibits    []Exhibit
	Overdue     *wire.Goroutine // of a hang behind the test's timeout, or nil

	leaked []resource
}

// Site is equal for the findings of one bug, and stays the same when lines move. Baselines hold it.
func (f *Finding) Site() string { return string(f.Consequence) + " " + f.Place.Function }

// SameCause reports whether two findings are of one bug.
func (f *Finding) SameCause(other Finding) bool { return f.Site() == other.Site() }

// An Exhibit is a fact with a stack.
type Exhibit struct {
	Clause string
	Stack  []event.Frame
}

// A Run is the result of a test with one fault.
type Run struct {
	*wire.Aftermath // nil if the run did not end
	Passed          bool
	Failure         event.Failure // or zero
	Crash           []event.Frame // the stack of a fatal error that has ended the test binary
}

// A trial is a run that is being judged.
type trial struct {
	*Code
	Run
	clean   *wire.Aftermath
	faulted wire.Stack   // of the call that got the fault
	direct  bool         // test code has made that call, on the same goroutine
	calls   []wire.Stack // into the module, which may have been waiting for that one
}

func (t Test) trial(r Run) *trial {
	j := &trial{Code: t.Code, Run: r, clean: t.Clean, faulted: r.Hit.Goroutines[0].Stack}
	_, byTest := j.split(j.faulted.Frames)
	j.direct = len(byTest) > 0 && !r.Hit.Kind.OnDatagram()
	for i, g := range r.Hit.Goroutines {
		if _, test := j.split(g.Frames); j.isOwn(g.Frames) && (i == 0 || !j.direct && len(test) > 0) {
			j.calls = append(j.calls, g.Stack)
		}
	}
	return j
}

// Judge returns the panics, the hang or the leaks that a run shows.
func (t Test) Judge(r Run) []Finding {
	if r.Aftermath == nil || r.Hit == nil {
		return t.crash(r.Crash)
	}
	j := t.trial(r)
	return append(j.recoveredPanics(), j.ending()...)
}

// ending returns the findings in the state in which the test has ended.
func (j *trial) ending() []Finding {
	if j.Ending == wire.Panicked {
		return j.panic()
	}
	if found := j.lock(); found != nil {
		return found
	}
	switch {
	case j.Ending == wire.Hung:
		if found := j.looping(); found != nil {
			return found
		}
		return j.hang()
	case j.Ending == wire.Returned && j.clean.Ending == wire.Returned:
		if found := append(j.overdue(), j.leaks()...); found != nil {
			return found
		}
		return j.spinning()
	}
	return j.exhausting()
}

// crash reports a fatal error in non-test code. A stack may overflow in any function that the
// recursion calls, so a function that recurs takes the blame.
func (t Test) crash(stack []event.Frame) []Finding {
	from := stack
	for i, f := range stack {
		if slices.Contains(stack[i+1:], f) {
			from = stack[i:]
			break
		}
	}
	if !t.Code.isOwn(from) {
		return nil
	}
	exhibits := []Exhibit{{"it crashes", slices.Compact(slices.Clone(stack))}}
	return []Finding{{Panic, from[0], t.Code.Line(from), from[0].Func() + " crashes the process", exhibits, nil, nil}}
}

// Caller returns the stack of the call that got the fault. If that was on a goroutine of the standard
// library, it returns the stack of a call that may have been waiting for it.
func (t Test) Caller(r Run) []event.Frame {
	j := t.trial(r)
	if len(j.faulted.Frames) > 0 {
		return j.faulted.Frames
	}
	stacks := slices.Clone(j.calls)
	for _, g := range r.Hit.Goroutines {
		stacks = append(stacks, g.Stack)
	}
	requesting := func(s wire.Stack) bool { return j.isOwn(s.Frames) && httpClient.MatchString(s.Callee) }
	return stacks[max(0, slices.IndexFunc(stacks, requesting))].Frames
}

// httpClient matches the functions that send an HTTP request and wait for the response.
var httpClient = regexp.MustCompile(`^net/http\.(\(\*(Client|Transport)\)|Get|Head|Post)`)

// heeded reports whether the test has had no reason to stop, or to go on with a bad result.
func (j *trial) heeded() bool {
	unchecked := func(s wire.Stack) bool { return j.ignoresError(s.Frames) || j.isClosing(s.Frames) }
	return !j.Failed && !slices.ContainsFunc(j.calls, unchecked)
}

// callOf returns the call at the time of the fault that a stack is a part of.
func (j *trial) callOf(s wire.Stack) (call wire.Stack, ok bool) {
	program, test := j.split(s.Frames)
	for _, call := range j.calls {
		p, t := j.split(call.Frames)
		if s.Go == call.Go && len(program) > 0 && program[len(program)-1].Function == p[len(p)-1].Function && slices.Equal(test, t) {
			return call, true
		}
	}
	return wire.Stack{}, false
}

// panic reports a panic that is not a deliberate way to stop at an error.
func (j *trial) panic() []Finding {
	g := j.Goroutines[0]
	if !j.isOwn(g.Frames) { // it may be how the test times out
		return j.overdue()
	}
	place := g.Frames[0]
	deliberate := slices.Contains(j.source(place.File).called[place.Line], "panic") || strings.HasPrefix(g.Callee, "log.")
	passesOn := strings.Contains(j.Failure.Message, j.Hit.Error) // as template.Must does
	if deliberate || passesOn || j.mayBeMisused(g) {
		return nil
	}
	return []Finding{{Panic, place, j.Line(g.Frames), place.Func() + " panics", []Exhibit{{"it panics", g.Frames}}, nil, nil}}
}

// newlyRecovered returns the runtime errors of non-test code that only the run with the fault has.
func (j *trial) newlyRecovered() []wire.Goroutine {
	return slices.DeleteFunc(slices.Clone(j.Recovered), func(g wire.Goroutine) bool {
		sameLine := func(usual wire.Goroutine) bool { return event.Innermost(usual.Frames) == event.Innermost(g.Frames) }
		return !j.isOwn(g.Frames) || slices.ContainsFunc(j.clean.Recovered, sameLine)
	})
}

// recoveredPanics reports the runtime errors that a catch-all, such as that of net/http, has hidden.
func (j *trial) recoveredPanics() (found []Finding) {
	for _, g := range j.newlyRecovered() {
		if !j.mayBeMisused(g) {
			clause := g.Frames[0].Func() + " panics, and the panic is recovered"
			found = append(found, Finding{Panic, g.Frames[0], j.Line(g.Frames), clause, []Exhibit{{"it panics", g.Frames}}, nil, nil})
		}
	}
	return found
}

// mayBeMisused reports whether the test may have caused the panic of a goroutine, by going on after
// the call with the fault.
func (j *trial) mayBeMisused(g wire.Goroutine) bool {
	if _, _, ok := j.creator(resource{origins: append([]wire.Stack{g.Stack}, g.Ancestors...)}); ok {
		return false // it is in that call, or that call has started it
	}
	unchecked := slices.ContainsFunc(j.calls, func(s wire.Stack) bool {
		return j.ignoresError(s.Frames) && j.hasResults(s.Frames) || j.isClosing(s.Frames)
	})
	// A goroutine that predates the fault has got no bad value from the test, but the cleanup of a failed
	// test may surprise it. The runtime does not record the caller of time.AfterFunc.
	predates := slices.ContainsFunc(j.Hit.Goroutines, func(old wire.Goroutine) bool { return old.Go == g.Go })
	if _, test := j.split(g.Frames); len(test) == 0 && (predates && !j.Failed || g.Creator.Function == "time.goFunc") {
		return unchecked
	}
	// The value that comes with an error is usually nil, and a test may use it before it fails.
	return unchecked || j.Failed || slices.ContainsFunc(j.calls, func(s wire.Stack) bool { return j.getsValue(s.Frames) })
}

// lock reports a mutex that a function has kept when it returned with the fault. It shows only if a
// goroutine is blocked on it.
func (j *trial) lock() []Finding {
	for _, w := range j.Locks {
		if slices.ContainsFunc(j.clean.Locks, func(usual wire.LockWait) bool { return usual.Locked == w.Locked }) {
			continue
		}
		for _, call := range j.calls {
			program, _ := j.split(call.Frames)
			for i, f := range program {
				locked := w.Locked
				if w.Self { // the scheduler knows only a goroutine's latest call of Lock
					locked = event.Frame{Function: f.Function, File: f.File, Line: j.earlierLock(f, w.Locked)}
				}
				if locked.Function == f.Function && locked.Line > 0 && j.hasReturned(call) {
					return []Finding{{Leak, f, j.Line(program[i:]), f.Func() + " leaves a mutex locked", []Exhibit{
						{"the mutex was locked", []event.Frame{locked}}, {"a goroutine is blocked on it", w.Stack},
					}, nil, nil}}
				}
			}
		}
	}
	return nil
}

// hang reports a call of the module's non-test code in which the test is blocked, or else the calls
// that it has given up on before it blocked.
func (j *trial) hang() []Finding {
	for _, g := range j.Goroutines {
		if !j.isOwn(g.Frames) || !j.holdsUpTest(g) || j.retries(g) || j.awaitsPeer(g) {
			continue
		}
		return j.neverReturns(g, fmt.Sprintf("the test is blocked (%s)", g.State))
	}
	return j.overdue()
}

// neverReturns returns the finding for a blocked goroutine. It says so if a correct program could be
// blocked in the same way, since only the user knows the intent.
func (j *trial) neverReturns(g wire.Goroutine, clause string) []Finding {
	place := j.Line(g.Frames)
	if call, inCall := j.callOf(g.Stack); j.Hit.Kind.OnDatagram() {
		clause += fmt.Sprintf(", and nothing was sent again for %v", (j.At - max(j.Hit.At, j.Hit.LastNear)).Round(time.Second))
	} else if program, _ := j.split(g.Frames); inCall && g.Go == j.faulted.Go {
		place = program[fork(program, call.Frames)]
	}
	exhibits := []Exhibit{{clause, g.Frames}}
	if j.awaitsContext(g.Frames[0]) {
		exhibits = append(exhibits, Exhibit{Clause: "The call also waits for a context. If its callers must set a deadline, give the test one."})
	}
	accepts := func(other wire.Goroutine) bool {
		return j.isOwn(other.Frames) && strings.Contains(other.Callee, ".Accept")
	}
	if j.Hit.Kind == wire.Refused && g.Go == j.faulted.Go && slices.ContainsFunc(j.Goroutines, accepts) {
		exhibits = append(exhibits, Exhibit{Clause: "If the dial only wakes the program's own listener, it is hardly ever refused."})
	}
	return []Finding{{Hang, place, j.Line(g.Frames), place.Func() + " never returns", exhibits, nil, nil}}
}

// holdsUpTest reports whether the test expects a goroutine's call to return, and has done nothing to
// prevent that. Goroutines that the test has started may only be waiting for it to stop them, unless
// it asks for the value of their call. Its handlers may only be waiting for a peer.
func (j *trial) holdsUpTest(g wire.Goroutine) bool {
	_, inCall := j.callOf(g.Stack)
	if g.Creator.Function != wire.TestCreator {
		return inCall && !j.Failed && j.getsValue(g.Frames) && !j.isReceiving(g.Frames) && !j.inCallback(g.Frames)
	}
	return inCall && !j.Failed || j.heeded() && (g.Go == j.faulted.Go || !j.direct)
}

// idempotent lists the methods of HTTP that a client may repeat (RFC 9110, section 9.2.2).
var idempotent = []string{"GET", "HEAD", "OPTIONS", "TRACE", "PUT", "DELETE"}

// JudgePair returns the finding for a request that is applied twice. The program has sent it again
// after a lost response, and the test fails then, but passes if the first one does not arrive.
// There is a gap instead if the second request may be a new one.
func (t Test) JudgePair(p wire.Point, reset, lost Run) ([]Finding, Gap) {
	method, path, _ := strings.Cut(p.Name.Subject, " ")
	switch {
	case reset.Aftermath == nil || lost.Aftermath == nil || reset.Hit == nil || lost.Hit == nil:
		return nil, ""
	case !reset.Passed || !lost.Failed || !lost.Hit.Resent || strings.HasPrefix(path, "/") && slices.Contains(idempotent, method):
		return nil, ""
	case !lost.Hit.SameBytes && p.Visits > 1: // it may be the next round of a loop
		return nil, ""
	}
	j := t.trial(lost)
	// A request of another goroutine of the test, or of its next call, is a new one.
	resending := lost.Hit.Resending
	if j.direct {
		resending = resending[:1]
	} else if j.isOwn(j.faulted.Frames) { // in the background, a retry looks like the next round of a loop
		return nil, Resent
	}
	if !slices.ContainsFunc(resending, func(g wire.Goroutine) bool { _, ok := j.callOf(g.Stack); return ok }) {
		return nil, Resent
	}
	stack := t.Caller(lost)
	return []Finding{{Twice, stack[0], j.Line(stack), fmt.Sprintf("%s is sent again and applied twice", p.Name.Subject), nil, nil, nil}}, ""
}
