package world

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// waits knows which goroutines wait for functions on hosts, and so finds the one that a timeout is due
// to. It is used in kernel context, or after the run.
type waits struct {
	w         *World
	delegates map[uint32]delegate // by the goroutine that waits for it
}

// Blame adds to f the stack of a blocked goroutine, which a diagnosis then starts from. If that
// one waits in Host.Do or for Embed, it is the stack of the function that it waits for.
func (a adapter) Blame(f event.Failure, goroutine uint32) event.Failure {
	return a.w.waits.blame(f, a.w.waits.awaited(goroutine), a.w.sw.Blocked())
}

// awaited follows a goroutine to the one that runs the function for which it waits.
func (ws *waits) awaited(goroutine uint32) uint32 {
	for ws.delegates[goroutine].task != nil && ws.delegates[goroutine].goroutine != 0 {
		goroutine = ws.delegates[goroutine].goroutine
	}
	for _, h := range ws.w.hosts {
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
func (ws *waits) awaitsOpen(goroutine uint32) bool {
	return ws.w.hosts.embedder(ws.awaited(goroutine), opening) != nil
}

func (ws *waits) blame(f event.Failure, goroutine uint32, waits []sched.Wait) event.Failure {
	i := slices.IndexFunc(waits, func(wait sched.Wait) bool { return wait.Number == goroutine })
	if i < 0 {
		return f
	}
	g := event.GoroutineOf(&waits[i], true)
	f.Host, f.Stack, f.Goroutine, f.Locking = waits[i].Process, g.Stack, goroutine, g.Locking()
	f.Attempt = event.Attempt{Goroutine: goroutine, Began: g.Since, Ended: ws.w.sw.Elapsed()}
	f.Advice = workload.Advice(waits[i].Stack)
	if h := ws.w.hosts.embedder(goroutine, opening); h != nil { // whichever check has noticed, this is the failure
		f.Kind, f.Place, f.Name, f.Text = event.TimedOut, h.embedding().place, "open", ""
		f.Message = h.overdueOpen()
	} else if ws.w.hosts.embedder(goroutine, stopping) != nil {
		f.Message += ": the stop function of Embed has not returned"
	}
	return f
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
func (ws *waits) blameOpen(f event.Failure, waits []sched.Wait, by time.Duration) event.Failure {
	for _, wait := range waits {
		g := ws.awaited(wait.Number)
		if h := ws.w.hosts.embedder(g, opening); wait.Process == "" && h != nil && h.embedding().since <= by {
			return ws.blame(f, g, waits)
		}
	}
	return f
}

// noteOpening notes the open functions that look stuck at a failure which blames something else, as
// when the clients of another host cannot connect.
func (ws *waits) noteOpening(f event.Failure) {
	w := ws.w
	const long = 10 * time.Second
	for _, h := range w.hosts {
		if e := h.embedding(); e != nil && e.phase == opening && e.main != f.Goroutine && w.sw.Elapsed()-e.since >= long {
			note := h.overdueOpen()
			if stack := ws.blame(f, e.main, w.sw.Blocked()).Stack; len(stack) > 0 {
				note += fmt.Sprintf("; it is in %s (%v)", stack[0].Func(), stack[0])
			}
			w.out.Note(note)
		}
	}
}

// heldUp reports whether a fault keeps a task from running, or one that it waits for on another host.
func (ws *waits) heldUp(d delegate) bool {
	return d.task != nil && (d.host.m.Paused() || ws.w.faults.chaos.HoldsDisk(chaosHost{d.host.m, d.host}) || ws.heldUp(ws.delegates[d.goroutine]))
}

// noteBlocked records the goroutines that are blocked when the run fails, and returns the stack
// of the one that looks most stuck.
func (ws *waits) noteBlocked(waits []sched.Wait) []event.Frame {
	w, tasks := ws.w, ws.tasks()
	if w.recorder != nil {
		var open []event.Listener
		for _, h := range w.hosts {
			for _, l := range h.listeners() {
				open = append(open, event.Listener{Host: h.name, Proto: l.Network, Addr: l.Addr})
			}
		}
		w.recorder.Failing(waits, tasks, open)
	}
	list := []*event.Goroutine{{}}
	for i := range waits {
		list = append(list, event.GoroutineOf(&waits[i], tasks[waits[i].Number]))
	}
	return slices.MaxFunc(list, func(a, b *event.Goroutine) int { return cmp.Compare(a.Suspicion(), b.Suspicion()) }).Stack
}

// tasks returns the goroutines that run the test's functions on hosts.
func (ws *waits) tasks() map[uint32]bool {
	tasks := map[uint32]bool{}
	for _, h := range ws.w.hosts {
		for _, t := range h.current.tasks {
			tasks[t.goroutine] = t.kind != taskMain
		}
	}
	return tasks
}

// watch has the recorder note the blocked goroutines shortly before an attempt ends. By the time of the
// failure, a timeout has released those that wait for a stuck one.
func (ws *waits) watch(a event.Attempt) {
	const margin = 20 * time.Millisecond // for an error to travel back
	w, done := ws.w, false
	w.sw.BeforeJump(func(to int64) {
		until := time.Duration(to - sched.Epoch)
		if !done && until >= a.Ended-margin {
			done = true
			blocked := w.sw.Blocked()
			w.recorder.Attempting(ws.caller(a.Goroutine, blocked), blocked, ws.tasks(), min(until, a.Ended))
		}
	})
}

// caller is like awaited, but also follows a goroutine that has blocked right after Host.Go, as one does to
// make a call with a timeout.
func (ws *waits) caller(goroutine uint32, blocked []sched.Wait) uint32 {
	goroutine = ws.awaited(goroutine)
	i := slices.IndexFunc(blocked, func(wait sched.Wait) bool { return wait.Number == goroutine && wait.State != "sleep" })
	if i < 0 {
		return goroutine
	}
	for _, h := range ws.w.hosts {
		for _, t := range h.current.tasks {
			if t.kind == taskGo && t.starter == goroutine && time.Duration(blocked[i].Since-t.since) < time.Millisecond {
				return ws.awaited(t.goroutine)
			}
		}
	}
	return goroutine
}
