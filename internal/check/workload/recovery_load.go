package workload

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/recovery"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// noteError records an attempt that its client counts as failed. An error before the operation's first
// success may come from a server that is still starting. It is called in kernel context.
func (c *Clients) noteError(a *attempt) {
	a.failed, a.failure = true, a.problem
	w := c.w
	if c.load.Checks&Recovers == 0 {
		return
	}
	e := a.error()
	c.errors[e]++
	if a.op.succeeded == 0 {
		return
	}
	w.facts.Errors[e]++
	if !w.faulted() {
		c.early[e]++
	}
}

func (a *attempt) error() recovery.Error { return recovery.ErrorOf(a.op.Name, a.failure) }

// batchRounds returns the length of a batch after the faults. Every seed pays for the first one, so that
// is short, and a single round if no call has failed. Later ones must meet an error again.
func (c *Clients) batchRounds(first bool) int {
	const (
		share      = 16 // the workload is at most this many times as long
		firstCalls = 8  // at least
		laterCalls = 48
	)
	sched.Enter()
	defer sched.Leave()
	calls := laterCalls
	if first && c.badTurns == 0 && !c.asIfFaulted {
		return 1
	} else if first {
		calls = firstCalls
	}
	return max(c.rounds()/share, (calls-1)/c.load.Clients+1)
}

// longRounds returns the length of a batch that is to meet a rare error again.
func (c *Clients) longRounds() int {
	const factor = 8
	usual := c.batchRounds(false)
	return max(usual, min(factor*usual, int(c.load.Patience/c.load.Interval)))
}

func resultsOf(attempts []*attempt) (batch recovery.Batch) {
	for _, a := range attempts {
		batch = append(batch, recovery.Call{Error: a.error(), Failed: a.failed})
	}
	return batch
}

// checkUnderLoad reports the errors of a mix that outlast the patience.
func (c *Clients) checkUnderLoad(m mix) {
	start := c.w.sw.Steps()
	lasting, batches := c.awaitCleanBatch(m)
	load := resultsOf(slices.Concat(batches...))
	sched.Enter()
	c.w.facts.Load = append(c.w.facts.Load, load...)
	if !c.w.lastChecks {
		c.w.out.BatchSteps += c.w.sw.Steps() - start
	}
	sched.Leave()
	switch {
	case len(lasting) == 0 || c.w.isControlLoad():
		return
	case len(m) < len(c.ops): // what the other operations do not repair is left to the check of the full mix
		c.succeedAgain(tour{})
		c.runBatch(c.ops, c.batchRounds(false))
		after := resultsOf(c.runBatch(m, c.batchRounds(false)))
		lasting = slices.DeleteFunc(lasting, func(s recovery.Symptom) bool { return !s.Repaired(after) })
	default:
		lasting = c.withoutFading(lasting, load)
	}
	for _, s := range lasting {
		c.reportLasting(m, s, batches[len(batches)-1][s.First])
	}
}

// awaitCleanBatch runs batches of concurrent load until one has no unusual error, and returns those of
// the last one. A control runs all batches, to collect the errors that come with time.
func (c *Clients) awaitCleanBatch(m mix) (lasting []recovery.Symptom, batches [][]*attempt) {
	w := c.w
	var earlier []recovery.Errors
	forgo := w.awaitKnown()
	known := func(s recovery.Symptom) bool {
		return forgo(func() event.Failure { return c.lastingFailure(m, s, batches[len(batches)-1][s.First]) })
	}
	clean := func() bool {
		first := batches == nil
		rounds := c.batchRounds(first)
		// The errors of the first batch are mostly those of broken connections, and do not recur.
		rare := len(batches) > 1 && slices.ContainsFunc(lasting, recovery.Symptom.Rare)
		if rare {
			rounds = c.longRounds()
		} else if !first {
			rounds = max(rounds, w.terms.BatchRounds)
		}
		batches = append(batches, c.runBatch(m, rounds))
		sched.Enter()
		defer sched.Leave()
		w.facts.BatchRounds = max(w.facts.BatchRounds, rounds)
		batch, errs := resultsOf(batches[len(batches)-1]), recovery.Errors{}
		if !first {
			batch.AddFrequent(w.facts.Errors)
		}
		c.classes.Learn(c.errors)
		clear(c.errors)
		lasting = batch.Symptoms(c.classes)
		lasting = slices.DeleteFunc(lasting, func(s recovery.Symptom) bool { return !s.Lasting(w.terms.Usual, earlier) })
		lasting = slices.DeleteFunc(lasting, c.isAsBefore)
		lasting = slices.DeleteFunc(lasting, known)
		// It would take long batches to meet such an error again, and it is usually one by design.
		recursRarely := !first && slices.ContainsFunc(lasting, recovery.Symptom.Rare)
		if recursRarely && !w.isControlLoad() && w.needsReason() {
			lasting = slices.DeleteFunc(lasting, recovery.Symptom.Rare)
		}
		for _, s := range lasting {
			errs[s.Error]++
		}
		earlier = append(earlier, errs)
		return len(lasting) == 0 && !w.isControlLoad()
	}
	recovered := w.poll(c.load.Patience, time.Second, c.load.Patience/3, clean)
	for !recovered && len(batches) < recovery.MinBatches {
		recovered = clean()
	}
	return lasting, batches
}

// isAsBefore reports whether an error is about as frequent as before the first fault. It is called in kernel context.
func (c *Clients) isAsBefore(s recovery.Symptom) bool {
	i := slices.IndexFunc(c.ops, func(op *operation) bool { return op.Name == s.Op })
	return !s.Exceeds(c.early, c.ops[i].early)
}

// withoutFading runs four times the load so far, and drops the errors that become rare. A read of what a
// failed write has never stored does so as other writes succeed, while damage keeps its share.
func (c *Clients) withoutFading(lasting []recovery.Symptom, before recovery.Batch) []recovery.Symptom {
	rounds := c.rounds() + len(before)/c.load.Clients
	c.runBatch(c.ops, 3*rounds)
	after := resultsOf(c.runBatch(c.ops, rounds))
	return slices.DeleteFunc(lasting, func(s recovery.Symptom) bool { return s.Fades(before, after) })
}

// lastingFailure returns the failure for a symptom of the last batch, with its first attempt.
func (c *Clients) lastingFailure(m mix, s recovery.Symptom, a *attempt) event.Failure {
	extent := fmt.Sprintf("%d of %d calls under load", s.Failures, s.Calls)
	if len(m) < len(c.ops) {
		extent += fmt.Sprint(" of only ", m)
	}
	return c.failureOf(a, fmt.Sprintf("still fails %s: %s (%s)", c.afterPatience(), a.failure, extent))
}

func (c *Clients) reportLasting(m mix, s recovery.Symptom, a *attempt) {
	w := c.w
	f := c.lastingFailure(m, s, a)
	sched.Enter()
	w.facts.Lasting = &trial.LastingError{Symptom: s, Failure: f}
	sched.Leave()
	w.fatalUnlessKnown(f)
}
