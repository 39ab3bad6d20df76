package dst

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/census"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/hook"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A state is quiet when no goroutines have been added for settleTime, or after maxSettleTime.
// Services often start their background work at random times.
const (
	settleTime    = 5 * time.Second
	maxSettleTime = 30 * time.Second
)

// cleanupTime is how long after an operation its descriptors count as kept.
const cleanupTime = 200 * time.Millisecond

// A leakCheck is the state of [NoLeaks]. It is used in kernel context.
type leakCheck struct {
	*census.Baseline
	origins map[opener]int
	byCalls map[string]int  // the simulator's own frames vary, so several openers have one origin
	stacks  [][]event.Frame // by origin, from 1
}

// An opener is a stack that has opened a file or socket.
type opener [64]uintptr

// origin returns the number of the calling goroutine's stack.
func (l *leakCheck) origin() int {
	var key opener
	depth := runtime.Callers(1, key[:])
	if event.IsParallelDial(key[:depth]) {
		depth += copy(key[depth:], hook.Of(sched.Current()).Dialer())
	}
	if l.origins[key] != 0 {
		return l.origins[key]
	}
	pcs := slices.Clone(key[:depth])
	var calls string
	for frames, more := runtime.CallersFrames(pcs), true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); !strings.HasPrefix(f.Function, "github.com/dstkit/dst/internal/kernel.") {
			calls += fmt.Sprintln(f.Function, f.Line)
		}
	}
	if l.byCalls[calls] == 0 {
		l.stacks = append(l.stacks, event.ProgramStack(pcs))
		l.byCalls[calls] = len(l.stacks)
	}
	l.origins[key] = l.byCalls[calls]
	return l.origins[key]
}

// warmUp runs each operation before the faults, and notes what the hosts then hold.
func (c *Clients) warmUp() {
	w := c.h.w
	sched.Enter()
	if w.leaks == nil {
		w.leaks = &leakCheck{Baseline: census.NewBaseline(), origins: map[opener]int{}, byCalls: map[string]int{}}
		hook.Of(w.net).Dialing = w.dialing
		for _, h := range w.hosts {
			h.watchOpens()
		}
	}
	w.leaks.Clients += c.load.Clients
	sched.Leave()
	c.succeedAll(fmt.Sprintf("has not succeeded in %v, before any fault", c.load.Patience), func() {
		time.Sleep(cleanupTime) //dst:ignore wallclock virtual: it runs in a world
		sched.Enter()
		defer sched.Leave()
		w.leaks.AddKept(w.takeCensus())
	})
	for waited, until := time.Duration(0), settleTime; waited < min(until, maxSettleTime); {
		time.Sleep(time.Second) //dst:ignore wallclock virtual: it runs in a world
		waited += time.Second
		sched.Enter()
		if w.leaks.AddQuiet(w.takeCensus(), len(w.leaks.stacks)) {
			until = waited + settleTime
		}
		sched.Leave()
	}
}

// watchOpens makes the host's process record where it opens files and sockets, if leaks are checked.
func (h *Host) watchOpens() {
	l := h.w.leaks
	if pkg := h.current.pkg; l == nil || !h.underTest() || pkg != nil && pkg.installed { // its stacks are not visible
		return
	}
	h.atOpen(l.origin)
}

// dialing tells the baseline that a host opens a connection.
func (w *World) dialing(c *simnet.Connection) {
	if h := w.hosts[w.net.Lookup(c.Client).ID()-1]; h.underTest() {
		w.leaks.AddDial(census.Census{Host: h.name, Descriptors: h.descriptors()}, c.ServerAddr.Port())
	}
}

func (w *World) takeCensus() (all []census.Census) {
	waits := w.sw.Blocked()
	for _, h := range w.hosts {
		if !h.underTest() {
			continue
		}
		c := census.Census{Host: h.name, Descriptors: h.descriptors()}
		for i, d := range c.Descriptors {
			if d.Origin > 0 {
				c.Descriptors[i].Stack = w.leaks.stacks[d.Origin-1]
			}
		}
		for _, wait := range waits {
			if wait.Process != h.name || slices.ContainsFunc(h.current.tasks, func(t *task) bool { return t.goroutine == wait.Number }) {
				continue
			}
			if slices.ContainsFunc(wait.Stack, event.IsNative) { // a runtime keeps its idle threads
				continue
			}
			g := census.Goroutine{Goroutine: event.GoroutineOf(&wait, false), Number: wait.Number}
			for _, f := range wait.Stack {
				if f.Function != "runtime.goexit" {
					g.Functions = append(g.Functions, f.Function)
				}
			}
			c.Goroutines = append(c.Goroutines, g)
		}
		all = append(all, c)
	}
	return all
}

func (c *Clients) checkLeaks() {
	w := c.h.w
	var f event.Failure
	if !w.persist(c.load.Patience, func() bool {
		sched.Enter()
		defer sched.Leave()
		for _, held := range w.takeCensus() {
			if l := w.leaks.Leak(held); l != nil {
				f = c.leakFailure(held.Host, l)
				return false
			}
		}
		return true
	}) {
		w.fatal(f)
	}
}

func (c *Clients) leakFailure(host string, l *census.Leak) event.Failure {
	f := c.failure(l.Resource+" leak in "+event.Innermost(l.Stack).Function, "%s leak: %s, host %s has %s", l.Resource, c.afterPatience(), host, l.Clause)
	if f.Kind, f.Host, f.Stack = event.Leak, host, l.Stack; len(l.Goroutines) > 0 {
		f.Goroutine = l.Goroutines[len(l.Goroutines)-1]
	} else if len(l.Stack) > 0 {
		f.Message += fmt.Sprintf("; opened in %s (%v)", l.Stack[0].Func(), l.Stack[0])
	}
	return f
}
