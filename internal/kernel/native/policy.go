//go:build linux && (amd64 || arm64)

package native

import "syscall"

// sysPolicy serves the calls about priorities. The seed decides the schedule, so every thread keeps
// the default policy, and none may have a real-time one.
func (t *thread) sysPolicy(a args) (uintptr, syscall.Errno) {
	const other, fifo, roundRobin, batch, idle, resetOnFork = 0, 1, 2, 3, 5, 1 << 30
	policy := uint32(a[0])
	switch t.call {
	case syscall.SYS_SCHED_GETPARAM:
		return 0, put(t, a[1], int32(0))
	case syscall.SYS_SCHED_RR_GET_INTERVAL:
		return 0, put(t, a[1], syscall.NsecToTimespec(4e6))
	case syscall.SYS_SCHED_SETPARAM:
		policy, a[2] = other, a[1]
	case syscall.SYS_SCHED_SETSCHEDULER:
		policy = uint32(a[1]) &^ resetOnFork
	}
	var lowest, highest int32
	switch policy {
	case other, batch, idle:
	case fifo, roundRobin:
		lowest, highest = 1, 99
	default:
		return 0, syscall.EINVAL
	}
	switch t.call {
	case syscall.SYS_SCHED_GET_PRIORITY_MIN:
		return uintptr(lowest), 0
	case syscall.SYS_SCHED_GET_PRIORITY_MAX:
		return uintptr(highest), 0
	}
	switch priority, errno := get[int32](t, a[2]); {
	case errno != 0:
		return 0, errno
	case priority < lowest || priority > highest:
		return 0, syscall.EINVAL
	case priority > 0:
		return 0, syscall.EPERM
	case policy != other:
		t.p.k.Ignores(t.call, "a scheduling policy")
	}
	return 0, 0
}

// sysCapset is capset(2). Capabilities follow from the user alone, so the call only checks that it
// gains none.
func (t *thread) sysCapset(a args) (uintptr, syscall.Errno) {
	const version1 = 0x19980330 // which has only the first half
	version, errno := get[uint32](t, a[0])
	var halves [2][3]uint32
	sets := bytesOf(&halves)
	if version == version1 {
		sets = bytesOf(&halves[0])
	}
	errno = max(errno, t.read(sets, a[1]))
	if uid, euid, _, _ := t.p.k.IDs(); errno == 0 && uid != 0 && euid != 0 && halves != [2][3]uint32{} {
		errno = syscall.EPERM
	}
	return 0, errno
}

// sysGroups is getgroups(2) and setgroups(2), whose count precedes the array.
func (t *thread) sysGroups(a args) (uintptr, syscall.Errno) {
	const maxGroups = 65536
	list := inOut(4 * min(uintptr(uint32(a[0])), maxGroups))
	if t.call == syscall.SYS_SETGROUPS {
		list.kind = input
	}
	return t.forward(t.call, a, signature{1: list})
}
