//go:build linux && amd64

package kernel

import (
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/simfs"
)

// These are system calls that package syscall does not know, or knows by
// another name than on other architectures. The numbers never change.
const (
	sysFSTATAT         = syscall.SYS_NEWFSTATAT
	sysSENDMMSG        = 307
	sysSYNCFS          = 306
	sysRENAMEAT2       = 316
	sysGETRANDOM       = 318
	sysMEMFDCREATE     = 319
	sysCOPYFILERANGE   = 326
	sysPREADV2         = 327
	sysPWRITEV2        = 328
	sysMLOCK2          = 325
	sysSYNCFILERANGE   = syscall.SYS_SYNC_FILE_RANGE
	sysSTATX           = 332
	sysFCHMODAT2       = 452
	sysPIDFDSENDSIGNAL = 424
	sysPIDFDOPEN       = 434
	sysCLONE3          = 435
	sysOPENAT2         = 437
	sysFACCESSAT2      = 439

	utsMachine = "x86_64"
	largeFile  = 0x8000 // O_LARGEFILE, which every open file has

	heapEnd      = 1 << 46 // beyond all addresses at which Go's heap may begin
	secondResult = 2       // the argument whose register package syscall returns as well
)

type nlinkType = uint64

// archCalls has the rows of [calls] for this architecture. Most are older forms of the calls that
// take a directory descriptor.
var archCalls = callTable{
	syscall.SYS_OPEN: {"open", args{aPath, aOpenFlags}, filecall.Open, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.openAt(c, atCWD, c.Ptr[0], int(c.Arg[1]), uint32(c.Arg[2]), 0)
	}},
	syscall.SYS_CREAT: {"creat", args{aPath}, filecall.Open, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.openAt(c, atCWD, c.Ptr[0], syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC, uint32(c.Arg[1]), 0)
	}},
	syscall.SYS_STAT: {"stat", args{aPath, aPtr}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.statAt(atCWD, c.Ptr[0], c.Ptr[1], 0)
	}},
	syscall.SYS_LSTAT: {"lstat", args{aName, aPtr}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.statAt(atCWD, c.Ptr[0], c.Ptr[1], atNoFollow)
	}},
	syscall.SYS_ACCESS: {"access", args{aPath}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.accessAt(atCWD, c.Ptr[0], int(c.Arg[1]), 0)
	}},
	syscall.SYS_READLINK: {"readlink", args{aName, aPtr}, filecall.Stat, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.readlinkAt(atCWD, c.Ptr[0], c.Ptr[1], c.Arg[2])
	}},
	syscall.SYS_MKDIR: {"mkdir", args{aName}, filecall.Mkdir, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.mkdirAt(atCWD, c.Ptr[0], uint32(c.Arg[1]))
	}},
	syscall.SYS_MKNOD: {"mknod", args{aName}, filecall.Create, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.mknodAt(c, atCWD, c.Ptr[0], uint32(c.Arg[1]))
	}},
	syscall.SYS_RMDIR: {"rmdir", args{aName}, filecall.Remove, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.unlinkAt(atCWD, c.Ptr[0], atRemoveDir)
	}},
	syscall.SYS_UNLINK: {"unlink", args{aName}, filecall.Remove, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.unlinkAt(atCWD, c.Ptr[0], 0)
	}},
	syscall.SYS_RENAME: {"rename", args{aName, aName}, filecall.Rename, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.renameAt(atCWD, c.Ptr[0], atCWD, c.Ptr[1], 0)
	}},
	syscall.SYS_LINK: {"link", args{aName, aName}, filecall.Link, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.linkAt(atCWD, c.Ptr[0], atCWD, c.Ptr[1], 0)
	}},
	syscall.SYS_SYMLINK: {"symlink", args{aTarget, aName}, filecall.Link, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.symlinkAt(c.Ptr[0], atCWD, c.Ptr[1])
	}},
	syscall.SYS_CHMOD: {"chmod", args{aPath}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(atCWD, c.Ptr[0], 0)
		return chmod(n, errno, uint32(c.Arg[1]))
	}},
	syscall.SYS_CHOWN: {"chown", args{aPath}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(atCWD, c.Ptr[0], 0)
		return chown(n, errno, c.Arg[1], c.Arg[2])
	}},
	syscall.SYS_LCHOWN: {"lchown", args{aName}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		n, errno := p.inodeAt(atCWD, c.Ptr[0], atNoFollow)
		return chown(n, errno, c.Arg[1], c.Arg[2])
	}},
	syscall.SYS_UTIME: {"utime", args{aPath, aPtr}, 0, 0, (*Process).sysUtime},
	syscall.SYS_UTIMES: {"utimes", args{aPath, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.utimes(atCWD, c.Ptr[0], c.Ptr[1])
	}},
	syscall.SYS_FUTIMESAT: {"futimesat", args{aFD, aPath, aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		return p.utimes(c.Arg[0], c.Ptr[1], c.Ptr[2])
	}},
	syscall.SYS_DUP2: {"dup2", args{aFD}, 0, 0, bind((*Process).sysDup3, false)},
	syscall.SYS_GETPGRP: {"getpgrp", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return uintptr(p.pgid), 0
	}},
	syscall.SYS_TIME: {"time", args{aPtr}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		now := p.now() / 1e9
		if c.Ptr[0] != nil {
			if errno := put(c.Ptr[0], &now); errno != 0 {
				return 0, errno
			}
		}
		return uintptr(now), 0
	}},
	syscall.SYS_PIPE:    {"pipe", args{aPtr}, 0, 0, bind((*Process).sysPipe, 0)},
	syscall.SYS_EVENTFD: {"eventfd", args{}, 0, 0, bind((*Process).sysEventfd, 0)},
	syscall.SYS_EPOLL_CREATE: {"epoll_create", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		if int32(c.Arg[0]) <= 0 {
			return 0, syscall.EINVAL
		}
		return p.sysEpollCreate(0)
	}},
	syscall.SYS_EPOLL_WAIT: {"epoll_wait", args{aFD, aPtr}, 0, 0, bind((*Process).sysEpollWait, false)},
	syscall.SYS_POLL:       {"poll", args{aPtr}, 0, 0, bind((*Process).sysPoll, false)},
	syscall.SYS_SELECT:     {"select", args{aNum, aPtr, aPtr, aPtr, aPtr}, 0, 0, bind((*Process).sysSelect, false)},
	syscall.SYS_SIGNALFD:   {"signalfd", args{}, 0, 0, refuses(syscall.ENOSYS, noSignalfd)},
	syscall.SYS_INOTIFY_INIT: {"inotify_init", args{}, 0, 0, func(p *Process, _ *Call) (uintptr, syscall.Errno) {
		return p.sysInotifyInit(0)
	}},
	syscall.SYS_PAUSE: {"pause", args{}, 0, 0, func(p *Process, c *Call) (uintptr, syscall.Errno) {
		c.Arg = [6]uintptr{} // ppoll without descriptors or a timeout
		return p.sysPoll(c, true)
	}},
	syscall.SYS_FORK:  {"fork", args{}, 0, 0, refuses(syscall.EPERM, rawFork)},
	syscall.SYS_VFORK: {"vfork", args{}, 0, 0, refuses(syscall.EPERM, rawFork)},

	// Not simulated.
	syscall.SYS__SYSCTL:         {name: "_sysctl"},
	syscall.SYS_AFS_SYSCALL:     {name: "afs_syscall"},
	syscall.SYS_ALARM:           {name: "alarm"},
	syscall.SYS_ARCH_PRCTL:      {name: "arch_prctl"},
	syscall.SYS_CREATE_MODULE:   {name: "create_module"},
	syscall.SYS_EPOLL_CTL_OLD:   {name: "epoll_ctl_old"},
	syscall.SYS_EPOLL_WAIT_OLD:  {name: "epoll_wait_old"},
	syscall.SYS_GET_KERNEL_SYMS: {name: "get_kernel_syms"},
	syscall.SYS_GET_THREAD_AREA: {name: "get_thread_area"},
	syscall.SYS_GETDENTS:        {name: "getdents", args: args{aFD, aPtr}},
	syscall.SYS_GETPMSG:         {name: "getpmsg"},
	syscall.SYS_IOPERM:          {name: "ioperm"},
	syscall.SYS_IOPL:            {name: "iopl"},
	syscall.SYS_MODIFY_LDT:      {name: "modify_ldt"},
	syscall.SYS_PUTPMSG:         {name: "putpmsg"},
	syscall.SYS_QUERY_MODULE:    {name: "query_module"},
	syscall.SYS_SECURITY:        {name: "security"},
	syscall.SYS_SET_THREAD_AREA: {name: "set_thread_area"},
	syscall.SYS_SYSFS:           {name: "sysfs"},
	syscall.SYS_TUXCALL:         {name: "tuxcall"},
	syscall.SYS_USELIB:          {name: "uselib"},
	syscall.SYS_USTAT:           {name: "ustat"},
	syscall.SYS_VSERVER:         {name: "vserver"},

	303: {name: "name_to_handle_at"},
	304: {name: "open_by_handle_at"},
	305: {name: "clock_adjtime"},
	308: {name: "setns"},
	309: {name: "getcpu"},
	310: {name: "process_vm_readv"},
	311: {name: "process_vm_writev"},
	312: {name: "kcmp"},
	313: {name: "finit_module"},
	314: {name: "sched_setattr"},
	315: {name: "sched_getattr"},
	317: {name: "seccomp"},
	320: {name: "kexec_file_load"},
	321: {name: "bpf"},
	322: {name: "execveat"},
	323: {name: "userfaultfd"},
	324: {name: "membarrier"},
	329: {name: "pkey_mprotect"},
	330: {name: "pkey_alloc"},
	331: {name: "pkey_free"},
	333: {name: "io_pgetevents"},
	334: {name: "rseq"},
	335: {name: "uretprobe"},
	336: {name: "uprobe"},
}

var legacyCalls = []legacyCall{
	{syscall.SYS_OPEN, syscall.SYS_OPENAT},
	{syscall.SYS_CREAT, syscall.SYS_OPENAT},
	{syscall.SYS_STAT, syscall.SYS_NEWFSTATAT},
	{syscall.SYS_LSTAT, syscall.SYS_NEWFSTATAT},
	{syscall.SYS_ACCESS, syscall.SYS_FACCESSAT},
	{syscall.SYS_READLINK, syscall.SYS_READLINKAT},
	{syscall.SYS_MKDIR, syscall.SYS_MKDIRAT},
	{syscall.SYS_MKNOD, syscall.SYS_MKNODAT},
	{syscall.SYS_RMDIR, syscall.SYS_UNLINKAT},
	{syscall.SYS_UNLINK, syscall.SYS_UNLINKAT},
	{syscall.SYS_RENAME, syscall.SYS_RENAMEAT},
	{syscall.SYS_LINK, syscall.SYS_LINKAT},
	{syscall.SYS_SYMLINK, syscall.SYS_SYMLINKAT},
	{syscall.SYS_CHMOD, syscall.SYS_FCHMODAT},
	{syscall.SYS_CHOWN, syscall.SYS_FCHOWNAT},
	{syscall.SYS_LCHOWN, syscall.SYS_FCHOWNAT},
	{syscall.SYS_UTIME, syscall.SYS_UTIMENSAT},
	{syscall.SYS_UTIMES, syscall.SYS_UTIMENSAT},
	{syscall.SYS_FUTIMESAT, syscall.SYS_UTIMENSAT},
	{syscall.SYS_DUP2, syscall.SYS_DUP3},
	{syscall.SYS_GETPGRP, syscall.SYS_GETPGID},
	{syscall.SYS_TIME, syscall.SYS_GETTIMEOFDAY},
	{syscall.SYS_PIPE, syscall.SYS_PIPE2},
	{syscall.SYS_EVENTFD, syscall.SYS_EVENTFD2},
	{syscall.SYS_EPOLL_CREATE, syscall.SYS_EPOLL_CREATE1},
	{syscall.SYS_EPOLL_WAIT, syscall.SYS_EPOLL_PWAIT},
	{syscall.SYS_POLL, syscall.SYS_PPOLL},
	{syscall.SYS_PAUSE, syscall.SYS_PPOLL},
	{syscall.SYS_SELECT, syscall.SYS_PSELECT6},
	{syscall.SYS_SIGNALFD, syscall.SYS_SIGNALFD4},
	{syscall.SYS_INOTIFY_INIT, syscall.SYS_INOTIFY_INIT1},
	{syscall.SYS_FORK, syscall.SYS_CLONE},
	{syscall.SYS_VFORK, syscall.SYS_CLONE},
}

// sysUtime is utime(2), in seconds.
func (p *Process) sysUtime(c *Call) (uintptr, syscall.Errno) {
	n, errno := p.inodeAt(atCWD, c.Ptr[0], 0)
	if errno = changeable(n, errno); errno != 0 {
		return 0, errno
	}
	times := [2]int64{p.fileTime(), p.fileTime()}
	if c.Ptr[1] != nil {
		if errno := get(&times, c.Ptr[1]); errno != 0 {
			return 0, errno
		}
		times[0], times[1] = times[0]*1e9, times[1]*1e9
	}
	n.SetTimes(times[0], times[1])
	n.Happened(simfs.EventAttrib)
	return 0, 0
}

// utimes is utimes and futimesat, in microseconds.
func (p *Process) utimes(fd uintptr, pathPtr, ptr unsafe.Pointer) (uintptr, syscall.Errno) {
	n, errno := p.inodeAt(fd, pathPtr, 0)
	if errno = changeable(n, errno); errno != 0 {
		return 0, errno
	}
	now := syscall.NsecToTimeval(p.fileTime())
	times := [2]syscall.Timeval{now, now}
	if ptr != nil {
		if errno := get(&times, ptr); errno != 0 {
			return 0, errno
		}
	}
	for _, t := range times {
		if t.Usec < 0 || t.Usec >= 1e6 {
			return 0, syscall.EINVAL
		}
	}
	n.SetTimes(times[0].Nano(), times[1].Nano())
	n.Happened(simfs.EventAttrib)
	return 0, 0
}
