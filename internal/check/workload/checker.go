package workload

import (
	"fmt"
	"runtime"
	"slices"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/script"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// Checks is a dst.Checks, which documents the checks.
type Checks uint32

// The ready-made checks.
const (
	Returns Checks = 1 << iota
	Deadlines
	Recovers
	NoLeaks
	Stops
)

// A Checker runs the workloads of one world, and makes their checks. Its fields are used in kernel
// context.
type Checker struct {
	World
	Scenarios    *script.Scenarios
	AllowedLeaks []string      // names of functions
	Limit        time.Duration // of the world's virtual time
	Collects     bool          // hosts have finalizers

	sw      *sched.World
	net     *simnet.Network
	out     *trial.Outcome
	request *trial.Request
	terms   *trial.Terms      // of the request
	facts   *trial.CheckFacts // of the outcome

	workloads []*Clients
	leaks     *leakCheck // nil unless a workload has NoLeaks

	faults  int      // of Chaos, and those that the test has scripted since its first workload
	targets []target // of the latter

	calmInvariant bool // the test has added an invariant since the last fault

	confirmed bool   // see Confirm
	loaded    uint64 // the steps until the checks of a workload last began

	attachments uint64 // see sched.Attachments; before the run

	lastChecks bool // NoLeaks and Stops have begun
	stopping   bool // Stops has begun to stop the hosts

	failedStop *event.Failure // of the host that it is stopping, or nil

	goal *sync.RWMutex // nil until ResumeMixes; see performBesideGoal
}

// New returns the checker of a world that has yet to run.
func New(w World, net *simnet.Network, request *trial.Request, out *trial.Outcome) *Checker {
	if request.Terms.Finalizers {
		out.NoteUses() // too slow for all runs; see the appeal that sets the term
	}
	return &Checker{World: w, sw: out.World, net: net, out: out, request: request, terms: &request.Terms, facts: &out.Checks, attachments: sched.Attachments()}
}

// Conclude completes the facts of a world that has ended.
func (w *Checker) Conclude() {
	for _, c := range w.workloads {
		if c.narrowed {
			w.facts.Narrowed = append(w.facts.Narrowed, trial.NarrowedMix{Workload: c.number, Subset: c.subset.String(), Counted: c.counted})
		}
	}
}

// A target is a host at which the test has aimed a class of faults.
type target struct {
	host  string
	class sched.Class
}

// The methods from here to Repeating are called in kernel context.

// Started reports whether the world has a workload.
func (w *Checker) Started() bool { return len(w.workloads) > 0 }

// Has reports whether a workload has one of the checks.
func (w *Checker) Has(checks Checks) bool {
	return slices.ContainsFunc(w.workloads, func(c *Clients) bool { return c.load.Checks&checks != 0 })
}

// HasChecks reports whether a workload has any check.
func (w *Checker) HasChecks() bool { return w.Has(^Checks(0)) }

// Serves reports whether clients on other hosts than h still start operations.
func (w *Checker) Serves(h Host) bool {
	return slices.ContainsFunc(w.workloads, func(c *Clients) bool { return c.h != h && c.active() })
}

// ChaosFault notes a fault of Chaos.
func (w *Checker) ChaosFault() {
	w.faults++
	w.confirmed = false
	w.calmInvariant = false
}

// Failing notes a failure of the calling goroutine that is about to be recorded.
func (w *Checker) Failing(f event.Failure) {
	if w.stopping && !w.Failed() && f.Kind == event.FailedCheck {
		w.Note("the check Stops was stopping the hosts, after the body; if this check needs them running, use dst.AllChecks &^ dst.Stops")
	}
}

// NoteInvariant notes a call of dst.World.Always.
func (w *Checker) NoteInvariant() { w.calmInvariant = true }

// ScriptedFault notes a fault that the test requests, and reports whether the run must omit it.
func (w *Checker) ScriptedFault(class sched.Class, hosts []string) (omit bool) {
	if !w.Started() || class == sched.ClassLink {
		return false
	}
	w.faults++
	for _, host := range hosts {
		if t := (target{host, class}); !slices.Contains(w.targets, t) {
			w.targets = append(w.targets, t)
		}
	}
	return w.terms.FaultFree
}

// Confirm notes that a condition for which the test has waited holds. After the end of Chaos, that
// shows that the hosts have come back.
func (w *Checker) Confirm() { w.confirmed = w.Chaos() != nil && !w.Chaos().Running() }

// Repeating reports whether NoLeaks has begun to repeat the workload.
func (w *Checker) Repeating() bool { return w.facts.RepeatedAt > 0 }

const (
	forever       = 1 << 62 // beyond all limits of virtual time
	deadlineGrace = 5 * time.Second
	maxTCPWait    = time.Hour // of one check

	// checksTime is for the checks that follow the body. The test's limit is not meant for them.
	checksTime = 1000 * time.Hour
)

// persist calls done until it reports true, and reports false if patience runs out first.
func (w *Checker) persist(patience time.Duration, done func() bool) bool {
	return w.poll(patience, 10*time.Millisecond, patience/30, done)
}

// insist is persist for a check that fails if patience runs out.
func (w *Checker) insist(patience time.Duration, done func() bool) bool {
	start := w.sw.Elapsed()
	succeeded := false
	ended := w.persist(patience, func() bool {
		succeeded = done()
		return succeeded || w.request.Outlasts(w.sw.Elapsed()-start)
	})
	sched.EnterCall()
	defer sched.LeaveCall()
	if succeeded {
		w.out.LongestWait = max(w.out.LongestWait, w.sw.Elapsed()-start)
	} else if ended {
		w.out.Hurried = true
	}
	return succeeded
}

// poll is persist with pauses that double from first to longest.
func (w *Checker) poll(patience, first, longest time.Duration, done func() bool) bool {
	excused, longest := time.Duration(0), max(longest, time.Millisecond)
	tooLong := w.beginWait()
	for pause := first; ; pause = min(2*pause, longest) {
		start := w.sw.Elapsed()
		if done() {
			return true
		} else if patience <= 0 {
			return false
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
		if tooLong() {
			w.endBlackHoles()
		}
		if took := w.sw.Elapsed() - start; excused < maxTCPWait && w.retrying() {
			excused += took
		} else {
			patience -= took
		}
	}
}

// AwaitHosts calls done until it reports true, and reports false if that takes longer than patience and
// than the patience of each workload. Unlike poll, it leaves the network as it is.
func (w *Checker) AwaitHosts(patience time.Duration, done func() bool) bool {
	const pause = 100 * time.Millisecond
	sched.Enter()
	for _, c := range w.workloads {
		patience = max(patience, c.load.Patience)
	}
	sched.Leave()
	for waited, excused := time.Duration(0), time.Duration(0); !done(); waited += pause {
		if waited-excused >= patience {
			return false
		}
		time.Sleep(pause) //dst:ignore wallclock virtual: it runs in a world
		if excused < maxTCPWait && w.retrying() {
			excused += pause
		}
	}
	return true
}

// endBlackHoles makes TCP give up now, and not in a quarter of an hour. It waits for the verdicts of
// Deadlines, which an operation would escape.
func (w *Checker) endBlackHoles() {
	sched.Enter()
	defer sched.Leave()
	undecided := func(a *attempt) bool { return a.overdue.Queued() }
	for _, c := range w.workloads {
		if c.inFlight > 0 || slices.ContainsFunc(c.abandoned, undecided) {
			return
		}
	}
	if !w.Chaos().Running() {
		w.net.GiveUp(limit.TCPGivesUp)
	}
}

// retrying reports whether TCP keeps a program waiting. The last checks need only what follows when it
// gives up on a black hole, so they do not simulate the quarter of an hour until then.
func (w *Checker) retrying() bool {
	sched.Enter()
	defer sched.Leave()
	if w.lastChecks {
		w.net.GiveUp(limit.TCPGivesUp)
	}
	return w.net.Retrying(limit.TCPGivesUp)
}

// failure returns the failure of a check of the workload, at the call of Host.Clients.
func (c *Clients) failure(name, format string, args ...any) event.Failure {
	f := event.Failure{Kind: event.TimedOut, Name: name, Place: event.Innermost(event.ProgramStack(c.origin[:]))}
	f.Message = fmt.Sprintf("%v: %s", f.Place, fmt.Sprintf(format, args...))
	return f
}

// report records a failure, and ends the world.
func (w *Checker) report(f event.Failure) {
	sched.Enter()
	defer sched.Leave()
	w.Fail(f)
	w.Stop()
}

// stopUnlessKnown reports the failure of a ready-made check, and ends the world. After a known failure
// the run goes on instead, so that it hides no other. It is called in kernel context.
func (w *Checker) stopUnlessKnown(f event.Failure) (stopped bool) {
	w.Fail(f)
	if stopped = !w.out.IsKnown(f); stopped {
		w.Stop()
	}
	return stopped
}

// fatalUnlessKnown is stopUnlessKnown outside kernel context. It returns only if the failure is known.
func (w *Checker) fatalUnlessKnown(f event.Failure) {
	sched.Enter()
	stopped := w.stopUnlessKnown(f)
	sched.Leave()
	if stopped {
		runtime.Goexit()
	}
}

// watchDeadline fails the seed if an operation outlives its deadline. An operation cannot cut short its
// wait for the open function of Embed, so that wait is excused for the workload's patience. It is called
// in kernel context.
func (c *Clients) watchDeadline(a *attempt) {
	w, left, patience := c.w, deadlineGrace+time.Second, c.load.Patience
	var poll func()
	poll = func() {
		if !a.running() || a.op.late || a.op.HasDeadline != nil && !a.op.HasDeadline(a.id) {
			return
		}
		switch {
		case a.task.HeldUp():
		case patience > 0 && a.task.AwaitsOpen():
			patience -= time.Second
		default:
			left -= time.Second
		}
		if left > 0 {
			w.sw.Schedule(&a.overdue, w.sw.Now()+int64(time.Second), fire(poll))
			return
		}
		late := c.failure("late "+a.op.Name, "operation %q has not returned %v after its deadline", a.op.Name, deadlineGrace)
		w.stopUnlessKnown(w.Blame(late, a.task.Goroutine()))
		a.op.late = true
	}
	w.sw.Schedule(&a.overdue, w.sw.Now()+int64(c.load.Timeout), fire(poll))
}

// outlastOpen blocks while watchDeadline excuses an operation, so that an open function which hangs
// fails the seed before the body returns.
func (c *Clients) outlastOpen() {
	done := func() bool {
		sched.Enter()
		defer sched.Leave()
		return !slices.ContainsFunc(c.abandoned, func(a *attempt) bool { return a.running() && !a.op.late && a.task.AwaitsOpen() })
	}
	if c.load.Checks&Deadlines != 0 {
		c.w.persist(c.load.Patience+2*deadlineGrace, done)
	}
}

// Finish makes the checks that follow the body.
func (w *Checker) Finish() {
	w.checkHosts()
	w.checkWorkloads()
}

// FinishEarly is Finish for a body that has ended halfway. What it has broken on purpose, it has had no chance to
// repair, and the checks would blame the hosts for that.
func (w *Checker) FinishEarly() {
	sched.Enter()
	engine, hasChecks := w.Chaos(), w.HasChecks()
	sched.Leave()
	if !hasChecks {
		return
	}
	if engine != nil {
		engine.Wait()
	}
	sched.Enter()
	isHealed := w.healed()
	sched.Leave()
	if isHealed {
		w.checkHosts()
	}
}

func (w *Checker) checkHosts() {
	sched.Enter()
	workloads := w.workloads
	sched.Leave()
	for _, c := range workloads {
		if c.load.Checks != 0 {
			c.Wait()
		}
	}
	if w.terms.OperationsOnly {
		return
	}
	sched.Enter()
	w.sw.ExtendLimit(checksTime)
	sched.Leave()
	w.AwaitReturns()
	sched.Enter()
	w.lastChecks = true
	if !w.Failed() {
		w.out.BodySteps = w.sw.Steps()
	}
	sched.Leave()
	if w.request.Extent == trial.ToEndOfBody {
		return
	}
	if w.leaks != nil {
		w.leaks.check()
	}
	if slices.ContainsFunc(workloads, func(c *Clients) bool { return c.load.Checks != 0 }) {
		w.awaitRepeats()
	}
	w.checkStops()
}

type fire func()

func (f fire) Fire() { f() }
