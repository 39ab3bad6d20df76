// Package inventory lists the goroutines, files and sockets of simulated processes, each with the
// place at which it was created. The check NoLeaks and dst hunt both judge these lists.
//
// Everything here runs in kernel context, and does not change the run. Watching costs a stack trace
// for each open, and a list costs one for each goroutine in it.
package inventory

import (
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/sched"
)

// A Stack is what a goroutine was doing at some time.
type Stack struct {
	Go     uint64        // the runtime's ID
	Frames []event.Frame // in the program, innermost first
	Callee string        // the function of the standard library that Frames[0] has called, or ""
	Direct int           // how many of Frames call each other without the standard library between them
}

// A Goroutine is the stack of a goroutine, with those that have led to it.
type Goroutine struct {
	Stack
	Number  uint32        // within the run
	Parent  uint32        // the Number of the goroutine that has started it
	Holder  uint32        // that of the one with the lock that it needs; see [Inventory.FindHolders]
	State   string        // as in a stack dump: "chan send"
	Since   time.Duration // when it last blocked
	Lost    bool          // see [Inventory.FindLost]
	Creator event.Frame   // the go statement, also if it is in the standard library

	// Ancestors has the stack of its creator at that statement, then that of the creator's creator, and
	// so on. The runtime records them only with GODEBUG=tracebackancestors.
	Ancestors []Stack
}

// A Descriptor is an open file or socket.
type Descriptor struct {
	descriptor.Open
	Opener *Goroutine // at that time; nil if that was before [Inventory.Watch]

	// Requester is the stack in the program that led to the open. It is that of the opener, unless the
	// standard library started that goroutine, as it does to dial for an HTTP request.
	Requester Stack
}

// An Inventory lists the resources of one world's processes.
type Inventory struct {
	world   *sched.World
	holders map[uint32]uint32
}

// A call is a resolved program counter.
type call struct {
	event.Frame
	inProgram, native bool
}

// calls holds the program counters that any run has resolved. Only one world runs at a time.
var calls = map[uintptr]*call{}

// New returns the inventory of a world.
func New(w *sched.World) *Inventory { return &Inventory{world: w} }

// Watch records from now on where a process opens files and sockets.
func (in *Inventory) Watch(t descriptor.Table) { t.WatchOpens(in.lineage) }

// lineage returns the calling goroutine and its creators, up to the first that is in the program.
func (in *Inventory) lineage() (list []sched.Inspected) {
	for g := range in.world.Lineage {
		list = append(list, *g)
		if slices.ContainsFunc(g.Stack, func(pc uintptr) bool { return resolve(pc).inProgram }) {
			break
		}
	}
	return list
}

// FindLost collects garbage. Lists that directly follow it show the goroutines that nothing can wake,
// and the descriptors that nothing refers to. It takes time in proportion to the whole heap.
func (in *Inventory) FindLost() { sched.FindLost() }

// FindHolders lets the lists that directly follow it show who holds the locks that goroutines need. It
// requires [sched.World.NoteUses].
func (in *Inventory) FindHolders() {
	in.holders = map[uint32]uint32{}
	for _, w := range in.world.Waits() {
		if len(w.For) > 0 && (&event.Goroutine{Reason: w.State}).Locking() {
			in.holders[w.Number] = w.For[0].Number
		}
	}
}

// Descriptors lists the files and sockets of a process.
func (in *Inventory) Descriptors(t descriptor.Table) (list []Descriptor) {
	for _, open := range t.Descriptors() {
		d := Descriptor{Open: open}
		if n := len(open.Origin); n > 0 {
			d.Opener, d.Requester = new(in.goroutine(&open.Origin[0])), in.stack(0, open.Origin[n-1].Stack)
		}
		list = append(list, d)
	}
	return list
}

// Goroutines lists the goroutines of a process apart from the calling one, oldest first. It leaves
// out those on which the simulator runs the threads of an installed program.
func (in *Inventory) Goroutines(p *sched.Process) (list []Goroutine) {
	native := func(pc uintptr) bool { return resolve(pc).native }
	for g := range p.Inspect() {
		if g.Number != sched.CurrentGoroutine() && !slices.ContainsFunc(g.Stack, native) {
			list = append(list, in.goroutine(g))
		}
	}
	slices.Reverse(list)
	return list
}

// Current returns the calling goroutine.
func (in *Inventory) Current() Goroutine { return in.goroutine(&in.lineage()[0]) }

func (in *Inventory) goroutine(raw *sched.Inspected) Goroutine {
	g := Goroutine{
		Stack: in.stack(raw.ID, raw.Stack), Number: raw.Number, State: raw.Reason, Lost: raw.Lost,
		Parent: raw.Parent, Holder: in.holders[raw.Number],
		Since: time.Duration(max(0, raw.Parked-sched.Epoch)), Creator: resolve(raw.Creator).Frame,
	}
	for _, a := range raw.Ancestors {
		g.Ancestors = append(g.Ancestors, in.stack(a.ID, a.Stack))
	}
	return g
}

func (in *Inventory) stack(id uint64, pcs []uintptr) Stack {
	s := Stack{Go: id}
	direct := true
	for _, pc := range pcs {
		switch c := resolve(pc); {
		case c.Function == "runtime.gopanic": // what precedes it are deferred calls
			s, direct = Stack{Go: id, Callee: "panic"}, true
		case c.inProgram:
			s.Frames = append(s.Frames, c.Frame)
			if direct {
				s.Direct++
			}
		case len(s.Frames) > 0:
			direct = false
		case !strings.HasPrefix(c.Function, "runtime."):
			s.Callee = c.Function
		}
	}
	return s
}

func resolve(pc uintptr) *call {
	c := calls[pc]
	if c == nil {
		f, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		c = &call{Frame: event.FrameOf(f), native: event.IsNative(f)}
		c.inProgram, calls[pc] = c.InProgram(), c
	}
	return c
}
