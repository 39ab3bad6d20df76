package workload

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// A Config is a valid dst.Workload, with its defaults filled in.
type Config struct {
	Clients                            int
	Until, Interval, Timeout, Patience time.Duration
	Checks                             Checks
	FixedMix                           bool
}

// An Op is a valid dst.Op, with a positive weight.
type Op struct {
	Name   string
	Weight int
	Do     func(context.Context, Call) error

	// HasDeadline, if set, reports whether the operation with an ID is in a call that its deadline has
	// to end. It is called in kernel context.
	HasDeadline func(id int) bool
}

// A Call is a dst.Call.
type Call struct{ Client, ID int }

// Clients is the state of one workload.
type Clients struct {
	w      *Checker
	h      Host
	load   Config
	ops    mix
	subset mix    // see drawSubset
	number uint64 // among the world's workloads, from 1
	origin Origin // the call of Host.Clients
	timetable
	running sync.WaitGroup

	// These fields are used in kernel context.
	end      time.Duration // Stop makes it earlier
	overtime time.Duration // until when Chaos excuses the lack of a success
	vouched  bool          // an operation succeeded, or minimization dropped one that might have

	goodTurns, badTurns int // see count
	progress            progress

	narrowed  bool              // the subset has replaced ops
	counted   bool              // the test has called Succeeded for an operation outside the subset
	minimized bool              // a turn was dropped
	noted     int               // the last round of notePools
	inFlight  int               // operations that a client waits for
	classes   *recovery.Classes // of the errors of all attempts, if the workload has the check Recovers
	errors    recovery.Errors   // those that it has yet to learn
	early     recovery.Errors   // those that have preceded the first fault

	lastID    int        // the highest so far
	abandoned []*attempt // that a client has given up on
	checked   bool       // see checkRecovery

	asIfFaulted bool // see [trial.Input.ListsLoadAfterFaults]
}

// An operation is an Op with its results, which are used in kernel context.
type operation struct {
	Op
	succeeded, failed int
	early             int // calls from its first success to the first fault
	lastError         string
	lastFailure       event.Attempt // the one with that error
	late, hangs       bool          // a known failure has said so
}

// Add adds a workload that has yet to start. It is called in kernel context.
func (w *Checker) Add(h Host, origin Origin, load Config, ops []Op) *Clients {
	c := &Clients{w: w, h: h, load: load, lastID: len(w.workloads) * idsPerWorkload, origin: origin, end: forever}
	for _, op := range ops {
		c.ops = append(c.ops, &operation{Op: op})
		w.Probe(trial.Site{Kind: probing.Turn, Name: op.Name}, false)
	}
	w.workloads = append(w.workloads, c)
	c.number, c.errors, c.early = uint64(len(w.workloads)), recovery.Errors{}, recovery.Errors{}
	c.classes = recovery.ClassesOf(w.terms.Usual)
	if c.subset = c.drawSubset(); c.number == 1 {
		w.facts.Errors = recovery.Errors{}
	}
	return c
}

// Start starts the clients, after the warm-up if there is one.
func (c *Clients) Start() {
	if c.number == c.w.terms.Alone {
		c.tryAlone()
	}
	if c.load.Checks&NoLeaks != 0 {
		c.warmUp()
	}
	c.begin()
	for client := range c.load.Clients {
		c.running.Go(func() { c.runClient(client) })
	}
}

// begin starts the first round.
func (c *Clients) begin() {
	sched.Enter()
	defer sched.Leave()
	now := c.w.sw.Elapsed()
	c.reserved, c.start, c.end, c.vouched = c.lastID, now, min(now+c.load.Until, c.w.request.LoadEnd(now)), false
	if c.w.terms.OperationsOnly { // the body may wait for the effect of a fault forever
		c.w.sw.SetLimit(min(c.end+2*c.load.Patience+time.Hour, forever))
	}
}

// active reports whether clients still start operations. It is called in kernel context.
func (c *Clients) active() bool { return c.w.sw.Elapsed() < c.end }

// Wait implements dst.Clients.Wait.
func (c *Clients) Wait() {
	c.running.Wait()
	c.checkRecovery()
	c.awaitFirstSuccess()
	if f, failed := c.noSuccess(); failed {
		c.w.report(f)
		runtime.Goexit()
	}
}

// awaitFirstSuccess keeps trying the operations of a workload that has had no success by the end of
// Chaos. A black hole or a long backoff can outlast the rounds, even in a correct program.
func (c *Clients) awaitFirstSuccess() {
	sched.Enter()
	engine := c.w.Chaos()
	needed := !c.vouched && engine != nil && !engine.Running()
	sched.Leave()
	if !needed {
		return
	}
	succeeds := func(op *operation) bool {
		a := c.perform(turn{Call: Call{ID: c.nextID()}, op: op})
		c.count(a)
		return a.succeeded
	}
	c.w.persist(c.load.Patience, func() bool { return slices.ContainsFunc(c.ops, succeeds) })
}

// Stop implements dst.Clients.Stop.
func (c *Clients) Stop() {
	sched.Enter()
	c.end = min(c.end, c.w.sw.Elapsed())
	sched.Leave()
	c.Wait()
}

// Succeeded implements dst.Clients.Succeeded.
func (c *Clients) Succeeded(name string) int {
	sched.Enter()
	defer sched.Leave()
	i := slices.IndexFunc(c.ops, func(op *operation) bool { return op.Name == name })
	if i < 0 {
		panic(fmt.Sprintf("dst: Succeeded: expected the Name of an Op, such as %q, found %q", c.ops[0].Name, name))
	}
	dropped := !slices.Contains(c.subset, c.ops[i])
	c.counted = c.counted || dropped
	if dropped && c.narrowed && c.w.terms.MakesUp {
		return c.ops[i].succeeded + c.goodTurns
	}
	return c.ops[i].succeeded
}

// manyFailures is how often an operation has to fail in a seed before bad luck is no explanation.
const manyFailures = 10

// checkWorkloads runs when the body has returned. It lets the sweep notice workloads that mostly
// failed, and checks those that the body did not wait for.
func (w *Checker) checkWorkloads() {
	sched.Enter()
	workloads := w.workloads
	for _, c := range workloads {
		// Without any success the seed fails, unless one of Recovers has vouched for the workload.
		exempt := c.goodTurns == 0 && (c.load.Checks&Recovers == 0 || c.badTurns == 0)
		works := c.badTurns < 9*c.goodTurns
		w.Probe(trial.Site{Kind: probing.Workload, Name: c.h.String()}, works || exempt)
		w.Probe(trial.Site{Kind: probing.Progress, Name: c.h.String()}, !works || !c.starves() || w.faults == 0)
		for _, op := range c.ops {
			if op.failed >= manyFailures {
				w.Probe(trial.Site{Kind: probing.FailsOften, Name: op.Name}, true)
			}
		}
	}
	sched.Leave()
	for _, c := range workloads {
		if f, failed := c.noSuccess(); failed {
			f.Message += "; the body returned without calling Clients.Wait"
			w.report(f)
		}
	}
}

// noSuccess returns a failure if no operation has succeeded.
func (c *Clients) noSuccess() (f event.Failure, failed bool) {
	sched.Enter()
	defer sched.Leave()
	if c.vouched {
		return f, false
	}
	var errs []string
	var lastError string
	var lastFailure event.Attempt
	for _, op := range c.ops {
		if op.failed > 0 {
			lastError, lastFailure = op.lastError, op.lastFailure
			errs = append(errs, fmt.Sprintf("%q failed %s, last with: %s", op.Name, text.Count(op.failed, "time"), op.lastError))
		}
	}
	const name = "no operation succeeded"
	f = c.failure(name, "%s: %s", name, cmp.Or(strings.Join(errs, "; "), "none has finished"))
	f.Kind, f.Text = event.FailedCheck, strings.TrimSuffix(name+": "+lastError, ": ")
	f.Attempt = lastFailure
	return f, true
}
