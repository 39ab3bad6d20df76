package native

import "syscall"

// System calls that package syscall lacks, or whose name differs between architectures.
const (
	sysSendmmsg      = 307
	sysGetcpu        = 309
	sysRenameat2     = 316
	sysGetrandom     = 318
	sysMembarrier    = 324
	sysCopyFileRange = 326
	sysPreadv2       = 327
	sysPwritev2      = 328
	sysStatx         = 332
	sysRseq          = 334
	sysFstatat       = syscall.SYS_NEWFSTATAT
)

// System calls that newer architectures lack.
const (
	legacyArchPrctl = syscall.SYS_ARCH_PRCTL
	legacyAlarm     = syscall.SYS_ALARM
	legacyFork      = syscall.SYS_FORK
	legacyVfork     = syscall.SYS_VFORK
	legacySignalfd  = syscall.SYS_SIGNALFD
	legacyTime      = syscall.SYS_TIME
	legacyOpen      = syscall.SYS_OPEN
	legacySelect    = syscall.SYS_SELECT
	legacyPause     = syscall.SYS_PAUSE
	legacyPoll      = syscall.SYS_POLL
	legacyEpollWait = syscall.SYS_EPOLL_WAIT
)

const (
	cloneChildID, cloneTLS = 3, 4 // arguments of clone(2)
	map32Bit               = syscall.MAP_32BIT
)

// withLegacy adds the signatures of the calls that newer architectures lack.
func withLegacy(table signatureTable) signatureTable {
	var (
		num, name, set        = param{}, param{kind: pathName}, param{kind: descriptorSet}
		buffer, events, polls = param{outputArray, 1}, param{outputArray, eventSize}, param{pollArray, 8}
	)
	for nr, s := range (signatureTable{
		syscall.SYS_OPEN:       {name},
		syscall.SYS_CREAT:      {name},
		syscall.SYS_ACCESS:     {name},
		syscall.SYS_MKDIR:      {name},
		syscall.SYS_MKNOD:      {name},
		syscall.SYS_RMDIR:      {name},
		syscall.SYS_UNLINK:     {name},
		syscall.SYS_CHMOD:      {name},
		syscall.SYS_CHOWN:      {name},
		syscall.SYS_LCHOWN:     {name},
		syscall.SYS_RENAME:     {name, name},
		syscall.SYS_LINK:       {name, name},
		syscall.SYS_SYMLINK:    {name, name},
		syscall.SYS_STAT:       {name, out(statSize)},
		syscall.SYS_LSTAT:      {name, out(statSize)},
		syscall.SYS_READLINK:   {name, buffer},
		syscall.SYS_UTIME:      {name, in(16)},
		syscall.SYS_UTIMES:     {name, in(2 * timespecSize)},
		syscall.SYS_FUTIMESAT:  {num, name, in(2 * timespecSize)},
		syscall.SYS_PIPE:       {out(8)},
		syscall.SYS_EPOLL_WAIT: {num, events},
		syscall.SYS_POLL:       {polls},
		syscall.SYS_SELECT:     {num, set, set, set, inOut(timespecSize)},
		syscall.SYS_TIME:       {out(8)},
	}) {
		if s != (signature{}) {
			table[nr] = s
		}
	}
	return table
}

// sysArchPrctl is arch_prctl(2).
func (t *thread) sysArchPrctl(a args) (uintptr, syscall.Errno) {
	const setGS, setFS, getFS, getGS = 0x1001, 0x1002, 0x1003, 0x1004
	switch a[0] {
	case setFS:
		if a[1] >= addressLimit {
			return 0, syscall.EPERM
		}
		t.tls = a[1]
		return 0, 0
	case getFS:
		return 0, put(t, a[1], t.tls)
	case setGS, getGS:
		return t.unsupported("the GS segment (ARCH_SET_GS, ARCH_GET_GS)")
	}
	return 0, syscall.EINVAL // the simulated CPU has no optional features
}
