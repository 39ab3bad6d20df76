package dst

import (
	"fmt"

	"github.com/dstkit/dst/sched"
)

// Upgrade stops the host gracefully and boots it with main, as one step of a rolling upgrade or
// rollback:
//
//	for _, h := range replicas {
//		h.Upgrade(dst.Main("../cmd/store")).WaitTCP(7000)
//	}
//
// Unlike [Host.Stop] followed by [Host.Boot], it cooperates with [World.Chaos]. It first waits until
// no fault has paused the host or taken it down, and until stopping it stays within [Chaos.Down].
// The host counts as down during its shutdown, and then until [Chaos.Ready] succeeds. After Chaos
// has ended, these limits delay an upgrade by at most a minute.
//
// Upgrade must be called from the test's body. It panics if main is nil.
func (h *Host) Upgrade(main func() error) *Host {
	h.w.in()
	sched.Enter()
	engine, caller := h.w.chaos, h.w.hostOf(sched.CurrentProcess())
	sched.Leave()
	switch {
	case caller != nil:
		panic(fmt.Sprintf("dst: Upgrade was called by host %q; call it from the test's body", caller.name))
	case main == nil:
		panic(fmt.Sprintf("dst: Upgrade of host %q: expected a main, found nil", h.name))
	case engine != nil:
		engine.AwaitUpgrade(chaosHost{h.m, h})
	}
	h.Stop()
	return h.Boot(main)
}
