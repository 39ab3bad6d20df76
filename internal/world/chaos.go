package world

import (
	"fmt"

	"github.com/dstkit/dst/internal/fault/chaos"
	"github.com/dstkit/dst/sched"
)

// Faults is a call of World.Chaos.
type Faults struct {
	w      *World
	engine *chaos.Engine // nil if a paste has replaced it
}

func (w *World) Chaos(c chaos.Config) *Faults {
	w.in()
	if h := hostOf(sched.CurrentProcess()); h != nil {
		panic(fmt.Sprintf("dst: Chaos was called by host %q; call it from the test's body, which faults cannot kill", h.name))
	}
	if w.faults.paste.replacesChaos() {
		return &Faults{w: w}
	}
	engine := w.faults.newChaos(c)
	go engine.Run()
	return &Faults{w: w, engine: engine}
}

func (f *Faults) Wait() {
	f.w.in()
	if f.engine == nil {
		f.w.faults.paste.last.Wait()
		return
	}
	f.engine.Wait()
	f.w.awaitRecovery()
}

func (f *Faults) Stop() {
	f.w.in()
	if f.engine == nil {
		f.Wait()
		return
	}
	f.engine.Stop()
	f.w.awaitRecovery()
}

func (f *Faults) Count(k chaos.Kinds) int {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	if f.engine == nil {
		return 0
	}
	return f.engine.Count(k)
}

func (f *Faults) Excuses(h *Host) bool {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	return h.badDisk() || h.current.HadBadDisk()
}

func (f *Faults) Broken() []string {
	f.w.in()
	sched.Enter()
	defer sched.Leave()
	if f.engine == nil {
		return nil
	}
	return f.engine.Broken()
}
