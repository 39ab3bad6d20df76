//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/sched"
)

// Hostname returns the name that the host has given itself by sethostname(2),
// or else the one that the test gave it.
func (p *Process) Hostname() string {
	if p.m.hostname != "" {
		return p.m.hostname
	}
	return p.m.Name()
}

// sysSethostname is sethostname(2), for root. The network knows the host by its
// own name all the same.
func (p *Process) sysSethostname(c *Call) (uintptr, syscall.Errno) {
	if p.creds.uid[1] != 0 {
		return 0, syscall.EPERM
	}
	// __NEW_UTS_LEN is 64, without the zero byte.
	var name [64]byte
	if int(c.Arg[1]) < 0 || c.Arg[1] > uintptr(len(name)) {
		return 0, syscall.EINVAL
	}
	b, errno := buffer(c.Ptr[0], c.Arg[1])
	if errno != 0 {
		return 0, errno
	}
	if len(b) > 0 {
		sched.CopyIn(name[:len(b)], unsafe.Pointer(&b[0]))
	}
	p.m.hostname = string(name[:len(b)])
	return 0, 0
}

// sysUname is uname(2). The version is that of a long-term release; programs
// test it to find out which calls there are.
func (p *Process) sysUname(c *Call) (uintptr, syscall.Errno) {
	var u [6][65]byte // what struct utsname is on every architecture
	copy(u[0][:64], "Linux")
	copy(u[1][:64], p.Hostname())
	copy(u[2][:64], "6.1.0")
	copy(u[3][:64], "#1 SMP")
	copy(u[4][:64], utsMachine)
	copy(u[5][:64], "(none)")
	return 0, put(c.Ptr[0], &u)
}

// creds are who the process runs as: real, effective and saved user and group
// IDs, in this order (credentials(7)). The zero value is root. Permissions of
// files do not depend on them: see "The process" in the package documentation.
type creds struct {
	uid, gid [3]uint32
	groups   []uint32
}

// allCaps are all 41 capabilities that there are.
const allCaps = 1<<41 - 1

// caps returns the capabilities of a process that has not changed them itself
// (capabilities(7), "Effect of user ID changes on capabilities"): root has them
// all; one that keeps root as its real or saved ID keeps them permitted,
// without effect.
func (c *creds) caps() (permitted, effective uint64) {
	if c.uid[1] == 0 {
		return allCaps, allCaps
	}
	if c.uid[0] == 0 || c.uid[2] == 0 {
		return allCaps, 0
	}
	return 0, 0
}

// sysCapget is capget(2). Version 1 of the structures has the first 32
// capabilities only; the later ones have two halves.
func (p *Process) sysCapget(c *Call) (uintptr, syscall.Errno) {
	const version1, version2, version3 = 0x19980330, 0x20071026, 0x20080522
	var header struct {
		version uint32
		pid     int32
	}
	if errno := get(&header, c.Ptr[0]); errno != 0 {
		return 0, errno
	}
	halves := 2
	switch header.version {
	case version1:
		halves = 1
	case version2, version3:
	default:
		version := uint32(version3)
		// A nil data pointer only asks for the version.
		if errno := put(c.Ptr[0], &version); errno != 0 || c.Ptr[1] == nil {
			return 0, errno
		}
		return 0, syscall.EINVAL
	}
	if header.pid < 0 {
		return 0, syscall.EINVAL
	}
	of := p.byPID(int(header.pid))
	if of == nil {
		return 0, syscall.ESRCH
	}
	if c.Ptr[1] == nil {
		return 0, 0
	}
	permitted, effective := of.creds.caps()
	var data [2]struct{ effective, permitted, inheritable uint32 }
	for i := range data {
		data[i].effective, data[i].permitted = uint32(effective>>(32*i)), uint32(permitted>>(32*i))
	}
	if halves == 1 {
		return 0, put(c.Ptr[1], &data[0])
	}
	return 0, put(c.Ptr[1], &data)
}

// sysGetgroups is getgroups(2). With no room given, it only returns how many
// there are.
func (p *Process) sysGetgroups(c *Call) (uintptr, syscall.Errno) {
	n := len(p.creds.groups)
	if c.Arg[0] == 0 {
		return uintptr(n), 0
	}
	if int(int32(c.Arg[0])) < n {
		return 0, syscall.EINVAL
	}
	if n > 0 {
		b, errno := buffer(c.Ptr[1], uintptr(4*n))
		if errno != 0 {
			return 0, errno
		}
		for i := range p.creds.groups {
			sched.CopyOut(unsafe.Pointer(&b[4*i]), bytesOf(&p.creds.groups[i]))
		}
	}
	return uintptr(n), 0
}

// sysSetgroups is setgroups(2), for root.
func (p *Process) sysSetgroups(c *Call) (uintptr, syscall.Errno) {
	if p.creds.uid[1] != 0 {
		return 0, syscall.EPERM
	}
	if c.Arg[0] > 65536 {
		return 0, syscall.EINVAL
	}
	b, errno := buffer(c.Ptr[1], 4*c.Arg[0])
	if errno != 0 {
		return 0, errno
	}
	list := make([]uint32, c.Arg[0])
	for i := range list {
		sched.CopyIn(bytesOf(&list[i]), unsafe.Pointer(&b[4*i]))
	}
	p.creds.groups = list
	return 0, 0
}

// sysIDs is getresuid and getresgid.
func (p *Process) sysIDs(c *Call, ids *[3]uint32) (uintptr, syscall.Errno) {
	for i := range ids {
		if errno := put(c.Ptr[i], &ids[i]); errno != 0 {
			return 0, errno
		}
	}
	return 0, 0
}

// sysSetID is setuid, setreuid and setresuid, by how many IDs are given, and
// the same for groups. Root may become anybody; others may only move between
// the IDs that they have.
//
// The three calls differ in small ways, which their manual pages list:
//
//   - setuid of root sets all three IDs, that of others only the effective
//     one;
//   - setreuid accepts the saved ID as the effective one, but not as the
//     real one;
//   - setreuid sets the saved ID to the new effective one, if the real ID
//     is given, or the effective one becomes other than the old real one.
func (p *Process) sysSetID(c *Call, ids *[3]uint32, count int) (uintptr, syscall.Errno) {
	const keep = ^uint32(0)
	root := p.creds.uid[1] == 0
	id := [3]uint32{uint32(c.Arg[0]), keep, keep}
	for i := 1; i < count; i++ {
		id[i] = uint32(c.Arg[i])
	}
	if count == 1 {
		if id[0] == keep {
			return 0, syscall.EINVAL
		}
		id[1] = id[0]
		if root {
			id[2] = id[0]
		} else {
			id[0] = keep
		}
	}
	for i, x := range id {
		known := x == keep || x == ids[0] || x == ids[1] || x == ids[2] && (count != 2 || i == 1)
		if !root && !known {
			return 0, syscall.EPERM
		}
	}
	// The IDs change together or not at all, so all are checked before the
	// first is set.
	was := ids[0]
	for i, x := range id {
		if x != keep {
			ids[i] = x
		}
	}
	if count == 2 && (id[0] != keep || id[1] != keep && id[1] != was) {
		ids[2] = ids[1]
	}
	if root && p.creds.uid[1] != 0 && p.guest == nil { // installed servers refuse to run as root
		p.noteGap(c.Trap, "permission checks for files, ports and signals")
	}
	return 0, 0
}

// sysThreadKill is tkill and tgkill. A thread is taken for its process, since
// its number is the pid. Unlike for kill(2), 0 and negative numbers do not mean
// a group.
func (p *Process) sysThreadKill(c *Call) (uintptr, syscall.Errno) {
	thread, sig := c.Arg[0], c.Arg[1]
	if c.Trap == syscall.SYS_TGKILL {
		thread, sig = c.Arg[1], c.Arg[2]
		if int32(c.Arg[0]) <= 0 {
			return 0, syscall.EINVAL
		}
	}
	if int32(thread) <= 0 {
		return 0, syscall.EINVAL
	}
	return p.kill(int(int32(thread)), int(int32(sig)))
}

// kill is kill(2).
func (p *Process) kill(pid, sig int) (uintptr, syscall.Errno) {
	if sig < 0 || sig > 64 {
		return 0, syscall.EINVAL
	}
	targets := p.targets(pid)
	if len(targets) == 0 {
		return 0, syscall.ESRCH
	}
	if sig != 0 {
		for _, q := range targets {
			q.Signal(syscall.Signal(sig)) // of a dead one: nothing
		}
	}
	return 0, 0
}

// sysSetpgid is setpgid(2), for the process itself and its children.
func (p *Process) sysSetpgid(c *Call) (uintptr, syscall.Errno) {
	pid, pgid := int(int32(c.Arg[0])), int(int32(c.Arg[1]))
	if pgid < 0 {
		return 0, syscall.EINVAL
	}
	for _, q := range append([]*Process{p}, p.children...) {
		if q.pid == pid || pid == 0 && q == p {
			if pgid == 0 {
				pgid = q.pid
			}
			q.pgid = pgid
			return 0, 0
		}
	}
	return 0, syscall.ESRCH
}

// sysGetpgid is getpgid and getsid: sessions and groups are one here.
func (p *Process) sysGetpgid(c *Call) (uintptr, syscall.Errno) {
	if q := p.byPID(int(int32(c.Arg[0]))); q != nil {
		return uintptr(q.pgid), 0
	}
	return 0, syscall.ESRCH
}

// sysExit ends the process. What it returns, nobody sees: serveCall notices
// that the process is dead and destroys the goroutine.
func (p *Process) sysExit(c *Call) (uintptr, syscall.Errno) {
	p.end(int(uint8(c.Arg[0])), 0)
	return 0, 0
}

// These are the hardware of every simulated machine. They are constants, since
// a program that sizes its buffers or starts a goroutine for each processor
// would otherwise behave differently on another developer's machine.
const (
	processors  = 4
	totalMemory = 8 << 30
	freeMemory  = 6 << 30
	resident    = 64 << 20
	tick        = int64(1e9 / 100) // of USER_HZ, which is 100 on every architecture
)

// usage is what the process has used. Processor time is the time of the world:
// the scheduler charges it for steps, and does not count by process.
func (p *Process) usage() syscall.Rusage {
	cpu, _ := p.clock(clockProcessCPU)
	return syscall.Rusage{Utime: syscall.NsecToTimeval(cpu), Maxrss: resident >> 10}
}

// sysGetrusage is getrusage(2). What children have used is not counted.
func (p *Process) sysGetrusage(c *Call) (uintptr, syscall.Errno) {
	u := p.usage()
	switch int(int32(c.Arg[0])) {
	case syscall.RUSAGE_SELF, 1: // 1: the thread
	case syscall.RUSAGE_CHILDREN:
		u = syscall.Rusage{}
	default:
		return 0, syscall.EINVAL
	}
	return 0, put(c.Ptr[1], &u)
}

// sysTimes is times(2), in clock ticks.
func (p *Process) sysTimes(c *Call) (uintptr, syscall.Errno) {
	cpu, _ := p.clock(clockProcessCPU)
	up, _ := p.clock(clockBoottime)
	if c.Ptr[0] != nil {
		t := syscall.Tms{Utime: cpu / tick}
		if errno := put(c.Ptr[0], &t); errno != 0 {
			return 0, errno
		}
	}
	return uintptr(up / tick), 0
}

// sysSysinfo is sysinfo(2).
func (p *Process) sysSysinfo(c *Call) (uintptr, syscall.Errno) {
	up, _ := p.clock(clockBoottime)
	si := syscall.Sysinfo_t{Uptime: up / 1e9, Totalram: totalMemory, Freeram: freeMemory, Procs: uint16(len(p.m.processes())), Unit: 1}
	return 0, put(c.Ptr[0], &si)
}

// sysAffinity is sched_getaffinity(2). The system call returns the size of the
// mask that it wrote, unlike the function of the C library, which returns 0.
func (p *Process) sysAffinity(c *Call) (uintptr, syscall.Errno) {
	if c.Arg[1] < 8 {
		return 0, syscall.EINVAL
	}
	mask := uint64(1<<processors - 1)
	return 8, put(c.Ptr[2], &mask)
}
