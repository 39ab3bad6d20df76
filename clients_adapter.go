package dst

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/sched"
)

// clientsWorld implements [workload.World].
type clientsWorld struct{ scriptWorld }

func (c clientsWorld) Chaos() *chaos.Engine           { return c.w.chaos }
func (c clientsWorld) SetChaos(e *chaos.Engine)       { c.w.setChaos(e) }
func (c clientsWorld) HealAll()                       { c.w.HealAll() }
func (c clientsWorld) Recorder() *record.Recorder     { return c.w.recorder }
func (c clientsWorld) Fail(f event.Failure)           { c.w.fail(f) }
func (c clientsWorld) Failed() bool                   { return c.w.failed }
func (c clientsWorld) Stop()                          { c.w.stop() }
func (c clientsWorld) Note(text string)               { c.w.note(text) }
func (c clientsWorld) Probe(site trial.Site, ok bool) { c.w.probe(site, ok) }

func (c clientsWorld) Hosts() (all []workload.Host) {
	for _, h := range c.w.hosts {
		all = append(all, chaosHost{h.m, h})
	}
	return all
}

func (c clientsWorld) StopRecording() {
	if c.w.points != nil {
		c.w.points.History = nil
	}
	if c.w.recorder != nil {
		c.w.recorder.Stop()
	}
}

func (c clientsWorld) Blame(f event.Failure, goroutine uint32) event.Failure {
	return c.w.blame(f, goroutine)
}

// blame adds to f the stack of a blocked goroutine, which a diagnosis then starts from. If that
// one waits in Host.Do, it is the stack of its function. It is called in kernel context.
func (w *World) blame(f event.Failure, goroutine uint32) event.Failure {
	for w.delegates[goroutine].task != nil && w.delegates[goroutine].goroutine != 0 {
		goroutine = w.delegates[goroutine].goroutine
	}
	waits := w.sw.Blocked()
	if i := slices.IndexFunc(waits, func(wait sched.Wait) bool { return wait.Number == goroutine }); i >= 0 {
		g := event.GoroutineOf(&waits[i], true)
		f.Host, f.Stack, f.Goroutine = waits[i].Process, g.Stack, goroutine
	}
	return f
}

func (c chaosHost) Life() *life.Process             { return c.h.current.Process }
func (c chaosHost) Installed() bool                 { return c.h.current.pkg != nil && c.h.current.pkg.installed }
func (c chaosHost) Stop()                           { c.h.Stop() }
func (c chaosHost) Log(line string)                 { c.h.w.log(c.h, line) }
func (c chaosHost) Logf(format string, args ...any) { c.h.w.event(c.h, format, args...) }
func (c chaosHost) OutputTail() (last, tail string) { return c.h.outputTail() }

func (c chaosHost) StopPolicy() (syscall.Signal, time.Duration) { return c.h.stopSignal, c.h.grace() }

func (c chaosHost) UnderTest() workload.Process {
	if !c.h.underTest() {
		return nil
	}
	return c.Process()
}

func (c chaosHost) Tasks() map[uint32]bool {
	tasks := map[uint32]bool{}
	for _, t := range c.h.current.tasks {
		tasks[t.goroutine] = true
	}
	return tasks
}

func (c chaosHost) MainGoroutine() uint32 {
	for _, t := range c.h.current.tasks {
		if t.kind == taskMain {
			return t.goroutine
		}
	}
	return 0
}

func (c chaosHost) Start(origin workload.Origin, f func()) workload.Task {
	job := &task{kind: taskDo, method: "Clients", caller: origin}
	return &operation{delegate{c.h, job}, c.h.do(job, f)}
}

// An operation implements [workload.Task].
type operation struct {
	delegate
	pending *wait
}

func (o *operation) Goroutine() uint32 { return o.goroutine }
func (o *operation) Alive() bool       { return o.pending.b.End == nil }
func (o *operation) HeldUp() bool      { return o.host.w.heldUp(o.delegate) }
func (o *operation) Wait(why string)   { o.pending.park(why) }
func (o *operation) Abandon()          { o.pending.finish() }

// heldUp reports whether a fault keeps a task from running, or one that it waits for on another host.
func (w *World) heldUp(d delegate) bool {
	return d.task != nil && (d.host.m.Paused() || w.chaos.HoldsDisk(chaosHost{d.host.m, d.host}) || w.heldUp(w.delegates[d.goroutine]))
}
