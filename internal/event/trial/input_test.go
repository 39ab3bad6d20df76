package trial_test

import (
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/sched"
)

func TestKeyTellsRunsApart(t *testing.T) {
	crash := point.Scenario{Steps: []point.Step{{Action: point.Action{Kind: point.Crash}}}}
	inputs := map[string]trial.Input{
		"plain":    {},
		"mode":     {Mode: trial.Mode{Thorough: true}},
		"extent":   {Extent: trial.ToFailure},
		"watch":    {Watch: trial.Watch{Rush: 1}},
		"plan":     {Plan: trial.WholePlan()},
		"salt":     {Plan: &trial.Plan{Plan: sched.Plan{Salt: 1}}},
		"keep":     {Plan: &trial.Plan{Plan: sched.Plan{Keep: []sched.Decision{{Nth: 1}}}}},
		"drop":     {Plan: &trial.Plan{Plan: sched.Plan{Drop: []sched.Decision{{Nth: 1}}}}},
		"scenario": {Scenario: &crash},
		"paste":    {Paste: &point.Script{Scenario: crash}},
		"change":   {Change: trial.Change{Omit: 1}},
		"bytes":    {Bytes: []byte{0xff}},
		"future":   {Future: 1},
		"mutation": {Mutation: trial.NoFileSync},
	}
	names := map[uint64]string{}
	for name, in := range inputs {
		if other, found := names[in.Key()]; found {
			t.Errorf("the inputs %q and %q have the same key", name, other)
		}
		names[in.Key()] = name
	}
}

func TestKeyIgnoresWhatLeavesTheRunAsItIs(t *testing.T) {
	a := trial.Input{Plan: &trial.Plan{Plan: sched.Plan{Keep: []sched.Decision{{Nth: 1}, {Nth: 2}}}}}
	b := trial.Input{Plan: &trial.Plan{Plan: sched.Plan{Keep: []sched.Decision{{Nth: 2, At: 7}, {Nth: 1}}}}, Timeout: time.Second}
	if a.Key() != b.Key() {
		t.Error("the order and the times of decisions, or the timeout, have changed the key")
	}
}
