//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/simfs"
)

const (
	rawFork    = "fork as a raw system call; use package os/exec"
	noSignalfd = "signal descriptors; use package os/signal"
	noHandlers = "signal handlers; use package os/signal"
)

// commonCalls has the rows of [calls] that all architectures share. The columns are those of
// [callSpec]: name, arguments, file operation, traits, handler.
var commonCalls = callTable{
	// Sockets.
	syscall.SYS_SENDTO:      {"sendto", args{aFD, aBuf, aSize, aNum, aPtr}, 0, sendsBytes, (*Process).sysSendto},
	syscall.SYS_RECVFROM:    {"recvfrom", args{aFD, aBuf, aSize, aNum, aPtr, aPtr}, 0, 0, (*Process).sysRecvfrom},
	syscall.SYS_SENDMSG:     {"sendmsg", args{aFD, aPtr}, 0, sendsBytes, (*Process).sysSendmsg},
	syscall.SYS_RECVMSG:     {"recvmsg", args{aFD, aPtr}, 0, 0, (*Process).sysRecvmsg},
	sysSENDMMSG:             {"sendmmsg", args{aFD, aPtr}, 0, sendsMessages, bind((*Process).sysMmsg, false)},
	syscall.SYS_RECVMMSG:    {"recvmmsg", args{aFD, aPtr, aNum, aNum, aPtr}, 0, 0, bind((*Process).sysMmsg, true)},
	syscall.SYS_SOCKET:      {"socket", args{}, 0, hostOnly, (*Process).sysSocket},
	syscall.SYS_BIND:        {"bind", args{aFD, aPtr}, 0, 0, (*Process).sysBind},
	syscall.SYS_CONNECT:     {"connect", args{aFD, aPtr}, 0, 0, (*Process).sysConnect},
	syscall.SYS_LISTEN:      {"listen", args{aFD}, 0, 0, (*Process).sysListen},
	syscall.SYS_ACCEPT:      {"accept", args{aFD, aPtr, aPtr}, 0, 0, (*Process).sysAccept},
	syscall.SYS_ACCEPT4:     {"accept4", args{aFD, aPtr, aPtr}, 0, 0, (*Process).sysAccept},
	syscall.SYS_GETSOCKNAME: {"getsockname", args{aFD, aPtr, aPtr}, 0, 0, bind((*Process).sysSockname, false)},
	syscall.SYS_GETPEERNAME: {"getpeername", args{aFD, aPtr, aPtr}, 0, 0, bind((*Process).sysSockname, true)},
	syscall.SYS_SETSOCKOPT:  {"setsockopt", args{aFD, aNum, aNum, aPtr}, 0, 0, (*Process).sysSetsockopt},
	syscall.SYS_GETSOCKOPT:  {"getsockopt", args{aFD, aNum, aNum, aPtr, aPtr}, 0, 0, (*Process).sysGetsockopt},
	syscall.SYS_SHUTDOWN:    {"shutdown", args{aFD}, 0, 0, (*Process).sysShutdown},
	syscall.SYS_SOCKETPAIR:  {"socketpair", args{aNum, aNum, aNum, aPtr}, 0, 0, (*Process).sysSocketpair},

	// Descriptors.
	syscall.SYS_CLOSE: {"close", args{aFD}, 0, 0, (*Process).sysClose},
	syscall.SYS_DUP:   {"dup", args{aFD}, 0, 0, (*Process).sysDup},
	syscall.SYS_DUP3:  {"dup3", args{aFD}, 0, 0, bind((*Process).sysDup3, true)},
	syscall.SYS_FCNTL: {"fcntl", args{aFD, aNum, aNumOrPtr}, filecall.Lock, 0, (*Process).sysFcntl},
	syscall.SYS_IOCTL: {"ioctl", args{aFD, aNum, aNumOrPtr}, 0, 0, (*Process).sysIoctl},
	syscall.SYS_READ:  {"read", args{aFD, aBuf, aSize}, filecall.Read, slowRead, (*Process).sysRead},
	syscall.SYS_WRITE: {"write", args{aFD, aBuf, aSize}, filecall.Write, slowWrite | sendsBytes, (*Process).sysWrite},
	syscall.SYS_READV: {"readv", args{aFD, aIovec}, filecall.Read, slowRead, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysVector(c, false, false)
	}},
	syscall.SYS_WRITEV: {"writev", args{aFD, aIovec}, filecall.Write, slowWrite | sendsBytes, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysVector(c, true, false)
	}},

	// Files.
	syscall.SYS_OPENAT: {"openat", args{aFD, aPath, aOpenFlags}, filecall.Open, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.openAt(c, c.Arg[0], c.Ptr[1], int(c.Arg[2]), uint32(c.Arg[3]), 0)
	}},
	sysOPENAT2:           {"openat2", args{aFD, aPath, aOpenHow}, filecall.Open, slowMetadata, (*Process).sysOpenat2},
	syscall.SYS_PREAD64:  {"pread64", args{aFD, aBuf, aSize, aOff}, filecall.Read, slowRead, bind((*Process).sysPositioned, false)},
	syscall.SYS_PWRITE64: {"pwrite64", args{aFD, aBuf, aSize, aOff}, filecall.Write, slowWrite | sendsBytes, bind((*Process).sysPositioned, true)},
	syscall.SYS_PREADV: {"preadv", args{aFD, aIovec, aNum, aOff}, filecall.Read, slowRead, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysVector(c, false, true)
	}},
	syscall.SYS_PWRITEV: {"pwritev", args{aFD, aIovec, aNum, aOff}, filecall.Write, slowWrite | sendsBytes, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysVector(c, true, true)
	}},
	sysPREADV2:             {"preadv2", args{aFD, aIovec, aNum, aOff, aNum, aRWFlags}, filecall.Read, slowRead, bind((*Process).sysVector2, false)},
	sysPWRITEV2:            {"pwritev2", args{aFD, aIovec, aNum, aOff, aNum, aRWFlags}, filecall.Write, slowWrite | sendsBytes, bind((*Process).sysVector2, true)},
	syscall.SYS_LSEEK:      {"lseek", args{aFD}, 0, 0, (*Process).sysLseek},
	syscall.SYS_GETDENTS64: {"getdents64", args{aFD, aPtr}, filecall.List, slowRead, (*Process).sysGetdents},
	syscall.SYS_FSTAT:      {"fstat", args{aFD, aPtr}, 0, 0, (*Process).sysFstat},
	sysFSTATAT: {"newfstatat", args{aFD, aPath, aPtr, aAtFlags}, filecall.Stat, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.statAt(c.Arg[0], c.Ptr[1], c.Ptr[2], int(c.Arg[3]))
	}},
	syscall.SYS_READLINKAT: {"readlinkat", args{aFD, aName, aPtr}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.readlinkAt(c.Arg[0], c.Ptr[1], c.Ptr[2], c.Arg[3])
	}},
	syscall.SYS_FACCESSAT: {"faccessat", args{aFD, aPath}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.accessAt(c.Arg[0], c.Ptr[1], int(c.Arg[2]), 0)
	}},
	sysFACCESSAT2: {"faccessat2", args{aFD, aPath, aNum, aAtFlags}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.accessAt(c.Arg[0], c.Ptr[1], int(c.Arg[2]), int(c.Arg[3]))
	}},
	syscall.SYS_MKDIRAT: {"mkdirat", args{aFD, aName}, filecall.Mkdir, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.mkdirAt(c.Arg[0], c.Ptr[1], uint32(c.Arg[2]))
	}},
	syscall.SYS_MKNODAT: {"mknodat", args{aFD, aName}, filecall.Create, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.mknodAt(c, c.Arg[0], c.Ptr[1], uint32(c.Arg[2]))
	}},
	syscall.SYS_UNLINKAT: {"unlinkat", args{aFD, aName}, filecall.Remove, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.unlinkAt(c.Arg[0], c.Ptr[1], int(c.Arg[2]))
	}},
	syscall.SYS_RENAMEAT: {"renameat", args{aFD, aName, aFD, aName}, filecall.Rename, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.renameAt(c.Arg[0], c.Ptr[1], c.Arg[2], c.Ptr[3], 0)
	}},
	sysRENAMEAT2: {"renameat2", args{aFD, aName, aFD, aName}, filecall.Rename, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.renameAt(c.Arg[0], c.Ptr[1], c.Arg[2], c.Ptr[3], int(c.Arg[4]))
	}},
	syscall.SYS_LINKAT: {"linkat", args{aFD, aName, aFD, aName, aAtFlags}, filecall.Link, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.linkAt(c.Arg[0], c.Ptr[1], c.Arg[2], c.Ptr[3], int(c.Arg[4]))
	}},
	syscall.SYS_SYMLINKAT: {"symlinkat", args{aTarget, aFD, aName}, filecall.Link, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.symlinkAt(c.Ptr[0], c.Arg[1], c.Ptr[2])
	}},
	// The flags in fchmodat's manual page belong to the C library, not to the system call.
	syscall.SYS_FCHMODAT: {"fchmodat", args{aFD, aPath}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(c.Arg[0], c.Ptr[1], 0)
		return chmod(n, errno, uint32(c.Arg[2]))
	}},
	syscall.SYS_FCHMOD: {"fchmod", args{aFD}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeOf(c.Arg[0])
		return chmod(n, errno, uint32(c.Arg[1]))
	}},
	syscall.SYS_FCHOWNAT: {"fchownat", args{aFD, aPath, aNum, aNum, aAtFlags}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(c.Arg[0], c.Ptr[1], int(c.Arg[4]))
		return chown(n, errno, c.Arg[2], c.Arg[3])
	}},
	syscall.SYS_FCHOWN: {"fchown", args{aFD}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeOf(c.Arg[0])
		return chown(n, errno, c.Arg[1], c.Arg[2])
	}},
	syscall.SYS_UTIMENSAT: {"utimensat", args{aFD, aPath, aPtr, aAtFlags}, 0, 0, (*Process).sysUtimensat},
	syscall.SYS_TRUNCATE: {"truncate", args{aPath, aSize}, filecall.Truncate, slowMetadata, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		if int64(c.Arg[1]) < 0 {
			return 0, syscall.EINVAL
		}
		n, errno := p.inodeAt(atCWD, c.Ptr[0], 0)
		return p.truncate(n, errno, int64(c.Arg[1]))
	}},
	syscall.SYS_FTRUNCATE: {"ftruncate", args{aFD, aSize}, filecall.Truncate, slowWrite, (*Process).sysFtruncate},
	syscall.SYS_FSYNC:     {"fsync", args{aFD}, filecall.Sync, slowSync, bind((*Process).sysFsync, false)},
	syscall.SYS_FDATASYNC: {"fdatasync", args{aFD}, filecall.Sync, slowSync, bind((*Process).sysFsync, true)},
	// A host has one disk, so syncfs and sync are the same.
	sysSYNCFS: {"syncfs", args{aFD}, filecall.Sync, slowSync, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		if _, errno := p.inodeOf(c.Arg[0]); errno == syscall.EBADF {
			return 0, errno
		}
		p.fs.SyncAll()
		return 0, 0
	}},
	syscall.SYS_SYNC: {"sync", args{}, filecall.Sync, slowSync, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		p.fs.SyncAll()
		return 0, 0
	}},
	sysSYNCFILERANGE: {"sync_file_range", args{aFD}, 0, 0, (*Process).sysSyncFileRange},
	// Symbolic links have no permissions on Linux.
	sysFCHMODAT2: {"fchmodat2", args{aFD, aPath, aNum, aAtFlags}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(c.Arg[0], c.Ptr[1], int(c.Arg[3]))
		if errno == 0 && n.Kind() == simfs.SymbolicLink {
			return 0, syscall.EOPNOTSUPP
		}
		return chmod(n, errno, uint32(c.Arg[2]))
	}},
	syscall.SYS_FALLOCATE: {"fallocate", args{aFD}, filecall.Truncate, slowWrite, (*Process).sysFallocate},
	sysSTATX:              {"statx", args{aFD, aPath, aAtFlags, aNum, aPtr}, filecall.Stat, slowMetadata, (*Process).sysStatx},
	syscall.SYS_STATFS: {"statfs", args{aPath, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(atCWD, c.Ptr[0], 0)
		return p.statfs(n, errno, c.Ptr[1])
	}},
	syscall.SYS_FSTATFS: {"fstatfs", args{aFD, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.openInode(c.Arg[0])
		return p.statfs(n, errno, c.Ptr[1])
	}},
	sysCOPYFILERANGE:      {"copy_file_range", args{aFD, aPtr, aFD, aPtr, aSize}, filecall.Write, slowWrite | sendsBytes, (*Process).sysCopyFileRange},
	syscall.SYS_FLOCK:     {"flock", args{aFD}, filecall.Lock, 0, (*Process).sysFlock},
	syscall.SYS_READAHEAD: {"readahead", args{aFD}, 0, 0, (*Process).sysReadahead},
	syscall.SYS_CHROOT:    {"chroot", args{aPath}, 0, 0, refuses(syscall.EPERM, "changing the root directory")},
	syscall.SYS_GETCWD:    {"getcwd", args{aPtr}, 0, 0, (*Process).sysGetcwd},
	syscall.SYS_CHDIR: {"chdir", args{aPath}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysChdir(p.inodeAt(atCWD, c.Ptr[0], 0))
	}},
	syscall.SYS_FCHDIR: {"fchdir", args{aFD}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysChdir(p.inodeOf(c.Arg[0]))
	}},
	syscall.SYS_UMASK: {"umask", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		old := p.umask
		p.umask = uint32(c.Arg[0]) & 0o777
		return uintptr(old), 0
	}},
	syscall.SYS_FADVISE64: {"fadvise64", args{aFD}, 0, 0, (*Process).sysFadvise},
	syscall.SYS_SENDFILE:  {"sendfile", args{aFD, aFD, aPtr, aSize}, filecall.Read, sendsBytes, (*Process).sysSendfile},
	// EINVAL means that the files cannot be spliced. Package internal/poll then copies.
	syscall.SYS_SPLICE: {"splice", args{aFD, aPtr, aFD, aPtr}, 0, sendsBytes, returns(0, syscall.EINVAL)},
	syscall.SYS_TEE:    {"tee", args{aFD, aFD}, 0, 0, returns(0, syscall.EINVAL)},
	// The disk is mounted without extended attributes (xattr(7)).
	syscall.SYS_GETXATTR:     {"getxattr", args{aPtr, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_SETXATTR:     {"setxattr", args{aPtr, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_LISTXATTR:    {"listxattr", args{aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_REMOVEXATTR:  {"removexattr", args{aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_FGETXATTR:    {"fgetxattr", args{aFD, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_FSETXATTR:    {"fsetxattr", args{aFD, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_LGETXATTR:    {"lgetxattr", args{aPtr, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_LSETXATTR:    {"lsetxattr", args{aPtr, aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_LLISTXATTR:   {"llistxattr", args{aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_FLISTXATTR:   {"flistxattr", args{aFD, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_LREMOVEXATTR: {"lremovexattr", args{aPtr, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},
	syscall.SYS_FREMOVEXATTR: {"fremovexattr", args{aFD, aPtr}, 0, 0, returns(0, syscall.EOPNOTSUPP)},

	// Memory.
	syscall.SYS_MMAP:     {"mmap", args{aNum, aSize, aNum, aNum, aFD, aOff}, filecall.Read, returnsAddress, (*Process).sysMmap},
	syscall.SYS_MUNMAP:   {"munmap", args{}, 0, 0, (*Process).sysMunmap},
	syscall.SYS_MREMAP:   {"mremap", args{}, 0, returnsAddress, (*Process).sysMremap},
	syscall.SYS_MPROTECT: {"mprotect", args{}, 0, 0, (*Process).sysMprotect},
	syscall.SYS_MSYNC:    {"msync", args{}, filecall.Sync, 0, (*Process).sysMsync},
	syscall.SYS_MADVISE:  {"madvise", args{}, 0, 0, (*Process).sysMadvise},
	// Nothing is ever paged out.
	syscall.SYS_MLOCK:      {"mlock", args{}, 0, 0, returns(0, 0)},
	sysMLOCK2:              {"mlock2", args{}, 0, 0, returns(0, 0)},
	syscall.SYS_MUNLOCK:    {"munlock", args{}, 0, 0, returns(0, 0)},
	syscall.SYS_MLOCKALL:   {"mlockall", args{}, 0, 0, returns(0, 0)},
	syscall.SYS_MUNLOCKALL: {"munlockall", args{}, 0, 0, returns(0, 0)},
	syscall.SYS_MINCORE:    {"mincore", args{aNum, aNum, aPtr}, 0, 0, (*Process).sysMincore},
	sysMEMFDCREATE:         {"memfd_create", args{aPtr}, 0, 0, refuses(syscall.ENOSYS, "an anonymous memory file")},

	// Pipes and events.
	syscall.SYS_PIPE2: {"pipe2", args{aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysPipe(c, int(c.Arg[1]))
	}},
	syscall.SYS_EVENTFD2: {"eventfd2", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysEventfd(c, int(c.Arg[1]))
	}},
	syscall.SYS_TIMERFD_CREATE:  {"timerfd_create", args{}, 0, 0, (*Process).sysTimerfdCreate},
	syscall.SYS_TIMERFD_SETTIME: {"timerfd_settime", args{aFD, aNum, aPtr, aPtr}, 0, 0, (*Process).sysTimerfdSettime},
	syscall.SYS_TIMERFD_GETTIME: {"timerfd_gettime", args{aFD, aPtr}, 0, 0, (*Process).sysTimerfdGettime},
	syscall.SYS_EPOLL_CREATE1: {"epoll_create1", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysEpollCreate(int(c.Arg[0]))
	}},
	syscall.SYS_EPOLL_CTL:   {"epoll_ctl", args{aFD, aNum, aFD, aPtr}, 0, 0, (*Process).sysEpollCtl},
	syscall.SYS_EPOLL_PWAIT: {"epoll_pwait", args{aFD, aPtr, aNum, aNum, aPtr}, 0, 0, bind((*Process).sysEpollWait, false)},
	sysEPOLLPWAIT2:          {"epoll_pwait2", args{aFD, aPtr, aNum, aPtr, aPtr}, 0, 0, bind((*Process).sysEpollWait, true)},
	syscall.SYS_PPOLL:       {"ppoll", args{aPtr, aNum, aPtr, aPtr}, 0, 0, bind((*Process).sysPoll, true)},
	syscall.SYS_PSELECT6:    {"pselect6", args{aNum, aPtr, aPtr, aPtr, aPtr, aPtr}, 0, 0, bind((*Process).sysSelect, true)},
	syscall.SYS_SIGNALFD4:   {"signalfd4", args{}, 0, 0, refuses(syscall.ENOSYS, noSignalfd)},
	syscall.SYS_INOTIFY_INIT1: {"inotify_init1", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysInotifyInit(int(c.Arg[0]))
	}},
	syscall.SYS_INOTIFY_ADD_WATCH: {"inotify_add_watch", args{aFD, aPtr}, 0, 0, (*Process).sysInotifyAdd},
	syscall.SYS_INOTIFY_RM_WATCH:  {"inotify_rm_watch", args{aFD}, 0, 0, (*Process).sysInotifyRemove},

	// Time and randomness.
	syscall.SYS_CLOCK_GETTIME: {"clock_gettime", args{aNum, aPtr}, 0, 0, (*Process).sysClockGettime},
	syscall.SYS_CLOCK_GETRES:  {"clock_getres", args{aNum, aPtr}, 0, 0, (*Process).sysClockGetres},
	syscall.SYS_GETTIMEOFDAY:  {"gettimeofday", args{aPtr, aPtr}, 0, 0, (*Process).sysGettimeofday},
	syscall.SYS_NANOSLEEP: {"nanosleep", args{aPtr, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSleep(c, 0, clockMonotonic, 0)
	}},
	syscall.SYS_CLOCK_NANOSLEEP: {"clock_nanosleep", args{aNum, aNum, aPtr, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSleep(c, 2, int(int32(c.Arg[0])), c.Arg[1])
	}},
	sysGETRANDOM: {"getrandom", args{aBuf, aSize}, 0, 0, (*Process).sysGetrandom},

	// Processes. A goroutine has no thread of its own, so every thread ID is the pid.
	syscall.SYS_GETPID: {"getpid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.pid), 0
	}},
	syscall.SYS_GETTID: {"gettid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.pid), 0
	}},
	// Without terminals, pgid can stand for the session too. A group leader cannot start one.
	syscall.SYS_SETSID: {"setsid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		if p.pgid == p.pid {
			return 0, syscall.EPERM
		}
		p.pgid = p.pid
		return uintptr(p.pid), 0
	}},
	syscall.SYS_GETPGID: {"getpgid", args{}, 0, 0, (*Process).sysGetpgid},
	syscall.SYS_GETSID:  {"getsid", args{}, 0, 0, (*Process).sysGetpgid},
	syscall.SYS_GETPPID: {"getppid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		if p.parent != nil {
			return uintptr(p.parent.pid), 0
		}
		return 1, 0
	}},
	syscall.SYS_SETPGID: {"setpgid", args{}, 0, 0, (*Process).sysSetpgid},
	syscall.SYS_GETUID: {"getuid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.creds.uid[0]), 0
	}},
	syscall.SYS_GETEUID: {"geteuid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.creds.uid[1]), 0
	}},
	syscall.SYS_GETGID: {"getgid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.creds.gid[0]), 0
	}},
	syscall.SYS_GETEGID: {"getegid", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.creds.gid[1]), 0
	}},
	syscall.SYS_GETRESUID: {"getresuid", args{aPtr, aPtr, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysIDs(c, &p.creds.uid)
	}},
	syscall.SYS_GETRESGID: {"getresgid", args{aPtr, aPtr, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysIDs(c, &p.creds.gid)
	}},
	syscall.SYS_CAPGET:    {"capget", args{aPtr, aPtr}, 0, 0, (*Process).sysCapget},
	syscall.SYS_GETGROUPS: {"getgroups", args{aNum, aPtr}, 0, 0, (*Process).sysGetgroups},
	syscall.SYS_SETGROUPS: {"setgroups", args{aNum, aPtr}, 0, 0, (*Process).sysSetgroups},
	syscall.SYS_SETUID: {"setuid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.uid, 1)
	}},
	syscall.SYS_SETGID: {"setgid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.gid, 1)
	}},
	syscall.SYS_SETREUID: {"setreuid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.uid, 2)
	}},
	syscall.SYS_SETREGID: {"setregid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.gid, 2)
	}},
	syscall.SYS_SETRESUID: {"setresuid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.uid, 3)
	}},
	syscall.SYS_SETRESGID: {"setresgid", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.sysSetID(c, &p.creds.gid, 3)
	}},
	syscall.SYS_SETHOSTNAME:   {"sethostname", args{aPtr}, 0, 0, (*Process).sysSethostname},
	syscall.SYS_SETDOMAINNAME: {"setdomainname", args{}, 0, 0, refuses(syscall.EPERM, "an NIS domain name")},
	syscall.SYS_CLOCK_SETTIME: {"clock_settime", args{aNum, aPtr}, 0, 0, (*Process).sysSetClock},
	syscall.SYS_SETTIMEOFDAY:  {"settimeofday", args{aPtr, aPtr}, 0, 0, (*Process).sysSetClock},
	syscall.SYS_ADJTIMEX:      {"adjtimex", args{aPtr}, 0, 0, (*Process).sysSetClock},
	syscall.SYS_UNAME:         {"uname", args{aPtr}, 0, 0, (*Process).sysUname},
	syscall.SYS_SYSINFO:       {"sysinfo", args{aPtr}, 0, 0, (*Process).sysSysinfo},
	syscall.SYS_GETRUSAGE:     {"getrusage", args{aNum, aPtr}, 0, 0, (*Process).sysGetrusage},
	syscall.SYS_PRLIMIT64:     {"prlimit64", args{aNum, aNum, aPtr, aPtr}, 0, 0, (*Process).sysPrlimit},
	syscall.SYS_GETRLIMIT:     {"getrlimit", args{aNum, aPtr}, 0, 0, bind((*Process).sysGetrlimit, false)},
	syscall.SYS_SETRLIMIT:     {"setrlimit", args{aNum, aPtr}, 0, 0, bind((*Process).sysGetrlimit, true)},
	// Every call is already a scheduling point: see serveCall.
	syscall.SYS_SCHED_YIELD:       {"sched_yield", args{}, 0, 0, returns(0, 0)},
	syscall.SYS_SCHED_GETAFFINITY: {"sched_getaffinity", args{aNum, aNum, aPtr}, 0, 0, (*Process).sysAffinity},
	syscall.SYS_KILL: {"kill", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.kill(int(int32(c.Arg[0])), int(int32(c.Arg[1])))
	}},
	syscall.SYS_TKILL:  {"tkill", args{}, 0, 0, (*Process).sysThreadKill},
	syscall.SYS_TGKILL: {"tgkill", args{}, 0, 0, (*Process).sysThreadKill},
	syscall.SYS_TIMES:  {"times", args{aPtr}, 0, 0, (*Process).sysTimes},
	// Signals follow package os/signal (signal.go).
	syscall.SYS_RT_SIGPROCMASK: {"rt_sigprocmask", args{aNum, aPtr, aPtr}, 0, 0, ignores("a signal mask")},
	syscall.SYS_RT_SIGACTION:   {"rt_sigaction", args{aNum, aPtr, aPtr}, 0, 0, refuses(syscall.ENOSYS, noHandlers)},
	syscall.SYS_SIGALTSTACK:    {"sigaltstack", args{aPtr, aPtr}, 0, 0, refuses(syscall.ENOSYS, noHandlers)},
	syscall.SYS_PRCTL:          {"prctl", args{}, 0, 0, (*Process).sysPrctl},
	syscall.SYS_SETPRIORITY:    {"setpriority", args{}, 0, 0, ignores("a priority")},
	// The result is 20 minus the nice value.
	syscall.SYS_GETPRIORITY: {"getpriority", args{}, 0, 0, returns(20, 0)},
	// Goroutines move between threads, so exit ends the whole process too.
	syscall.SYS_EXIT:       {"exit", args{}, 0, 0, (*Process).sysExit},
	syscall.SYS_EXIT_GROUP: {"exit_group", args{}, 0, 0, (*Process).sysExit},
	// Package syscall uses Process.Exec and Process.ForkExec instead. A raw call would replace or
	// copy the test binary with all its hosts.
	syscall.SYS_EXECVE:  {"execve", args{aPath, aPtr, aPtr}, 0, 0, refuses(syscall.EPERM, "exec as a raw system call; use package os/exec")},
	syscall.SYS_CLONE:   {"clone", args{}, 0, 0, refuses(syscall.EPERM, rawFork)},
	sysCLONE3:           {"clone3", args{}, 0, 0, refuses(syscall.EPERM, rawFork)},
	syscall.SYS_UNSHARE: {"unshare", args{}, 0, 0, refuses(syscall.EPERM, rawFork)},
	syscall.SYS_WAIT4:   {"wait4", args{aNum, aPtr, aNum, aPtr}, 0, 0, (*Process).sysWait4},
	syscall.SYS_WAITID:  {"waitid", args{aNum, aNum, aPtr, aNum, aPtr}, 0, 0, (*Process).sysWaitid},
	sysPIDFDOPEN:        {"pidfd_open", args{}, 0, 0, (*Process).sysPidfdOpen},
	sysPIDFDSENDSIGNAL:  {"pidfd_send_signal", args{aFD, aNum, aPtr}, 0, 0, (*Process).sysPidfdSendSignal},

	// Not simulated.
	syscall.SYS_ACCT:                   {name: "acct"},
	syscall.SYS_ADD_KEY:                {name: "add_key"},
	syscall.SYS_BRK:                    {name: "brk"},
	syscall.SYS_CAPSET:                 {name: "capset"},
	436:                                {name: "close_range"},
	syscall.SYS_DELETE_MODULE:          {name: "delete_module"},
	syscall.SYS_FANOTIFY_INIT:          {name: "fanotify_init"},
	syscall.SYS_FANOTIFY_MARK:          {name: "fanotify_mark"},
	syscall.SYS_FUTEX:                  {name: "futex"},
	449:                                {name: "futex_waitv"},
	syscall.SYS_GET_MEMPOLICY:          {name: "get_mempolicy"},
	syscall.SYS_GET_ROBUST_LIST:        {name: "get_robust_list"},
	syscall.SYS_GETITIMER:              {name: "getitimer"},
	syscall.SYS_INIT_MODULE:            {name: "init_module"},
	syscall.SYS_IO_CANCEL:              {name: "io_cancel"},
	syscall.SYS_IO_DESTROY:             {name: "io_destroy"},
	syscall.SYS_IO_GETEVENTS:           {name: "io_getevents"},
	syscall.SYS_IO_SETUP:               {name: "io_setup"},
	syscall.SYS_IO_SUBMIT:              {name: "io_submit"},
	426:                                {name: "io_uring_enter"},
	427:                                {name: "io_uring_register"},
	425:                                {name: "io_uring_setup"},
	syscall.SYS_IOPRIO_GET:             {name: "ioprio_get"},
	syscall.SYS_IOPRIO_SET:             {name: "ioprio_set"},
	syscall.SYS_KEXEC_LOAD:             {name: "kexec_load"},
	syscall.SYS_KEYCTL:                 {name: "keyctl"},
	syscall.SYS_LOOKUP_DCOOKIE:         {name: "lookup_dcookie"},
	syscall.SYS_MBIND:                  {name: "mbind"},
	syscall.SYS_MIGRATE_PAGES:          {name: "migrate_pages"},
	syscall.SYS_MOUNT:                  {name: "mount"},
	syscall.SYS_MOVE_PAGES:             {name: "move_pages"},
	syscall.SYS_MQ_GETSETATTR:          {name: "mq_getsetattr"},
	syscall.SYS_MQ_NOTIFY:              {name: "mq_notify"},
	syscall.SYS_MQ_OPEN:                {name: "mq_open"},
	syscall.SYS_MQ_TIMEDRECEIVE:        {name: "mq_timedreceive"},
	syscall.SYS_MQ_TIMEDSEND:           {name: "mq_timedsend"},
	syscall.SYS_MQ_UNLINK:              {name: "mq_unlink"},
	syscall.SYS_MSGCTL:                 {name: "msgctl"},
	syscall.SYS_MSGGET:                 {name: "msgget"},
	syscall.SYS_MSGRCV:                 {name: "msgrcv"},
	syscall.SYS_MSGSND:                 {name: "msgsnd"},
	syscall.SYS_NFSSERVCTL:             {name: "nfsservctl"},
	428:                                {name: "open_tree"},
	syscall.SYS_PERF_EVENT_OPEN:        {name: "perf_event_open"},
	syscall.SYS_PERSONALITY:            {name: "personality"},
	438:                                {name: "pidfd_getfd"},
	syscall.SYS_PIVOT_ROOT:             {name: "pivot_root"},
	440:                                {name: "process_madvise"},
	syscall.SYS_PTRACE:                 {name: "ptrace"},
	syscall.SYS_QUOTACTL:               {name: "quotactl"},
	syscall.SYS_REBOOT:                 {name: "reboot"},
	syscall.SYS_REMAP_FILE_PAGES:       {name: "remap_file_pages"},
	syscall.SYS_REQUEST_KEY:            {name: "request_key"},
	syscall.SYS_RESTART_SYSCALL:        {name: "restart_syscall"},
	syscall.SYS_RT_SIGPENDING:          {name: "rt_sigpending"},
	syscall.SYS_RT_SIGQUEUEINFO:        {name: "rt_sigqueueinfo"},
	syscall.SYS_RT_SIGRETURN:           {name: "rt_sigreturn"},
	syscall.SYS_RT_SIGSUSPEND:          {name: "rt_sigsuspend"},
	syscall.SYS_RT_SIGTIMEDWAIT:        {name: "rt_sigtimedwait"},
	syscall.SYS_RT_TGSIGQUEUEINFO:      {name: "rt_tgsigqueueinfo"},
	syscall.SYS_SCHED_GET_PRIORITY_MAX: {name: "sched_get_priority_max"},
	syscall.SYS_SCHED_GET_PRIORITY_MIN: {name: "sched_get_priority_min"},
	syscall.SYS_SCHED_GETPARAM:         {name: "sched_getparam"},
	syscall.SYS_SCHED_GETSCHEDULER:     {name: "sched_getscheduler"},
	syscall.SYS_SCHED_RR_GET_INTERVAL:  {name: "sched_rr_get_interval"},
	syscall.SYS_SCHED_SETAFFINITY:      {name: "sched_setaffinity"},
	syscall.SYS_SCHED_SETPARAM:         {name: "sched_setparam"},
	syscall.SYS_SCHED_SETSCHEDULER:     {name: "sched_setscheduler"},
	syscall.SYS_SEMCTL:                 {name: "semctl"},
	syscall.SYS_SEMGET:                 {name: "semget"},
	syscall.SYS_SEMOP:                  {name: "semop"},
	syscall.SYS_SEMTIMEDOP:             {name: "semtimedop"},
	syscall.SYS_SET_MEMPOLICY:          {name: "set_mempolicy"},
	syscall.SYS_SET_ROBUST_LIST:        {name: "set_robust_list"},
	syscall.SYS_SET_TID_ADDRESS:        {name: "set_tid_address"},
	syscall.SYS_SETFSGID:               {name: "setfsgid"},
	syscall.SYS_SETFSUID:               {name: "setfsuid"},
	syscall.SYS_SETITIMER:              {name: "setitimer"},
	syscall.SYS_SHMAT:                  {name: "shmat"},
	syscall.SYS_SHMCTL:                 {name: "shmctl"},
	syscall.SYS_SHMDT:                  {name: "shmdt"},
	syscall.SYS_SHMGET:                 {name: "shmget"},
	syscall.SYS_SWAPOFF:                {name: "swapoff"},
	syscall.SYS_SWAPON:                 {name: "swapon"},
	syscall.SYS_SYSLOG:                 {name: "syslog"},
	syscall.SYS_TIMER_CREATE:           {name: "timer_create"},
	syscall.SYS_TIMER_DELETE:           {name: "timer_delete"},
	syscall.SYS_TIMER_GETOVERRUN:       {name: "timer_getoverrun"},
	syscall.SYS_TIMER_GETTIME:          {name: "timer_gettime"},
	syscall.SYS_TIMER_SETTIME:          {name: "timer_settime"},
	syscall.SYS_UMOUNT2:                {name: "umount2"},
	syscall.SYS_VHANGUP:                {name: "vhangup"},
	syscall.SYS_VMSPLICE:               {name: "vmsplice"},
}
