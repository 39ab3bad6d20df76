package sched

import (
	"iter"
)

// An Inspected is what the runtime knows about one goroutine. It mirrors the runtime's dstInspected.
type Inspected struct {
	Number    uint32 // within the run
	Parent    uint32 // the number of the goroutine that has started it, which may have ended, or 0
	Lost      bool   // a garbage collection has found that nothing can wake it
	ID        uint64 // as in a stack dump
	Reason    string // as in a stack dump: "chan send"
	Parked    int64  // the virtual time at which it last blocked
	Creator   uintptr
	Stack     []uintptr  // shared, and never changed
	Ancestors []Ancestor // only with GODEBUG=tracebackancestors
}

// An Ancestor is a goroutine at the time of a go statement.
type Ancestor struct {
	Stack   []uintptr
	ID      uint64
	Creator uintptr
}

// Inspect lists the goroutines of a process, newest first, in kernel context. Each is valid until the
// next one is listed.
func (p *Process) Inspect() iter.Seq[*Inspected] {
	return func(yield func(*Inspected) bool) {
		current := &p.m.w.inspected
		for g := rtNewest(p.rt); g != 0; {
			g, _ = rtInspect(g, current)
			if !yield(current) {
				return
			}
		}
	}
}

// Lineage is like [Process.Inspect] for the calling goroutine, its creator, that one's creator and so on,
// while they are alive.
func (w *World) Lineage(yield func(*Inspected) bool) {
	for g, _ := rtSelf(); g != 0; {
		_, g = rtInspect(g, &w.inspected)
		if !yield(&w.inspected) {
			return
		}
	}
}

// FindLost collects garbage, which sets [Inspected.Lost] and clears the kernel's weak pointers. It is called
// in kernel context.
func FindLost() { rtFindLost() }

// Parents maps the number of each goroutine to that of its creator. It is called in kernel context.
func (w *World) Parents() map[uint32]uint32 {
	parents := map[uint32]uint32{}
	for _, m := range w.machines {
		for _, p := range m.processes {
			for g := range p.Inspect() {
				parents[g.Number] = g.Parent
			}
		}
	}
	return parents
}
