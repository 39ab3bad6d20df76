//go:build dstsim

package world_test

import (
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/internal/world/bench"
)

func TestBreakpointLeavesRunUnchanged(t *testing.T) {
	var seconds atomic.Int32
	body := func(w *dst.World) {
		seconds.Store(0)
		for range 5 {
			time.Sleep(time.Second)
			seconds.Add(1)
		}
		w.Fatalf("the end")
	}
	var stops []int32
	original := *world.Breakpoint
	defer func() { *world.Breakpoint = original }()
	*world.Breakpoint = func() { stops = append(stops, seconds.Load()) }

	plain := bench.Trial(body, 1, trial.Request{})
	stopped := bench.Trial(body, 1, trial.Request{Record: trial.Record{Stop: new(2500 * time.Millisecond)}})
	if !slices.Equal(stops, []int32{2}) {
		t.Errorf("stopped after %v whole seconds, want once after 2", stops)
	}
	if plain.Fingerprint() != stopped.Fingerprint() {
		t.Error("the breakpoint changes the fingerprint")
	}
	bench.Trial(body, 1, trial.Request{Record: trial.Record{Stop: &plain.Failures[0].At}})
	if len(stops) != 2 {
		t.Error("no stop at the time of the failure")
	}
	bench.Trial(body, 1, trial.Request{Record: trial.Record{Stop: new(time.Hour)}})
	if len(stops) != 3 {
		t.Error("no stop at the end of a run that is shorter")
	}
}
