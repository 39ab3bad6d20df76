package sched

import (
	"fmt"
	"math"
	"runtime"
	"runtime/debug"
	"sync/atomic"

	"github.com/dstkit/dst/internal/base/limit"
)

// memoryError is the fraction of the limit that each of two errors of a measurement may reach: the
// garbage of earlier runs in the gauge's base, and the growth between two collections.
const memoryError = 8

// A memoryGauge measures by how much the test process has grown since a world began. It belongs
// to the watchdog. Hosts cannot observe garbage collections, so measuring does not change a run.
type memoryGauge struct {
	base      int64 // the least memory in use since the world began
	reachable int64 // above base, at the last collection that the gauge forced
}

func newMemoryGauge() memoryGauge {
	allocated, stacks := rtHeap(0)
	return memoryGauge{base: allocated + stacks}
}

// growth returns the memory in use above the base, including garbage.
//
//go:norace
func (g *memoryGauge) growth(w *World) int64 {
	allocated, stacks := rtHeap(w.rt.live)
	g.base = min(g.base, allocated+stacks)
	return allocated + stacks - g.base
}

// isDue reports whether the reachable memory may be above the limit.
//
//go:norace
func (g *memoryGauge) isDue(w *World) bool {
	most := w.limits[limit.Memory]
	// The margin keeps a run just below the limit from collecting all the time.
	return g.growth(w) > max(most, g.reachable+most/memoryError)
}

// check ends the run if its reachable memory is above the limit.
//
//go:norace
func (g *memoryGauge) check(w *World) {
	most := w.limits[limit.Memory]
	if !g.isDue(w) {
		return
	}
	reachable := rtCollectStopped()
	_, stacks := rtHeap(w.rt.live)
	reachable += stacks - g.base
	if reachable > most {
		w.exceed(&ResourceError{resource: limit.Memory, max: most})
	}
	g.reachable = reachable // last, since it ends awaitMemoryCheck
}

// awaitMemoryCheck is called in kernel context before memory becomes unreachable, since the watchdog may
// not have seen it yet. Only the watchdog can collect garbage, and the caller cannot block, so it polls.
//
//go:norace
func (w *World) awaitMemoryCheck() {
	d := &w.watchdog
	enough := d.checks.Load() + 2 // the first may have begun already
	for d.checks.Load() < enough && !w.exceeded() {
		gauge := d.memory // a reading changes it
		if !gauge.isDue(w) {
			return
		}
	}
}

// checkGrowth is called in kernel context when a program allocates or a goroutine ends. Each wait for
// the watchdog takes up to a tick, so a program with a low limit may first allocate about as much as it
// can in that time.
//
//go:norace
func (w *World) checkGrowth() {
	const unchecked = 32 << 20
	gauge := w.watchdog.memory // a reading changes it
	if gauge.growth(w) > gauge.reachable+unchecked {
		w.awaitMemoryCheck()
	}
}

// largestAllocator estimates from the heap profile which machine holds the most memory, and where
// it was allocated.
func (w *World) largestAllocator() (*Machine, string) {
	samples := make([]heapSample, 1<<16)
	samples = samples[:rtSamples(w.rt, samples)]
	var machines ranking[uint32]
	for _, s := range samples {
		machines.add(s.machine, s.weight())
	}
	if machines.most == 0 {
		return nil, ""
	}
	var stacks ranking[[stackDepth]uintptr]
	for _, s := range samples {
		if s.machine == machines.first {
			var pc [stackDepth]uintptr
			copy(pc[:], s.stack)
			stacks.add(pc, s.weight())
		}
	}
	return w.machines[machines.first], fmt.Sprintf("it holds about %d MiB of heap, of which %d MiB were allocated at\n%s",
		machines.most>>20, stacks.most>>20, formatStack(stacks.first[:]))
}

// An rtObject is an allocation that the runtime has noted.
type rtObject struct {
	size    int64
	machine uint32
	pc      [32]uintptr
}

// oversizedError returns the error for an object that alone exceeds the memory limit.
func (w *World) oversizedError() *ResourceError {
	o := &w.rt.oversized
	m := w.machines[o.machine]
	mebibytes := o.size >> 20
	return &ResourceError{
		resource: limit.Memory, max: w.limits[limit.Memory], needed: mebibytes << 20, user: m,
		detail: fmt.Sprintf("it allocated one object of %d MiB at\n%s", mebibytes, formatStack(o.pc[:])),
		excess: Excess{Samples: []Sample{{Host: m.name, Stack: trimStack(o.pc[:])}}},
	}
}

// weight returns the bytes that s stands for: its size divided by its chance of being sampled.
func (s heapSample) weight() int64 {
	size := float64(s.size)
	return int64(size / -math.Expm1(-size/float64(max(runtime.MemProfileRate, 1))))
}

// sampleSparsely lowers the rate of the heap profiler, whose stack traces take a hundredth of a run.
// A large memory limit still leaves enough samples for largestAllocator. A rate that the user has
// chosen stays.
func sampleSparsely(memoryLimit int64) {
	const usual, sparse, enoughSamples = 512 << 10, 4<<20 + 1, 256
	switch {
	case runtime.MemProfileRate == usual && memoryLimit >= enoughSamples*sparse:
		runtime.MemProfileRate = sparse
	case runtime.MemProfileRate == sparse && memoryLimit < enoughSamples*sparse:
		runtime.MemProfileRate = usual
	}
}

// bloated is set when a run exceeds a limit.
var bloated atomic.Bool

// releaseMemory returns the memory of such a run to the operating system. Left alone, the
// collector would first let the heap double.
func releaseMemory() {
	if bloated.Swap(false) {
		debug.FreeOSMemory()
	}
}

// minGarbage is the least garbage that is worth a collection between two runs.
const minGarbage = 32 << 20

// retained is the size of the heap after the last such collection.
var retained atomic.Int64

// collectBetweenRuns frees the memory of earlier runs once there is enough of it. A collection is
// cheap now, since no process is reachable.
func collectBetweenRuns(memoryLimit int64) {
	heap, _ := rtHeap(0)
	base := retained.Load()
	tolerated := max(minGarbage, min(base, memoryLimit/memoryError))
	if heap-base > tolerated {
		rtCollectLazily()
		heap, _ = rtHeap(0)
		retained.Store(heap)
	} else if heap < base {
		retained.Store(heap)
	}
}
