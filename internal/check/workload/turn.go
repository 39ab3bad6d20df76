package workload

import (
	"context"
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

const (
	recoveryTime   = 30 * time.Second // after Chaos, for a workload's first success
	maxOvertime    = 10 * time.Minute
	idsPerWorkload = 1_000_000_000
)

// A turn is one client's operation in one round. It depends only on the seed and on those two
// numbers, so dropping a turn changes no other. It implements [sched.Subject].
type turn struct {
	Call
	op *operation
	at time.Duration // since the world began
}

func (t turn) Key() uint64    { return sched.Thing(t.op.Name).Key() }
func (t turn) String() string { return fmt.Sprintf("client %d's %q with ID", t.Client, t.op.Name) }

// A timetable places a sequence of rounds.
type timetable struct {
	start    time.Duration // since the world began
	reserved int           // the IDs that precede the first round
}

// runClient takes a client's turns. It runs outside the host, where faults cannot stop it.
func (c *Clients) runClient(client int) {
	done := make(chan struct{})
	var busyUntil time.Duration
	for round := 0; ; round++ {
		m := c.ops
		narrowed := c.subset != nil && time.Duration(round)*c.load.Interval > c.load.Until/2
		if narrowed {
			m = c.subset
		}
		t := c.draw(c.timetable, m, client, round)
		if !c.sleepUntil(t.at) {
			return
		}
		if c.notePools(round); narrowed {
			c.narrow()
		}
		// A goroutine's random numbers depend on how many goroutines its parent started before it,
		// so even a skipped turn gets one.
		go func() {
			if t.at >= busyUntil && c.chosen(t) {
				c.count(c.perform(t))
				busyUntil = c.w.sw.Elapsed()
			}
			done <- struct{}{}
		}()
		<-done
	}
}

func (c *Clients) draw(from timetable, m mix, client, round int) turn {
	sched.Enter()
	defer sched.Leave()
	firstID := from.reserved + round*c.load.Clients + 1
	c.lastID = max(c.lastID, firstID+c.load.Clients-1)
	t := turn{Call: Call{Client: client, ID: firstID + client}, at: from.start + time.Duration(round)*c.load.Interval}
	s := c.w.sw.Stream("clients")
	// The first round is never spread out, so that it fits into any Until.
	spread := round > 0 && s.On(sched.ChooseOther, sched.Thing("round"), uint64(firstID)).N(2) == 1
	t.op = m.at(s.On(sched.ChooseOther, sched.Thing("turn"), uint64(t.ID)).N(m.weight()))
	if spread {
		t.at += time.Duration(s.Int64N(int64(c.load.Interval)))
	}
	return t
}

// count notes the result of a turn, as opposed to an operation of a check.
func (c *Clients) count(a *attempt) {
	sched.Enter()
	defer sched.Leave()
	c.noteProgress(a.succeeded)
	c.w.out.Work.Operations++
	if a.succeeded {
		c.w.out.Work.Succeeded++
		c.goodTurns++
		c.w.Probe(trial.Site{Kind: probing.Turn, Name: a.op.Name}, true)
	} else {
		c.badTurns++
	}
}

// nextID returns the ID for an operation outside the rounds.
func (c *Clients) nextID() int {
	sched.Enter()
	defer sched.Leave()
	c.lastID++
	return c.lastID
}

// sleepUntil blocks until a turn is due, and reports whether the workload lasts that long.
func (c *Clients) sleepUntil(at time.Duration) bool {
	for {
		end := c.deadline()
		left := min(at, end) - c.w.sw.Elapsed()
		if left <= 0 {
			return at < end
		}
		// The deadline may change in the meantime.
		time.Sleep(min(left, time.Second)) //dst:ignore wallclock virtual: it runs in a world
	}
}

// deadline returns when clients stop starting operations, as far as is known now.
func (c *Clients) deadline() time.Duration {
	sched.Enter()
	defer sched.Leave()
	if c.w.Chaos().Running() {
		c.overtime = c.w.sw.Elapsed() + 2*c.load.Timeout + recoveryTime
	}
	if c.vouched {
		return c.end
	}
	return max(c.end, min(c.overtime, c.end+maxOvertime))
}

// chosen makes the decision through which minimization can drop a turn.
func (c *Clients) chosen(t turn) bool {
	sched.Enter()
	defer sched.Leave()
	keep := c.w.sw.Stream("clients").On(sched.ChooseOperation, t, uint64(t.ID)).Uint64() != 0
	c.vouched, c.minimized = c.vouched || !keep, c.minimized || !keep
	return keep
}

// An attempt is an operation in progress. Its fields are used in kernel context.
type attempt struct {
	op         *operation
	client, id int
	task       Task         // nil if the host was down
	event      *event.Event // nil unless events were requested
	ended      bool         // the operation has returned, or its goroutine has exited
	succeeded  bool
	problem    string
	span       event.Attempt // complete once its client has counted it as failed

	// These say how its client has counted it, and do not change once perform has returned.
	failed  bool
	failure string

	giveUp, overdue sched.Event
}

func (a *attempt) running() bool { return a.task != nil && !a.ended && a.task.Alive() }

// perform runs a turn's operation on the host, and counts its result.
func (c *Clients) perform(t turn) *attempt {
	a := &attempt{op: t.op, client: t.Client, id: t.ID}
	if c.launch(t, a); a.task != nil {
		a.task.Wait("an operation of Host.Clients on " + c.h.String())
	}
	sched.Enter()
	defer sched.Leave()
	w := c.w
	w.sw.Cancel(&a.giveUp)
	c.inFlight--
	w.Probe(trial.Site{Kind: probing.Operation, Name: t.op.Name}, a.succeeded)
	if t.op.succeeded > 0 && !w.faulted() {
		t.op.early++
	}
	if a.succeeded {
		t.op.succeeded++
		c.vouched = true
		return a
	} else if a.running() {
		c.abandoned = append(c.abandoned, a)
	}
	if a.task != nil {
		a.span.Goroutine, a.span.Ended = a.task.Goroutine(), w.sw.Elapsed()
	}
	c.noteError(a)
	t.op.failed++
	t.op.lastError = a.problem
	t.op.lastFailure = a.span
	c.h.Log(fmt.Sprintf("%v %d failed: %s", t, t.ID, a.problem))
	return a
}

// launch starts a turn's operation. It does nothing if the host is down.
func (c *Clients) launch(t turn, a *attempt) {
	sched.Enter()
	defer sched.Leave()
	if c.inFlight++; !c.h.Running() {
		a.problem = "the client's host is down"
		return
	}
	a.problem = "its goroutine or process exited"
	a.span.Began = c.w.sw.Elapsed()
	if r := c.w.Recorder(); r != nil && c.w.facts.RepeatedAt == 0 {
		a.event = r.Operation(c.h.String(), t.op.Name, t.ID)
	}
	a.task = c.h.Start(c.origin, func() {
		defer c.ended(a)
		if a.event != nil {
			a.event.Go = sched.CurrentGoroutine()
		}
		ctx, cancel := context.WithTimeout(context.Background(), c.load.Timeout) //dst:ignore wallclock virtual: it runs in a world
		defer cancel()
		c.returned(a, t.op.Do(ctx, t.Call))
	})
	sw, patience := c.w.sw, 2*c.load.Timeout
	sw.Schedule(&a.giveUp, sw.Now()+int64(patience), fire(func() {
		a.problem = fmt.Sprintf("still running after %v", patience)
		a.task.Abandon()
	}))
	if c.load.Checks&Deadlines != 0 && c.w.facts.RepeatedAt == 0 {
		c.watchDeadline(a)
	}
}

func (c *Clients) ended(a *attempt) {
	sched.Enter()
	defer sched.Leave()
	if a.ended = true; a.event != nil {
		a.event.End = c.w.sw.Elapsed()
	}
	c.w.sw.Cancel(&a.overdue)
}

func (c *Clients) returned(a *attempt, err error) {
	problem := ""
	if err != nil {
		problem = err.Error() // the user's code must not run in kernel context
	}
	sched.Enter()
	defer sched.Leave()
	if a.succeeded, a.problem = err == nil, problem; a.event != nil {
		a.event.Error = problem
	}
	if err != nil {
		c.w.out.Errors.Returned(a.op.Name, problem)
	}
}
