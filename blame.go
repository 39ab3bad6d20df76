package dst

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// The functions in this file find the goroutine that a timeout is due to. They are called in kernel
// context, or after the run.

// Blame adds to f the stack of a blocked goroutine, which a diagnosis then starts from. If that
// one waits in Host.Do or for Embed, it is the stack of the function that it waits for.
func (a adapter) Blame(f event.Failure, goroutine uint32) event.Failure {
	return a.w.blame(f, a.w.awaited(goroutine), a.w.sw.Blocked())
}

// awaited follows a goroutine to the one that runs the function for which it waits.
func (w *World) awaited(goroutine uint32) uint32 {
	for w.delegates[goroutine].task != nil && w.delegates[goroutine].goroutine != 0 {
		goroutine = w.delegates[goroutine].goroutine
	}
	for _, h := range w.hosts {
		switch e := h.embedding(); {
		case e == nil:
		case e.phase == opening && slices.Contains(e.callers, goroutine):
			return e.main
		case e.phase == draining && goroutine == e.main && len(e.callers) > 0:
			return e.callers[0]
		}
	}
	return goroutine
}

// awaitsOpen reports whether a goroutine waits for the open function of Embed.
func (w *World) awaitsOpen(goroutine uint32) bool {
	return w.embedder(w.awaited(goroutine), opening) != nil
}

func (w *World) blame(f event.Failure, goroutine uint32, waits []sched.Wait) event.Failure {
	i := slices.IndexFunc(waits, func(wait sched.Wait) bool { return wait.Number == goroutine })
	if i < 0 {
		return f
	}
	g := event.GoroutineOf(&waits[i], true)
	f.Host, f.Stack, f.Goroutine, f.Locking = waits[i].Process, g.Stack, goroutine, g.Locking()
	f.Advice = workload.Advice(waits[i].Stack)
	if h := w.embedder(goroutine, opening); h != nil { // whichever check has noticed, this is the failure
		f.Kind, f.Place, f.Name, f.Check = event.TimedOut, h.embedding().place, "open of "+h.name, ""
		f.Former, f.Message = f.Message, h.overdueOpen()
	} else if w.embedder(goroutine, stopping) != nil {
		f.Former, f.Message = f.Message, f.Message+": the stop function of Embed has not returned"
	}
	return f
}

// embedder returns the host on which a goroutine is the main of Embed and in a phase, or nil.
func (w *World) embedder(goroutine uint32, phase embedPhase) *Host {
	for _, h := range w.hosts {
		if e := h.embedding(); e != nil && e.main == goroutine && e.phase == phase {
			return h
		}
	}
	return nil
}

// overdueOpen says that the host's open function has not returned.
func (h *Host) overdueOpen() string {
	e := h.embedding()
	message := fmt.Sprintf("%v: the open function of Embed on host %s has not returned", e.place, h.name)
	advice := ""
	if e.place.File == "" { // package cluster has called Embed
		message = "the Open function of node " + h.name + " has not returned"
		advice = "; serve in a goroutine, or set Spec.Main"
	}
	if took := h.w.sw.Elapsed() - e.since; took >= time.Second {
		message += " after " + text.Span(took)
	}
	return message + advice
}

// blameOpen returns the failure of a world that hangs. It is about an open function if the test waits
// for one that had been called by the given time.
func (w *World) blameOpen(f event.Failure, waits []sched.Wait, by time.Duration) event.Failure {
	for _, wait := range waits {
		g := w.awaited(wait.Number)
		if h := w.embedder(g, opening); wait.Process == "" && h != nil && h.embedding().since <= by {
			return w.blame(f, g, waits)
		}
	}
	return f
}

// noteOpening notes the open functions that look stuck at a failure which blames something else, as
// when the clients of another host cannot connect.
func (w *World) noteOpening(f event.Failure) {
	const long = 10 * time.Second
	for _, h := range w.hosts {
		if e := h.embedding(); e != nil && e.phase == opening && e.main != f.Goroutine && w.sw.Elapsed()-e.since >= long {
			note := h.overdueOpen()
			if stack := w.blame(f, e.main, w.sw.Blocked()).Stack; len(stack) > 0 {
				note += fmt.Sprintf("; it is in %s (%v)", stack[0].Func(), stack[0])
			}
			w.out.Note(note)
		}
	}
}
