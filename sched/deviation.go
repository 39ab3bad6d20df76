package sched

import (
	"fmt"
	"slices"
)

// A Position is a scheduling point in the life of a goroutine. Unlike the number of a step, it
// mostly stays the same when goroutines run in another order.
type Position struct {
	Goroutine uint64 // derived from its ancestry
	Op        uint32 // synchronizing operations and system calls that it has reached
	Wake      uint32 // times that it has blocked or yielded since the last of them
}

// Resumes reports whether the goroutine starts or wakes up at p. Otherwise it is already running,
// and a delay at p preempts it.
func (p Position) Resumes() bool { return p.Op == 0 || p.Wake != 0 }

// A Case identifies a case of a select: n is its nth receive, and -n its nth send, in source order.
type Case int64

// String returns a phrase such as "receive case 2".
func (c Case) String() string {
	if c < 0 {
		return fmt.Sprintf("send case %d", -c)
	}
	return fmt.Sprintf("receive case %d", c)
}

// A Deviation is an exception to the default schedule (see [World.Calm]). It delays a goroutine
// while others can run, or, if Case is set, makes a select prefer that case.
type Deviation struct {
	At    Position
	Until Position // if set, the delayed goroutine runs directly after this operation
	Case  Case
}

// A Focus selects the rest of a run, from a step or a position on, for an experiment.
type Focus struct {
	Step  uint64
	At    Position
	Log   bool   // record [World.Operations], which does not change the run
	Noise uint64 // if not 0, redraw the program's random numbers and map order, and shift time by up to 1 µs
}

// An Operation is what a goroutine did from one scheduling point to the next.
type Operation struct {
	At   Position
	Turn Position // where the goroutine last started or woke up
	When int64    // virtual time
	Case Case     // chosen by a select that had several ready cases, or 0
	Go   uint32   // the goroutine's number in the run

	process uint32
	stack   [32]uintptr
}

// Stack returns the goroutine's stack at the start of the operation.
func (o *Operation) Stack() []uintptr {
	if n := slices.Index(o.stack[:], 0); n >= 0 {
		return o.stack[:n]
	}
	return o.stack[:]
}

// maxOperations is the size of the log, which the runtime cannot grow.
const maxOperations = 1 << 13

// Operations returns the first operations in the plan's [Focus].
func (w *World) Operations() []Operation {
	if w.script == nil {
		return nil
	}
	return w.script.log[:w.script.logged]
}

// HostOf returns the name of the process that performed an operation, or "" for the test.
func (w *World) HostOf(o *Operation) string { return w.nameOf(o.process) }

// An rtScript is the runtime's dstScript: the deviations and the focus of a plan.
type rtScript struct {
	deviations []rtDeviation
	log        []Operation
	logged     int
	step       uint64
	at         Position
	noise      uint64
	_          uint64 // operations performed
	_          bool   // the focus has begun
}

type rtDeviation struct {
	Deviation
	_ uint64 // the count of operations at which the delay expires
	_ bool   // Until has been performed
}

// script returns nil if the plan needs no script.
func (p *Plan) script() *rtScript {
	if len(p.Deviations) == 0 && p.Focus == (Focus{}) {
		return nil
	}
	s := &rtScript{step: p.Focus.Step, at: p.Focus.At}
	for _, d := range p.Deviations {
		s.deviations = append(s.deviations, rtDeviation{Deviation: d})
	}
	if p.Focus.Log {
		s.log = make([]Operation, maxOperations)
	}
	if p.Focus.Noise != 0 {
		s.noise = mix(p.Focus.Noise)
	}
	return s
}
