package sched

import (
	"cmp"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/base/cpu"
	"github.com/dstkit/dst/internal/base/limit"
)

// By default, a run is stopped when a goroutine computes without a scheduling point for spinLimit of
// real time and of CPU time. Both have to pass: real time alone also passes in a debugger or
// on a machine that was suspended, and CPU time alone also if others in this process use it.
const (
	spinTick  = 250 * time.Millisecond
	spinLimit = slowdown * 10 * time.Second
)

// spinLimitFor returns the spin limit of a world with a limit on steps. Raising that raises it in proportion.
func spinLimitFor(steps int64) time.Duration {
	const mostFactor = 1_000_000 // months, and no overflow
	factor := float64(steps) / float64(limit.Defaults()[limit.Steps])
	return time.Duration(float64(spinLimit) * min(max(factor, 1), mostFactor))
}

// watchTick is how often the watchdog looks. A program can allocate gigabytes in a second.
const watchTick = 25 * time.Millisecond

// Slow returns a text about the run's longest step, if that took so long that another machine
// might decide otherwise about stopping it; otherwise "". Reports have it, since here a
// run may depend on the machine.
func (w *World) Slow() string {
	watchdogs.Lock()
	defer watchdogs.Unlock()
	if w.watchdog.longest <= w.watchdog.limit/5 {
		return ""
	}
	return fmt.Sprintf("a step took %v of CPU time, and is stopped after %v", w.watchdog.longest.Round(spinTick), w.watchdog.limit)
}

// A watchdog looks at one world from outside. The lock of watchdogs protects its fields, but
// for err, which the engine reads.
type watchdog struct {
	looked time.Time     // when it last did
	cpu    time.Duration // the CPU time of the process then
	steps  uint64        // the step that it saw
	stuck  time.Duration // at that step
	spins  spinMeter
	err    atomic.Pointer[SpinError]

	longest  time.Duration // that a step or a burst took
	deadline time.Time     // of the run, or zero
	limit    time.Duration // for a spin

	memory  memoryGauge
	checks  atomic.Uint64 // of the memory so far
	grown   int64         // the gauge's reading when the current step was first seen
	overdue int           // ticks since the run exceeded a resource limit
}

// watchdogs has the worlds that run, and the one goroutine that looks at all of them.
var watchdogs struct {
	sync.Mutex
	worlds map[*World]bool
	stop   chan bool // ends the goroutine that looks at them, or nil
}

// start begins to watch w. It is called outside of worlds: a goroutine started in one
// would belong to it.
func (d *watchdog) start(w *World) {
	watchdogs.Lock()
	defer watchdogs.Unlock()
	if watchdogs.worlds == nil {
		watchdogs.worlds = map[*World]bool{}
	}
	watchdogs.worlds[w] = true
	d.memory = newMemoryGauge()
	d.deadline = w.Deadline
	d.limit = cmp.Or(slowdown*w.SpinLimit, d.limit)
	if watchdogs.stop == nil {
		watchdogs.stop = make(chan bool)
		// The ticker is made here: what package time initialises on first use must
		// not be contended for from outside while a world runs.
		go watch(time.NewTicker(watchTick), watchdogs.stop) //dst:ignore wallclock it watches real time
	}
}

func (d *watchdog) stop(w *World) {
	watchdogs.Lock()
	defer watchdogs.Unlock()
	delete(watchdogs.worlds, w)
}

// Rest ends the goroutine that watches worlds, if no world runs; the next one starts it
// again. Tests that look for leaked goroutines would find it.
func Rest() {
	releaseMemory()
	watchdogs.Lock()
	var stop chan bool
	if len(watchdogs.worlds) == 0 {
		stop, watchdogs.stop = watchdogs.stop, nil
	}
	watchdogs.Unlock()
	if stop != nil {
		stop <- true
	}
}

// verdict returns the error that ends the run of w, or nil.
func (d *watchdog) verdict(w *World) error {
	if e := d.err.Load(); e != nil {
		e.Host = w.nameOf(e.machine) // the watchdog's goroutine must not read the world's names
		return e
	}
	return nil // not e: that would be a nil pointer in an error, which is not nil
}

func watch(tick *time.Ticker, stop chan bool) {
	defer tick.Stop()
	for {
		select {
		case <-stop:
			return
		case <-tick.C:
		}
		watchdogs.Lock()
		for w := range watchdogs.worlds {
			w.watchdog.enforce(w)
			w.watchdog.look(w)
		}
		watchdogs.Unlock()
	}
}

// enforce checks the memory limit, and interrupts a goroutine that keeps running beyond any limit.
// The goroutine first gets some time to reach a scheduling point, where it holds no lock of the
// test process.
//
//go:norace
func (d *watchdog) enforce(w *World) {
	if !w.exceeded() {
		d.overdue = 0 // a throttled run exceeds its steps now and then
		d.memory.check(w)
		d.checks.Add(1)
		return
	}
	d.overdue++
	most := w.limits[limit.Memory]
	if d.overdue > int(spinTick/watchTick) || w.rt.crowded || d.memory.growth(w) > most+most/8 {
		w.rt.spin = 1
	}
}

// look stops w if it spins or is past its deadline. It reads the counters of a world that runs, on
// another thread: it does not matter if it sees an old value.
//
//go:norace
func (d *watchdog) look(w *World) {
	now, cpu := time.Now(), cpu.Own() //dst:ignore wallclock it watches real time
	if !d.deadline.IsZero() && now.After(d.deadline) {
		_, stack := w.sampleHolder()
		w.Interrupt(&OvertimeError{Stack: stack})
	}
	tick := min(now.Sub(d.looked), cpu-d.cpu)
	d.stuck += tick
	// The compiler lets long loops yield now and then. Those steps show no progress.
	if steps := w.rt.steps - w.rt.looped; steps != d.steps || d.looked.IsZero() {
		d.steps = steps
		d.stuck = 0
		d.grown = d.memory.growth(w)
	}
	d.looked = now
	d.cpu = cpu
	if h := rtHolder(w.rt, nil); h.goid != 0 && d.err.Load() == nil {
		d.judge(w, h, d.spins.add(h, tick))
	}
}

// judge stops w if it has been at one step for too long, or its holder in one burst.
//
//go:norace
func (d *watchdog) judge(w *World, h holder, b *burst) {
	stuck := d.stuck
	if w.limits[limit.Steps] <= limit.Defaults()[limit.Steps] { // otherwise the test expects to be busy
		stuck = max(stuck, d.spins.length(b))
	}
	d.longest = max(d.longest, stuck)
	if stuck < d.limit/20 {
		return
	}
	if sampled, stack := w.sampleHolder(); sampled == h {
		b.samples = append(b.samples, Sample{Stack: stack})
	}
	if stuck < d.limit {
		return
	}
	e := &SpinError{machine: h.host, After: d.limit, Stack: allStacks()[h.goid], unpriced: h.unpriced}
	e.excess = Excess{Samples: b.samples}
	if grew := d.memory.growth(w) - d.grown; grew > w.limits[limit.Memory]/8 {
		e.grew = grew
		e.excess.Memory = true
		bloated.Store(true)
	}
	// First the error, then the flags that make the engine look for it.
	d.err.Store(e)
	w.rt.spin = 1
	w.rt.stop = 1
}

// An OvertimeError ends a run at its deadline in real time.
type OvertimeError struct {
	Stack []uintptr // of the goroutine that was running, if any
}

func (*OvertimeError) Error() string { return "the run is past its deadline" }
