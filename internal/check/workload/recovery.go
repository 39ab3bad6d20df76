package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/sched"
)

// checkRecovery waits for the end of the faults, and makes the checks that follow it, once.
func (c *Clients) checkRecovery() {
	w := c.w
	sched.Enter()
	engine, wanted := w.Chaos(), c.load.Checks != 0 && !c.checked
	c.checked = true
	if wanted {
		w.loaded = w.sw.Steps()
	}
	isBack := w.confirmed && !w.samples()
	sched.Leave()
	if !wanted {
		return
	} else if engine != nil {
		engine.Wait()
		if !isBack {
			w.AwaitRecovery()
		}
	}
	c.outlastOpen()
	if c.checkReturns(); c.load.Checks&Recovers == 0 {
		return
	}
	sched.Enter()
	c.asIfFaulted = w.faults == 0 && !w.terms.FaultFree && w.request.ListsLoadAfterFaults(c.number)
	isDue := w.faulted() || c.asIfFaulted
	underLoad := w.isControlLoad()
	if !underLoad && isDue && w.healed() {
		underLoad = c.keeps(trial.LoadAfterFaults)
	}
	w.facts.Loaded = trial.Period{From: w.sw.Elapsed(), To: forever}
	sched.Leave()
	spared := underLoad && !w.isControlLoad() && !w.affords(loadAfterFaults)
	underLoad = underLoad && !spared
	if underLoad && c.subset != nil { // before another operation can repair anything
		c.narrow()
		c.checkUnderLoad(c.subset)
	}
	if c.succeedAgain(tour{hurried: func() bool { return spared }}) && underLoad {
		c.checkUnderLoad(c.ops)
	}
	c.checkReturns()
	sched.Enter()
	defer sched.Leave()
	w.facts.Complete = w.terms.Alone == 0
	w.facts.Loaded.To = w.sw.Elapsed() - 1
}

// isControlLoad reports whether the run only collects the errors of as much load as another one has had.
func (w *Checker) isControlLoad() bool { return w.terms.BatchRounds > 0 }

// faulted reports whether the run has had a fault. It is called in kernel context.
func (w *Checker) faulted() bool { return w.faults > 0 && !w.terms.FaultFree }

// healed reports whether the network works and all hosts run. A service that the test or
// Chaos.Degraded leaves broken cannot be as good as before. It is called in kernel context.
func (w *Checker) healed() bool {
	broken := func(h chaos.Host) bool { return h.Paused() || !h.Running() && !h.Done() }
	return !w.Chaos().Running() && !w.Chaos().Faulty() && !w.net.Faulty() && !slices.ContainsFunc(w.Hosts(), broken)
}

// after says what a check follows.
func (c *Clients) after() string {
	sched.Enter()
	defer sched.Leave()
	if c.w.Chaos() == nil {
		return "after the workload"
	}
	return "after the faults"
}

// afterPatience says when a check has given up.
func (c *Clients) afterPatience() string { return fmt.Sprint(c.load.Patience, " ", c.after()) }

// failureOf returns a failure about an attempt, with its stack if it is still running. It has the identity
// of the attempt's error, since it is chance which operation meets that first.
func (c *Clients) failureOf(a *attempt, predicate string) event.Failure {
	sched.Enter()
	defer sched.Leave()
	f := c.failure("", "operation %q %s", a.op.Name, predicate)
	f.Text = a.failure
	f.Attempt = a.span
	if a.running() {
		f = c.w.Blame(f, a.task.Goroutine())
	}
	return f
}

func (c *Clients) checkReturns() {
	hung := func(a *attempt) event.Failure { return c.failureOf(a, "has not returned "+c.afterPatience()) }
	forgo := c.w.awaitKnown()
	known := func(a *attempt) bool {
		return forgo(func() event.Failure { return hung(a) })
	}
	var stuck []*attempt
	returned := func() bool {
		stuck = slices.DeleteFunc(c.stuck(), known)
		return len(stuck) == 0
	}
	if c.load.Checks&Returns == 0 || c.w.insist(c.load.Patience, returned) {
		return
	}
	for _, a := range stuck {
		c.w.fatalUnlessKnown(hung(a))
		sched.Enter()
		a.op.hangs = true
		sched.Leave()
	}
}

// stuck returns the oldest attempt of each operation that is still running, and is not known to hang.
func (c *Clients) stuck() (list []*attempt) {
	sched.Enter()
	defer sched.Leave()
	for _, a := range c.abandoned {
		if a.running() && !a.op.hangs && !slices.ContainsFunc(list, func(older *attempt) bool { return older.op == a.op }) {
			list = append(list, a)
		}
	}
	return list
}

// succeedAll makes each operation of a mix succeed once for each client, since a client may have a
// session of its own. The clients take turns: minimization cannot remove these operations, so they must
// not race. The result is false after a known failure.
func (c *Clients) succeedAll(m mix, predicate string, t tour) bool {
	failing := func(a *attempt) event.Failure { return c.failureOf(a, predicate+": "+a.failure) }
	for client := range c.load.Clients {
		failed := c.succeedAs(client, m, t, failing)
		for _, op := range m {
			if a := failed[op]; a != nil {
				c.noteStock(a)
				c.w.fatalUnlessKnown(failing(a))
			}
		}
		if len(failed) > 0 {
			return false
		}
		if t.isHurried() {
			break
		}
	}
	return true
}

// noteStock explains the failure of an operation that has stopped working although there was no fault.
func (c *Clients) noteStock(a *attempt) {
	sched.Enter()
	defer sched.Leave()
	if !c.w.faulted() && a.op.succeeded > 0 {
		c.w.Note("the test also fails without faults; if the operation uses up a stock by design, have it return nil for that refusal")
	}
}

// succeedAgain is succeedAll for all operations, after the faults.
func (c *Clients) succeedAgain(t tour) bool {
	return c.succeedAll(c.ops, "still fails "+c.afterPatience(), t)
}

// A tour says how succeedAll takes the clients through the operations.
type tour struct {
	pause   time.Duration // after each success
	hurried func() bool   // if set and true, there are no further pauses and clients
}

func (t tour) isHurried() bool { return t.hurried != nil && t.hurried() }

// orderedPasses is how often succeedAs tries the operations in turn, before it adds batches of load. An
// operation may need another order, or a concurrent one, as a poll needs a publish.
const orderedPasses = 5

// succeedAs runs the operations in turn until each has succeeded. All are repeated, since one may
// depend on the effect of another. It returns the last attempt of those that never have.
func (c *Clients) succeedAs(client int, m mix, t tour, failing func(*attempt) event.Failure) map[*operation]*attempt {
	pending := map[*operation]*attempt{}
	for _, op := range m {
		pending[op] = nil
	}
	passes := 0
	forgo := c.w.awaitKnown()
	c.w.insist(c.load.Patience, func() bool {
		for _, op := range m {
			if len(pending) == 0 {
				break
			}
			if a := c.perform(turn{Call: Call{Client: client, ID: c.nextID()}, op: op}); !a.failed {
				delete(pending, op)
				if !t.isHurried() {
					time.Sleep(t.pause) //dst:ignore wallclock virtual: it runs in a world
				}
			} else if _, ok := pending[op]; ok && forgo(func() event.Failure { return failing(a) }) {
				delete(pending, op)
			} else if ok {
				pending[op] = a
			}
		}
		if passes++; passes >= orderedPasses && 0 < len(pending) && len(pending) < len(m) {
			for _, a := range c.runBatch(m, 4*len(m)) {
				if a.client == client && !a.failed {
					delete(pending, a.op)
				}
			}
		}
		return len(pending) == 0
	})
	return pending
}
