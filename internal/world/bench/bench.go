// Package bench lets benchmarks and tools run a world without a sweep, which needs a *testing.T.
package bench

import (
	"fmt"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/world"
)

// Simulate runs body once under seed 1 or that of how.Reseed. Its hosts may panic.
func Simulate(body func(*dst.World), how trial.Request) *trial.Outcome {
	c := world.Config{AllowPanics: true, NoQuirks: true}
	if err := c.ResolveLimits(); err != nil {
		return &trial.Outcome{Failures: []event.Failure{{Kind: event.ToolError, Message: err.Error()}}}
	}
	seed := uint64(1)
	if how.Reseed != nil {
		seed = how.Reseed(1)
	}
	return simulate(body, c, seed, how)
}

// Trial runs body under one seed, without options or limits on resources.
func Trial(body func(*dst.World), seed uint64, how trial.Request) *trial.Outcome {
	return simulate(body, world.Config{}, seed, how)
}

// Run is like [Trial] for a schedule, and returns the first failure.
func Run(body func(*dst.World), seed uint64, schedule string) error {
	o := Trial(body, seed, trial.Request{Input: trial.Input{Mode: trial.Mode{Schedule: schedule}}})
	if len(o.Failures) > 0 {
		return fmt.Errorf("seed %d: %s\n%s", seed, o.Failures[0].Message, o.Failures[0].Detail)
	}
	return nil
}

func simulate(body func(*dst.World), c world.Config, seed uint64, how trial.Request) *trial.Outcome {
	return world.Simulate(func(w *world.World) { body((*dst.World)(w)) }, c, seed, how)
}
