package dst

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/harness"
	"github.com/dstkit/dst/internal/limit"
	"github.com/dstkit/dst/sched"
)

// An Option changes how [Run] runs.
type Option func(*config)

// DefaultSeeds is how many seeds a test runs when neither it nor the person
// who runs it says otherwise: few, so that everyday tests stay fast.
const DefaultSeeds = 5

type config struct {
	harness    harness.Options
	limit      time.Duration // of virtual time, or 0 for sched.DefaultLimit
	resources  limit.Set
	cgo        bool
	panic      bool // that hosts do is no failure
	gc         bool // is what hosts can see
	antithesis bool // assertions are probes
}

// Seeds sets how many seeds run, from 1 on, when none are asked for by
// -dst.seed, -dst.seeds or the environment. It panics if n is not positive.
func Seeds(n int) Option {
	if n <= 0 {
		panic(fmt.Sprintf("dst: Seeds(%d): want at least 1", n))
	}
	return func(c *config) { c.harness.Seeds = uint64(n) }
}

// Limit sets the virtual time after which a run is stopped and its seed fails:
// a day by default. It panics if d is not positive.
func Limit(d time.Duration) Option {
	if d <= 0 {
		panic(fmt.Sprintf("dst: Limit(%v): want a positive duration", d))
	}
	return func(c *config) { c.limit = d }
}

// AllowCgo lets hosts call C. Without it such a call ends the run as an escape, since
// the simulator does not see what C does: threads, files, sockets and waiting there
// are real, and a seed's run is the same one only if C computes and nothing else.
//
// Files that C writes are real, and are shared by all hosts and seeds. Prefer a pure-Go driver,
// and run a database server with [Command].
func AllowCgo() Option { return func(c *config) { c.cgo, c.harness.Cgo = true, true } }

// AllowPanics lets hosts panic: a process that does ends with status 2, and the seed
// goes on. That is for programs that are meant to crash, such as one that runs itself
// as a child and looks at how it ends. Without it such an end fails the seed as well,
// also that of a program given to [World.Program], since nothing else may tell that
// it went wrong.
func AllowPanics() Option { return func(c *config) { c.panic = true } }

// AllowMissed lets a sweep end well though a Sometimes or Reached of package probe was true
// under none of its seeds, or [World.Chaos] injected no fault.
// That is for tests of a part, such as those without faults.
func AllowMissed() Option { return func(c *config) { c.harness.Missed = true } }

// CollectGarbage lets hosts see garbage collections, at points that follow from the
// seed: a process sees one when it calls [runtime.GC] or [debug.FreeOSMemory], and at
// no other time. Then the finalizers and cleanups of what it cannot reach any more
// run, on goroutines of its own and in the order in which it set them, weak pointers
// to that become nil, and a [sync.Pool] drops what was not used since the last
// collection. To have a service collect its garbage now and then, call
// Host.Do(runtime.GC).
//
// Without it, a host's finalizers and cleanups never run, its weak pointers stay, and
// its pools keep their items. Either way, when the machine collects garbage changes
// nothing.
func CollectGarbage() Option { return func(c *config) { c.gc = true } }

// Twice runs each seed twice and compares the runs step by step, as -dst.check
// and DST_CHECK=1 do for all tests. A seed whose runs differ fails, with the
// first step at which they part: something in the program does not follow from
// the seed. Body is called twice for each seed then.
func Twice() Option { return func(c *config) { c.harness.Twice = true } }

// Schedule has all seeds choose who runs next in the way of that name, rather than each in
// one that it draws: see docs/schedules.md for what there is. -dst.schedule=NAME and
// DST_SCHEDULE=NAME do that for all tests, and win. It panics if there is no such way.
func Schedule(name string) Option {
	if err := sched.CheckStrategy(name); err != nil {
		panic("dst: Schedule: " + err.Error())
	}
	return func(c *config) { c.harness.Schedule = name }
}
