package onefault

import (
	"path"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
)

// A resource is a goroutine or a descriptor that remains after a test.
type resource struct {
	kind    string       // such as "a goroutine"
	created string       // the clause for its origin
	class   string       // equal for those that serve the same purpose
	origins []wire.Stack // that created it, then that goroutine, and so on
	blocked Exhibit      // of a goroutine
	spins   bool

	reset, accepted bool // see [wire.Descriptor]
}

func resources(a *wire.Aftermath) (list []resource) {
	for _, d := range a.Descriptors {
		r := resource{
			kind: "a socket", created: "the socket was opened", class: point.Mask(d.Path + d.Peer),
			origins: append([]wire.Stack{d.Opener.Stack}, d.Opener.Ancestors...), reset: d.Reset, accepted: d.Accepted,
		}
		switch {
		case d.Path != "":
			r.kind, r.created = "a file", "the file "+path.Base(d.Path)+" was opened"
		case d.Accepted:
			r.kind, r.created, r.class = "a connection", "the connection was accepted", "accepted"
		case d.Peer != "":
			r.kind, r.created = "a connection", "the connection was opened"
		}
		list = append(list, r)
	}
	for _, g := range a.Goroutines {
		r := resource{
			kind: "a goroutine", created: "the goroutine was started by " + g.Creator.Func(), class: g.Creator.Function,
			origins: g.Ancestors, blocked: Exhibit{"it is blocked (" + g.State + ")", g.Frames},
		}
		if r.spins = a.Busy && isRunnable(g); r.spins {
			r.blocked.Clause = "it never blocks"
		}
		list = append(list, r)
	}
	return list
}

// surplus returns the resources that remain only with the fault.
func (j *trial) surplus() []resource {
	before, after := map[string]int{}, map[string]int{}
	for _, r := range resources(j.clean) {
		before[r.class]++
	}
	all := resources(j.Aftermath)
	for _, r := range all {
		after[r.class]++
	}
	// What a test never closes, such as a pool, may have another size after a fault.
	return slices.DeleteFunc(all, func(r resource) bool { return before[r.class] > 0 && (!r.reset || after[r.class] <= before[r.class]) })
}

// leaks returns a finding for each function that has left resources behind.
func (j *trial) leaks() (found []Finding) {
	surplus, kinds := j.surplus(), map[string][]string{}
	untidy := slices.ContainsFunc(surplus, func(r resource) bool { _, _, ok := j.creator(r); return !ok && j.ownOrigin(r).Frames != nil })
	if j.Failed && slices.ContainsFunc(surplus, j.followsFailure) { // the test may own what the call has returned
		surplus = slices.DeleteFunc(surplus, func(r resource) bool { _, _, ok := j.creator(r); return ok })
	}
	for _, r := range surplus {
		place, origin := j.blame(r, untidy)
		if len(place) == 0 || j.Busy && !r.spins { // the others have had no time to end
			continue
		}
		f := Finding{Consequence: Leak, Place: place[0], Line: j.Line(place)}
		i := slices.IndexFunc(found, f.SameCause)
		if i < 0 {
			i, found = len(found), append(found, f)
		}
		found[i].leaked = append(found[i].leaked, r)
		if !slices.Contains(kinds[f.Site()], r.kind) {
			kinds[f.Site()] = append(kinds[f.Site()], r.kind)
			found[i].Clause = f.Place.Func() + " leaks " + text.List(kinds[f.Site()])
			found[i].Exhibits = append(found[i].Exhibits, Exhibit{r.created, origin})
			if len(r.blocked.Stack) > 0 {
				found[i].Exhibits = append(found[i].Exhibits, r.blocked)
			}
			if r.spins {
				found[i].Exhibits = append(found[i].Exhibits, mayEnd)
			}
		}
	}
	return found
}

// SkipsCleanup reports whether the test has failed, and may have skipped a call that it owes. A test
// that defers the cleanup only once the call has succeeded states that a failed call needs none.
func (t Test) SkipsCleanup(r Run) bool {
	acquires := func(s *source, line int, _ string) bool { return slices.Contains(s.acquiring, line) }
	return r.Failed && !t.Code.calledAs(t.Caller(r), acquires)
}

// MayReleaseLater reports whether a call that no experiment can reach may release a leak: the test
// keeps the receiver of the failed call, and bypasses its own cleanup, as with t.Error and return.
func (t Test) MayReleaseLater(f Finding, r Run) bool {
	program, _ := t.Code.split(t.Caller(r))
	keepsReceiver := len(program) > 0 && isMethod(program[len(program)-1])
	ofCaller := slices.ContainsFunc(f.leaked, func(left resource) bool { return !left.accepted })
	return keepsReceiver && ofCaller && t.SkipsCleanup(r) && t.skipsCalls(r)
}

// ReleasedIn reports whether the test of another run has ended without the resources of a leak.
func (f *Finding) ReleasedIn(r Run) bool {
	if len(f.leaked) == 0 || r.Aftermath == nil || r.Hit == nil || r.Ending != wire.Returned {
		return false
	}
	return !slices.ContainsFunc(resources(r.Aftermath), func(left resource) bool { return slices.ContainsFunc(f.leaked, left.sameOrigin) })
}

func (r resource) sameOrigin(other resource) bool {
	return r.class == other.class && slices.EqualFunc(r.origins, other.origins, func(a, b wire.Stack) bool { return slices.Equal(a.Frames, b.Frames) })
}

// creator returns the call with the fault if that has created a resource, and its stack at that time.
func (j *trial) creator(r resource) (call, origin wire.Stack, ok bool) {
	for _, s := range r.origins {
		if call, ok := j.callOf(s); ok {
			return call, s, true
		}
		if _, test := j.split(s.Frames); len(test) > 0 {
			break
		}
	}
	return call, origin, false
}

// followsFailure reports whether the call with the fault has created a resource further down than the
// step that failed. It has then gone on in spite of the error, and has probably succeeded.
func (j *trial) followsFailure(r resource) bool {
	call, origin, ok := j.creator(r)
	if !ok || !slices.Contains([]wire.FaultKind{wire.Refused, wire.NoSpace, wire.IOError}, j.Hit.Kind) { // other errors may come later
		return false
	}
	failing, _ := j.split(call.Frames)
	step := failing[fork(failing, origin.Frames)]
	return slices.ContainsFunc(origin.Frames, func(f event.Frame) bool { return f.Function == step.Function && f.Line > step.Line })
}

// ownOrigin returns the stack of the module's non-test code that has led to a resource, if any.
func (j *trial) ownOrigin(r resource) wire.Stack {
	for _, s := range r.origins {
		if _, test := j.split(s.Frames); j.isOwn(s.Frames) {
			return s
		} else if len(test) > 0 {
			break
		}
	}
	return wire.Stack{}
}

// isRunning reports whether the module's innermost function in an earlier stack has yet to return.
func (j *trial) isRunning(earlier wire.Stack) bool {
	function := j.Line(earlier.Frames).Function
	return slices.ContainsFunc(j.Goroutines, func(g wire.Goroutine) bool {
		return g.Go == earlier.Go && slices.ContainsFunc(g.Frames, func(f event.Frame) bool { return f.Function == function })
	})
}

// ownerRemains reports whether test code has made the call of an earlier stack, on a goroutine that
// has not ended. It has then not yet got to its cleanup.
func (j *trial) ownerRemains(earlier wire.Stack) bool {
	_, test := j.split(earlier.Frames)
	return len(test) > 0 && slices.ContainsFunc(j.Goroutines, func(g wire.Goroutine) bool { return g.Go == earlier.Go })
}

// inCallback reports whether a stack is in test code that the module's non-test code has called.
func (j *trial) inCallback(stack []event.Frame) bool {
	_, test := j.split(stack)
	return slices.ContainsFunc(test, func(f event.Frame) bool { return j.inModule(f) && !j.isTest(f) })
}

// blame returns the stack of the function that should have released a resource, and the stack that
// has led to its creation. Both are empty if the test may be responsible. Untidy says that it has
// left other resources behind, so it may not have closed the object on which it has called a method.
func (j *trial) blame(r resource, untidy bool) (place, origin []event.Frame) {
	own := j.ownOrigin(r)
	ownerIsHeldUp := slices.ContainsFunc(j.Goroutines, func(g wire.Goroutine) bool { return g.Go == own.Go && j.inCallback(g.Frames) })
	if _, test := j.split(r.blocked.Stack); len(test) > 0 || ownerIsHeldUp {
		return nil, nil
	}
	if call, s, ok := j.creator(r); ok && j.hasReturned(call) {
		failing, _ := j.split(call.Frames)
		unclosed := untidy && isMethod(failing[len(failing)-1])
		if (j.Passed || j.stoppedAt(call)) && !unclosed {
			if call.Go != j.faulted.Go && j.isOwn(j.faulted.Frames) && !j.Hit.Kind.OnDatagram() { // the call only ran at the same time
				return own.Frames, own.Frames
			}
			return failing[fork(failing, s.Frames):], s.Frames
		}
	}
	// A server must close its end of a broken connection, whatever the test does.
	served := r.reset && r.accepted && j.isOwn(r.origins[0].Frames)
	if served || j.Passed && j.heeded() && !r.accepted && !j.isRunning(own) && !j.ownerRemains(own) {
		return own.Frames, own.Frames
	}
	return nil, nil
}

// hasReturned reports whether a call has ended.
func (j *trial) hasReturned(call wire.Stack) bool {
	return !slices.ContainsFunc(j.Goroutines, func(g wire.Goroutine) bool {
		running, ok := j.callOf(g.Stack)
		return ok && running.Go == call.Go
	})
}

// stoppedAt reports whether the failure of the test may be the error of a call. If the test has gone
// on to other calls, that one has succeeded, and the test owns what it has created.
func (j *trial) stoppedAt(call wire.Stack) bool {
	_, test := j.split(call.Frames)
	return j.Failed && (len(test) == 0 || !slices.ContainsFunc(j.Hit.Later, func(later []event.Frame) bool {
		_, t := j.split(later)
		return len(t) > 0 && !slices.Equal(t, test)
	}))
}

// fork returns the position in a stack of the function in which it parts from another stack with the
// same outermost function. Frames that only one has do not count, since dumps omit some wrappers.
func fork(stack, other []event.Frame) (at int) {
	other = slices.Clone(other)
	slices.Reverse(other)
	for i, f := range slices.Backward(stack) {
		if k := slices.IndexFunc(other, func(g event.Frame) bool { return g.Function == f.Function }); k >= 0 {
			if at = i; other[k].Line != f.Line {
				break
			}
			other = other[k+1:]
		}
	}
	return at
}
