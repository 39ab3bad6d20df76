//go:build dstsim

package sched_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst/sched"
)

const (
	setUpRequests = 300
	roundTrip     = 20 * time.Microsecond
)

// A lateWorld has a server whose machine has no stalls, like one of a hunt.
type lateWorld struct {
	*sched.World
	server *sched.Machine
}

// lateness returns by how much a sleep overruns.
func (w lateWorld) lateness() time.Duration {
	start := w.Elapsed()
	time.Sleep(roundTrip)
	return w.Elapsed() - start - roundTrip
}

// request returns how late the response is.
func (w lateWorld) request() time.Duration {
	sched.Enter()
	w.Requested(w.server)
	sched.Leave()
	return w.lateness()
}

// on returns the result of f, which it calls on a new goroutine of p.
func on(p *sched.Process, f func() time.Duration) time.Duration {
	result := make(chan time.Duration)
	p.Go(func() { result <- f() })
	return <-result
}

// Some wakeups are late although a long set-up has used the common budget.
func TestLateWakeups(t *testing.T) {
	const seeds, bound = 400, sched.DefaultMaxStall
	for name, measure := range map[string]func(lateWorld) time.Duration{
		"a worker's first response": func(w lateWorld) time.Duration { return on(sched.CurrentProcess(), w.request) },
		"a client's sleep":          lateWorld.lateness,
		"a server's sleep": func(w lateWorld) time.Duration {
			sched.Enter()
			p := w.server.Boot()
			sched.Leave()
			return on(p, w.lateness)
		},
	} {
		t.Run(name, func(t *testing.T) {
			var late int
			for seed := range uint64(seeds) {
				w := lateWorld{World: sched.New(seed)}
				w.SetMaxStall(bound)
				w.server = w.NewMachine("server")
				var total, last time.Duration
				err := w.Run(func() {
					sched.Enter()
					w.EndStalls()
					sched.CurrentProcess().Machine().SetStalls(true)
					sched.Leave()
					for range setUpRequests {
						total += w.request()
					}
					last = measure(w)
				})
				if err != nil {
					t.Fatal(err)
				}
				if last > bound/5 {
					late++
				}
				if most := (2*bound + setUpRequests*(bound/100)) * 5 / 4; total > most {
					t.Errorf("seed %d: the set-up was %v late, want at most %v", seed, total, most)
				}
			}
			if late < seeds/50 {
				t.Errorf("late under %d of %d seeds, want at least one in fifty", late, seeds)
			}
		})
	}
}
