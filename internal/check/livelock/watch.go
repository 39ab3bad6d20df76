package livelock

import (
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A Test is the test whose run is watched. During the run, its methods are called in kernel context.
type Test interface {
	// IsScripted reports whether a function that the test has passed to Host.Do or Host.Go is running on a host.
	IsScripted(host string) bool

	// PauseScript pauses those hosts, the body and the clients of its workloads.
	PauseScript()

	// Stop ends the run without a failure.
	Stop()
}

// Watch applies the test's limits to the world of a run, and the watch if the test leaves the steps to dst.
func Watch(test Test, net *simnet.Network, limits limit.Set, watch trial.Watch, out *trial.Outcome) {
	sw := out.World
	sw.LimitResources(limit.None().With(limits))
	if !leavesSteps(sw) {
		return
	}
	net.Scripted = test.IsScripted
	sw.LimitRush(watch.Rush)
	sw.StopAt(watch.Retry.Step)
	if watch.AltersTiming() {
		e := &experiment{Speedup: watch.Speedup, test: test, net: net, out: out}
		sw.At(sched.Epoch+int64(e.From), e.begin)
	}
}

// Conclude completes the facts of a run that has ended.
func Conclude(test Test, net *simnet.Network, excess sched.Excess, out *trial.Outcome) {
	out.Livelock = excess.Steps
	out.Busy = excess.Watched
	if lines := busyLines(excess.Samples, event.ProgramStack); out.Busy && len(lines) > 0 {
		out.BusyInScript = lines[0].host == "" || test.IsScripted(lines[0].host)
	}
	if sw := out.World; leavesSteps(sw) {
		out.Rush = sw.CurrentRush()
		out.Rally = net.Rally
	}
}

func leavesSteps(sw *sched.World) bool {
	return sw.ResourceLimit(limit.Steps) == limit.Defaults()[limit.Steps]
}

// An experiment carries out a [trial.Speedup].
type experiment struct {
	trial.Speedup
	test Test
	net  *simnet.Network
	out  *trial.Outcome
}

func (e *experiment) begin() {
	sw := e.out.World
	sw.SpeedUp(trial.SpeedupFactor)
	if e.Client == "" {
		start := sw.CurrentRush().Start
		e.stopWhen(func() bool { return sw.CurrentRush().Start != start })
		return
	}

	sw.EndStalls()
	e.test.PauseScript()
	e.net.Instant = true
	before := e.net.RoundTrips(e.Client, e.Server)
	e.stopWhen(func() bool {
		e.out.RoundTrips = e.net.RoundTrips(e.Client, e.Server) - before
		return e.out.RoundTrips >= e.RoundTrips
	})
}

// stopWhen ends the run soon after its result is clear, or when its time is up.
func (e *experiment) stopWhen(isClear func() bool) {
	sw := e.out.World
	if isClear() || sw.Elapsed() >= e.Until {
		e.test.Stop()
		return
	}
	sw.After(time.Millisecond, func() { e.stopWhen(isClear) })
}
