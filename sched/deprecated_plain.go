//go:build !dstsim

package sched

func rtAllowC()                                                         {}
func rtSetHooks(onPanic func(v any, fatal bool), onExit func(code int)) {}
func rtSetTraps(traps *Traps)                                           {}
func rtSetKernel(f func(c *Call) (r1, r2, errno uintptr))               {}
func rtSetPoller(p fdPoller)                                            {}
func rtSetStart(f func() (args, env []string))                          {}
func rtSetForker(f func() forker)                                       {}
