//go:build dstsim

package inhost

import (
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/sched"
)

// A refusal holds the dials that the fault has refused.
type refusal []hook.Dial

// fallbackTime bounds the time in which package net goes on to the next address of a name.
const fallbackTime = time.Millisecond

// refuses is the hook for dials.
func (r *faultRun) refuses(d hook.Dial) bool {
	if !r.testing() || d.Server == "" {
		return false
	}
	switch r.calls++; {
	case request.Faults.Fault.Call == 0:
		r.listDial(d)
		return false
	case request.Faults.Fault.Call == r.calls:
		r.pending = &wire.Hit{Goroutines: r.goroutines(), Error: syscall.ECONNREFUSED.Error()}
		r.net.World().Injects(sched.ClassConnection, func() string { return "a dial of " + hostName + " was refused" }, hostName, d.Server)
		r.hit()
	case r.refusal == nil:
		return false
	case d.To != r.refusal[0].To || slices.Contains(r.refusal, d) || r.net.World().Elapsed() > r.Hit.At+fallbackTime:
		return false
	}
	// A name such as localhost has several addresses, and the dial fails only if each refuses it.
	r.refusal = append(r.refusal, d)
	return true
}

// listDial adds a dial to the points.
func (r *faultRun) listDial(d hook.Dial) {
	stack := r.requester()
	if r.isNew(pointKey{dial: fmt.Sprint(point.Mask(d.Server), stack)}) {
		name := point.Name{Host: hostName, Op: point.Connect, Subject: d.Server}
		r.Points = append(r.Points, wire.Point{Call: r.calls, Name: name, Stack: stack, Visits: 1})
	}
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
