package chaos

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// An Engine injects the faults of one call of dst.World.Chaos.
type Engine struct {
	world            World
	sim              *sched.World
	net              *simnet.Network
	points           *track.Tracker
	config           Config
	named            []Host  // config.Hosts, resolved
	namedNetworkOnly []Host  // config.NetworkOnly, resolved
	clients          []Host  // config.Clients, resolved
	nth              int     // among the world's engines, from 1
	selected         []*kind // the rows of config.Kinds and Custom; a draw that used the table would be a cycle
	allowed          []*kind // the possible ones, before the profile has given up any
	profile          profile
	had              string // the name of the profile, once its main kinds have taken effect; until then mixed
	selection        selection
	adapted          mixInput // of the last adaptMix
	woken            wakeup   // the latest
	rounds           roundState
	sequenceEnd      int64 // of the latest sequence
	start, end       int64 // virtual time

	stopped    bool
	done       chan struct{} // closed once stopped
	acting     int           // depth of the engine's calls that change the world
	number     int           // of the last fault begun
	active     []*fault
	begun      []*fault        // by this engine
	cuts       map[link]int    // how many faults are cutting each link
	seen       map[Host]bool   // by SetDefaults
	recovering map[Host]bool   // restarted, and not yet known to be ready
	stopping   map[Host]func() // after SIGTERM: what to do once the process has ended
	broken     []string        // by degrade
	damaged    []Host          // whose disks have rotted, also under earlier engines
	emptied    []Host          // that have lost their disks, and are not yet known to be ready; likewise

	sites      pages[site] // by index
	activities map[Host]*activity
	aiming     aiming
	steps      []step  // of config.Scenario
	casting    casting // of its cues
	firstVisit int     // in the history of points
}

// New validates c and draws the run's profile. Previous is the world's last engine, or nil.
func New(w World, sim *sched.World, net *simnet.Network, points *track.Tracker, previous *Engine, c Config) (*Engine, error) {
	if previous.Running() {
		return nil, fmt.Errorf("an earlier call injects faults until %s; call its Wait or Stop first", journal.Since(previous.end))
	}
	e := &Engine{
		world: w, sim: sim, net: net, points: points, config: c, nth: 1, done: make(chan struct{}),
		cuts: map[link]int{}, seen: map[Host]bool{}, recovering: map[Host]bool{},
		stopping: map[Host]func(){}, activities: map[Host]*activity{}, firstVisit: points.Visits(),
	}
	if previous != nil { // the faults that degrade left are still active
		e.nth, e.number, e.active = previous.nth+1, previous.number, previous.active
		e.stopping = previous.stopping
		e.damaged = previous.damaged
		e.emptied = previous.emptied
	}
	if c.repeats != nil { // its draws depend on this number
		e.nth = c.repeats.of.nth
	}
	if err := e.configure(); err != nil {
		return nil, err
	}
	e.start, e.end = sim.Now(), sim.Now()+int64(e.config.Until)
	if s := c.Scenario; s != nil && s.Chaos == e.nth-1 {
		for i := range s.Steps {
			e.steps = append(e.steps, step{Trigger: point.Trigger{Step: s.Steps[i]}, index: i})
		}
		e.casting.cues = s.Cues
		e.casting.index = len(s.Steps)
		e.awaitCue()
	}
	e.rounds = roundState{earlier: w.Starved(), end: e.start}
	for _, h := range w.Hosts() { // the profile depends on whether the seed has stalls
		e.UpdateStalls(h)
	}
	e.allowed = e.possible()
	e.drawProfile()
	onlyStalls := len(e.possible()) == 0
	w.Logf("chaos: %s", pick(onlyStalls, "only stalls", fmt.Sprint(e.profile.pace)))
	w.Probe(anyFault, onlyStalls || c.Mode.Profile == faultFree)
	e.aiming = newAiming(e.possible())
	e.Redraw()
	for _, h := range w.Hosts() {
		e.watchLines(h)
	}
	return e, nil
}

func (e *Engine) stalls() bool { return e.config.Kinds&(1<<stallsBit) != 0 }

// UpdateStalls turns a host's stalls on or off. The world calls it at each boot, which may add a
// target or remove one.
func (e *Engine) UpdateStalls(h Host) {
	e.watchLines(h)
	if e.stalls() && e.config.repeats == nil {
		h.SetStalls(!e.stopped && (e.IsTarget(h) || slices.Contains(e.clients, h)))
		e.sim.StallForReplies(!e.stopped && len(e.world.Hosts()) > 1)
	}
}

// draws returns a stream that no plan changes, so omitting a fault leaves the others as they are.
func (e *Engine) draws(topic string, index uint64) *sched.Stream {
	return e.sim.NewStream("chaos").On(sched.ChooseOther, sched.Thing(fmt.Sprint(topic, " ", e.nth)), index)
}

// Run injects faults until the configured time has passed or Stop is called.
func (e *Engine) Run() {
	at := e.start
	end := e.end
	if early := e.config.LoadEnd; early > 0 && e.config.repeats == nil {
		end = min(end, sched.Epoch+int64(early))
	}
	for index := uint64(1); ; index++ {
		sched.Enter()
		at += e.profile.gap(e.draws("when", index))
		sched.Leave()
		if !e.sleep(min(at, end)) || at >= end {
			break
		}
		e.pollReady()
		sched.Enter()
		if !e.stopped {
			e.inject(index, time.Duration(e.end-at))
		}
		sched.Leave()
	}
	e.stop()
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
	refilling := e.refilling()
	pending := e.config.Ready != nil && len(e.recovering)+len(refilling) > 0
	begun := len(e.begun)
	sched.Leave()
	if pending && e.config.Ready() == nil {
		sched.Enter()
		clear(e.recovering)
		if len(e.begun) == begun { // otherwise a disk may have been lost again
			e.emptied = slices.DeleteFunc(e.emptied, func(h Host) bool { return slices.Contains(refilling, h) })
		}
		sched.Leave()
	}
}

// Stop ends fault injection, heals the world, and waits for shutdowns in progress.
func (e *Engine) Stop() {
	e.stop()
	e.awaitShutdowns()
}

func (e *Engine) stop() {
	sched.Enter()
	if e.stopped {
		sched.Leave()
		return
	}
	e.stopped = true
	for _, h := range e.world.Hosts() {
		e.UpdateStalls(h)
	}
	e.world.Logf("chaos ended (faults injected: %d); healing the network and all hosts", len(e.begun))
	unready := e.unready()
	e.act(e.world.ChaosEnded)
	for _, h := range unready { // an upgrade has to wait for them
		e.booted(h)
	}
	if e.config.Degraded {
		e.degrade(unready)
	}
	sched.Leave()
	close(e.done)
}

// Wait blocks until the engine has stopped and no shutdown is in progress.
func (e *Engine) Wait() {
	<-e.done
	e.awaitShutdowns()
}

// Running reports whether e, which may be nil, has yet to stop.
func (e *Engine) Running() bool { return e != nil && !e.stopped }

// Acting reports whether the change being made to the world comes from e, which may be nil.
func (e *Engine) Acting() bool { return e != nil && e.acting > 0 }

// act makes a change to the world. It mutes the network's log, because faults have their own lines.
func (e *Engine) act(change func()) {
	muted := e.net.Muted
	e.net.Muted = true
	e.acting++
	change()
	e.acting--
	e.net.Muted = muted
}

// Faulty reports whether a fault of e, which may be nil, is in effect.
func (e *Engine) Faulty() bool { return e != nil && len(e.active) > 0 }

// InEffect reports whether the fault with a number has yet to end.
func (e *Engine) InEffect(number int) bool {
	return slices.ContainsFunc(e.active, func(f *fault) bool { return f.Number == number })
}

// Count returns how many faults of the given kinds have been injected. If the set has crashes or
// power losses, a fault of any kind counts once for each host that it has taken down in that way.
func (e *Engine) Count(set Kinds) (n int) {
	for _, f := range e.begun {
		kills := pick(set&crashes != 0, f.crashes, 0) + pick(set&powerLosses != 0, f.powerLosses, 0)
		if f.kind != nil && set&^(crashes|powerLosses)&(1<<f.kind.bit) != 0 {
			kills = max(kills, 1)
		}
		n += kills
	}
	return n
}

// boot starts the hosts that are down and not done.
func (e *Engine) boot(hosts ...Host) {
	for _, h := range hosts {
		if !h.Running() && !h.Done() {
			h.Boot()
			e.booted(h)
		}
	}
}

// booted makes h count as down until the test's Ready function succeeds.
func (e *Engine) booted(h Host) {
	if e.config.Ready != nil {
		e.recovering[h] = true
	}
}

// Exited is called when a host's process has ended. It schedules the restart after a shutdown.
func (e *Engine) Exited(h Host) {
	if next := e.stopping[h]; next != nil {
		e.stopping[h] = nil // still pending: the host cannot boot while its process is torn down
		e.sim.After(0, func() {
			delete(e.stopping, h)
			e.act(next)
		})
	}
}

// Restarts is called when h is due to restart by itself, and reports whether it may. Otherwise a
// fault has claimed it, and boots it later.
func (e *Engine) Restarts(h Host) bool {
	if e.holds(h, process) {
		return false
	}
	if e.IsTarget(h) {
		e.booted(h)
	}
	return true
}
