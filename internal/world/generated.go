package world

import (
	"slices"

	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// This file has the world's side of package autocall.

// AttachCalls returns the calling goroutine's world as a generated workload sees it.
func AttachCalls() *calls.Run {
	w := current()
	if w == nil || w.request.Calls == nil {
		panic("autocall: expected to run inside dst.Run, found no simulation; generated calls may dial any address and change any file")
	}
	sched.Enter()
	defer sched.Leave()
	if w.generated != nil {
		panic("autocall: expected one API in a test, found a second; combine the clients in a struct, or write another test")
	}
	w.generated = &calls.Run{
		Setup:  *w.request.Calls,
		Script: trial.ScriptOf(w.request.Plan),
		Log:    &w.out.Calls,
		Hosts:  w.describeHosts,
		OnHost: func() bool { return current() == w && hostOf(sched.CurrentProcess()) != nil },
		Tally: func(method string, succeeded bool) {
			w.probes.Reach(trial.Site{Kind: probing.Method, Name: method}, succeeded)
		},
		Refuse: func(message string) { w.status.fatal(event.Failure{Kind: event.ToolError, Message: message}) },

		InContext: map[int]bool{},
	}
	return w.generated
}

func (w *World) describeHosts() []calls.Host {
	var list []calls.Host
	for _, h := range w.hosts {
		host := calls.Host{Name: h.name, Addr: h.Addr().String(), IsDown: h.m.Process() == nil}
		for _, l := range h.listeners() {
			host.Ports = append(host.Ports, l.Addr.Port())
		}
		list = append(list, host)
	}
	return list
}

// endsGenerated reports whether f is a crash under a generated workload. Its calls would only cause that
// crash again, or fail for want of the host.
func (w *World) endsGenerated(f event.Failure) bool {
	return w.generated != nil && f.Kind == event.Panic && !f.Recovered && !w.status.ended.Load()
}

// deadlineOf returns the value of [workload.Op.HasDeadline]. Many generated calls take no context.
func (w *World) deadlineOf(op workload.Op) func(id int) bool {
	if w.generated == nil || op.Name != calls.CallsOp && op.Name != calls.ReadyOp {
		return nil
	}
	return func(id int) bool { return w.generated.InContext[id] }
}

// prepareGenerated returns the settings for some operations. If they are generated and the run is for
// calibration, it performs them and ends the run.
func (h *Host) prepareGenerated(load workload.Config, ops []workload.Op) workload.Config {
	find := func(name string) int {
		return slices.IndexFunc(ops, func(op workload.Op) bool { return op.Name == name })
	}
	generated, ready := find(calls.CallsOp), find(calls.ReadyOp)
	if h.w.generated == nil || generated < 0 || ready < 0 {
		return load
	}
	load.Checks |= workload.Returns
	if !h.w.generated.HasCluster {
		load.Checks |= workload.Recovers
	}
	load.FixedMix = true
	if h.w.request.Calls.Calibrating {
		h.calibrate(load, ops[generated], ops[ready])
	}
	return load
}
