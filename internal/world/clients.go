package world

import (
	"fmt"

	"github.com/dstkit/dst/internal/check/workload"
	"github.com/dstkit/dst/sched"
)

// Clients is a workload in progress.
type Clients struct {
	w     *World
	state *workload.Clients
}

func (h *Host) Clients(load workload.Config, ops []workload.Op) *Clients {
	h.w.in()
	c := h.newClients(newOrigin(), h.prepareGenerated(load, ops), ops)
	c.Start()
	return &Clients{h.w, c}
}

func (h *Host) newClients(origin *task, load workload.Config, ops []workload.Op) *workload.Clients {
	sched.Enter()
	defer sched.Leave()
	if caller := hostOf(sched.CurrentProcess()); caller != nil {
		panic(fmt.Sprintf("dst: Clients was called by host %q; call it from the test's body", caller.name))
	}
	h.mustRun("Clients")
	if load.Checks&workload.NoLeaks != 0 && h.w.faults.chaos.Running() {
		panic("dst: Clients: NoLeaks compares with a state before the faults, but Chaos is running; call Clients before World.Chaos, or use Checks: dst.AllChecks &^ dst.NoLeaks")
	}
	for i, op := range ops {
		ops[i].HasDeadline = h.w.deadlineOf(op)
	}
	c := h.w.checker.Add(chaosHost{h.m, h}, origin.caller, load, ops)
	// A process's first goroutine gets special random numbers, so it must not be an operation.
	origin.method = "Clients"
	h.do(origin, func() {})
	return c
}

func (c *Clients) Wait() {
	c.w.in()
	c.state.Wait()
}

func (c *Clients) Stop() {
	c.w.in()
	c.state.Stop()
}

func (c *Clients) Succeeded(name string) int {
	c.w.in()
	return c.state.Succeeded(name)
}
