//go:build dstsim

package inhost

import (
	"fmt"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel/route"
	"github.com/dstkit/dst/sched"
)

// dials is what a [faultRun] knows about the dials of the test's process.
type dials struct {
	series map[string]*series // by their stack
	latest attempt
}

// An attempt is the first call of connect for a dial.
type attempt struct {
	route.Dial
	at      time.Duration
	stack   string
	refused bool
}

// continuedBy reports whether a later call belongs to the same dial. A name such as localhost has an
// address in each family, and the dial fails only if both refuse it.
func (a attempt) continuedBy(next attempt) bool {
	const fallbackTime = time.Millisecond
	return a.Addr.IsValid() && a.Addr.Is4() != next.Addr.Is4() && a.To == next.To && a.stack == next.stack && next.at <= a.at+fallbackTime
}

// refuses is the hook for dials.
func (r *faultRun) refuses(d route.Dial) bool {
	if !r.testing() || d.Server == "" {
		return false
	}
	w, stack, previous := r.net.World(), r.requester(), r.dials.latest
	a := attempt{d, w.Elapsed(), fmt.Sprint(stack), request.Faults.Fault.Call == r.calls+1}
	if previous.continuedBy(a) {
		r.dials.latest = attempt{}
		return previous.refused
	}
	r.calls, r.dials.latest = r.calls+1, a
	if a.refused {
		r.pending = &wire.Hit{Goroutines: r.goroutines(), Error: syscall.ECONNREFUSED.Error()}
		w.Injects(sched.ClassConnection, func() string { return "a dial of " + hostName + " was refused" }, hostName, d.Server)
		r.hit()
	} else if request.Faults.Fault.Call == 0 {
		if r.dials.series[a.stack] == nil {
			r.dials.series[a.stack] = new(series)
		}
		r.listTurn(r.dials.series[a.stack], wire.Point{Name: point.Name{Host: hostName, Op: point.Connect, Subject: d.Server}, Stack: stack})
	}
	return a.refused
}

// requester returns the stack in the program that has led to the current call. Packages net and
// net/http dial on goroutines of their own.
func (r *faultRun) requester() []event.Frame {
	g := r.held.Current()
	for _, s := range append([]wire.Stack{g.Stack}, g.Ancestors...) {
		if len(s.Frames) > 0 {
			return s.Frames
		}
	}
	return nil
}
