package native

import "syscall"

// System calls that package syscall lacks, or whose name differs between architectures.
const (
	sysSendmmsg      = syscall.SYS_SENDMMSG
	sysGetcpu        = syscall.SYS_GETCPU
	sysRenameat2     = syscall.SYS_RENAMEAT2
	sysGetrandom     = syscall.SYS_GETRANDOM
	sysMembarrier    = 283
	sysCopyFileRange = 285
	sysPreadv2       = 286
	sysPwritev2      = 287
	sysStatx         = 291
	sysRseq          = 293
	sysFstatat       = syscall.SYS_FSTATAT
)

// This architecture lacks these system calls. A call's number has 32 bits, so none equals them.
const (
	legacyArchPrctl = 1<<32 + iota
	legacyAlarm
	legacyFork
	legacyVfork
	legacySignalfd
	legacyTime
	legacyOpen
	legacySelect
	legacyPause
	legacyPoll
	legacyEpollWait
)

const (
	cloneChildID, cloneTLS = 4, 3 // arguments of clone(2)
	map32Bit               = 0    // there is no such flag
)

func withLegacy(table signatureTable) signatureTable { return table }

func (*thread) sysArchPrctl(args) (uintptr, syscall.Errno) { return 0, syscall.ENOSYS }
