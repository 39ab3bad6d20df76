//go:build linux && (amd64 || arm64)

package kernel

import (
	"os"
	"runtime"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// These interfaces are how the patched standard library sees the kernel. Each
// has a twin in internal/seam/files, with the same methods. The two sides are
// linked by name, since std cannot import this package.

// An fdPoller waits for descriptors. It replaces the runtime's network poller
// for package internal/poll, and its methods are those that poll.runtime_poll…
// declares. Modes are 'r', 'w' and 'r'+'w'.
type fdPoller interface {
	PollOpen(fd uintptr) (ctx uintptr, errno int)
	PollClose(ctx uintptr)
	PollReset(ctx uintptr, mode int) int
	PollWait(ctx uintptr, mode int) int
	PollWaitCanceled(ctx uintptr, mode int)
	PollSetDeadline(ctx uintptr, d int64, mode int)
	PollUnblock(ctx uintptr)
	Wrapped(fd *int)
}

// A forker starts programs. Package syscall does that with fork and exec: a
// real fork would copy the simulator, with all hosts in it.
type forker interface {
	ForkExec(argv0 string, argv []string, attr *syscall.ProcAttr) (pid int, err error)
	Exec(argv0 string, argv, envv []string) error
}

// A handler is the signal handling of a process, for package os/signal. Real
// signals are handled by the runtime, which the simulated processes share.
type handler interface {
	Notify(c chan<- os.Signal, sig []os.Signal)
	Stop(c chan<- os.Signal)
	Ignore(sig []os.Signal)
	Reset(sig []os.Signal)
	Ignored(sig os.Signal) bool
}

// The hooks are installed once, for all worlds: each finds the world by the
// calling goroutine. They return nil for a goroutine that belongs to none.
func init() {
	buildTables()
	sched.SetCallText(callText)
	rtSetTraps(&Traps)
	rtSetKernel(serveCall)
	rtSetPoller(seamPoller{})
	rtSetStart(func() (args, env []string) { return current().start() })
	rtSetPrint(func(text []byte) { _, _ = syscall.Write(2, text) }) // println ignores errors
	rtSetForker(func() forker { return current() })
	rtSetSignals(func() handler {
		if p := current(); p != nil {
			return p
		}
		return nil
	})
}

// SetHooks sets what is called when a process panics or exits. Both functions
// run on the goroutine that does so, and must not return for a simulated
// process: what comes after an exit must not run.
func SetHooks(onPanic func(v any, fatal bool), onExit func(code int)) { rtSetHooks(onPanic, onExit) }

// OnRecovery sets the function that a goroutine of a world calls when it has recovered from a panic,
// before its stack is unwound. It will resume in the function that starts at entry, after
// skipping that many inner calls of the same function.
func OnRecovery(f func(value any, entry uintptr, skip int)) { rtSetRecovered(f) }

// A PanicStage is a step in the progress of a goroutine's panics.
type PanicStage uint8

// The stages.
const (
	PanicBegins    PanicStage = iota // before the deferred calls; one of them may panic too
	PanicRecovered                   // a deferred call has recovered the last panic, and has yet to return
	PanicEnds                        // that call has returned
	GoroutineExits                   // a deferred call has called runtime.Goexit, which discards the panics
)

// OnPanicStage sets the function that a goroutine of a world calls at each stage, possibly in kernel
// context. The value is that of a panic that begins, and nil otherwise.
func OnPanicStage(f func(stage PanicStage, value any)) { rtSetStageHook(f) }

// Panicking returns the runtime error for which the calling goroutine runs deferred functions, or nil.
func Panicking() runtime.Error { return rtPanicking() }

// AllowC lets the processes of the calling goroutine's world call C code. The
// simulator does not see what that does: its system calls go to the real
// kernel.
func AllowC() { rtAllowC() }
