package sched

import (
	"iter"

	"github.com/dstkit/dst/internal/base/hook"
)

// An inspector lists goroutines, in kernel context. Each is valid until the next one is listed.
type inspector struct{ current hook.Goroutine }

// Goroutines lists the goroutines of a process, newest first.
func (in *inspector) Goroutines(p *Process) iter.Seq[*hook.Goroutine] {
	return func(yield func(*hook.Goroutine) bool) {
		for g := rtNewest(p.rt); g != 0; {
			if g, _ = rtInspect(g, &in.current); !yield(&in.current) {
				return
			}
		}
	}
}

// Lineage lists the calling goroutine, its creator, that one's creator and so on, while they are alive.
func (in *inspector) Lineage(yield func(*hook.Goroutine) bool) {
	for g, _ := rtSelf(); g != 0; {
		if _, g = rtInspect(g, &in.current); !yield(&in.current) {
			return
		}
	}
}

// FindLost collects garbage, which sets [hook.Goroutine.Lost] and clears the kernel's weak pointers.
func (*inspector) FindLost() { rtFindLost() }

// Parents maps the number of each goroutine of a world to that of its creator.
func (in *inspector) Parents(w *World) map[uint32]uint32 {
	parents := map[uint32]uint32{}
	for _, m := range w.machines {
		for _, p := range m.processes {
			for g := range in.Goroutines(p) {
				parents[g.Number] = g.Parent
			}
		}
	}
	return parents
}
