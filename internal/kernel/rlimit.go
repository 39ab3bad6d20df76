//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/dstkit/dst/simfs"
)

// Resource limits by number; package syscall names a few of them.
const (
	rlimitStack      = 3
	rlimitCore       = 4
	rlimitProcesses  = 6
	rlimitMemlock    = 8
	rlimitSigpending = 11
	rlimits          = 16
)

const unlimited = ^uint64(0)

// unenforcedLimits has the names of the limits that a program could miss.
var unenforcedLimits = [rlimits]string{
	syscall.RLIMIT_CPU: "RLIMIT_CPU", syscall.RLIMIT_DATA: "RLIMIT_DATA", syscall.RLIMIT_AS: "RLIMIT_AS", rlimitStack: "RLIMIT_STACK",
	rlimitProcesses: "RLIMIT_NPROC", rlimitMemlock: "RLIMIT_MEMLOCK", rlimitSigpending: "RLIMIT_SIGPENDING",
}

// defaultLimits returns the limits of a machine's first process.
func defaultLimits() (all [rlimits]rlimit) {
	for i := range all {
		all[i] = rlimit{unlimited, unlimited}
	}
	all[rlimitStack].cur, all[rlimitCore].cur = 8<<20, 0
	return all
}

// limit returns a resource limit.
func (p *Process) limit(resource int) rlimit {
	if resource == syscall.RLIMIT_NOFILE {
		return p.nofile
	}
	return p.rlimits[resource]
}

// sysPrlimit is prlimit(2).
func (p *Process) sysPrlimit(c *Call) (uintptr, syscall.Errno) {
	of := p.byPID(int(int32(c.Arg[0])))
	if of == nil {
		return 0, syscall.ESRCH
	}
	resource := int(c.Arg[1])
	if resource < 0 || resource >= rlimits {
		return 0, syscall.EINVAL
	}
	old := of.limit(resource)
	if c.Ptr[2] != nil {
		if errno := p.setLimit(c, of, resource, 2); errno != 0 {
			return 0, errno
		}
	}
	if c.Ptr[3] != nil {
		return 0, put(c.Ptr[3], &old)
	}
	return 0, 0
}

// setLimit reads a struct rlimit and sets it. Raising a hard limit needs privilege,
// and nobody may raise that of open files above fs.nr_open (getrlimit(2)).
func (p *Process) setLimit(c *Call, of *Process, resource, arg int) syscall.Errno {
	var l rlimit
	if errno := get(&l, c.Ptr[arg]); errno != 0 {
		return errno
	}
	if l.cur > l.max {
		return syscall.EINVAL
	}
	// A deployed server starts as root or with a high limit, so a guest may raise the default one.
	mayRaise := p.creds.uid[1] == 0 || p.guest != nil && p.m.first.opts.NoFile == 0
	old := of.limit(resource)
	if l.max > old.max && !mayRaise {
		return syscall.EPERM
	}
	switch resource {
	case syscall.RLIMIT_NOFILE:
		if l.max > fdRange {
			return syscall.EPERM // more than fs.nr_open
		}
		of.nofile = l
		return 0
	case syscall.RLIMIT_CPU, syscall.RLIMIT_DATA, syscall.RLIMIT_AS:
		if l.cur != unlimited {
			p.noteGap(c.Trap, unenforcedLimits[resource])
			return syscall.EPERM
		}
	// Servers and their start scripts set these as a matter of course, and may not survive an error.
	case rlimitStack, rlimitProcesses, rlimitMemlock, rlimitSigpending:
		if l.cur != old.cur {
			p.Ignores(c.Trap, unenforcedLimits[resource])
		}
	}
	of.rlimits[resource] = l
	return 0
}

// sysGetrlimit is getrlimit and, with set, setrlimit.
func (p *Process) sysGetrlimit(c *Call, set bool) (uintptr, syscall.Errno) {
	resource := int(c.Arg[0])
	if resource < 0 || resource >= rlimits {
		return 0, syscall.EINVAL
	}
	if set {
		return 0, p.setLimit(c, p, resource, 1)
	}
	l := p.limit(resource)
	return 0, put(c.Ptr[1], &l)
}

// SetDescriptorLimit replaces [Options.NoFile] for the process, and for the children that it starts
// from now on.
func (p *Process) SetDescriptorLimit(n uint64) {
	p.opts.NoFile, p.nofile = n, rlimit{n, n}
}

// withinSizeLimit returns the part of a write at off that RLIMIT_FSIZE allows.
func (p *Process) withinSizeLimit(n *simfs.Inode, b []byte, off int64) ([]byte, syscall.Errno) {
	most := p.rlimits[syscall.RLIMIT_FSIZE].cur
	switch {
	case n.Kind() != simfs.Regular || len(b) == 0:
		return b, 0
	case uint64(off) >= most:
		return nil, syscall.EFBIG
	}
	return b[:min(uint64(len(b)), most-uint64(off))], 0
}

// exceedsSizeLimit reports whether RLIMIT_FSIZE forbids giving a file this size. A file that is
// larger already may still shrink.
func (p *Process) exceedsSizeLimit(n *simfs.Inode, size int64) bool {
	grows := n.Kind() == simfs.Regular && size > n.Size()
	return grows && uint64(size) > p.rlimits[syscall.RLIMIT_FSIZE].cur
}
