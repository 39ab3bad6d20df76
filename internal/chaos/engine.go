package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// An Engine injects the faults of one call of dst.World.Chaos.
type Engine struct {
	world      World
	sim        *sched.World
	net        *simnet.Network
	config     Config
	named      []Host // config.Hosts, resolved
	nth        int    // among the world's engines, from 1
	mix        mix
	start, end int64 // virtual time

	stopped    bool
	done       chan struct{} // closed once stopped
	acting     int           // depth of the engine's calls that change the world
	number     int           // of the last fault drawn
	active     []*fault
	counts     map[*kind]int
	cuts       map[link]int  // how many faults are cutting each link
	seen       map[Host]bool // by SetDefaults
	recovering map[Host]bool // restarted, and not yet known to be ready
	broken     []string      // by degrade
}

// New validates c and draws the run's mix of faults. Previous is the world's last engine, or nil.
func New(w World, sim *sched.World, net *simnet.Network, previous *Engine, c Config) (*Engine, error) {
	if previous.Running() {
		return nil, fmt.Errorf("an earlier call injects faults until %s; call its Wait or Stop first", journal.Since(previous.end))
	}
	e := &Engine{
		world: w, sim: sim, net: net, config: c, nth: 1, done: make(chan struct{}),
		counts: map[*kind]int{}, cuts: map[link]int{}, seen: map[Host]bool{}, recovering: map[Host]bool{},
	}
	if previous != nil { // the faults that degrade left are still active
		e.nth, e.number, e.active = previous.nth+1, previous.number, previous.active
	}
	if err := e.configure(); err != nil {
		return nil, err
	}
	e.start, e.end = sim.Now(), sim.Now()+int64(e.config.Until)
	e.mix = drawMix(e.draws("mix", 0), e.possible().rows(), e.config.Until)
	w.Logf("chaos: %v", e.mix)
	w.Probe(false)
	return e, nil
}

// draws returns a stream that no plan changes, so omitting a fault leaves the others as they are.
func (e *Engine) draws(topic string, index uint64) *sched.Stream {
	return e.sim.NewStream("chaos").On(sched.ChooseOther, sched.Thing(fmt.Sprint(topic, " ", e.nth)), index)
}

// Run injects faults until the configured time has passed or Stop is called.
func (e *Engine) Run() {
	at := e.start
	for index := uint64(1); ; index++ {
		at += e.mix.gap(e.draws("when", index))
		if !e.sleep(min(at, e.end)) || at >= e.end {
			break
		}
		e.pollReady()
		sched.Enter()
		if !e.stopped {
			e.inject(index, time.Duration(e.end-at))
			e.world.Probe(len(e.counts) > 0)
		}
		sched.Leave()
	}
	e.Stop()
}

// sleep blocks until a virtual time and reports whether the engine is still running.
func (e *Engine) sleep(until int64) bool {
	for {
		sched.Enter()
		left, stopped := until-e.sim.Now(), e.stopped
		sched.Leave()
		if stopped || left <= 0 {
			return !stopped
		}
		time.Sleep(time.Duration(left)) //dst:ignore wallclock virtual: it runs in a world
	}
}

// pollReady calls the test's Ready function, which must run outside kernel context.
func (e *Engine) pollReady() {
	sched.Enter()
	pending := len(e.recovering) > 0
	sched.Leave()
	if pending && e.config.Ready() == nil {
		sched.Enter()
		clear(e.recovering)
		sched.Leave()
	}
}

// Stop ends fault injection and heals the world.
func (e *Engine) Stop() {
	sched.Enter()
	if e.stopped {
		sched.Leave()
		return
	}
	e.stopped = true
	e.world.Logf("chaos ended (faults injected: %d); healing the network and all hosts", e.Count(allKinds))
	e.act(e.world.HealAll)
	if e.config.Degraded {
		e.degrade()
	}
	sched.Leave()
	close(e.done)
}

// Wait blocks until the engine has stopped.
func (e *Engine) Wait() { <-e.done }

// Running reports whether e, which may be nil, has yet to stop.
func (e *Engine) Running() bool { return e != nil && !e.stopped }

// Acting reports whether the change being made to the world comes from e, which may be nil.
func (e *Engine) Acting() bool { return e != nil && e.acting > 0 }

// act makes a change to the world. It mutes the network's log, because faults have their own lines.
func (e *Engine) act(change func()) {
	told := e.net.Told
	e.net.Told = nil
	e.acting++
	change()
	e.acting--
	e.net.Told = told
}

// Count returns how many faults of the given kinds have been injected.
func (e *Engine) Count(set Kinds) (n int) {
	for _, k := range set.rows() {
		n += e.counts[k]
	}
	return n
}

// boot starts the hosts that are down and not done.
func (e *Engine) boot(hosts ...Host) {
	for _, h := range hosts {
		if !h.Running() && !h.Done() {
			h.Boot()
			if e.config.Ready != nil {
				e.recovering[h] = true
			}
		}
	}
}

// Supervise schedules the restart of a host whose process has exited with an error.
func (e *Engine) Supervise(h Host) {
	if e.stopped || !slices.Contains(e.targets(), h) {
		return
	}
	e.sim.After(min(100*time.Millisecond, e.mix.interval/4), func() {
		if !e.stopped && h.Err() != nil && !h.Running() && !e.holds(h, process) { // or that fault restarts it
			e.world.Logf("%v restarts after an error: %v", h, h.Err())
			e.boot(h)
		}
	})
}
