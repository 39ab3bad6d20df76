//go:build dstsim

package inhost

import (
	"hash/maphash"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// maxPoints bounds the points that one test lists.
const maxPoints = 5000

// A faultRun lists the fault points of the test's process, or injects a fault at one. Its methods
// run in kernel context, unless noted.
type faultRun struct {
	wire.Aftermath
	net     *simnet.Network
	process *sched.Process // nil until the tests start
	calls   uint64
	latest  time.Duration // when the last of them was made
	held    *inventory.Inventory

	index      map[pointKey]int // in Points
	unanswered map[*simnet.Connection][]listed

	faulted  exchange // the request of the fault
	bytes    uint64   // its hash
	sender   uint32   // its goroutine
	pending  *wire.Hit
	resent   exchange // the same request on another connection
	likeness int      // of that one to the faulted request

	dials     dials
	datagrams datagrams

	slowFrom  uint64 // the step, or 0
	continued int    // calls of t.FailNow that have returned
	complete  bool   // the aftermath has what remains at the end
}

// A pointKey is equal for the calls of a [wire.Point].
type pointKey struct {
	site  *track.Site
	stack [64]uintptr
}

// An exchange is a request, and its response.
type exchange struct {
	connection *simnet.Connection
	subject    string
}

// answeredBy reports whether a server's message is the response. In an unknown protocol, any is.
func (x exchange) answeredBy(v *track.Visit) bool {
	return x.connection == v.Connection && (v.Role == point.Push || v.Subject == x.subject)
}

// A listed is the request of a [wire.Point].
type listed struct {
	exchange
	point int
}

var hashSeed = maphash.MakeSeed() //dst:ignore globalrand hashes are only compared

func hashOf(c *point.Call) uint64 { return maphash.Bytes(hashSeed, c.Payload.Peek(c.Size)) }

// prepare is called by the body, before any host starts.
func (r *faultRun) prepare(n *simnet.Network, routes *route.Table) {
	r.net, r.index, r.unanswered = n, map[pointKey]int{}, map[*simnet.Connection][]listed{}
	r.dials.series = map[string]*series{}
	r.datagrams.init()
	n.Loopback, n.Courier, routes.Refuses = true, r, r.refuses
	n.World().NoteUses()
}

// start is called by the test's process, before TestMain.
func (r *faultRun) start() {
	r.process = sched.CurrentProcess()
	r.held = inventory.New(r.net.World())
	r.held.Watch(kernel.Of(r.process))
}

// goroutines returns the calling goroutine, followed by the others of the test's process.
func (r *faultRun) goroutines() []wire.Goroutine {
	return append([]wire.Goroutine{r.held.Current()}, r.held.Goroutines(r.process)...)
}

// testing reports whether the caller is a goroutine of the test's process, and the tests are running.
func (r *faultRun) testing() bool {
	return r.process != nil && sched.CurrentProcess() == r.process && r.Ending == ""
}

// visited is the hook for fault points.
func (r *faultRun) visited(v *track.Visit, verdict *point.Verdict) {
	switch {
	case v.After || r.process == nil || r.Ending != "":
	case v.Op == point.Send && v.Connection != nil && !v.Client:
		r.responding(v)
	case !r.testing() || v.At == r.latest: // one write may hold several requests
	case v.Op&point.Network == 0 || v.Connection != nil: // datagrams go to [faultRun.Carry]
		switch r.calls, r.latest = r.calls+1, v.At; {
		case request.Faults.Fault.Call == 0:
			r.list(v)
		case request.Faults.Fault.Call == r.calls:
			r.inject(v, verdict)
		case r.Hit != nil:
			r.follow(v)
		}
	}
}

// list adds a call to the points.
func (r *faultRun) list(v *track.Visit) {
	key := pointKey{site: v.Site}
	depth := runtime.Callers(1, key.stack[:])
	if i, ok := r.index[key]; ok {
		r.Points[i].Visits++
		return
	} else if r.isFull() {
		return
	}
	if r.index[key] = len(r.Points); v.Connection != nil && !strings.HasSuffix(v.Subject, point.Continued) {
		r.unanswered[v.Connection] = append(r.unanswered[v.Connection], listed{exchange{v.Connection, v.Subject}, len(r.Points)})
	}
	r.Points = append(r.Points, wire.Point{
		Call: r.calls, Name: v.Site.Name, Stack: event.ProgramStack(slices.Clone(key.stack[:depth])), Visits: 1, Fits: v.Call.Fits,
		SQL: v.MayConflict() && v.Peer != v.Host, // the test's own server may be a mock, which expects certain statements
	})
}

// isFull reports whether there is no room for another point, and notes that one is then missing.
func (r *faultRun) isFull() bool {
	r.MorePoints = len(r.Points) == maxPoints
	return r.MorePoints
}

// responding is called when a server is about to send a message.
func (r *faultRun) responding(v *track.Visit) {
	if list := r.unanswered[v.Connection]; len(list) > 0 {
		r.unanswered[v.Connection] = slices.DeleteFunc(list, func(l listed) bool {
			r.Points[l.point].Answered = l.answeredBy(v)
			return r.Points[l.point].Answered
		})
	}
	if r.faulted.answeredBy(v) && r.pending != nil {
		r.reset()
	} else if r.resent.answeredBy(v) && len(current.failures) == 0 {
		r.Hit.Resent = true
	}
}

// inject injects the fault at a call, or prepares the loss of its response.
func (r *faultRun) inject(v *track.Visit, verdict *point.Verdict) {
	r.pending = &wire.Hit{Goroutines: r.goroutines(), Error: syscall.ECONNRESET.Error()}
	kind, errno := request.Faults.Fault.Kind, syscall.EIO
	if kind == wire.SQLError {
		r.reject(v, verdict)
		return
	}
	if v.Connection != nil {
		r.faulted, r.bytes, r.sender = exchange{v.Connection, v.Subject}, hashOf(v.Call), sched.CurrentGoroutine()
		if kind == wire.Reset {
			r.reset()
		}
		return
	}
	if kind == wire.NoSpace {
		errno = syscall.ENOSPC
	}
	if v.Call.Excludes(errno) {
		r.pending = nil
		return
	}
	r.pending.Error = errno.Error()
	verdict.Err = errno
	verdict.Partial = true
	clause := func() string { return hostName + "'s disk failed a call with " + point.ErrorName(errno) }
	r.net.World().Injects(sched.ClassDisk, clause, hostName)
	r.hit()
}

func (r *faultRun) reject(v *track.Visit, verdict *point.Verdict) {
	if !v.Rejectable() { // the run differs from the one that has listed the point
		r.pending = nil
		return
	}
	r.pending.Error = string(point.Timeout)
	r.net.World().Injects(sched.ClassConnection, func() string { return v.Rejected(point.Timeout) }, v.Host, v.Peer)
	v.Reject(verdict, point.Timeout)
	r.hit()
}

func (r *faultRun) reset() {
	if r.faulted.connection.ResetClient() {
		r.hit()
	}
	r.pending = nil
}

// hit records that the fault has happened. From then on, the tests may hang.
func (r *faultRun) hit() {
	w := r.net.World()
	r.Hit, r.pending = r.pending, nil
	r.Hit.Kind, r.Hit.At = request.Faults.Fault.Kind, w.Elapsed()
	w.After(max(0, request.Faults.Deadline-w.Elapsed()), r.giveUp)
	r.slowLater()
	if request.Faults.FindLost > 0 {
		w.After(request.Faults.FindLost-w.Elapsed(), func() { r.process.Go(r.findLost) })
	}
}

// slowLater implements [wire.Faults.SpareSteps].
func (r *faultRun) slowLater() {
	const window = 100 * time.Millisecond
	w, spare := r.net.World(), request.Faults.SpareSteps
	if spare == 0 || r.Ending != "" {
		return
	}
	windows := uint64(max((request.Faults.Deadline-w.Elapsed())/window, 1)) //nolint:gosec // it is positive
	r.slowFrom = w.Steps() + spare
	w.Throttle(sched.Pace{Steps: spare/windows + 1, Window: window}, r.slowFrom)
}

// giveUp ends the tests as hung, unless they have ended.
func (r *faultRun) giveUp() {
	if r.Ending == "" && !r.process.Dead() {
		r.end(wire.Hung)
		r.process.Go(r.abandon)
	}
}

// wantsLater reports whether the stack of a call after the fault is still of interest.
func (r *faultRun) wantsLater() bool {
	const mostStacks = 50
	return len(current.failures) == 0 && len(r.Hit.Later) < mostStacks && r.calls < request.Faults.Fault.Call+4*mostStacks
}

// addLater records the stack of a call after the fault.
func (r *faultRun) addLater(stack []event.Frame) {
	if !slices.ContainsFunc(r.Hit.Later, func(s []event.Frame) bool { return slices.Equal(s, stack) }) {
		r.Hit.Later = append(r.Hit.Later, stack)
	}
}

// follow looks at a call after the fault.
func (r *faultRun) follow(v *track.Visit) {
	if r.wantsLater() {
		r.addLater(event.Callers())
	}
	if v.Connection != nil && v.Connection != r.faulted.connection && v.Subject == r.faulted.subject && len(current.failures) == 0 {
		r.repeated(v)
	}
}

// repeated looks at a request with the name of the faulted one, and keeps the first of those that
// resemble it most.
func (r *faultRun) repeated(v *track.Visit) {
	likeness, sameBytes := 1, hashOf(v.Call) == r.bytes
	if sameBytes {
		likeness += 2
	}
	if sched.CurrentGoroutine() == r.sender {
		likeness++
	}
	if likeness > r.likeness {
		r.resent, r.likeness = exchange{v.Connection, v.Subject}, likeness
		r.Hit.Resent, r.Hit.SameBytes, r.Hit.Resending = false, sameBytes, r.goroutines()
	}
}
