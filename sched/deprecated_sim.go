//go:build dstsim

package sched

import _ "unsafe" // for go:linkname

// The patched standard library defines these functions under the names of package kernel.

//go:linkname rtAllowC github.com/dstkit/dst/internal/kernel.rtAllowC
func rtAllowC()

//go:linkname rtSetHooks github.com/dstkit/dst/internal/kernel.rtSetHooks
func rtSetHooks(onPanic func(v any, fatal bool), onExit func(code int))

//go:linkname rtSetTraps github.com/dstkit/dst/internal/kernel.rtSetTraps
func rtSetTraps(traps *Traps)

//go:linkname rtSetKernel github.com/dstkit/dst/internal/kernel.rtSetKernel
func rtSetKernel(f func(c *Call) (r1, r2, errno uintptr))

//go:linkname rtSetPoller github.com/dstkit/dst/internal/kernel.rtSetPoller
func rtSetPoller(p fdPoller)

//go:linkname rtSetStart github.com/dstkit/dst/internal/kernel.rtSetStart
func rtSetStart(f func() (args, env []string))

//go:linkname rtSetForker github.com/dstkit/dst/internal/kernel.rtSetForker
func rtSetForker(f func() forker)
