package dst

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/check/antithesis"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simrand"
	"github.com/dstkit/dst/simtime"
)

// A World is one simulated run: hosts, the network between them, time, and
// everything random, all following from one seed. [Run] makes it, and ends it
// when body returns. Its methods are called from goroutines of the world only:
// that of body, and those of hosts. After its end a World answers [World.Seed],
// [World.Steps], [World.Elapsed] and [World.Fingerprint]; anything else panics.
type World struct {
	seed       uint64
	sw         *sched.World
	net        *simnet.Network
	sys        system                // what the hosts' processes have in common
	work       sched.Workload        // each goroutine's own random numbers …
	rng        *rand.Rand            // … for the test
	hosts      []*Host               // by number minus one
	chaosHosts []chaos.Host          // the same hosts
	spread     simtime.Spread        // of hosts' clocks
	limit      time.Duration         // of virtual time
	programs   bool                  // some are registered
	loads      []load                // of programs of Main
	executions []execution           // of programs of Executable
	panics     bool                  // of hosts are no failures
	cgo        bool                  // hosts may call C
	antithesis bool                  // assertions are probes
	streams    map[string]*rand.Rand // by name

	out       trial.Outcome  // what there is to tell
	chaos     *chaos.Engine  // the last, or nil
	points    *track.Tracker // nil until Chaos or a scenario needs it
	scenarios *script.Scenarios
	paste     paste
	checks    []check
	probes    map[trial.Site]*probed // that the run came across

	supervisor life.Supervisor
	checker    *workload.Checker
	awaiting   []openCheck         // calls in progress
	delegates  map[uint32]delegate // by the goroutine that waits for it
	assertions *antithesis.Capture // of the body, or nil
	uncaptured error               // why assertions is nil
	helpers    helpers

	request  *trial.Request
	body     *sched.Process // the test's own
	mutation trial.Mutation // what is wrong on purpose
	hooks    trial.Hooks
	injector injector
	recorder *record.Recorder // nil unless events were requested

	missing  *recipe // that has ended this attempt at the run: see Host.CacheDir
	restarts int     // for that reason

	unwindings []*unwinding // oldest first
	delaying   []*unwinding // those that have delayed the end of a process
	rehearsals rehearsals
	lingering  bool // a failure has ended the test, and only those panics still count

	endedInStall bool // a process that shares the test's variables: see noteLostLock

	failed bool        // see failing
	over   bool        // a failure has ended the world
	ended  atomic.Bool // the run is over
}

// current is the world that runs, if any: there is one at a time.
var current atomic.Pointer[World]

func newWorld(seed uint64, c *config, how *trial.Request) *World {
	w := &World{seed: seed, sw: sched.New(seed), panics: c.panic, cgo: c.Cgo, antithesis: c.antithesis, hooks: how.Hooks, request: how}
	w.out.World, w.supervisor.World = w.sw, supervised{w}
	if how.Points {
		w.out.Errors = errlog.NewSet()
	}
	w.net = simnet.New(w.sw)
	hook.Of(w.net).Told = func(format string, args ...any) { w.out.Journal.AddLate(w.sw.Now(), format, args) }
	w.net.Told = func(string, ...any) {} // a test may call it from the function that replaces it
	hook.Of(w.sw).Violated = func(err error) { w.Failf("%v", err) }
	w.supervisor.Excuses = how.Terms.Excuses
	w.watchExcuses()
	w.sys.init(w)
	w.work = w.sw.Workload("work")
	w.rng = rand.New(w.work)
	hook.Of(w.sw).Quirks = !c.noQuirks
	if c.gc {
		w.sw.CollectGarbage()
	}
	w.limit = cmp.Or(how.Terms.Limit, c.limit, sched.DefaultLimit)
	w.sw.SetLimit(w.limit)
	w.scenarios = script.New(adapter{w}, w.net, how, &w.out)
	w.checker = workload.New(adapter{w}, w.net, how, &w.out)
	w.checker.Scenarios, w.checker.AllowedLeaks, w.checker.Limit = w.scenarios, c.allowedFunctions(), w.limit
	if how.Schedule != "" {
		if err := w.sw.SetStrategy(how.Schedule); err != nil {
			panic("dst: " + err.Error()) // the name was checked
		}
	}
	if how.Stalls.Set {
		w.sw.SetMaxStall(how.Stalls.Max)
	}
	w.limitResources(c.resources, how.Watch)
	if c.antithesis {
		w.captureAssertions()
	}
	w.prepare(how)
	return w
}

// main is the world's first goroutine.
func (w *World) main(body func(*World)) {
	if w.cgo {
		allowC()
	}
	if w.body = sched.CurrentProcess(); w.hooks.Visited != nil {
		sched.Enter()
		w.trackPoints(point.All)
		sched.Leave()
	}
	defer w.awaitEnd() // after t.Fatal too
	body(w)
	w.finalChecks()
	sched.Enter()
	w.out.Returned, w.over = !w.lingering, true
	w.sw.EndStalls()
	if w.hooks.Returned != nil {
		w.hooks.Returned()
	}
	sched.Leave()
	w.sw.Settle(settleSteps)
	sched.Enter()
	defer sched.Leave()
	if w.hooks.Returned != nil && slices.ContainsFunc(w.hosts, func(h *Host) bool { return h.startedLate }) {
		w.hooks.Returned()
	}
	for _, h := range w.hosts {
		if slices.ContainsFunc(h.current.tasks, func(t *task) bool { return t.kind == taskGo && t.goroutine == 0 }) {
			w.warn(notice.UnstartedGo.With())
		}
	}
	w.noticeSpin()
	for _, c := range w.awaiting {
		if !c.process.Dead() {
			w.warn(c.notice.With())
		}
	}
}

// conclude adds what is known only after the run, which ended with err.
func (w *World) conclude(err error) {
	excess := hook.Of(w.sw).ExcessOf(err)
	w.out.Livelock = excess.Steps
	w.out.Busy = excess.Pace
	w.out.PeakPace = hook.Of(w.sw).PeakPace(w.sw)
	w.out.LastPace = excess.Last
	w.out.Runaway, w.out.Abandoned = sched.Exhausted(err), err == errAbandoned
	w.concludePanics(err)
	if w.antithesis {
		w.checkAssertions()
	}
	w.checker.ConcludeOracles()
	w.concludeEndings()
	w.chaos.Tally(&w.out.Faults)
	if err != nil && err != errStopped && err != errAbandoned {
		w.failStopped(err)
	}
	w.noteExecutables()
	w.noteCgo(err)
	w.noteLostLock()
	if w.recorder != nil {
		w.recorder.Finish()
	}
	w.checker.Conclude()
	w.out.Exits = w.supervisor.Exits()
}

// settleSteps bounds for how long hosts go on when body has returned: until they wait, so
// that one which computes without an end is found. Other failures then count only if they
// come from a probe, or from a host on which a function passed to Host.Go had yet to start.
const settleSteps = 1000

// in panics unless the calling goroutine is one of the world.
func (w *World) in() {
	if sched.Current() == w.sw {
		return
	}
	if w.ended.Load() {
		panic(fmt.Sprintf("dst: World of seed %d was used after its end", w.seed))
	}
	panic(fmt.Sprintf("dst: World of seed %d was used by a goroutine outside of it; only the goroutines of body and of its hosts, and those that they start, belong to it", w.seed))
}

// Seed returns the seed that everything in the world follows from.
func (w *World) Seed() uint64 { return w.seed }

// Steps returns how many scheduling steps the world has made.
func (w *World) Steps() uint64 { return w.sw.Steps() }

// Elapsed returns the virtual time since the world began.
func (w *World) Elapsed() time.Duration { return w.sw.Elapsed() }

// Fingerprint returns a hash over every step so far: two runs of one seed agree
// on it at any point, or they are not the same run.
func (w *World) Fingerprint() uint64 { return w.sw.Fingerprint() }

// Net returns the network, to set links and to make faults.
func (w *World) Net() *simnet.Network {
	w.in()
	return w.net
}

// Rand returns the random numbers of the test's own workload. They follow from
// the seed, and each goroutine of the world draws its own: a client that makes one
// request less changes nothing for the others.
func (w *World) Rand() *rand.Rand {
	w.in()
	return w.rng
}

// Stream returns random numbers of the test's own, as [World.Rand] does, under a
// name: a draw from one stream moves no other, so that a decision added to the test's
// faults, say, leaves its workload as it was. The same name gives the same stream.
func (w *World) Stream(name string) *rand.Rand {
	w.in()
	sched.Enter()
	defer sched.Leave()
	r := w.streams[name]
	if r == nil {
		r = simrand.FromStream(w.sw.Stream("test " + name)) // none of the simulator's own
		if w.streams == nil {
			w.streams = map[string]*rand.Rand{}
		}
		w.streams[name] = r
	}
	return r
}

// Clocks sets the clocks of all hosts, those to be declared too, right and then
// wrong as s says: each has an offset and a drift of its own, and a daemon that
// corrects it. They follow from the seed and the host's name. The zero Spread sets
// all clocks right; HealAll leaves them as they are. It panics if s makes no sense.
func (w *World) Clocks(s simtime.Spread) {
	s.Check()
	w.in()
	sched.Enter()
	defer sched.Leave()
	w.spread = s
	for _, h := range w.hosts {
		h.m.Clock().Set(s)
	}
}

// Logf adds a line to the run's log, with the virtual time and the host of the
// calling goroutine. The log is shown if the seed fails, or with -dst.v=2.
func (w *World) Logf(format string, args ...any) {
	w.in()
	text := fmt.Sprintf(format, args...)
	sched.Enter()
	h := w.hostOf(sched.CurrentProcess())
	if w.log(h, text); h != nil {
		w.out.Errors.Logged(h.name, false, text)
	}
	sched.Leave()
}

// log adds a line to the journal, in kernel context.
func (w *World) log(h *Host, text string) { w.out.Journal.Add(w.sw.Now(), h.label(), text) }

// hostOf returns the host that a process runs on; nil for the test itself. It is called in kernel
// context.
func (w *World) hostOf(p *sched.Process) *Host {
	if p == nil {
		return nil
	}
	h, _ := p.Machine().Owner.(*Host)
	return h
}

// HealAll mends everything that is broken: the network ([simnet.Network.Heal]:
// partitions, cuts, held packets, interfaces that are down or flap, rules, the name
// server), hosts that are paused, and hosts that are down, which are restarted. A host whose main
// returned nil, or that exited with status 0, by itself is not down but done, and
// stays so, as does one that exited under [RestartNever]. Links, clocks and disks stay as they are, but for what [World.Chaos] did to them:
// its faults end, and new ones may come until it is over.
func (w *World) HealAll() {
	w.in()
	sched.Enter()
	defer sched.Leave()
	w.healAll()
}

func (w *World) healAll() {
	if w.chaos != nil {
		w.chaos.Heal()
	}
	w.net.Heal()
	for _, h := range w.hosts {
		h.revive()
		h.resume()
	}
}

// revive boots the host if it is down and not done. It is called in kernel context.
func (h *Host) revive() {
	if h.m.Process() == nil && !h.current.Done() {
		h.w.event(h, "restarts")
		h.boot()
	}
}
