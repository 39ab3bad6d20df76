//go:build dstsim

package sched_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/hook"
	"github.com/dstkit/dst/sched"
)

// A worker's first response is often late, although a long set-up has used the common budget.
func TestLateResponses(t *testing.T) {
	const seeds, setUp, roundTrip, bound = 200, 300, 20 * time.Microsecond, sched.DefaultMaxStall
	var late int
	for seed := range uint64(seeds) {
		w := sched.New(seed)
		w.SetMaxStall(bound)
		request := func() time.Duration {
			start := w.Elapsed()
			sched.Enter()
			hook.Of(w).Requested()
			sched.Leave()
			time.Sleep(roundTrip)
			return w.Elapsed() - start
		}
		var total, first time.Duration
		err := w.Run(func() {
			for range setUp {
				total += request()
			}
			done := make(chan bool)
			go func() {
				defer close(done)
				first = request()
			}()
			<-done
		})
		if err != nil {
			t.Fatal(err)
		}
		if first > bound/5 {
			late++
		}
		if most := (2*bound + setUp*(bound/100+roundTrip)) * 5 / 4; total > most {
			t.Errorf("seed %d: the set-up took %v, want at most %v", seed, total, most)
		}
	}
	if late < seeds/20 {
		t.Errorf("the worker's response was late under %d of %d seeds, want at least one in twenty", late, seeds)
	}
}
