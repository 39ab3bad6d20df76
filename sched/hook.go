package sched

import (
	"runtime"
	"time"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/base/hook"
)

// These are the simulator's counterparts of [World.ObserveStalls] and [Machine.Stepped].
//
//nolint:unused // hook.Of reaches them through a promoted method
type (
	worldHooks = hook.Private[struct {
		ObserveStalls func(Stall) (ended func())
		Requested     func(server *Machine) // set by the world, or nil: the caller sends data to a server
		WallOf        *Machine              // if not nil, new machines start with its wall time
		Reaches       func(now int64)       // if not nil, it is called at each note, before each jump and at the end

		// The world sets these for Chaos.
		StallForReplies func(on bool) // see stallForReplies
		Sending         func()        // see sending

		// The world sets these for faults at lines of code: see lines.go.
		WatchLines func(*World, func(m *Machine, locked bool) (held bool))
		HoldCaller func(*World) (release func())
		MaxStall   func(*World) (bound, now time.Duration)
		IsStalled  func(*Machine) bool      // whether it has a goroutine in a stall
		StackHash  func() uint64            // of the calling goroutine, in this executable; 0 if unknown
		StartLine  func(*runtime.Frame) int // of the frame's function

		PowerLosses []hook.PowerLoss // so far
		Crashes     []hook.Crash
		Oracles     []hook.Oracle
		Violated    func(error) // fails the seed; set before the run, and called outside kernel context

		Timeouts func(*Machine, []*Event) []time.Duration // set by the world: see Machine.timeouts

		Deadlocked func(*World) bool // set by the world: see World.deadlocked

		// The world sets these for livelocks: see pace.go.
		Throttle func(w *World, bound hook.Pace, from uint64)
		Unpriced func(*World) bool // a loop has timed assembly or C again and again, at no cost
		ExcessOf func(error) hook.Excess

		Deadline  time.Time     // if not zero, the real time that ends the run; set before it
		SpinLimit time.Duration // if not 0, it replaces spinLimit; likewise

		Inspector *inspector // set by the world

		TracedStep func(i int) (text string, stack []uintptr) // of the world's trace; set by Record

		ObserveDraws    func(hook.DrawObserver)           // set by the world; called before Run
		ObserveAccesses func(*World, hook.AccessObserver) // likewise

		WorkFrom func(n uint64) (was uint64) // set by the world: Workload.From with 64 bits

		Quirks bool // hosts may have quirks; set before the run

		NoClauses bool // the observer needs no descriptions of faults

		Unrecorded bool // the run may follow a plan, but nobody will ask for its decisions

		// Unplanned makes all further decisions follow the seed, whatever the plan, and leaves them
		// unrecorded. Stalls must have ended.
		Unplanned bool

		// SetMaxStall sets these for dst hunt.
		LengthenStalls func(bound time.Duration) bool // see lengthenStalls
		StallFree      func(seed uint64) bool         // whether a seed has no stalls under any bound
		ObserveClock   func(read func())              // has read called in kernel context when Go code reads the wall clock
	}]
	planHooks = hook.Private[struct {
		LoadEnd time.Duration // if not 0, when Chaos and the clients end; in whole milliseconds
		Inputs  []hook.Input  // that replace those of the seed
		Script  *calls.Script // that replaces its generated calls, or nil
	}]

	machineHooks = hook.Private[struct {
		Stepped func(d int64)
		Quirk   func(*Machine, hook.Quirk) uint64 // set by the machine: see Machine.quirk
	}]
)
