//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"runtime"
	"slices"
	"syscall"
)

// A call that needs something that is not simulated fails. For Go code, the report of a failing run
// then lists the gap. For a guest, the table in this file decides.

// A reaction is what happens to a guest's run at a gap.
type reaction uint8

const (
	stopRun reaction = iota // no kernel fails so, and the program would not be the one under test
	note                    // as for Go code
	ignore                  // libraries probe for the feature as a matter of course
)

// A refusal applies to the system calls and the constants that it names.
type refusal struct {
	reaction reaction
	errno    syscall.Errno // of a kernel without the feature, if it differs from that for Go code
	advice   string        // for stopRun
	names    []string
}

const defaultAdvice = "turn off the setting that needs it, or replace the program with a Go function"

// refusals lists the exceptions to stopRun with defaultAdvice. The row of a constant takes precedence
// over that of its system call.
var refusals = []refusal{
	{ignore, syscall.ENOSYS, "", []string{
		// Calls that old kernels lack.
		"clone3", "rseq", "rseq_slice_yield", "membarrier", "memfd_create", "execveat", "sched_getattr", "sched_setattr",
		"futex_waitv", "futex_wake", "futex_wait", "futex_requeue", "process_madvise", "process_mrelease", "pidfd_getfd",
		"cachestat", "mseal", "map_shadow_stack", "statmount", "listmount", "listns", "file_getattr", "file_setattr",
		"setxattrat", "getxattrat", "listxattrat", "removexattrat", "lsm_get_self_attr", "lsm_set_self_attr", "lsm_list_modules",
		// Calls that a kernel's configuration can omit.
		"io_setup", "io_destroy", "io_submit", "io_cancel", "io_getevents", "io_pgetevents",
		"io_uring_setup", "io_uring_enter", "io_uring_register", "pkey_alloc", "pkey_free", "pkey_mprotect",
		"get_mempolicy", "set_mempolicy", "set_mempolicy_home_node", "mbind", "migrate_pages", "move_pages",
		"perf_event_open", "kcmp", "name_to_handle_at", "process_vm_readv", "add_key", "request_key", "keyctl",
		// Calls that Linux has removed, or has never had.
		"_sysctl", "afs_syscall", "create_module", "epoll_ctl_old", "epoll_wait_old", "get_kernel_syms", "getpmsg", "putpmsg",
		"query_module", "security", "tuxcall", "uselib", "vserver", "nfsservctl", "lookup_dcookie", "sysfs",
		"get_thread_area", "set_thread_area",
	}},
	{note, syscall.ENOSYS, "", []string{
		"seccomp", "landlock_create_ruleset", "landlock_add_rule", "landlock_restrict_self", "bpf", "userfaultfd",
		"memfd_secret", "fanotify_init", "fanotify_mark", "open_by_handle_at", "process_vm_writev", "vmsplice",
		"get_robust_list", "clock_adjtime", "quotactl", "quotactl_fd", "modify_ldt", "remap_file_pages", "ustat",
		"open_tree", "open_tree_attr", "move_mount", "fsopen", "fsconfig", "fsmount", "fspick", "mount_setattr",
		"uretprobe", "uprobe", "futex",
	}},
	// Containers refuse these too.
	{note, syscall.EPERM, "", []string{
		"unshare", "setns", "syslog", "adjtimex", "setdomainname", "mknod", "mknodat", "ioperm", "iopl", "acct", "vhangup",
		"CLONE_NEWNS", "CLONE_NEWCGROUP", "CLONE_NEWUTS", "CLONE_NEWIPC", "CLONE_NEWUSER", "CLONE_NEWPID", "CLONE_NEWNET",
		"PR_CAPBSET_DROP", "PR_SET_SECUREBITS", "PR_SET_MM", "PR_SET_IO_FLUSHER", "PR_GET_IO_FLUSHER",
		"MADV_HWPOISON", "MADV_SOFT_OFFLINE", "CLOCK_REALTIME_ALARM", "CLOCK_BOOTTIME_ALARM", "RNDADDENTROPY", "FIBMAP", "FITRIM",
	}},
	{ignore, 0, "", []string{
		"CLONE_PIDFD", "MREMAP_DONTUNMAP", "MADV_DONTNEED_LOCKED", "MADV_COLLAPSE", "MADV_GUARD_INSTALL", "MADV_GUARD_REMOVE",
		"PR_SET_VMA", "PR_GET_AUXV", "PR_SET_PTRACER", "PR_SET_MEMORY_MERGE", "PR_GET_MEMORY_MERGE", "PR_FUTEX_HASH",
		"PR_GET_SPECULATION_CTRL", "PR_GET_TID_ADDRESS", "F_DUPFD_QUERY", "F_CREATED_QUERY", "F_ADD_SEALS", "F_GET_SEALS",
		"F_GET_RW_HINT", "F_SET_RW_HINT", "F_GET_FILE_RW_HINT", "F_SET_FILE_RW_HINT", "SO_ORIGINAL_DST", "IP6T_SO_ORIGINAL_DST",
		// Requests for block devices, and for what some file systems lack.
		"BLKGETSIZE", "BLKGETSIZE64", "BLKFLSBUF", "BLKSSZGET", "BLKBSZGET", "BLKPBSZGET", "BLKDISCARD",
		"DFS_IOCTL_ATOMIC_WRITE_SET", "FS_IOC_GETFLAGS", "FS_IOC_GETVERSION", "FS_IOC_FSGETXATTR", "EPIOCSPARAMS", "EPIOCGPARAMS",
	}},
	{ignore, syscall.EOPNOTSUPP, "", []string{
		"FICLONE", "FICLONERANGE", "FIDEDUPERANGE", "FS_IOC_FIEMAP", "SIOCETHTOOL", "SIOCGIWNAME", "SIOCGMIIPHY", "SIOCGHWTSTAMP",
	}},
	{note, 0, "", []string{
		"socket", "setsockopt", "getsockopt", "recvmmsg", "pipe2", "prctl", "F_SETLEASE", "F_GETLEASE", "F_NOTIFY",
		"FS_IOC_SETFLAGS", "FS_IOC_FSSETXATTR", "FIGETBSZ", "FIOQSIZE", "RNDGETENTCNT", "SIOCOUTQNSD", "SIOCGSTAMP", "SIOCGSTAMPNS",
		"SIOCGIFDSTADDR", "SIOCGIFMETRIC", "SIOCGIFMAP", "SIOCGIFTXQLEN", "SIOCGIFCOUNT", "SIOCGIFVLAN", "SIOCGSKNS", "SIOCGARP",
		"RTM_GETLINK", "RTM_GETADDR", "RTM_GETROUTE", "RTM_GETNEIGH", "RTM_GETRULE", "RTM_GETQDISC",
	}},
	{note, syscall.EOPNOTSUPP, "", []string{
		"MADV_REMOVE", "SIOCSHWTSTAMP", "CLOCK_MONOTONIC_RAW", "CLOCK_REALTIME_COARSE", "CLOCK_MONOTONIC_COARSE",
	}},
	{stopRun, 0, "the host has its own files, so remove the chroot setting", []string{"chroot", "pivot_root"}},
	{stopRun, 0, "put the files on the host's disk with Host.Disk instead", []string{"mount", "umount2", "swapon", "swapoff"}},
	{stopRun, 0, "use Host.PowerLoss or Host.Restart instead", []string{"reboot", "kexec_load", "kexec_file_load", "EXT4_IOC_SHUTDOWN"}},
	{stopRun, 0, "run the program without a debugger, tracer or leak checker", []string{"ptrace"}},
	{stopRun, 0, "select POSIX semaphores, mutexes or file locks instead of System V semaphores", []string{
		"semget", "semop", "semtimedop", "semctl",
	}},
	{stopRun, 0, "select pipes or sockets instead of message queues", []string{
		"msgget", "msgsnd", "msgrcv", "msgctl", "mq_open", "mq_unlink", "mq_timedsend", "mq_timedreceive", "mq_notify", "mq_getsetattr",
	}},
	{stopRun, 0, "set up addresses and routes in the test, with package simnet", []string{
		"SIOCSIFFLAGS", "SIOCSIFADDR", "SIOCDIFADDR", "SIOCSIFNETMASK", "SIOCSIFMTU", "SIOCADDRT", "SIOCDELRT",
		"RTM_NEWLINK", "RTM_DELLINK", "RTM_SETLINK", "RTM_NEWADDR", "RTM_DELADDR", "RTM_NEWROUTE", "RTM_DELROUTE",
	}},
	{stopRun, 0, "use a build of the program that takes any address, such as LuaJIT with GC64", []string{"MAP_32BIT"}},
}

// refusalFor returns the row that has a name, or nil.
func refusalFor(name string) *refusal {
	for i := range refusals {
		if slices.Contains(refusals[i].names, name) {
			return &refusals[i]
		}
	}
	return nil
}

// A Selector is an argument that selects a feature of a system call.
type Selector struct {
	noun  string
	errno syscall.Errno // for a value that Linux does not know
	names *[]constant
}

// The selectors of the calls that package native serves.
var (
	PrctlOption    = Selector{"option", syscall.EINVAL, &prctlOptions}
	FutexOperation = Selector{"operation", syscall.ENOSYS, &futexOperations}
	CloneFlag      = Selector{"flag", syscall.EINVAL, &cloneFlags}
	MmapFlag       = Selector{"flag", syscall.EINVAL, &mmapFlags}
	MremapFlag     = Selector{"flag", syscall.EINVAL, &mremapFlags}
	MemoryAdvice   = Selector{"advice", syscall.EINVAL, &memoryAdvice}
	ShmctlCommand  = Selector{"command", syscall.EINVAL, &shmctlCommands}
	TimerClock     = Selector{"clock", syscall.EINVAL, &timerClocks}
)

var (
	ioctlRequest    = Selector{"request", syscall.ENOTTY, &ioctlRequests}
	fcntlCommand    = Selector{"command", syscall.EINVAL, &fcntlCommands}
	addressFamily   = Selector{"address family", syscall.EAFNOSUPPORT, &addressFamilies}
	socketType      = Selector{"socket type", syscall.ESOCKTNOSUPPORT, &socketTypes}
	netlinkProtocol = Selector{"netlink protocol", syscall.EPROTONOSUPPORT, &netlinkProtocols}
	netlinkMessage  = Selector{"netlink message", syscall.EOPNOTSUPP, &netlinkMessages}
)

// socketOption returns the selector of the options of a level.
func socketOption(level int) Selector {
	s := Selector{"option of level " + itoa(level), syscall.ENOPROTOOPT, new([]constant)}
	switch level {
	case syscall.SOL_SOCKET:
		s.noun, s.names = "option of SOL_SOCKET", &socketOptions
	case syscall.IPPROTO_IP:
		s.noun, s.names = "option of IPPROTO_IP", &ipOptions
	case syscall.IPPROTO_IPV6:
		s.noun, s.names = "option of IPPROTO_IPV6", &ipv6Options
	case syscall.IPPROTO_TCP:
		s.noun, s.names = "option of IPPROTO_TCP", &tcpOptions
	case solUDP:
		s.noun, s.names = "option of IPPROTO_UDP", &udpOptions
	}
	return s
}

// Lacks reports that the feature which a value selects is not simulated, and returns the call's
// errno. A value without a name is taken to be newer than this kernel or meant for a device, so it
// never stops a run.
func (p *Process) Lacks(trap uintptr, s Selector, value uint32) syscall.Errno {
	g := gap{trap: trap, selector: s.noun, value: uint64(value)}
	i := slices.IndexFunc(*s.names, func(c constant) bool { return c.number == value })
	if i < 0 {
		return p.react(&refusal{reaction: note}, g, "an unknown "+s.noun+" (0x"+hexa(g.value)+")", s.errno)
	}
	name := (*s.names)[i].name
	return p.react(cmp.Or(refusalFor(name), refusalFor(Name(trap))), g, name, s.errno)
}

// Missing reports that a use of a system call, which detail describes, is not simulated. It returns
// the call's errno, which is the given one for Go code.
func (p *Process) Missing(trap uintptr, detail string, errno syscall.Errno) syscall.Errno {
	return p.react(refusalOfCall(trap), gap{trap: trap, value: ^uint64(0)}, detail, errno)
}

// Ignores reports that a call succeeds although something that it asks for has no effect. That is for
// requests which ordinary programs make, and whose failure they may not survive.
func (p *Process) Ignores(trap uintptr, what string) {
	p.noteGap(trap, what+" is accepted but has no effect")
}

// noteGap reports something that is not simulated, and never stops a guest's run.
func (p *Process) noteGap(trap uintptr, detail string) {
	_ = p.react(&refusal{reaction: note}, gap{trap: trap, selector: detail}, detail, 0) // the caller chooses the errno
}

// refuse is Missing with the results of a handler.
func (p *Process) refuse(c *Call, errno syscall.Errno, detail string) (uintptr, syscall.Errno) {
	return 0, p.Missing(c.Trap, detail, errno)
}

// unsupported is Missing for a call with several gaps, which value distinguishes.
func (p *Process) unsupported(trap uintptr, value uint64, detail string) {
	_ = p.react(refusalOfCall(trap), gap{trap: trap, value: value}, detail, 0) // the caller chooses the errno
}

func refusalOfCall(trap uintptr) *refusal {
	if name := specOf(trap).name; name != "" {
		return refusalFor(name)
	}
	return &refusal{reaction: note} // Linux does not have it either
}

// A gap identifies a report of something that is not simulated.
type gap struct {
	machine  uint32
	trap     uintptr
	selector string
	value    uint64
	callers  [gapFrames]uintptr // a program may do without a feature in one place, and need it in another
}

const gapFrames = 32

// react applies r, which may be nil, and returns the call's errno. Each gap is noted once for each stack.
func (p *Process) react(r *refusal, g gap, detail string, errno syscall.Errno) syscall.Errno {
	if p.guest != nil {
		if r == nil {
			r = &refusal{advice: defaultAdvice}
		}
		if r.reaction == stopRun {
			p.guest.Unsupported(Name(g.trap) + ": " + detail + "; " + r.advice)
		}
		if errno = cmp.Or(r.errno, errno); r.reaction != note {
			return errno
		}
	}
	runtime.Callers(2, g.callers[:])
	if g.machine = p.m.sm.ID(); !p.k.reported[g] {
		p.k.reported[g] = true
		if p.k.Unsupported != nil {
			p.k.Unsupported(p.m.sm, Name(g.trap), detail)
		}
	}
	return errno
}
