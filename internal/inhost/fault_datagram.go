//go:build dstsim

package inhost

import (
	"bytes"
	"net/netip"
	"os"
	"runtime"
	"slices"
	"time"
	"unicode"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

var _ simnet.Courier = (*faultRun)(nil)

// datagrams is what a [faultRun] knows about the datagrams within the test's host.
type datagrams struct {
	// Without a fault.
	namer   protocol.DatagramNamer
	senders map[[64]uintptr]*sender
	final   map[netip.AddrPort]uint64 // the last call that has sent to an address
	readers map[simnet.Flow][]event.Frame

	// With one.
	faulted simnet.Flow
	again   func() // delivers the duplicate; nil once it has
	later   int    // datagrams since then
}

// A sender is a stack that sends datagrams.
type sender struct {
	series
	stack []event.Frame
}

// A duplicate follows the next datagram to its address, when the receiver has moved on, or else
// arrives after duplicateDelay.
const duplicateDelay = 100 * time.Millisecond

func (d *datagrams) init() {
	d.senders = map[[64]uintptr]*sender{}
	d.final, d.readers = map[netip.AddrPort]uint64{}, map[simnet.Flow][]event.Frame{}
}

// A datagramPayload implements [point.Payload].
type datagramPayload []byte

func (b datagramPayload) Peek(limit int) []byte { return b[:min(limit, len(b))] }

// Carry implements [simnet.Courier].
func (r *faultRun) Carry(f simnet.Flow, payload []byte, deliver func()) {
	fault, d := request.Faults.Fault, &r.datagrams
	if r.testing() {
		r.Datagrams++
		switch r.calls++; {
		case fault.Call == 0:
			r.listDatagram(f, payload)
		case fault.Call == r.calls:
			r.hitDatagram(f, deliver)
			return
		case r.Hit != nil && fault.Kind.OnDatagram():
			r.followDatagram(f)
		}
	}
	if fault.Kind == wire.Partition && (f == d.faulted || f == simnet.Flow{From: d.faulted.To, To: d.faulted.From}) {
		return
	}
	if deliver(); f.To == d.faulted.To {
		d.duplicate()
	}
}

// Read implements [simnet.Courier].
func (r *faultRun) Read(f simnet.Flow) {
	if d := &r.datagrams; request.Faults.Fault.Call == 0 && r.testing() && d.readers[f] == nil {
		d.readers[f] = event.Callers()
	}
}

// listDatagram adds a datagram to the points, if it has a [wire.Turn].
func (r *faultRun) listDatagram(f simnet.Flow, payload []byte) {
	var pcs [64]uintptr
	depth, d := runtime.Callers(1, pcs[:]), &r.datagrams
	s := d.senders[pcs]
	if s == nil {
		s = &sender{stack: event.ProgramStack(slices.Clone(pcs[:depth]))}
		d.senders[pcs] = s
	}
	d.final[f.To] = r.calls
	name := point.Name{Host: hostName, Op: point.Send, Subject: d.name(payload), Peer: hostName}
	r.listTurn(&s.series, wire.Point{Name: name, Stack: s.stack, Datagram: &wire.Datagram{Flow: f}})
}

// name returns the name of a datagram. Encrypted ones may start with a few letters by chance, which
// would make each a point.
func (d *datagrams) name(payload []byte) string {
	const textStart = 16 // bytes
	label := d.namer.Name(len(payload), datagramPayload(payload), nil)
	if label.Fixed {
		return label.Text
	} else if bytes.ContainsFunc(payload[:min(len(payload), textStart)], func(c rune) bool { return c > '~' || c < ' ' && !unicode.IsSpace(c) }) {
		return d.namer.Name(len(payload), datagramPayload(nil), nil).Text
	}
	return point.Mask(label.Text)
}

// completeDatagrams adds to the points of datagrams what only the whole run shows, and removes those
// that were never read.
func (r *faultRun) completeDatagrams() {
	r.Points = slices.DeleteFunc(r.Points, func(p wire.Point) bool {
		d := p.Datagram
		if d == nil {
			return false
		}
		reader, ok := r.datagrams.readers[d.Flow]
		d.Reader, d.Final = reader, r.datagrams.final[d.Flow.To] == p.Call
		return !ok
	})
}

// hitDatagram injects the fault.
func (r *faultRun) hitDatagram(f simnet.Flow, deliver func()) {
	w, d, kind := r.net.World(), &r.datagrams, request.Faults.Fault.Kind
	d.faulted = f
	r.pending = &wire.Hit{Goroutines: r.goroutines(), Error: os.ErrDeadlineExceeded.Error()}
	r.hit()
	predicate := "was lost"
	switch kind {
	case wire.Partition:
		predicate = "was lost, like all later ones between these addresses"
	case wire.Replay:
		predicate, d.again = "was duplicated", deliver
		if deliver(); request.Faults.AtOnce {
			d.duplicate()
		} else {
			w.After(duplicateDelay, d.duplicate)
		}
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
func (r *faultRun) followDatagram(f simnet.Flow) {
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
