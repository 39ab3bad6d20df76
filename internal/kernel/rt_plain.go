//go:build !dstsim && linux && (amd64 || arm64)

package kernel

import "runtime"

// In a plain build, nothing but the tests of this package calls the kernel.
// These do nothing, so that the package builds and its tests run with the plain
// go command.

func rtSetHooks(onPanic func(v any, fatal bool), onExit func(code int)) {}
func rtSetTraps(traps *trapTable)                                       {}
func rtSetKernel(f func(c *Call) (r1, r2, errno uintptr))               {}
func rtSetPoller(p fdPoller)                                            {}
func rtSetStart(f func() (args, env []string))                          {}
func rtSetForker(f func() forker)                                       {}
func rtSetSignals(f func() handler)                                     {}
func rtSetPrint(f func(text []byte))                                    {}
func rtAllowC()                                                         {}
func rtSetShortcuts(netShortcuts)                                       {}

func rtSetRecovered(func(any, uintptr, int)) {}
func rtSetStageHook(func(PanicStage, any))   {}
func rtPanicking() runtime.Error             { return nil }
