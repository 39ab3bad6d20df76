//go:build dstsim && race

package sched_test

import (
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst/sched"
)

// A computation of three seconds takes about fifteen under the race detector, and is no spin.
// TestSpinForever is the loop that must be stopped.
func TestRaceAllowsLongerSteps(t *testing.T) {
	if testing.Short() {
		t.Skip("computes for fifteen seconds of real time")
	}
	var done atomic.Bool
	timer := time.AfterFunc(15*time.Second, func() { done.Store(true) })
	defer timer.Stop()
	err := sched.New(1).Run(func() {
		for !done.Load() {
		}
	})
	if err != nil {
		t.Fatal(err)
	}
}
