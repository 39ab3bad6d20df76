package world

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	"github.com/dstkit/dst/sched"
)

// A Lab is a world in which package selfcheck runs a service again and again. Its methods are called in
// kernel context, unless they block.
type Lab struct {
	adapter
	Sched *sched.World
	Work  *trial.Work
	Run   *LabRun

	Service   chaos.Host
	Thorough  bool // the test does not accept operations that never succeed
	FaultFree bool // the run is a control run without faults

	host *Host
}

// A LabRun describes the latest run of a lab.
type LabRun struct {
	Began time.Duration
	Calls func() string // for the report of a failure; nil once the lab has found nothing wrong with the run
}

// NewLab returns the lab for the service on a host.
func NewLab(h *Host) Lab {
	w := h.w
	return Lab{
		adapter: adapter{w}, Sched: w.sw, Work: &w.out.Work, Run: &w.lab, Service: chaosHost{h.m, h}, host: h,
		Thorough: !w.config.Missed, FaultFree: w.request.Terms.FaultFree,
	}
}

// Fail records a failure, and lets the run go on. It is called in kernel context.
//
// The events of a first wrong answer are those of the lab's latest run. The others would only bury them.
func (w *World) Fail(f event.Failure) {
	isFirst := !w.status.failed
	w.status.fail(f)
	if r := w.recorder; r != nil && isFirst && w.status.failed && f.Kind == event.WrongAnswer {
		r.Run.Events = slices.DeleteFunc(r.Run.Events, func(e *event.Event) bool { return e.At < w.lab.Began })
		r.Stop()
	}
}

// HasMain reports whether the host runs a program. It is called in kernel context.
func (h *Host) HasMain() bool { return h.main != nil }

// Watch passes the visits of all fault points to a function.
func (l Lab) Watch(visited func(*track.Visit, *point.Verdict)) *track.Tracker {
	l.w.faults.watcher = visited
	return l.w.faults.trackPoints(point.All)
}

// Halt kills the process of a host between two runs, which is no fault.
func (l Lab) Halt(host chaos.Host) {
	h := host.(chaosHost).h
	h.crash()
	h.keepDown()
}

// Server returns what sets a host apart if it is a ready-made server.
func (l Lab) Server(host chaos.Host) Server { return host.(chaosHost).h.server }

// Fatalf is that of the world. It blocks.
func (l Lab) Fatalf(format string, args ...any) { l.w.Fatalf(format, args...) }

// Boots returns how often the service has booted.
func (l Lab) Boots() int { return l.host.m.Boots() }

// IsStarting reports whether a host has yet to listen on a port that the test has waited for. For the
// service, any port will do if the test has waited for none.
func (l Lab) IsStarting(host chaos.Host) bool {
	h := host.(chaosHost).h
	_, hasListened := h.m.Listened()
	isServer := h == l.host || len(h.m.Serves) > 0
	return isServer && (h.m.Process() == nil || !hasListened)
}

// FailToStart ends the world, since a host does not listen. It blocks.
func (l Lab) FailToStart(host chaos.Host) {
	h := host.(chaosHost).h
	l.w.status.fatal(h.notListening("a port"))
}

// LoseUnsynced cuts the service's power, and its disk loses all that it may. It blocks.
func (l Lab) LoseUnsynced() { l.host.scriptLoss("power", func() { l.host.losePowerBy(nil) }) }

// HasOtherFailure reports whether the seed has a failure besides wrong answers, even a known one.
func (l Lab) HasOtherFailure() bool {
	isOther := func(f event.Failure) bool { return f.Kind != event.WrongAnswer }
	out := &l.w.out
	return slices.ContainsFunc(out.Failures, isOther) || slices.ContainsFunc(out.SetAside, isOther) || l.w.supervisor.HasFailure()
}

// noteLab says in which run of a lab the seed has failed.
func (w *World) noteLab() {
	if w.lab.Calls != nil {
		w.out.Note("calls: " + w.lab.Calls())
	}
}
