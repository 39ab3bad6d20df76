package dst

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// A Chaos says which faults [World.Chaos] makes, and within which limits. The zero Chaos
// makes all that a correct service survives, on all hosts with a main, for 30 seconds.
type Chaos struct {
	// Hosts are those that meet faults, by name. Without any, it is every host that has a
	// main, those declared later too. Others, such as clients, keep reaching all of them.
	Hosts []string

	// Down is how many hosts may be down, paused, or cut off from the majority at the same
	// time. 0 is a minority of them, but one at least; below 0, none. If it is all of them,
	// they also fail all at once.
	Down int

	// Split lets partitions be such that no majority is left: what they cut off does not
	// count for Down. It is for services that need not make progress before calm.
	Split bool

	// Ready, if set, tells whether hosts that were restarted take part again. Until it
	// returns nil they count as down. It is called on a goroutine of the world that belongs to
	// no host, and must not wait.
	Ready func() error

	// Until is how long the faults go on, in virtual time from the call; 0 is 30 seconds.
	Until time.Duration

	// Kinds of faults; 0 is [Survivable]. A seed has some of them.
	Kinds Kinds

	// Degraded leaves Down hosts broken when calm comes: a majority is whole, and has to make
	// progress without them. [World.HealAll] mends the rest.
	Degraded bool
}

const defaultUntil = 30 * time.Second

// Default settings of a world with chaos, unless a test has made others.
var (
	// dataCentre is a link within a data centre: half a millisecond there and back, and now
	// and then a packet that meets a queue.
	dataCentre = simnet.Link{Latency: simnet.Uniform(100*time.Microsecond, 500*time.Microsecond), Loss: 0.0001}

	// solidState is an SSD without a capacitor: a write goes to the page cache, an fsync to flash.
	solidState = simfs.Faults{
		ReadLatency:     simnet.Uniform(1*time.Microsecond, 100*time.Microsecond),
		WriteLatency:    simnet.Uniform(1*time.Microsecond, 20*time.Microsecond),
		MetadataLatency: simnet.Uniform(1*time.Microsecond, 50*time.Microsecond),
		SyncLatency:     simnet.Uniform(500*time.Microsecond, 4*time.Millisecond),
	}
)

// Faults are those that [World.Chaos] makes.
type Faults struct {
	w      *World
	c      Chaos
	nth    int    // of the world's, from 1
	key    uint64 // of the decisions
	named  []*Host
	mix    mix
	start  int64
	end    int64
	calm   chan struct{} // closed then
	over   bool
	active []*fault
	counts map[Kinds]int
	slow   map[*Host]bool // restarted, and not known to be ready
	broken []string       // that Degraded has left so
	cuts   map[way]int    // how many faults have cut a way
	disks  map[*Host]bool // that have been set to solidState, or were left alone
}

// Chaos gives the world the faults of a bad year, and returns at once: the test goes on with
// its workload. When c.Until has passed, all is mended, as by [World.HealAll], and stays so;
// [Faults.Wait] waits for that.
//
// Each seed has a mix of its own: some of the kinds, each with its own rate. So some runs
// are calm, some are brutal, and some have faults of one kind only. The log has one line for
// each fault, which says what it does and for how long.
//
// Unless the test has set links, they are those of a data centre from then on. A disk without
// settings of its own is an SSD, whose fsync takes some milliseconds.
//
// It panics if there is no host to break, if c cannot be kept, or if there is chaos already.
// It is called from the test's body.
func (w *World) Chaos(c Chaos) *Faults {
	w.in()
	if h := w.hostOf(sched.CurrentProcess()); h != nil {
		panic(fmt.Sprintf("dst: Chaos was called by host %q; call it from the test's body, which no fault can end", h.name))
	}
	f := w.newFaults(c)
	go f.run()
	return f
}

// newFaults checks the limits, and draws the mix.
func (w *World) newFaults(c Chaos) *Faults {
	sched.Enter()
	defer sched.Leave()
	f := &Faults{w: w, c: c, nth: 1, calm: make(chan struct{}), counts: map[Kinds]int{}, slow: map[*Host]bool{}, disks: map[*Host]bool{}, cuts: map[way]int{}}
	if old := w.chaos; old != nil {
		if !old.over {
			panic(fmt.Sprintf("dst: Chaos was called twice: what the first call began goes on until %s; Wait for its end, or Stop it, before another", journal.Since(old.end)))
		}
		f.nth = old.nth + 1
	}
	f.check()
	f.key = sched.Thing(fmt.Sprint("chaos ", f.nth)).Key()
	f.start = w.sw.Now()
	f.end = f.start + int64(f.c.Until)
	f.mix = drawMix(f.draws("mix", 0), f.possible(), f.c.Until)
	w.event(nil, "chaos: %v", f.mix)
	w.chaos = f
	w.probe(sweep.Site{Kind: probing.Chaos}, false)
	f.furnish()
	return f
}

// check panics if the settings make no sense, and fills in the defaults.
func (f *Faults) check() {
	c, w := &f.c, f.w
	for _, name := range c.Hosts {
		i := slices.IndexFunc(w.hosts, func(h *Host) bool { return h.name == name })
		if i < 0 {
			var known []string
			for _, h := range w.hosts {
				known = append(known, h.name)
			}
			panic(fmt.Sprintf("dst: Chaos: there is no host %q; declare it first, or leave Hosts empty for all that have a main; known hosts: %s", name, strings.Join(known, ", ")))
		}
		if slices.Contains(f.named, w.hosts[i]) {
			panic(fmt.Sprintf("dst: Chaos: host %q is named twice", name))
		}
		f.named = append(f.named, w.hosts[i])
	}
	n := len(f.hosts())
	switch {
	case n == 0:
		panic("dst: Chaos: no host has a main, so there is nothing to break; declare hosts with w.Host(name, main) first, or name those meant in Hosts")
	case c.Down > n:
		panic(fmt.Sprintf("dst: Chaos: Down is %d, but there are %d hosts; it is how many may be down at the same time", c.Down, n))
	case c.Until < 0:
		panic(fmt.Sprintf("dst: Chaos: Until is %v; it is how long faults go on, from now, and must not be negative", c.Until))
	case c.Kinds&^allKinds != 0:
		panic(fmt.Sprintf("dst: Chaos: Kinds has bits that are no kind of fault: %#x", uint32(c.Kinds&^allKinds)))
	case c.Degraded && c.Down < 0:
		panic("dst: Chaos: Degraded leaves Down hosts broken, but Down allows none")
	case c.Degraded && 2*(n-f.down(n)) <= n:
		panic(fmt.Sprintf("dst: Chaos: Degraded leaves %d of %d hosts broken, so there is no majority to make progress; Down must be at most %d", f.down(n), n, (n-1)/2))
	}
	if c.Until == 0 {
		c.Until = defaultUntil
	}
	if c.Kinds == 0 {
		c.Kinds = Survivable
	}
	if f.possible() == 0 {
		panic(fmt.Sprintf("dst: Chaos: there can be no %v with Down %d of %d hosts and %d NATs; allow more hosts to be down, or other Kinds", c.Kinds, c.Down, n, len(w.net.Gateways())))
	}
}

// possible returns the kinds that can occur with these hosts and limits: others would only take
// the place of those.
func (f *Faults) possible() Kinds {
	k, n := f.c.Kinds, len(f.hosts())
	if n == 1 {
		k &^= Partitions | Flapping | Clogging
	}
	if f.down(n) < n || n == 1 {
		k &^= AllAtOnce
	}
	if f.down(n) == 0 {
		k &^= Crashes | PowerLosses | Pauses | RestartStorm
	}
	if len(f.w.net.Gateways()) == 0 {
		k &^= Rebinds
	}
	return k
}

// hosts returns those that meet faults, in order of declaration.
func (f *Faults) hosts() (all []*Host) {
	if f.named != nil {
		return f.named
	}
	for _, h := range f.w.hosts {
		if h.main != nil {
			all = append(all, h)
		}
	}
	return all
}

// furnish gives links and disks their defaults.
func (f *Faults) furnish() {
	if !f.w.net.Linked() {
		f.w.net.SetDefault(dataCentre)
	}
	for _, h := range f.hosts() {
		if !f.disks[h] {
			f.disks[h] = true
			if !h.m.Disk().Ruled() {
				h.m.Disk().SetFaults(solidState)
			}
		}
	}
}

// run makes the faults, on a goroutine of its own. When each of them begins is fixed: it
// follows from its number.
func (f *Faults) run() {
	at := f.start
	for k := uint64(1); ; k++ {
		at += f.mix.gap(f.draws("when", k))
		if at >= f.end {
			break
		}
		if !f.sleep(at) {
			return
		}
		f.ready()
		sched.Enter()
		if !f.over {
			f.make(k)
			f.w.probe(sweep.Site{Kind: probing.Chaos}, len(f.counts) > 0)
		}
		sched.Leave()
	}
	if f.sleep(f.end) {
		f.finish(f.c.Degraded)
	}
}

// sleep waits until a virtual time, and reports whether there is still chaos.
func (f *Faults) sleep(until int64) bool {
	for {
		sched.Enter()
		left, over := until-f.w.sw.Now(), f.over
		sched.Leave()
		if over || left <= 0 {
			return !over
		}
		time.Sleep(time.Duration(left)) //dst:ignore wallclock virtual: it runs in a world
	}
}

// ready asks whether hosts that were restarted take part again.
func (f *Faults) ready() {
	sched.Enter()
	ask := len(f.slow) > 0
	sched.Leave()
	if ask && f.c.Ready() == nil {
		sched.Enter()
		clear(f.slow)
		sched.Leave()
	}
}

// Wait waits until there is calm.
func (f *Faults) Wait() {
	f.w.in()
	<-f.calm
}

// Stop ends the faults now instead of at their time: all is mended, but for what Degraded
// leaves. After the end it does nothing.
func (f *Faults) Stop() {
	f.w.in()
	f.finish(f.c.Degraded)
}

// finish mends everything, and leaves some hosts broken if that is asked for.
func (f *Faults) finish(degraded bool) {
	sched.Enter()
	if f.over {
		sched.Leave()
		return
	}
	f.over = true
	f.w.event(nil, "chaos ends, after %d faults: all is mended", f.total())
	f.quietly(f.w.healAll)
	if degraded {
		f.degrade()
		f.w.probe(sweep.Site{Kind: probing.Chaos}, len(f.broken) > 0)
	}
	sched.Leave()
	close(f.calm)
}

// Count returns how many faults of the kinds there were so far.
func (f *Faults) Count(k Kinds) (n int) {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	for kind, c := range f.counts { // a sum: in any order
		if kind&k != 0 {
			n += c
		}
	}
	return n
}

func (f *Faults) total() (n int) {
	for _, c := range f.counts { // a sum: in any order
		n += c
	}
	return n
}

// Excuses reports whether a host may end with an error or a panic without failing the seed: at
// some time since it was started, its disk was full or failed. So a test that looks for errors in
// what its program says can tell which of them count.
func (f *Faults) Excuses(h *Host) bool {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	return h.excused
}

// Broken returns the hosts that Degraded has left broken.
func (f *Faults) Broken() []string {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	return slices.Clone(f.broken)
}
