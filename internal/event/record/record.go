// Package record turns what the scheduler, the network and the disks report into the events of a
// run. Recording does not change the run.
package record

import (
	"bytes"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A Recorder collects the events of one run. While the world runs, its methods are called in kernel
// context.
type Recorder struct {
	Run *event.Run

	stopped bool
	kept    int // bytes: see keep
	world   *sched.World
	net     *simnet.Network
	lines   map[[depth]uintptr]origin // by stack

	tap     *protocol.Tap
	packets map[uint64]*event.Event // by number
	sent    *event.Event            // the packet that decisions of the network are now about
	cuts    map[[2]string]*event.Event

	waits    map[uint32]*point.SocketCall // the call in which a goroutine has blocked, if it is its last
	readers  map[inlet]uint32             // the last goroutine to read from each
	listened map[event.Listener]bool
	ports    map[port]time.Duration // when each last began to listen
	opened   map[*simnet.Connection]time.Duration
	resting  map[string]bool // stacks; nil until the first fault
	rhythms  rhythms
	silenced []*simnet.Connection

	// These are for Watch.
	window  event.Window
	reads   map[event.Inlet]event.SocketRead // the next of each
	earlier map[uint32][]event.SharedAccess  // by goroutine

	faults    map[int]*event.Event        // of Chaos, by number
	fault     *event.Event                // the last one, of Chaos or the test
	rules     map[string]*event.Event     // the fault behind each rule
	latest    sched.Decision              // the last one
	pending   map[uint32][]sched.Decision // about the file operation that a goroutine is in
	unpowered []sched.Decision            // of a power loss whose changes the disk has yet to report
}

const depth = 64 // of the stacks in which a source line is looked for

// New starts recording a world that has yet to run.
func New(w *sched.World, n *simnet.Network, isS3 func(host string) bool) *Recorder {
	r := &Recorder{
		Run: &event.Run{Effects: map[sched.Decision]*event.Event{}}, world: w, lines: map[[depth]uintptr]origin{},
		tap: protocol.NewTap(n, isS3), packets: map[uint64]*event.Event{}, cuts: map[[2]string]*event.Event{},
		faults: map[int]*event.Event{}, rules: map[string]*event.Event{}, fault: new(event.Event), pending: map[uint32][]sched.Decision{},
		net: n, waits: map[uint32]*point.SocketCall{}, listened: map[event.Listener]bool{},
		readers: map[inlet]uint32{}, ports: map[port]time.Duration{}, opened: map[*simnet.Connection]time.Duration{},
		rhythms: rhythms{waits: map[waiter]seenWait{}, places: map[place]event.Rhythm{}},
	}
	w.NoteUses()
	w.BeforeJump(r.beforeJump)
	w.ObserveStalls(r.stall)
	n.PacketTap = r.packet
	n.ObserveFaults(r)
	return r
}

// Add records an event of the calling goroutine at the current time. If the run has too many, it
// keeps only those that faults and failures consist of.
func (r *Recorder) Add(e event.Event) *event.Event {
	e.At, e.Go = r.world.Elapsed(), sched.CurrentGoroutine()
	if r.stopped {
		return &e
	}
	switch e.Kind {
	case event.Packet, event.Write, event.Sync, event.File, event.Log:
		if len(r.Run.Events) >= event.MaxEvents {
			r.Run.Truncated = true
			return &e
		}
	}
	if e.Class != 0 {
		r.fault = &e
		r.noteResting(e.Class)
	}
	r.Run.Events = append(r.Run.Events, &e)
	return &e
}

// keep gives a datagram or a write its payload, unless the run has too much. Databases fill new files with zeros.
func (r *Recorder) keep(e *event.Event, payload []byte) {
	const most = 128 << 20
	if len(bytes.TrimLeft(payload, "\x00")) == 0 {
		return
	}
	if r.kept+len(payload) <= most {
		r.kept += len(payload)
		e.Payload = payload
	}
	r.Run.Unsearchable = r.Run.Unsearchable || len(e.Payload) < e.Size
}

// An origin is where a stack is in the program: see [event.Lines] and [event.Messenger].
type origin struct {
	line, via, messenger string
	stack                []event.Frame
}

// origin returns the origin of the calling goroutine.
func (r *Recorder) origin() origin {
	var pcs [depth]uintptr
	n := runtime.Callers(3, pcs[:])
	o, known := r.lines[pcs]
	if !known {
		stack := slices.Clone(pcs[:n])
		o.line, o.via = event.Lines(stack)
		o.stack = event.ProgramStack(stack)
		o.messenger = event.Messenger(stack)
		r.lines[pcs] = o
	}
	return o
}

// Locate returns e with the source lines from the caller's stack.
func (r *Recorder) Locate(e event.Event) event.Event {
	o := r.origin()
	e.Line, e.Via = o.line, o.via
	e.Stack = o.stack
	return e
}

// Decided links a random decision to the event that it is about.
func (r *Recorder) Decided(d sched.Decision) {
	switch r.latest = d; {
	case sched.ChooseLatency <= d.Choice && d.Choice <= sched.ChooseRule:
		r.Run.Effects[d] = r.sent
	case d.Choice == sched.ChooseIO || d.Choice == sched.ChooseTime:
		g := sched.CurrentGoroutine()
		r.pending[g] = append(r.pending[g], d)
	case d.Choice == sched.ChoosePower:
		r.unpowered = append(r.unpowered, d)
	}
}

// stall records that the calling goroutine is about to stall.
func (r *Recorder) stall(s sched.Stall) (ended func()) {
	stack := []uintptr{s.Start + 1} // like a return address
	if s.Moment != sched.Starting {
		stack = make([]uintptr, depth)
		stack = stack[:runtime.Callers(1, stack)]
	}
	e := r.Add(event.Event{
		Kind: event.Stall, Host: sched.CurrentProcess().Machine().Name(), Text: fmt.Sprintf("goroutine %d is stalled", sched.CurrentGoroutine()),
		Line: event.Innermost(event.ProgramStack(stack)).String(), Stall: &event.StallSite{Stall: s, Stack: stack, Step: r.world.Steps()},
	})
	if r.Run.Effects[r.latest] = e; s.Whole {
		e.Text = "the process is stalled"
	}
	return func() { e.End = r.world.Elapsed() }
}

// FaultBegan records the fault of Chaos that was just decided.
func (r *Recorder) FaultBegan(number int, e event.Event) {
	r.faults[number] = r.Add(e)
	r.Run.Effects[r.latest] = r.faults[number]
}

// Fault returns the event of a fault that has begun.
func (r *Recorder) Fault(number int) *event.Event { return r.faults[number] }

// noteResting notes where goroutines wait for work, when the first fault begins. One that has blocked
// only just now, in a call or on behalf of the user's code, may be in the middle of a request.
func (r *Recorder) noteResting(class sched.Class) {
	const request = 50 * time.Millisecond
	if r.resting != nil || class == sched.ClassLink {
		return
	}
	r.resting = map[string]bool{}
	for _, w := range r.world.Blocked() {
		g := event.GoroutineOf(&w, false)
		if r.world.Elapsed()-g.Since >= request || g.Call == "" && !slices.ContainsFunc(g.Stack, event.Frame.InMainModule) {
			r.resting[fmt.Sprint(g.Stack)] = true
		}
	}
}

// Failing records the state of a run at its failure: the blocked goroutines, the closed ports, and the
// faults whose connections are still broken.
func (r *Recorder) Failing(waits []sched.Wait, isTask map[uint32]bool, open []event.Listener) {
	r.rhythms.sample(waits, r.world.Elapsed())
	r.Run.Closed = slices.DeleteFunc(slices.Clone(r.Run.Listeners), func(l event.Listener) bool {
		return slices.ContainsFunc(open, func(o event.Listener) bool { return o.Host == l.Host && o.Addr.Port() == l.Addr.Port() })
	})
	r.Run.Events = append(r.Run.Events, r.waitEvents(waits, isTask, r.world.Elapsed())...)
	for _, c := range r.silenced {
		if rule, client, server := c.Breaker(); client || server {
			r.rules[rule].Silence = &event.Silence{Src: c.ClientAddr.String(), Dst: c.ServerAddr.String(), Client: client, Server: server}
		}
	}
}

// Attempting records the blocked goroutines while one of them makes the attempt that will fail. They stay
// blocked until some time.
func (r *Recorder) Attempting(goroutine uint32, waits []sched.Wait, isTask map[uint32]bool, until time.Duration) {
	r.Run.Attempter = goroutine
	r.Run.Attempt = r.waitEvents(waits, isTask, until)
}

func (r *Recorder) waitEvents(waits []sched.Wait, isTask map[uint32]bool, at time.Duration) (list []*event.Event) {
	parents, inlets := r.world.Parents(), map[uint32][]event.Inlet{}
	for from, reader := range r.readers { //dst:ignore mapiter the lists serve as sets
		inlets[reader] = append(inlets[reader], from.Inlet)
	}
	for i := range waits {
		w := &waits[i]
		g := event.GoroutineOf(w, isTask[w.Number])
		g.Socket = r.socketOf(w)
		g.Usual = len(g.Stack) > 0 && r.resting[fmt.Sprint(g.Stack)] && !g.Locking()
		g.Parent = parents[w.Number]
		g.Inlets = inlets[w.Number]
		g.Rhythm = r.rhythms.places[placeOf(w)]
		e := &event.Event{
			Kind: event.Wait, At: at, Go: w.Number, Host: w.Process, Text: w.State, Left: w.Left,
			Line: event.Innermost(g.Stack).String(), Stack: g.Stack, Blocked: g,
		}
		for _, u := range w.For {
			locked := event.FrameOf(u.Locked)
			if !locked.InProgram() { // as behind a method value
				locked = event.Frame{}
			}
			e.For = append(e.For, event.User{Host: u.Process, Go: u.Number, Line: locked.String(), Locked: locked, Ended: u.Ended, Killed: u.Killed})
		}
		list = append(list, e)
	}
	return list
}

// Stop ends the recording before the run ends. Only the blocked goroutines of a failure are still added.
func (r *Recorder) Stop() {
	r.stopped = true
	r.net.PacketTap = nil
}
