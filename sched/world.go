package sched

import (
	"sync/atomic"
	"time"
	"unsafe"

	"github.com/dstkit/dst/internal/base/limit"
)

// Epoch is the instant at which every world begins, and at which the clock of
// a simulation build stands while packages initialise:
// 2026-01-01T00:00:00Z in nanoseconds since the Unix epoch.
const Epoch int64 = 1767225600 * int64(time.Second)

const never = 1<<63 - 1 // the time of an event that does not come

// lastTime is the latest limit of a run, in the year 2189. It lies far enough below never
// that steps and calls can add to the clock without an overflow before the limit is checked.
const lastTime = 3 << 61

// A World is a group of goroutines with a scheduler, a clock and an event
// queue of its own, all following from one seed.
//
// Its fields are used before Run, or by whoever holds the token, in kernel context. The
// exceptions are what the watchdog looks at from outside: see there.
type World struct {
	Owner any // for whoever made the world

	// These are set before Run.
	Deadline   time.Time     // if not zero, the real time that ends the run
	SpinLimit  time.Duration // if not 0, it replaces the CPU time after which a goroutine counts as spinning
	Quirks     bool          // machines may have quirks
	NoClauses  bool          // the observer needs no descriptions of faults; [World.Observe] resets it
	Unrecorded bool          // the run may follow a plan, but nobody will ask for its decisions

	// Unplanned makes all further decisions follow the seed, whatever the plan, and leaves them
	// unrecorded. Stalls must have ended.
	Unplanned bool

	WallOf  *Machine        // if not nil, new machines start with its wall time
	Reaches func(now int64) // if not nil, it is called at each note, before each jump and at the end

	seed     uint64
	rt       *rtWorld // what package runtime works with
	queue    eventQueue
	free     []*funcEvent // for At to use again
	streams  map[streamName]*Stream
	machines []*Machine        // by number; the first is that of the test itself
	others   uint32            // processes started that were no machine's first
	places   map[uint32]string // names in the trace of what is no machine; see Name
	limit    int64             // virtual time at which the run is stopped

	beforeJump []func(to int64) // see BeforeJump

	started   bool         // Run was called
	done      bool         // the main goroutine has ended
	problem   error        // what stopped the run, if not its end
	condemned []*rtProcess // killed from one of their own goroutines
	trace     *Trace       // if recording
	decisions *decisions   // if recording, or following a plan
	observer  Observer     // or nil
	firing    bool         // an event is running
	watchdog  watchdog

	interrupt atomic.Pointer[error]

	limits limit.Set
	pacer  pacer
	excess atomic.Pointer[ResourceError] // found by the kernel or the watchdog

	strategy string      // how the next goroutine is chosen
	calm     [][2]uint64 // steps for which it is not
	script   *rtScript   // of the plan, or nil
	stalls   stalls

	inspected Inspected // the latest result of a listing
}

// DefaultLimit is the virtual time after which a run is stopped.
const DefaultLimit = 24 * time.Hour

// New returns a world that has not begun. The seed decides everything.
func New(seed uint64) *World {
	w := &World{seed: seed, streams: map[streamName]*Stream{}, limit: Epoch + int64(DefaultLimit)}
	w.rt = rtNewWorld(NewStream(seed, "sched").state)
	w.rt.quirk = runtimeQuirk
	w.LimitResources(limit.None())
	w.watchdog.limit = spinLimit
	w.beginRush(Epoch)
	w.drawStrategy()
	w.stalls.bound = DefaultMaxStall
	w.NewMachine("").Boot()
	return w
}

// SetLimit sets the virtual time after which a run is stopped.
func (w *World) SetLimit(d time.Duration) { w.limit = min(Epoch, lastTime-int64(d)) + int64(d) }

// ExtendLimit moves that limit, if necessary, so that the run may go on for d.
func (w *World) ExtendLimit(d time.Duration) {
	w.limit = max(w.limit, min(w.Now(), lastTime-int64(d))+int64(d))
}

// Seed returns the seed that the world was made with.
func (w *World) Seed() uint64 { return w.seed }

// Now returns the virtual time in nanoseconds since the Unix epoch, on the
// world's one monotonic timeline; hosts' clocks are views of it.
//
//go:norace
func (w *World) Now() int64 { return w.rt.now }

// Spend moves the clock by the time that the kernel needs for something. What falls due
// meanwhile runs at the next scheduling point.
func (w *World) Spend(d time.Duration) { w.rt.now += int64(d) }

// Elapsed returns the virtual time since the world began.
func (w *World) Elapsed() time.Duration { return time.Duration(w.Now() - Epoch) }

// Steps returns how many scheduling steps were made.
//
//go:norace
func (w *World) Steps() uint64 { return w.rt.steps }

// Fingerprint returns the hash chain over every step so far. Two runs of one
// seed agree on it, or they are not the same run.
//
//go:norace
func (w *World) Fingerprint() uint64 { return w.rt.chain }

// Machines returns the world's machines in the order of their declaration.
func (w *World) Machines() []*Machine { return w.machines[1:] }

// base returns process 0: the test itself.
func (w *World) base() *Process { return w.machines[0].processes[0] }

// Stream returns the named stream of the world: the same one at each call.
func (w *World) Stream(name string) *Stream { return w.stream(name, "") }

// HostStream returns the named stream of one host.
func (w *World) HostStream(name, host string) *Stream { return w.stream(name, host) }

// NewStream returns a new stream: where Stream returns one that all callers share, this
// one starts from the beginning, and only the caller draws from it.
func (w *World) NewStream(names ...string) *Stream {
	s := NewStream(w.seed, names...)
	s.w = w
	return s
}

type streamName struct{ name, host string }

func (w *World) stream(name, host string) *Stream {
	key := streamName{name, host}
	s := w.streams[key]
	if s == nil {
		s = w.NewStream(name, host)
		w.streams[key] = s
	}
	return s
}

// Note adds an entry to the trace and to the fingerprint: what happened (a kind,
// and a number whose meaning depends on the kind) on a host. Everything noted must
// follow from the seed: no addresses, no real time.
func (w *World) Note(kind Kind, host uint32, what uint64) { w.note(kind, host, what) }

// Name sets the name that the trace shows for a number that is no machine's: that of a
// NAT, a name server or a further process.
func (w *World) Name(id uint32, name string) {
	if w.places == nil {
		w.places = map[uint32]string{}
	}
	w.places[id] = name
}

func (w *World) note(kind Kind, host uint32, what uint64) {
	w.rt.note(kind, host, what)
	if w.trace != nil {
		w.trace.add(w.rt, kind, host, what)
	}
	w.reach(w.rt.now)
}

// reach reports a time to Reaches.
func (w *World) reach(now int64) {
	if w.Reaches != nil {
		w.Reaches(now)
	}
}

// Schedule queues e to run h at the virtual time when. A time that has passed means at
// once, after what is queued for now. A negative time means never: it is a sum that
// overflowed, such as now plus the longest duration. An event that is queued already is moved.
func (w *World) Schedule(e *Event, when int64, h Handler) {
	if e.index != 0 {
		w.queue.remove(e)
	}
	if when < 0 {
		when = never
	}
	e.handler = h
	e.when = max(when, w.rt.now)
	w.queue.push(e)
	w.rearm()
}

// Cancel takes e out of the queue, and reports whether it was there.
func (w *World) Cancel(e *Event) bool {
	if e.index == 0 {
		return false
	}
	w.queue.remove(e)
	e.handler = nil
	w.rearm()
	return true
}

// A funcEvent is the event of At. It is used again once it has fired.
type funcEvent struct {
	Event
	fn func()
	w  *World
}

func (e *funcEvent) Fire() {
	fn := e.fn
	e.fn = nil
	e.w.free = append(e.w.free, e) // before fn, which often calls At again
	fn()
}

// At runs fn in kernel context at the virtual time when.
func (w *World) At(when int64, fn func()) {
	var e *funcEvent
	if n := len(w.free); n > 0 {
		e, w.free = w.free[n-1], w.free[:n-1]
	} else {
		e = &funcEvent{w: w}
	}
	e.fn = fn
	w.Schedule(&e.Event, when, e)
}

// After runs fn in kernel context after the virtual duration d.
func (w *World) After(d time.Duration, fn func()) { w.At(w.rt.now+int64(d), fn) }

// rearm updates the time of the next event, which the runtime compares with the clock at
// each step. It must be called after every change of the queue.
func (w *World) rearm() {
	if e := w.queue.min(); e != nil {
		w.rt.nextEvent = e.when
	} else {
		w.rt.nextEvent = never
	}
}

// nextDue returns when the next event or timer is due. It is called when no goroutine can run.
func (w *World) nextDue() int64 {
	next := w.rt.nextEvent
	if t := rtNextTimer(); t != 0 && t < next {
		next = t
	}
	if len(w.stalls.active) > 0 {
		return w.releaseIdle(next)
	}
	return next
}

// Deadlocked reports whether the run will end in a deadlock, unless the event that is firing prevents it.
func (w *World) Deadlocked() bool {
	return w.rt.runnable == 0 && w.rt.nextEvent == never && rtNextTimer() == 0
}

// fireTimers runs the timers of package time that are due.
func (w *World) fireTimers() {
	w.keepPace()
	if rtTimers(); len(w.stalls.active) > 0 {
		w.noticeWakeups()
	}
}

// jump moves the clock to t, unless it is past that: time that passes while nobody runs.
func (w *World) jump(t int64) {
	w.reach(t)
	for _, f := range w.beforeJump {
		f(t)
	}
	if t-w.rt.now >= int64(restTime) && len(w.stalls.active) == 0 {
		w.beginRush(t)
	}
	w.rt.now = max(w.rt.now, t)
}

// BeforeJump calls f in kernel context whenever all goroutines are blocked and the clock is about
// to advance. Unlike a periodic event, it does not keep an idle world running. F must not schedule
// events or wake goroutines.
func (w *World) BeforeJump(f func(to int64)) { w.beforeJump = append(w.beforeJump, f) }

// fireDue runs the events that are due, in order, and those that they queue for now.
func (w *World) fireDue() {
	for {
		e := w.queue.min()
		if e == nil || e.when > w.rt.now {
			return
		}
		w.queue.remove(e)
		w.rearm()
		h := e.handler
		e.handler = nil
		w.note(KindEvent, 0, uint64(e.when))
		w.firing = true
		h.Fire()
		w.firing = false
	}
}

// Step moves the clock to the next event and runs what is due then. It reports
// whether there was one. It is for models tested by themselves, outside of Run.
func (w *World) Step() bool {
	e := w.queue.min()
	if e == nil {
		return false
	}
	w.jump(e.when)
	w.fireDue()
	return true
}

// StepUntil runs the events up to the virtual time t and leaves the clock there.
func (w *World) StepUntil(t int64) {
	for e := w.queue.min(); e != nil && e.when <= t; e = w.queue.min() {
		w.Step()
	}
	w.jump(t)
}

// These four switch the race detector's context. They are not instrumented, since
// the detector would see a function entered in one context and left in the other.

// Enter begins kernel context on the calling goroutine: what it did before is
// ordered before what the kernel does. Outside of a world it does nothing.
//
//go:norace
func Enter() { rtEnter() }

// Leave ends kernel context: what the kernel did is ordered before what the
// goroutine does next. Control interfaces use Enter and Leave.
//
//go:norace
func Leave() { rtLeave(true) }

// EnterCall and LeaveCall are Enter and Leave for a system call. Linux promises no
// order of memory between two goroutines that make system calls, so the race detector
// must not see one here: it would miss races of the program.
//
//go:norace
func EnterCall() { rtEnter() }

// LeaveCall ends what EnterCall began.
//
//go:norace
func LeaveCall() { rtLeave(false) }

// CopyIn copies memory of the program into a buffer of the kernel. CopyIn and CopyOut are
// not instrumented: in kernel context, the race detector would take an access to the
// program's memory for one of another thread, and report a race.
func CopyIn(dst []byte, src unsafe.Pointer) {
	rtCopy(unsafe.Pointer(unsafe.SliceData(dst)), src, uintptr(len(dst)))
}

// CopyOut copies a buffer of the kernel into memory of the program.
func CopyOut(dst unsafe.Pointer, src []byte) {
	rtCopy(dst, unsafe.Pointer(unsafe.SliceData(src)), uintptr(len(src)))
}
