package world

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// calibrate performs one operation at a time, and checks after each that its node is still ready.
func (h *Host) calibrate(load workload.Config, generated, ready workload.Op) {
	const (
		operations = 150
		lastChecks = 10 // they are likely to reach each node
		aftermath  = 10 * time.Second
		patience   = time.Minute
	)
	w := h.w
	load.Timeout = max(load.Timeout, w.generated.Patience)
	perform := func(op workload.Op, id int) (err error) {
		w.Within("a generated call returns", load.Patience+load.Timeout, func() {
			h.Do(func() {
				ctx, cancel := context.WithTimeout(context.Background(), load.Timeout) //dst:ignore wallclock virtual: it runs in a world
				defer cancel()
				err = op.Do(ctx, workload.Call{ID: id})
			})
		})
		return err
	}
	awaitReady := func(id int) {
		w.Eventually("the node is ready", patience, func() error {
			err := perform(ready, id)
			w.failForExits()
			return err
		})
	}

	awaitReady(1)
	for id := 1; id <= operations; id++ {
		start := w.Elapsed()
		_ = perform(generated, id) // the log has the results
		if w.Elapsed()-start >= load.Timeout/2 {
			w.failForStuckLocks(patience)
		}
		awaitReady(id)
	}
	time.Sleep(aftermath) //dst:ignore wallclock virtual: it runs in a world
	for id := range lastChecks {
		awaitReady(operations + 1 + id)
	}
	sched.Enter()
	w.sw.Stop(errAbandoned)
	sched.Leave()
	runtime.Goexit()
}

// failForExits ends a calibration run in which a host has exited with an error. Otherwise the last call
// would pass for one that stops its node by design.
func (w *World) failForExits() {
	for _, h := range w.hosts {
		if h.Running() || h.Err() == nil {
			continue
		}
		f := event.Failure{Kind: event.EarlyExit, Host: h.name, Text: h.Err().Error(), Message: fmt.Sprintf("host %s failed (%v)", h.name, h.Err())}
		sched.Enter()
		h.lastOutput().AddTo(&f)
		sched.Leave()
		w.status.fatal(f)
	}
}

// failForStuckLocks ends a calibration run in which a goroutine stays blocked on a mutex. Otherwise the
// methods that wait for that lock would pass for ones that block by design.
func (w *World) failForStuckLocks(patience time.Duration) {
	since := w.sw.Now()
	isStuck := func(g sched.Wait) bool { return g.Since <= since && (&event.Goroutine{Reason: g.State}).Locking() }
	var stuck []sched.Wait
	look := func() {
		sched.Enter()
		defer sched.Leave()
		stuck = slices.DeleteFunc(w.sw.Blocked(), func(g sched.Wait) bool { return !isStuck(g) })
	}
	look()
	if len(stuck) == 0 {
		return
	}
	time.Sleep(patience) //dst:ignore wallclock virtual: it runs in a world
	look()
	if len(stuck) == 0 {
		return
	}
	var stack []event.Frame
	for _, frame := range stuck[0].Stack {
		stack = append(stack, event.FrameOf(frame))
	}
	place := stack[max(0, slices.IndexFunc(stack, event.Frame.InProgram))]
	message := fmt.Sprintf("a goroutine stays blocked on a mutex in %s (%v)", place.Func(), place)
	w.status.fatal(event.Failure{Kind: event.Hang, Message: message, Place: place})
}
