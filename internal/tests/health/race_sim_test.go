//go:build dst && race

package health

import (
	"sync"
	"sync/atomic"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/tests/child"
)

// addedPhases are tests that call f only in a run or a phase that dst adds.
var addedPhases = map[string]func(w *dst.World, f func()){
	"repetition": func(w *dst.World, f func()) {
		repeated{serve: func(late bool) { callIf(late, f) }}.run(w)
	},
	"restart": func(w *dst.World, f func()) {
		var boots atomic.Int64
		segments{kept: unbounded, replays: true, opening: func() { callIf(boots.Add(1) > 1, f) }}.test(w)
	},
	"stop": func(w *dst.World, f func()) {
		dst.Embed(w.Host("store"), func() (int, error) { return 0, nil }, func(int) error {
			f()
			return nil
		})
		w.Host("app").Clients(dst.Workload{Checks: dst.Stops}, op("nothing", func() error { return nil })).Wait()
	},
	"control run": func(w *dst.World, f func()) {
		serve := func(_ *dst.World, exits int64) { callIf(exits == 0, f) }
		restarted{faults: scriptedCrash, serve: serve, finish: checkNothing}.run(w)
	},
}

func callIf(condition bool, f func()) {
	if condition {
		f()
	}
}

func race() {
	shared := 0
	var running sync.WaitGroup
	running.Go(func() { shared++ })
	running.Go(func() { shared++ })
	running.Wait()
}

func init() {
	for name, test := range addedPhases {
		child.Tests["no race in "+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { test(w, func() {}) }, dst.Seeds(1))
		}
		child.Tests["race in "+name] = func(t *testing.T) {
			dst.Run(t, func(w *dst.World) { test(w, race) }, dst.Seeds(1))
		}
	}
}

func TestRaceInAddedPhaseFailsTheSeed(t *testing.T) {
	for name := range addedPhases {
		t.Run(name, func(t *testing.T) {
			child.Run(t, "no race in "+name).Passes(t)
			child.Run(t, "race in "+name).Has(t, "seed 1 failed: data race", "health.race.func")
		})
	}
}
