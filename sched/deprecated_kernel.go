package sched

import (
	"syscall"
	"unsafe"
)

// AllowC lets the world's hosts call C, which the simulator does not see.
//
// Deprecated: Use the option dst.AllowCgo.
func (w *World) AllowC() {
	if Current() == w {
		rtAllowC()
		return
	}
	w.After(0, rtAllowC) // the runtime finds the world by the calling goroutine
}

// A Call is a system call of a simulated goroutine. It lives on the caller's stack, so neither it
// nor its pointers may be stored.
//
// Deprecated: See [SetKernel].
type Call struct {
	Trap uintptr
	Arg  [6]uintptr        // the arguments as passed
	Ptr  [6]unsafe.Pointer // those that are pointers according to [Traps]; otherwise nil
}

// Traps describes system calls by number. Bits 0 to 5 mark the arguments that are pointers.
//
// Deprecated: See [SetKernel].
type Traps [512]uint16

// Further bits of [Traps], and the lowest address.
//
// Deprecated: See [SetKernel].
const (
	TrapIsFD          = 1 << 6 // the first argument is a descriptor
	TrapThirdMayBePtr = 1 << 7 // the third argument is a pointer if it is at least MinPtr
	TrapWorld         = 1 << 8 // the call is simulated for the test's own goroutines too
	MinPtr            = 4096
)

// SetKernel makes f serve the system calls of simulated goroutines, in all worlds. Text renders
// the trace entries of kind [KindSyscall].
//
// Deprecated: Use dst.Run, which provides a kernel, and stops working if that is replaced.
func SetKernel(traps Traps, f func(c *Call) (r1, r2, errno uintptr), text func(what uint64) string) {
	SetCallText(text)
	rtSetTraps(&traps)
	rtSetKernel(f)
}

// SetHooks sets the functions that are called when a process panics or exits. They run on the
// goroutine in question, and must not return on a host.
//
// Deprecated: See [SetKernel].
func SetHooks(onPanic func(v any, fatal bool), onExit func(code int)) { rtSetHooks(onPanic, onExit) }

// A Poller takes the place of the runtime's network poller. Modes are 'r', 'w' and 'r'+'w'.
//
// Deprecated: See [SetKernel].
type Poller interface {
	PollOpen(fd uintptr) (ctx uintptr, errno int)
	PollClose(ctx uintptr)
	PollReset(ctx uintptr, mode int) int
	PollWait(ctx uintptr, mode int) int
	PollWaitCanceled(ctx uintptr, mode int)
	PollSetDeadline(ctx uintptr, d int64, mode int)
	PollUnblock(ctx uintptr)
}

// SetPoller sets the poller for simulated descriptors.
//
// Deprecated: See [SetKernel].
func SetPoller(p Poller) {
	if p == nil {
		rtSetPoller(nil)
		return
	}
	rtSetPoller(unwatchedPoller{p})
}

// An fdPoller has the methods that package internal/poll calls.
type fdPoller interface {
	Poller
	Wrapped(fd *int)
}

// An unwatchedPoller ignores which objects own descriptors.
type unwatchedPoller struct{ Poller }

func (unwatchedPoller) Wrapped(*int) {}

// A ProcessState provides a process's environment, and starts its programs.
//
// Deprecated: See [SetKernel].
type ProcessState interface {
	Getenv(key string) (value string, found bool)
	Setenv(key, value string) error
	Unsetenv(key string) error
	Clearenv()
	Environ() []string
	Godebug(name string) (text string, ok bool)
	forker
}

// A forker has the methods of dstForker in the patched package syscall.
type forker interface {
	ForkExec(argv0 string, argv []string, attr *syscall.ProcAttr) (pid int, err error)
	Exec(argv0 string, argv, envv []string) error
}

// SetProcess sets the function that returns the calling process's state. Only its methods Environ,
// ForkExec and Exec are called: once started, a process keeps its own environment.
//
// Deprecated: See [SetKernel].
func SetProcess(f func() ProcessState) {
	rtSetForker(func() forker { return f() })
	rtSetStart(func() (args, env []string) {
		if state := f(); state != nil {
			env = state.Environ()
		}
		return []string{CurrentProcess().Name()}, env
	})
}
