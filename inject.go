package dst

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// An injector numbers the scripted faults and the kills of a run, records them, and applies the
// change that a diagnosis requests. It implements [sched.Observer].
type injector struct {
	w      *World
	change trial.Change
	count  int

	scripted bool // the test has changed the network, a disk or a clock

	faults  int      // of Chaos, and those that the test has scripted since its first workload
	targets []target // of the latter
}

// A target is a host at which the test has aimed a class of faults.
type target struct {
	host  string
	class sched.Class
}

// An injection is a fault that is due.
type injection struct {
	event.Injection
	omit  bool
	delay time.Duration
}

// next numbers a fault. It is called in kernel context.
func (in *injector) next() *injection {
	in.count++
	c, due := in.change, &injection{Injection: event.Injection{At: in.w.sw.Elapsed()}}
	due.omit = in.count == c.Omit || c.OmitFrom > 0 && in.count >= c.OmitFrom
	if in.count == c.Postpone {
		due.delay = c.By
	}
	if r := in.w.recorder; r != nil && !in.w.failed && in.w.repeatedAt == 0 {
		r.Run.Injections = append(r.Run.Injections, &due.Injection)
	}
	return due
}

// script is next for a fault that the calling goroutine requests.
func (in *injector) script(class sched.Class, hosts []string, clause string) *injection {
	due := in.next()
	if len(in.w.workloads) > 0 && class != sched.ClassLink {
		due.omit = due.omit || in.w.terms.faultFree
		in.faults++
		for _, host := range hosts {
			if t := (target{host, class}); !slices.Contains(in.targets, t) {
				in.targets = append(in.targets, t)
			}
		}
	}
	if r := in.w.recorder; r != nil && !due.omit {
		due.Fault = r.Add(r.Locate(event.Event{Kind: event.Script, Class: class, Hosts: hosts, Text: clause}))
	}
	return due
}

func (in *injector) Injects(class sched.Class, hosts []string, clause string) bool {
	if in.w.chaos.Acting() {
		return true
	} else if in.script(class, hosts, clause).omit {
		return false
	}
	// Links are a host's surroundings, and a damaged file is there for the next boot to deal with.
	if in.scripted = true; class != sched.ClassLink && class != sched.ClassFile && class != sched.ClassPause {
		in.w.supervisor.Fault(class == sched.ClassDisk || class == sched.ClassClock)
	}
	return true
}

func (in *injector) Decided(d sched.Decision) {
	if r := in.w.recorder; r != nil {
		r.Decided(d)
	}
}

// scriptKill is called before the test does something that may end the host's process, and reports
// whether to go ahead. If the kill is postponed, a non-nil kill is called at the exact time. The
// caller sleeps until then, unless it is the victim or cannot sleep.
func (h *Host) scriptKill(clause string, kill func()) bool {
	h.w.sw.FinishCriticalSections()
	canSleep := !sched.InKernel()
	sched.Enter()
	if h.w.recorder == nil && h.w.injector.change == (trial.Change{}) && len(h.w.workloads) == 0 { // nothing needs its number
		sched.Leave()
		return true
	}
	due := h.w.injector.script(sched.ClassKill, []string{h.name}, h.name+" "+clause)
	h.current.killer, h.current.spared = &due.Injection, due.omit
	deferred := due.delay > 0 && (!canSleep || h.self())
	if due.delay > 0 && kill != nil {
		h.w.sw.After(due.delay, kill)
	}
	omit, delay := due.omit, due.delay
	sched.Leave()
	if delay > 0 && !deferred {
		time.Sleep(delay) //dst:ignore wallclock virtual: it runs in a world
	}
	return !omit && !deferred
}

// hasRun reports whether the host has a process that has started to run, and whether that process
// is alive only because a diagnosis omitted its kill.
func (h *Host) hasRun() (running, spared bool) {
	sched.Enter()
	defer sched.Leave()
	running = h.m.Process() != nil && h.current.Began
	return running, running && h.current.spared
}
