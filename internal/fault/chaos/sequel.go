package chaos

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// drawSequel may inject another fault, as a random one ends. A plan can omit it like any other.
func (e *Engine) drawSequel(ended *fault) {
	if e.stopped || ended.key == point.StepSubject {
		return
	}
	d := e.draws(string(ended.key)+" sequel", ended.index)
	switch {
	case e.config.LostDisks && ended.hasHeldUp() && d.N(2) == 1:
		e.loseBacklog(ended, d)
	case len(ended.links) > 0 && d.N(2) == 1:
		e.dropBacklog(ended)
	case ended.kind.aim == pauseAtLine && (ended.leadsToCrash() || d.N(2) == 1):
		e.crashAfterPause(ended, d)
	case e.profile.name == recovery && ended.hasFailedCall():
		e.restartSurvivor(ended, d)
	}
}

func (f *fault) hasFailedCall() bool { return f.latest != nil && f.latest.Kind == point.Fail }

// restartSurvivor restarts a process soon after it has survived a disk error. Until then its memory
// may hide what the error has done to its files, and later a snapshot may replace them.
func (e *Engine) restartSurvivor(diskError *fault, d *sched.Stream) {
	h := diskError.claimed[0]
	boot := e.activityOf(h).boot
	allowed := e.config.Kinds & (crashes | restarts)
	how := cmp.Or(allowed&pick(d.N(2) == 0, crashes, restarts), allowed)
	downtime := between(d, time.Millisecond, e.length(quickRestart))
	e.sim.After(e.drawLength(d, survivals), func() {
		if e.stopped || e.activityOf(h).boot != boot {
			return
		}
		f := e.newSequel(diskError, among(how))
		f.order = []Host{h}
		if how == crashes {
			f.interrupt(nil, point.Crash, f.order, downtime)
		} else {
			f.begin = f.restart(downtime)
		}
		e.attempt(f)
	})
}

// newSequel returns a fault of the first selected kind that fits, or nil.
func (e *Engine) newSequel(ended *fault, fits func(*kind) bool) *fault {
	i := slices.IndexFunc(e.selected, fits)
	if i < 0 {
		return nil
	}
	return e.newFault(e.selected[i], ended.key+" sequel", ended.index)
}

// dropBacklog resets the connections between replicas that a long partition has cut.
//
// The little that a test sends fits in a socket's buffer, so TCP would deliver it all after the
// partition. A replica that keeps running would then never need a snapshot, as it does under load.
func (e *Engine) dropBacklog(partition *fault) {
	f := e.newSequel(partition, func(k *kind) bool { return k.bit == resetsBit && k.class == sched.ClassConnection })
	if f == nil || !mayReplicate(e) || partition.duration < e.length(shortTimeout) {
		return
	}
	connections := e.connectionsOver(partition.links)
	if len(connections) == 0 {
		return
	}
	f.Hosts = partition.Hosts
	f.Text = "the connections across a partition were reset as it healed"
	f.duration = time.Nanosecond
	f.begin = func() {
		for _, c := range connections {
			f.connection = c
			f.acted(point.Action{Kind: point.Reset})
			c.Reset()
		}
	}
	e.attempt(f)
}

// connectionsOver returns the open connections between targets that use one of the links.
func (e *Engine) connectionsOver(links []link) (list []*simnet.Connection) {
	for _, l := range links {
		if !e.IsTarget(e.host(l[0])) || !e.IsTarget(e.host(l[1])) {
			continue
		}
		for _, c := range e.net.Connections(l[0], l[1]) {
			if !slices.Contains(list, c) {
				list = append(list, c)
			}
		}
	}
	return list
}

// crashAfterPause kills a process just after its late goroutine has woken, if the run has crashes at
// lines. A pause makes all timers fire, so a checkpoint is taken during the stall however rare it is.
func (e *Engine) crashAfterPause(pause *fault, d *sched.Stream) {
	f := e.newSequel(pause, func(k *kind) bool { return k.aim == crashAtLine })
	if f == nil || e.share(f.kind) == 0 {
		return
	}
	f.order = pause.order
	downtime := e.profile.duration(d)
	if pause.leadsToCrash() {
		downtime = min(downtime, pause.duration)
	}
	f.interrupt(nil, point.Crash, f.order, downtime)
	e.runOut(f.order[0], func() {
		if !e.stopped {
			e.attempt(f)
		}
	})
}

// leadsToCrash reports whether a pause at a line only prepares a crash. It is then short, so that
// a run reaches many of a large program's lines. Replicas with disks get long pauses in other runs.
func (f *fault) leadsToCrash() bool { return f.e.profile.crashesPauses && writesDisk(f.order[0]) }
