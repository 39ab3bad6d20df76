// Package sched is the scheduler beneath a simulation: it decides which
// goroutine runs, what time it is and which event comes next. All of it follows
// from one seed.
//
// A test uses only [ErrNotOnHost], which the drop-in packages return outside of a host. All other
// names are the simulator's own, and may change in any release.
//
// # Token
//
// A [World] is a group of goroutines of which one runs at a time: the holder of the
// token. The others that could run wait in the world's own run queue. At every
// scheduling point (a goroutine parks, yields, exits, or makes a simulated system
// call) the seed decides who holds the token next.
//
// The token is also what protects the data of this package, of the simulated kernel and
// of the models of network and disks: only its holder uses them, so there are no locks.
//
// # Schedules
//
// Each seed draws a strategy, a way to choose who is next ([World.Strategy], [World.SetStrategy]).
// With most strategies, synchronisation that does not block (an atomic operation, a free lock)
// is a scheduling point too. [World.Calm] makes the schedule of some steps as plain as it can be.
// [World.SetMaxStall] lets virtual time pass while a goroutine is runnable.
//
// # Time
//
// Time is virtual: nanoseconds since the Unix epoch, starting at [Epoch]. A
// step costs about a microsecond; when no goroutine can run, the clock jumps
// to the next event or timer. Events ([World.Schedule]) run in kernel context
// and cost no goroutine.
//
// # Kernel context
//
// The simulated kernel's data belongs to no goroutine. Code that touches it
// runs between [Enter] and [Leave], which for the race detector is a thread of
// its own: it sees neither false races inside the kernel nor an order between
// the goroutines that call it. Nothing parks in kernel context, and memory of
// the program is read and written only with [CopyIn] and [CopyOut].
//
// # Machines and processes
//
// A [Machine] has a name and a clock. A [Process] runs on it: a group of goroutines with package
// variables and randomness of its own. A goroutine belongs to the process whose go statement or
// timer started it. The first goroutine of a process initializes all packages. [Process.Kill]
// destroys its goroutines where they stand, as kill -9 does: no deferred call runs, and its
// memory is gone.
//
// # Builds
//
// [New], the clock, events and streams work in every build. [World.Run], processes
// and waiters need a simulation build (see cmd/dst). [Available] reports whether this is one.
package sched
