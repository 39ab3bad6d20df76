package seam

// kernelPatches send the system calls of simulated goroutines, and the waits
// of their descriptors, to the simulated kernel.
func kernelPatches() []Patch {
	hook := func(args string) string {
		return "\tif mask, ok := dstSimulated(trap, a1); ok {\n\t\treturn dstSyscall(mask, trap, " + args + ")\n\t}\n$0"
	}
	return []Patch{
		{File: "syscall/syscall_linux.go", Edits: []Edit{
			{In: "func RawSyscall6(", Find: "\tvar errno uintptr\n", Replace: hook("a1, a2, a3, a4, a5, a6")},
			{In: "func Syscall(", Find: "\truntime_entersyscall()\n", Replace: hook("a1, a2, a3, 0, 0, 0")},
			{In: "func Syscall6(", Find: "\truntime_entersyscall()\n", Replace: hook("a1, a2, a3, a4, a5, a6")},
			// Calls for all threads at once, which would stop the runtime, or go by way of C.
			{In: "func AllThreadsSyscall(", Find: "\tif cgo_libc_setegid != nil {\n", Replace: hook("a1, a2, a3, 0, 0, 0")},
			{In: "func AllThreadsSyscall6(", Find: "\tif cgo_libc_setegid != nil {\n", Replace: hook("a1, a2, a3, a4, a5, a6")},
			{Find: " == nil {\n\t\tif _, _, e1 := AllThreadsSyscall(", Replace: " == nil || dstInProcess() {\n\t\tif _, _, e1 := AllThreadsSyscall(", Count: 9},
			{In: "func Setgroups(", Find: "\t\tif cgo_libc_setgroups == nil {\n", Replace: "\t\tif cgo_libc_setgroups == nil || dstInProcess() {\n"},
		}},
		noError("amd64"), noError("arm64"),
		{File: "internal/syscall/unix/fcntl_unix.go", Edits: []Edit{
			{In: "func Fcntl(", Find: "func Fcntl(fd int, cmd int, arg int) (int, error) {\n", Replace: "$0\tif fd >= dstFirstFD || dstInProcess() {\n\t\treturn dstFcntl(fd, cmd, arg)\n\t}\n"},
		}},
		// Other ways out of Go, by C or by system calls past package syscall, are escapes.
		{File: "runtime/cgocall.go", Edits: []Edit{
			{In: "func cgocall(", Find: "\tif raceenabled {\n\t\tracereleasemerge(", Replace: "\tleaves := dstLeaves()\n\tif leaves {\n\t\tdstForeign(dstEscapeC)\n\t}\n\n$0"},
			{In: "func cgocall(", Find: "\tgetg().m.winsyscall = winsyscall\n", Replace: "$0\tif leaves {\n\t\tdstReturned()\n\t}\n"},
		}},
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func entersyscall()", Find: "func entersyscall() {\n", Replace: "$0\tif dstLeaves() {\n\t\tif !dstTrapping {\n\t\t\tdstForeign(dstEscapeSyscall)\n\t\t}\n\t\treturn\n\t}\n"},
			{In: "func exitsyscall()", Find: "func exitsyscall() {\n", Replace: "$0\tif dstLeaves() {\n\t\treturn\n\t}\n"},
		}},
		// System call instructions in assembly are trapped, and go to the simulated kernel, too:
		// see files/runtime/dst_trap_amd64.go.txt.
		{File: "runtime/runtime2.go", Edits: []Edit{
			{In: "type m struct {", Find: "\tneedextram      bool\n", Replace: "$0\tdst             dstM\n"},
		}},
		{File: "runtime/proc.go", Edits: []Edit{
			{In: "func execute(", Find: "\tmp := getg().m\n", Replace: "$0\tdstGate(mp, gp)\n"},
			{In: "func newm1(", Find: "\t\tasmcgocall(_cgo_thread_start, unsafe.Pointer(&ts))\n", Replace: "\t\tgate := dstOpenGate()\n$0\t\tdstSetGate(gate)\n"},
			// The simulator forks for dst.Command on a host's goroutine, with SIGSYS blocked.
			{In: "func syscall_runtime_BeforeFork(", Find: "\tgp.m.locks++\n", Replace: "$0\tdstOpenGate()\n"},
			{In: "func syscall_runtime_AfterFork(", Find: "\tgp.m.locks--\n", Replace: "\tdstGate(gp.m, gp)\n$0"},
		}},
		// A signal handler that is installed with the C library's sigaction returns by a system call
		// in that library, which would be trapped.
		{File: "runtime/cgo_sigaction.go", Edits: []Edit{
			{In: "func sigaction(", Find: "if _cgo_sigaction == nil || ", Replace: "if !msanenabled && !asanenabled || _cgo_sigaction == nil || "},
		}},
		{File: "runtime/signal_unix.go", Edits: []Edit{
			{In: "func sigtrampgo(", Find: "\tsighandler(sig, info, ctx, gp)\n", Replace: "\tdstSighandler(sig, info, ctx, gp)\n"},
			{In: "func sighandler(", Find: "\tif sig == _SIGTRAP && testSigtrap != nil ", Replace: "\tif dstTrapped(sig, c, gp) {\n\t\treturn\n\t}\n\n$0"},
			{In: "func sigpanic()", Find: "\tif !canpanic() {\n", Replace: "\tif gp.sig == _SIGSYS {\n\t\tdstForeign(dstEscapeSyscall)\n\t}\n$0"},
		}},
		{File: "internal/poll/fd_unix.go", Edits: []Edit{
			{In: "func (fd *FD) Init(", Find: "\tfd.SysFile.init()\n", Replace: "$0\tdstWrapped(fd)\n"},
		}},
		{File: "internal/poll/fd_poll_runtime.go", Edits: []Edit{
			{In: "func (pd *pollDesc) init(", Find: "runtime_pollOpen(", Replace: "dstPollOpen("},
			{In: "func (pd *pollDesc) close(", Find: "runtime_pollClose(", Replace: "dstPollClose("},
			{In: "func (pd *pollDesc) evict(", Find: "runtime_pollUnblock(", Replace: "dstPollUnblock("},
			{In: "func (pd *pollDesc) prepare(", Find: "runtime_pollReset(", Replace: "dstPollReset("},
			{In: "func (pd *pollDesc) wait(", Find: "runtime_pollWait(", Replace: "dstPollWait("},
			{In: "func (pd *pollDesc) waitCanceled(", Find: "runtime_pollWaitCanceled(", Replace: "dstPollWaitCanceled("},
			{In: "func setDeadlineImpl(", Find: "runtime_pollSetDeadline(", Replace: "dstPollSetDeadline("},
		}},
	}
}

// noError sends calls that cannot fail, such as getpid, to the simulated kernel.
func noError(goarch string) Patch {
	return Patch{File: "syscall/zsyscall_linux_" + goarch + ".go", Edits: []Edit{
		{Find: "rawSyscallNoError(", Replace: "dstSyscallNoError(", Count: 8},
	}}
}
