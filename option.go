package dst

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/sweep/harness"
	"github.com/dstkit/dst/internal/sweep/saved"
	"github.com/dstkit/dst/internal/sweep/setting"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// An Option changes how [Run] runs.
type Option func(*world.Config)

// DefaultSeeds is how many seeds a test runs when neither it nor the person
// who runs it says otherwise: few, so that everyday tests stay fast.
const DefaultSeeds = 5

func configOf(opts []Option) world.Config {
	c := world.Config{Options: harness.Options{Seeds: DefaultSeeds}}
	for _, opt := range opts {
		opt(&c)
	}
	return c
}

// Seeds sets how many seeds run, from 1 on, when none are asked for by
// -dst.seed, -dst.seeds or the environment. It panics if n is not positive.
func Seeds(n int) Option {
	if n <= 0 {
		panic(fmt.Sprintf("dst: Seeds(%d): want at least 1", n))
	}
	return func(c *world.Config) { c.Seeds = uint64(n) }
}

// Limit sets the virtual time after which a run is stopped and its seed fails:
// a day by default. It panics if d is not positive.
func Limit(d time.Duration) Option {
	if d <= 0 {
		panic(fmt.Sprintf("dst: Limit(%v): want a positive duration", d))
	}
	return func(c *world.Config) { c.Limit = d }
}

// AllowCgo lets hosts call C. Without it such a call ends the run as an escape, since
// the simulator does not see what C does: threads, files, sockets and waiting there
// are real, and a seed's run is the same one only if C computes and nothing else.
//
// Files that C uses are real, and are shared by all hosts and seeds. On amd64, the test gets a
// notice if C uses one. Run such a program with [Executable], which simulates its C code too.
func AllowCgo() Option { return func(c *world.Config) { c.Cgo = true } }

// AllowPanics lets hosts panic: a process that does ends with status 2, and the seed
// goes on. That is for programs that are meant to crash, such as one that runs itself
// as a child and looks at how it ends. Without it such an end fails the seed as well,
// also that of a program given to [World.Program], since nothing else may tell that
// it went wrong. It also allows the panics that a catch-all, such as a middleware,
// recovers from, on a host or in the test itself.
func AllowPanics() Option { return func(c *world.Config) { c.AllowPanics = true } }

// AllowMissed lets a sweep pass although, in all of its seeds, a Sometimes or Reached of package probe
// was false, an operation of [Host.Clients] failed, an oracle was not checked, or [World.Chaos] injected
// no fault. That is for tests of a part, such as those without faults.
func AllowMissed() Option { return func(c *world.Config) { c.Missed = true } }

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
func CollectGarbage() Option { return func(c *world.Config) { c.CollectGarbage = true } }

// Twice runs each seed twice and compares the runs step by step, as -dst.check
// and DST_CHECK=1 do for all tests. A seed whose runs differ fails, with the
// first step at which they part: something in the program does not follow from
// the seed. Body is called twice for each seed then.
func Twice() Option { return func(c *world.Config) { c.Twice = true } }

// Schedule has all seeds choose who runs next in the way of that name, rather than each in
// one that it draws: see docs/schedules.md for what there is. -dst.schedule=NAME and
// DST_SCHEDULE=NAME do that for all tests, and win. It panics if there is no such way.
func Schedule(name string) Option {
	if err := sched.CheckStrategy(name); err != nil {
		panic("dst: Schedule: " + err.Error())
	}
	return func(c *world.Config) { c.Schedule = name }
}

// ExpectFailure makes a test pass only if it finds a failure that matches the regular expression
// pattern. Use it to show that a test detects a planted bug, or to keep a reproduction of a bug
// that is not fixed yet:
//
//	dst.Run(t, withoutFsync, dst.Seeds(200), dst.ExpectFailure("acknowledged write .* is missing"))
//
// The pattern is matched against the message of each seed's first failure; for t.Error and t.Fatal,
// that is what the seed logged. The test fails if no seed matches, or if a seed fails in another
// way. A data race, a crash of the test process, a difference between two runs of a seed, and an
// error that keeps dst from running the test always fail it.
//
// Run stops at the first match, and explains it under go test -v. When seeds are requested with
// -dst.seed or -dst.seeds, it runs all of them, explains the first match and counts the others.
// The seeds are not divided among shards, since one shard's seeds may have no match: each shard
// stops at the first match instead. Nothing is saved in testdata.
//
// ExpectFailure panics if pattern does not compile. [Fuzz] does not accept it.
func ExpectFailure(pattern string) Option {
	re, err := regexp.Compile(pattern)
	if err != nil {
		panic(fmt.Sprintf("dst: ExpectFailure(%q): %v; use regexp.QuoteMeta to match literal text", pattern, err))
	}
	return func(c *world.Config) { c.Expect = re }
}

// KnownFailure sets aside the failures that match the regular expression pattern, so that a
// frequent failure does not hide the others:
//
//	dst.Run(t, body, dst.KnownFailure("missing effect"))
//
// A seed whose failures all match is counted and listed, but does not fail the test. Any other
// failure of the seed does, even if it follows from the known one. The test is skipped if no seed
// passes or fails.
//
// The pattern is matched against the message of each failure, and against its function followed by the
// program's own words, as in "store.(*DB).load: corrupt index". The option may be repeated, and
// -dst.known adds a pattern. KnownFailure panics if pattern does not compile or matches every message.
func KnownFailure(pattern string) Option {
	re, err := setting.KnownPattern(pattern)
	if err != nil {
		panic(fmt.Sprintf("dst: KnownFailure(%q): %v", pattern, err))
	}
	return func(c *world.Config) { c.Known = append(c.Known, re) }
}

// Avoid leaves out the faults that a known bug requires, so that it does not hide other bugs, even
// those with the same message. The report of a failure has the text for its cause:
//
//	dst.Run(t, body, dst.Avoid("disk-error at /data/*.idx"))
//
// The text is a family of faults: network, connection, pause, clock, slow-disk, restart, crash,
// disk-error, lost-data, disk-damage, lost-disk or custom. A pattern for a file, a message or a line may
// follow, as in a [Point]; a directory stands for the changes of its names, and not for the content of its
// files. "custom revoked key" selects one [Fault] by its name. Semicolons separate several faults. With
// lost-data, hosts still lose power, but those files keep their data. Other faults that the test scripts
// are not affected.
//
// The test gets a notice. A saved failure that needs such a fault counts as a [KnownFailure]. The
// option may be repeated, and -dst.avoid adds to it. Avoid panics if the text is invalid.
func Avoid(faults string) Option {
	list, err := point.ParseNeeds(faults)
	if err != nil {
		panic("dst: Avoid: " + err.Error())
	}
	return func(c *world.Config) { c.Mode = c.Avoiding(list) }
}

// Replay makes a test run one minimized failure, so that a bug can be filed as a single test. The
// report of a failure has the call, whose text is that of a saved failure:
//
//	dst.Run(t, body, dst.Replay(16, `
//		dst saved failure 12
//		# main of host kv failed: corrupt index
//		after kv writes "/data/index" do power-loss on kv for 17ms as "power losses"
//		all power
//		end`))
//
// The faults of the text replace those of [World.Chaos], also under package cluster. The test runs
// this failure in place of its default seeds. If an edit has removed the point of a fault, or a text up to
// version 11 passes, it searches other seeds for the failure, and is skipped with a notice if it finds none.
// Replay panics if the text is invalid.
func Replay(seed uint64, failure string) Option {
	f := saved.Inline(seed, failure)
	if err := cmp.Or(f.Err, f.Suspect); err != nil {
		panic(fmt.Sprintf("dst: Replay: %v; copy the whole text from the report", err))
	}
	return func(c *world.Config) { c.Replay = f }
}

// DefaultMaxStall is the bound on stalls under [World.Chaos], -dst.stalls and dst hunt.
const DefaultMaxStall = sched.DefaultMaxStall

// MaxStall lets all goroutines stall as on a busy machine: under three seeds in four, some
// start, wake up or continue late while timers fire and packets arrive. Together, stalls take at
// most d plus a tenth of the time between them. [DefaultMaxStall] suits most tests.
//
// Without this option, only [World.Chaos] stalls goroutines. MaxStall(0) disables that too.
// The flag -dst.stalls and the variable DST_STALLS override the option. It panics if d is negative.
func MaxStall(d time.Duration) Option {
	if d < 0 {
		panic(fmt.Sprintf("dst: MaxStall(%v): want a positive duration, or 0 to disable stalls", d))
	}
	return func(c *world.Config) { c.Stalls = trial.StallsUpTo(d) }
}

// NoQuirks makes hosts tidier than real machines: timers are punctual, directories list in sorted
// order, file timestamps are exact, and process IDs and inode numbers only count up. By default, the
// seed decides each of these and a few more, within what Linux and Go do; see docs/quirks.md.
//
// It is for tests that assert exact times on a host, and it hides the bugs that need a quirk.
func NoQuirks() Option { return func(c *world.Config) { c.NoQuirks = true } }

// Resources holds the limits that stop a runaway program. A seed that exceeds one fails, and the
// test runs no further seeds, except under -dst.time or -dst.budget. A zero field keeps the default; a negative one removes the limit.
type Resources struct {
	// Limits on the whole world. The failure names the host that uses the most.

	Memory     int64 // bytes of reachable memory, including files and packets; default 1.5 GiB
	Goroutines int64 // alive at once; default 150,000

	// Steps bounds [World.Steps]; default 100 million. Any other value turns off the checks for livelocks
	// and retries. A higher one extends the 10 seconds for which a goroutine may compute, in proportion.
	Steps int64

	// Limits on each host, over all of its boots.

	Disk      int64 // bytes stored at once, plus 1 KiB per file; default 640 MiB
	Writes    int64 // system calls that send or write; default 10 million
	Traffic   int64 // bytes sent or written to sockets, files and pipes; default 32 GiB
	Output    int64 // bytes printed to standard output and error; default 256 MiB
	Processes int64 // child processes started; default 20,000
}

// LimitResources changes the resource limits of each run:
//
//	dst.Run(t, body, dst.LimitResources(dst.Resources{Memory: 8 << 30, Disk: 2 << 30}))
//
// The environment variable DST_LIMITS takes precedence, as in DST_LIMITS=memory=8GiB,steps=off.
//
// Limits never change a run that stays within them. Memory is measured for the whole process, so a
// seed that exceeds that limit by less than a quarter, or by less than 64 MiB, may pass or fail. The
// other verdicts follow from the seed.
func LimitResources(r Resources) Option {
	return func(c *world.Config) {
		c.Resources = c.Resources.With(limit.Set{
			limit.Memory: r.Memory, limit.Goroutines: r.Goroutines, limit.Steps: r.Steps, limit.Disk: r.Disk,
			limit.Writes: r.Writes, limit.Traffic: r.Traffic, limit.Output: r.Output, limit.Processes: r.Processes,
		})
	}
}

// AllowLeak exempts one function from [NoLeaks], for resources that grow with the data by design:
//
//	dst.Run(t, body, dst.AllowLeak("broker.(*Broker).newTopic"))
//
// It covers the goroutines that the function starts or that are blocked within it, and the files and
// sockets that are opened within it. Name the function as a failure does.
// The option may be repeated. AllowLeak panics if the name has no package.
func AllowLeak(function string) Option {
	if pkg, name, _ := strings.Cut(function, "."); pkg == "" || name == "" || strings.Contains(function, " ") {
		panic(fmt.Sprintf(`dst: AllowLeak(%q): expected a function with its package, such as "broker.(*Broker).newTopic"; copy it from the failure`, function))
	}
	return func(c *world.Config) { c.AllowedLeaks = append(c.AllowedLeaks, function) }
}

// Antithesis treats the assertions of the Antithesis SDK for Go as probes (see package probe),
// in hosts, their child processes and the test body. A false assertion fails the seed. A sweep
// of 100 seeds or more also fails if a Sometimes was never true, or if a Reachable or Always was
// never reached; see [AllowMissed].
//
// Some versions of the SDK do nothing without the build tag enable_antithesis_sdk. The programs of
// [Main] get that tag if the package that names them uses this option. Otherwise pass it with -tags.
//
// The option sets ANTITHESIS_SDK_LOCAL_OUTPUT in every simulated process.
func Antithesis() Option { return func(c *world.Config) { c.Antithesis = true } }
