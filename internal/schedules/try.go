//go:build linux && (amd64 || arm64)

package schedules

import (
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// A Program is a small concurrent program. It returns an error if its result is wrong.
type Program struct {
	Name string
	Run  func() error
}

// patience is for how much virtual time a program may go on once it has returned.
const patience = 100 * time.Millisecond

// Try runs a program once, under a strategy, and returns what is wrong with it: its own error, a panic, a
// deadlock, or goroutines that wait for what will never come. Steps is how long the run was.
func Try(p Program, strategy string, seed uint64) (problem error, steps uint64) {
	kernel.SetHooks(func(v any, fatal bool) {
		sched.Current().Stop(fmt.Errorf("panic: %v", v))
		sched.Exit()
	}, func(int) {})
	w := sched.New(seed)
	if strategy == Hunt {
		w.SetMaxStall(sched.DefaultMaxStall)
		w.Isolate()
	} else if strategy != mix {
		if err := w.SetStrategy(strategy); err != nil {
			panic(err)
		}
	}
	err := w.Run(func() {
		if problem = p.Run(); problem != nil {
			return
		}
		sched.Enter()
		w.EndStalls() // a goroutine that waits for a stalled one has not leaked
		sched.Leave()
		for range 10 {
			if sched.CurrentProcess().Goroutines() == 2 { // this one, and the engine
				return
			}
			time.Sleep(patience / 10) //dst:ignore wallclock virtual: it runs in a world
		}
		for _, state := range sched.CurrentProcess().Waits() {
			if state != "sleep" && state != "runnable" && state != "running" {
				problem = fmt.Errorf("a goroutine is left, and waits: %s", state)
			}
		}
	})
	if problem == nil {
		problem = err
	}
	return problem, w.Steps()
}
