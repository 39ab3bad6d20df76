package sched

import (
	"unsafe"
)

// An rtWorld is the part of a world that package runtime works with: the
// runtime's dstWorld begins with these fields, in this order. In a build
// without the simulator it is all there is.
//
// Most fields belong to the holder of the token. Other threads write stop, escape and
// spin, and read steps and looped: the runtime does so atomically, and this package needs
// no more than to see the change soon.
type rtWorld struct {
	now       int64  // virtual time
	nextEvent int64  // when the next event is due
	steps     uint64 // scheduling steps made
	chain     uint64 // hash chain over the trace
	runnable  int64  // goroutines in the run queue
	stop      uint32 // nonzero: the engine is to run next
	watch     uint32 // nonzero: the watcher runs between steps
	escape    uintptr
	escapeN   int64
	escapePC  [32]uintptr
	recN      int64    // entries in rec
	recLost   int64    // steps for which there was no room
	rec       []rtStep // recorded steps, if there is a Trace
	spin      uint32   // nonzero: the holder spins, and is to be destroyed
	_         uint32
	live      int64
	uid       uint64
	escaped   uint32 // which kind of escape: an index of escapes
	leaver    uint32 // the process whose goroutine escaped
	schedule  rtSchedule
	rng       uint64 // stream "sched"
	maxSteps  uint64 // beyond this many steps, the engine runs next
	maxLive   int64  // likewise for goroutines
	crowded   bool   // maxLive was exceeded
	readClock func() // if not nil, called in kernel context when a program reads the wall clock
	drew      DrawObserver
	quirk     func(p *Process, quirk int) uint64
	speedup   int64    // if not 0, computation is this many times faster
	looped    uint64   // steps made by loops that reach no scheduling point
	unpriced  bool     // a series of measurements of assembly or C may be a calibration, and was free
	maxObject int64    // if not 0, a larger allocation ends the run
	oversized rtObject // the first one, or zero

	checkMemory func() // called in kernel context while the heap and the stacks exceed maxObject

	bodyHasTimers bool // the test's body has set a timer
}

// An rtSchedule says how package runtime chooses who runs next: its dstSchedule.
type rtSchedule struct {
	key    uint64   // from which all decisions follow
	turnAt uint64   // the step at which calm begins or ends next
	turns  []uint64 // … and after that
	rule   uint32   // one of the rule constants
	given  uint32   // … outside of calm
	points uint32   // nonzero: synchronisation that does not block is a scheduling point too
	change uint32   // how rarely ranks change: after those of a goroutine's points where a hash has none of these bits
	races  uint32   // nonzero: a rank changes when another goroutine uses the object that this one is about to use
	epoch  uint32   // all ranks are drawn anew after 1<<epoch decisions
	turned uint32   // entries of turns that were used

	unlocks  bool // Unlock is a scheduling point too, which only TryLock and data races can detect
	isolated bool // no lock is shared between processes

	script *rtScript // deviations from the default schedule, or nil
}

const stackDepth = 24 // of a recorded step

// An rtStep is one recorded step as the runtime writes it.
type rtStep struct {
	now  int64
	host uint32
	g    uint32
	kind uint32
	n    int32
	what uint64
	pc   [stackDepth]uintptr
}

// An rtProcess is the part of a process that package runtime works with, as rtWorld is of
// the world.
type rtProcess struct {
	user  unsafe.Pointer // *Process
	clock *rtClock       // of its machine
	id    uint32
	state uint32 // processRuns, processPaused or processDead
	rng   uint64 // from which the program's own randomness follows

	machine uint32 // number of its machine
	steps   uint64 // turns and system calls of its goroutines
	woken   uint64 // by timers and by the kernel
	live    int64  // goroutines
}

// An rtClock is a machine's clock, which package runtime reads.
type rtClock struct {
	wall  int64 // wall clock minus monotonic clock
	mono0 int64 // the monotonic clock …
	base  int64 // … at this virtual time
	ppb   int64 // and how much faster it runs, in parts per billion
}

// note adds a step to the hash chain, as the runtime's dstWorld.note does.
//
//go:norace
func (rt *rtWorld) note(kind Kind, host uint32, what uint64) {
	rt.chain = mix(rt.chain ^ uint64(rt.now)*0x9e3779b97f4a7c15 ^ uint64(kind)<<56 ^ uint64(host)<<40 ^ what)
}

// A goroutineInfo is what the runtime knows of one goroutine.
type goroutineInfo struct {
	goid   uint64
	id     uint32
	host   uint32
	reason string
	on     [8]uintptr // locks, channels and the like that it waits for
	left   uint32     // of a WaitGroup: how many are not done
	_      uint32
	parked int64       // when it last blocked
	pc     [64]uintptr // its stack, while it waits
}

// A holder describes the goroutine that has the token: the runtime's dstHolder.
type holder struct {
	goid   uint64 // 0 if there is none
	host   uint32 // its process
	rests  uint32 // its system calls, and its waits for anything but a mutex
	serves bool   // it is the engine, the watcher or an iterator, which need not rest

	unpriced bool // since it last blocked, it has timed work for which there is no estimate
}

// A heapSample is an object sampled by the heap profiler: the runtime's dstSample.
type heapSample struct {
	machine uint32 // that allocated it
	size    int64
	stack   []uintptr
}

// A useInfo is what a goroutine has done with a lock, a channel or a WaitGroup: the runtime's dstUse.
type useInfo struct {
	at   uintptr
	pc   uintptr
	user unsafe.Pointer // *Process
	id   uint32
	held int32 // how often it has locked it, or is about to
}
