//go:build linux && (amd64 || arm64)

package kernel

import "syscall"

// sysPrctl is prctl(2) for Go code. Its arguments do not follow a stack that moves, so it cannot
// serve an option that takes a pointer.
func (p *Process) sysPrctl(c *Call) (uintptr, syscall.Errno) {
	const noNewPrivs, disableTHP = 38, 41
	switch c.Arg[0] {
	case syscall.PR_SET_PDEATHSIG:
		if c.Arg[1] > 64 {
			return 0, syscall.EINVAL
		}
		p.deathSignal = syscall.Signal(c.Arg[1])
	case syscall.PR_SET_NAME:
		p.Ignores(c.Trap, "PR_SET_NAME")
	case syscall.PR_SET_DUMPABLE, syscall.PR_SET_TIMERSLACK, syscall.PR_SET_KEEPCAPS, noNewPrivs, disableTHP:
		// A program could notice these only by reading them back, which is refused.
	default:
		return 0, p.Lacks(c.Trap, PrctlOption, uint32(c.Arg[0]))
	}
	return 0, 0
}
