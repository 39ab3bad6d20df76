//go:build dstsim

package inhost

import (
	"os"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/sched"
)

var _ hook.Courier = (*faultRun)(nil)

// datagrams is what a [faultRun] knows about the datagrams within the test's host.
type datagrams struct {
	// Without a fault.
	namer   protocol.DatagramNamer
	senders map[[64]uintptr]*sender
	flows   map[*wire.Datagram]hook.Flow // of the points
	readers map[hook.Flow][]event.Frame

	// With one.
	faulted hook.Flow
	again   func() // delivers the duplicate; nil once it has
	later   int    // datagrams since then
}

// A sender is a stack that sends datagrams.
type sender struct {
	stack []event.Frame
	sent  int
	names []string // of its datagrams so far
	last  int      // the index of the point for its last datagram, or 0
}

const (
	mostNames = 8 // of one sender

	// A duplicate follows the next datagram of its flow, when the receiver has moved on. If there is
	// none, it arrives after this time.
	duplicateDelay = 100 * time.Millisecond
)

func (d *datagrams) init() {
	d.senders, d.flows, d.readers = map[[64]uintptr]*sender{}, map[*wire.Datagram]hook.Flow{}, map[hook.Flow][]event.Frame{}
}

// A datagramPayload implements [point.Payload].
type datagramPayload []byte

func (b datagramPayload) Peek(limit int) []byte { return b[:min(limit, len(b))] }

// Carry implements [hook.Courier].
func (r *faultRun) Carry(f hook.Flow, payload []byte, deliver func()) {
	fault, d := request.Faults.Fault, &r.datagrams
	if r.testing() {
		r.Datagrams++
		switch r.calls++; {
		case fault.Call == 0:
			r.listDatagram(f, payload)
		case fault.Call == r.calls:
			r.hitDatagram(f, deliver)
			return
		case r.Hit != nil && r.Hit.Datagram:
			r.followDatagram(f)
		}
	}
	if fault.Kind == wire.Partition && (f == d.faulted || f == hook.Flow{From: d.faulted.To, To: d.faulted.From}) {
		return
	}
	if deliver(); f == d.faulted {
		d.duplicate()
	}
}

// Read implements [hook.Courier].
func (r *faultRun) Read(f hook.Flow) {
	if d := &r.datagrams; request.Faults.Fault.Call == 0 && r.testing() && d.readers[f] == nil {
		d.readers[f] = event.Callers()
	}
}

// listDatagram adds a datagram to the points, if it has a [wire.Turn].
func (r *faultRun) listDatagram(f hook.Flow, payload []byte) {
	var pcs [64]uintptr
	depth, d := runtime.Callers(1, pcs[:]), &r.datagrams
	s := d.senders[pcs]
	if s == nil {
		s = &sender{stack: event.ProgramStack(slices.Clone(pcs[:depth]))}
		d.senders[pcs] = s
	}
	s.sent++
	label := *d.namer.Name(len(payload), datagramPayload(payload), nil)
	if !label.Fixed {
		label.Text = point.Mask(label.Text)
	}
	turn := wire.Last
	if len(s.names) < mostNames && !slices.Contains(s.names, label.Text) {
		turn, s.names = wire.First, append(s.names, label.Text)
	} else if s.sent == 2 {
		turn = wire.Second
	}
	p := wire.Point{
		Call: r.calls, Name: point.Name{Host: hostName, Op: point.Send, Subject: label.Text, Peer: hostName},
		Stack: s.stack, Visits: 1, Datagram: &wire.Datagram{Turn: turn, Nth: s.sent},
	}
	switch {
	case turn == wire.Last && s.last > 0:
		delete(d.flows, r.Points[s.last].Datagram)
		r.Points[s.last] = p
	case r.isFull():
		return
	case turn == wire.Last:
		s.last, r.Points = len(r.Points), append(r.Points, p)
	default:
		r.Points = append(r.Points, p)
	}
	d.flows[p.Datagram] = f
}

// addReaders completes the points of datagrams, and removes those that were never read.
func (r *faultRun) addReaders() {
	r.Points = slices.DeleteFunc(r.Points, func(p wire.Point) bool {
		if p.Datagram == nil {
			return false
		}
		reader, ok := r.datagrams.readers[r.datagrams.flows[p.Datagram]]
		p.Datagram.Reader = reader
		return !ok
	})
}

// hitDatagram injects the fault.
func (r *faultRun) hitDatagram(f hook.Flow, deliver func()) {
	w, d, kind := r.net.World(), &r.datagrams, request.Faults.Fault.Kind
	d.faulted = f
	r.pending = &wire.Hit{Goroutines: r.goroutines(), Error: os.ErrDeadlineExceeded.Error(), Datagram: true}
	r.hit()
	predicate := "was lost"
	switch kind {
	case wire.Partition:
		predicate = "was lost, like all later ones between these addresses"
	case wire.Replay:
		predicate, d.again = "was duplicated", deliver
		deliver()
		w.After(duplicateDelay, d.duplicate)
	}
	w.Injects(sched.ClassConnection, func() string { return "a datagram from " + f.From.String() + " to " + f.To.String() + " " + predicate }, hostName)
}

// duplicate delivers the copy, if one is due.
func (d *datagrams) duplicate() {
	if again := d.again; again != nil {
		d.again = nil
		again()
	}
}

// followDatagram looks at a datagram after the fault of another.
func (r *faultRun) followDatagram(f hook.Flow) {
	if r.wantsLater() {
		// What the test's servers send says nothing about how far the test has got.
		if g := r.held.Current(); g.Creator.Function == wire.TestCreator {
			r.addLater(g.Frames)
		}
	}
	w, d := r.net.World(), &r.datagrams
	r.Hit.LastSent = w.Elapsed()
	if old := d.faulted; f.From == old.From || f.From == old.To || f.To == old.From || f.To == old.To {
		r.Hit.LastNear = r.Hit.LastSent
	}
	if d.later++; d.later == request.Faults.MostDatagrams {
		r.Hit.LastNear = r.Hit.LastSent // the wait is too short to show that anything has stopped
		w.After(0, r.giveUp)
	}
}
