package workload

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/inventory"
	"github.com/dstkit/dst/internal/check/leaks"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/sched"
)

// A state is quiet when no goroutines have been added for settleTime, or after maxSettleTime.
// Services often start their background work at random times.
const (
	settleTime    = 5 * time.Second
	maxSettleTime = 30 * time.Second
)

// warmUpPause follows each operation of the warm-up.
const warmUpPause = 200 * time.Millisecond

// A warm-up stops waiting after warmUpSteps, except in one seed of so many, whose faults meet older hosts.
const (
	warmUpSteps = 2000
	fullWarmUps = 40
)

// A leakCheck is the state of [NoLeaks]. The inventory and the baselines are used in kernel context.
type leakCheck struct {
	w         *Checker
	inventory *inventory.Inventory
	workloads []*Clients // that have the check

	quiet  leaks.Baseline // after the warm-up
	filled leaks.Baseline // also after the first concurrent rounds, which fill the pools

	halfway *leaks.Baseline // in the middle of the workload of a large run, or nil

	found  []leaks.Origin // that need no further verdict
	failed bool           // with a leak that is not known
}

// warmUp runs each operation before the faults, and notes what the hosts then hold.
func (c *Clients) warmUp() {
	w := c.w
	sched.Enter()
	if w.leaks == nil {
		w.leaks = &leakCheck{w: w, inventory: inventory.New(w.sw)}
		for _, h := range w.CheckedHosts() {
			w.WatchOpens(h)
		}
	}
	l := w.leaks
	l.workloads = append(l.workloads, c)
	sched.Leave()

	// Mode.Thorough must not change this part of the run.
	last := w.sw.Steps() + warmUpSteps
	hurried := func() bool { return w.sw.Seed()%fullWarmUps != 1 && w.sw.Steps() > last }
	c.succeedAll(c.ops, fmt.Sprintf("has not succeeded in %v, before any fault", c.load.Patience), tour{warmUpPause, hurried})
	for waited, until := time.Duration(0), settleTime; waited < min(until, maxSettleTime); {
		time.Sleep(time.Second) //dst:ignore wallclock virtual: it runs in a world
		waited += time.Second
		sched.Enter()
		levels := l.census().Levels()
		if l.filled.Add(levels); l.quiet.Add(levels) {
			until = waited + settleTime
		}
		sched.Leave()
		if hurried() {
			break
		}
	}
}

// notePools is called at the start of a round. What the hosts hold between the first rounds, if no
// fault has happened yet, saves most seeds a repetition of their load. So does what they hold halfway.
func (c *Clients) notePools(round int) {
	sched.Enter()
	defer sched.Leave()
	w := c.w
	if c.load.Checks&NoLeaks == 0 {
		return
	}
	due := round > c.noted && slices.Contains([]int{1, 2, 4}, round)
	if due && !w.faulted() && c.inFlight == 0 {
		c.noted = round
		w.leaks.filled.Add(w.leaks.census().Levels())
	}
	isSecondHalf := time.Duration(round)*c.load.Interval > c.load.Until/2
	mayBeLarge := w.sw.Steps() > smallRun/2
	if isSecondHalf && mayBeLarge && w.leaks.halfway == nil {
		w.leaks.halfway = new(leaks.Baseline)
		w.leaks.halfway.Add(w.leaks.census().Levels())
	}
}

// WatchOpens makes the host's process record where it opens files and sockets, if leaks are checked.
// It is called in kernel context.
func (w *Checker) WatchOpens(h Host) {
	if p := h.UnderTest(); w.leaks != nil && p != nil && !h.Installed() { // its stacks are not visible
		w.leaks.inventory.Watch(p)
	}
}

// census is fullCensus without the leaks that have been found.
func (l *leakCheck) census() leaks.Census {
	sched.Enter()
	defer sched.Leave()
	c := l.fullCensus()
	c.Remove(l.found)
	return c
}

// fullCensus lists what the hosts under test hold, apart from the goroutines of the test's own functions.
func (l *leakCheck) fullCensus() leaks.Census {
	sched.Enter()
	defer sched.Leave()
	if l.w.terms.Finalizers {
		l.inventory.FindHolders()
	}
	all := leaks.Census{}
	for _, h := range l.w.CheckedHosts() {
		p, tasks := h.UnderTest(), h.Tasks()
		if p == nil {
			continue
		}
		goroutines := slices.DeleteFunc(l.inventory.Goroutines(p.Scheduled()), func(g inventory.Goroutine) bool { return tasks[g.Number] })
		all.Add(leaks.Process{Host: h.String(), Boot: h.Boots()}, goroutines, l.inventory.Descriptors(p), l.w.AllowedLeaks)
	}
	return all
}

// A surplus selects the classes that are above the level at which they are expected.
type surplus func(leaks.Levels) []leaks.Class

// check makes the check, when the body has returned. A leak ends the world only after the last verdict.
func (l *leakCheck) check() {
	l.judge()
	if senders := l.census().Senders(); len(senders) > 0 {
		l.prove(senders, 0)
	}
	if l.failed {
		sched.Enter()
		l.w.Stop()
		sched.Leave()
		runtime.Goexit()
	}
}

func (l *leakCheck) judge() {
	// Waiting is not free if the hosts have background work, and a pool may never shrink.
	budget := l.w.sw.Steps() / 4
	if l.w.needsReason() && !l.glance() {
		return
	}
	levels := l.settle(l.quiet.Suspects, budget)
	l.presume(l.suspects(levels))
	if suspects := l.suspects(levels); len(suspects) > 0 {
		l.checkGrowth(suspects, levels, budget)
	}
}

// glance applies the proofs after a short wait, and reports whether a suspect deserves an experiment. A leak grows
// in both halves of the workload, and one in every call of an operation leaves more than a pool usually holds.
func (l *leakCheck) glance() bool {
	const callsPerLeak = 10
	levels := l.settle(l.quiet.Suspects, cheapWait)
	load := l.workloads[0]
	many := max(manyResources, load.rounds()*load.load.Clients/callsPerLeak)
	isHarmless := func(c leaks.Class) bool {
		usual, halfway := l.usual().Usual(c), cmp.Or(l.halfway, l.usual()).Usual(c)
		isSteady := min(halfway-usual, levels[c]-halfway) >= manyResources/2
		return !isSteady && levels[c] < usual+many
	}
	l.presume(slices.DeleteFunc(l.suspects(levels), isHarmless))
	return len(slices.DeleteFunc(l.suspects(levels), isHarmless)) > 0
}

// presume reports without repetitions the suspects whose leak is known, has failed an earlier seed, or is what a
// hurried rerun looks for.
func (l *leakCheck) presume(suspects []leaks.Class) {
	sched.Enter()
	defer sched.Leave()
	if len(suspects) == 0 {
		return
	}
	w, now := l.w, l.census()
	for _, c := range suspects {
		if len(now[c]) == 0 { // it was a part of another leak
			continue
		}
		members := now[now.Cause(leaks.Typical(now[c], nil), suspects).Class]
		leak := leaks.Leak{Resource: leaks.Typical(members, nil), Count: len(members), Evidence: "it is presumed to keep growing", Presumed: true}
		f := l.failureOf(leak)
		isSought := w.request.Patience > 0 && w.request.Focus.Same(cause.Of(&f))
		isListed := w.request.Listed != nil && w.request.Listed(&f)
		w.out.Hurried = w.out.Hurried || isSought
		isKnown := w.out.IsAccepted(f) && !l.canRestart(c) // or else no seed would make that restart, which may fail
		if isSought || isListed || isKnown {
			l.report(leak)
			now = l.census()
		}
	}
}

// usual returns the baseline above which growth is suspected.
func (l *leakCheck) usual() *leaks.Baseline {
	if slices.ContainsFunc(l.workloads, (*Clients).isShort) {
		return &l.quiet
	}
	return &l.filled
}

// isShort reports whether the first rounds may have been most of the workload.
func (c *Clients) isShort() bool {
	sched.Enter()
	defer sched.Leave()
	return c.minimized || c.rounds() < 16
}

// suspects lowers levels by the leaks that have been found, and returns the classes that may still grow.
func (l *leakCheck) suspects(levels leaks.Levels) []leaks.Class {
	if len(l.found) > 0 {
		levels.Lower(l.census())
	}
	return l.usual().Suspects(levels)
}

const (
	noBudget    = math.MaxUint64 // lets settle use all of its patience
	censusPause = 100 * time.Millisecond
)

// settle waits for a surplus to go away, for at most a budget of steps. It reports the part of the
// rest that can never be released, and returns the levels.
func (l *leakCheck) settle(over surplus, budget uint64) (levels leaks.Levels) {
	w, patience := l.w, l.workloads[0].load.Patience
	overdue, steps := w.sw.Elapsed(), w.sw.Steps()
	spent := func() bool { return w.sw.Steps()-steps > budget }
	var left []leaks.Class
	early := w.poll(patience, censusPause, patience/6, func() bool {
		if len(left) > 0 { // a census costs in proportion to its size, so large ones are further apart
			end := w.sw.Elapsed() + min(time.Duration(levels[left[0]])*censusPause, patience/2)
			for w.sw.Elapsed() < end && !spent() {
				time.Sleep(min(end-w.sw.Elapsed(), time.Second)) //dst:ignore wallclock virtual: it runs in a world
			}
		}
		census := l.census()
		if levels == nil {
			levels = census.Levels()
		}
		levels.Lower(census)
		left = over(levels)
		locking := func(c leaks.Class) bool { return slices.ContainsFunc(census[c], (*leaks.Resource).Locking) }
		return len(left) == 0 || spent() && !slices.ContainsFunc(left, locking)
	})
	if early {
		overdue = 0
	}
	if len(left) > 0 {
		l.prove(left, overdue)
	}
	return levels
}

// prove reports the suspects for which one of [leaks.Proofs] holds.
func (l *leakCheck) prove(suspects []leaks.Class, overdue time.Duration) {
	first := slices.IndexFunc(suspects, func(c leaks.Class) bool { return c.Kind == leaks.Goroutine })
	if l.w.Collects && first >= 0 { // the finalizers would close the descriptors that have leaked
		l.applyProofs(suspects[:first], overdue)
		suspects = suspects[first:]
		l.finalize(suspects)
	}
	l.applyProofs(suspects, overdue)
}

func (l *leakCheck) applyProofs(suspects []leaks.Class, overdue time.Duration) {
	sched.Enter()
	defer sched.Leave()
	l.inventory.FindLost()
	for {
		leak, proven := l.census().Prove(suspects, overdue)
		if !proven {
			return
		}
		l.report(leak)
	}
}

// failureOf is called in kernel context.
func (l *leakCheck) failureOf(leak leaks.Leak) event.Failure {
	c, origin := l.workloads[0], leak.Origin()
	leak.Usual = l.quiet.Usual(leak.Class)
	f := c.failure(origin.Name, "%v leak: %s, host %s has %s", leak.Kind, c.after(), leak.Host, leak.Clause())
	if origin.Place != leak.Innermost() {
		f.Message += fmt.Sprintf("; on behalf of %s (%v)", origin.Place.Func(), origin.Place)
	}
	f.Kind, f.Host, f.Stack = event.Leak, leak.Host, leak.Stack()
	f.Place = cmp.Or(origin.Place, f.Place)
	f.Presumed = leak.Presumed
	if g := leak.Goroutine; g != nil {
		f.Goroutine = g.Number
	}
	return f
}

// report records the failure of a leak. The run goes on, so that it hides no other.
func (l *leakCheck) report(leak leaks.Leak) {
	sched.Enter()
	defer sched.Leave()
	w, f := l.w, l.failureOf(leak)
	l.found = append(l.found, leak.Origin())
	w.Fail(f)
	l.failed = l.failed || !w.out.IsKnown(f)
	mayEnd := leak.Goroutine != nil && w.hasFinalizers()
	if !f.Presumed && (mayEnd || leak.Locking()) {
		w.facts.DoubtfulLeak = true
	}
}
