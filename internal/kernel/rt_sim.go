//go:build dstsim && linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	_ "time/tzdata" // hosts know all time zones, whatever the machine has
)

// These functions are defined by the simulation build, in the patched packages
// runtime, syscall, internal/poll and os/signal; see internal/seam/files. The
// file sim.s is what allows declarations without a body.

func rtSetHooks(onPanic func(v any, fatal bool), onExit func(code int))
func rtSetRecovered(f func(value any, entry uintptr, skip int))
func rtSetStageHook(f func(stage PanicStage, value any))
func rtPanicking() runtime.Error
func rtSetTraps(traps *trapTable)
func rtSetKernel(f func(c *Call) (r1, r2, errno uintptr))
func rtSetPoller(p fdPoller)
func rtSetStart(f func() (args, env []string))
func rtSetForker(f func() forker)
func rtSetSignals(f func() handler)
func rtSetPrint(f func(text []byte))
func rtAllowC()
func rtSetShortcuts(s netShortcuts)
