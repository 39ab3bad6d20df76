//go:build linux && (amd64 || arm64)

package native

import (
	"fmt"
	"syscall"

	"github.com/dstkit/dst/internal/kernel/native/elf"
	"github.com/dstkit/dst/internal/kernel/native/stub"
	"github.com/dstkit/dst/sched"
)

// inGo reports whether the thread has stopped in a file that contains Go's runtime.
func (t *thread) inGo() bool {
	switch m := t.p.space.at(t.regs.IP); {
	case m == nil:
	case m.file != nil:
		return m.file.isGo
	case m.object != nil && m.object.file != nil:
		r := inodeReader{m.object.file.Inode()}
		file, err := elf.Parse(r, r.node.Size())
		return err == nil && file.IsGo(r)
	}
	return false
}

// sysGetaffinity is sched_getaffinity(2). Go's runtime gets one core: with more, its threads wait
// for each other in loops that make no system call.
func (t *thread) sysGetaffinity(a args) (uintptr, syscall.Errno) {
	size, errno := t.forward(t.call, a, signatureOf(t.call))
	if errno == 0 && t.inGo() {
		errno = put(t, a[2], uint64(1))
	}
	return size, errno
}

// spinError describes a thread that has made no system call for too long.
func (t *thread) spinError() error {
	p := t.p
	err := &sched.SpinError{
		Host: p.k.Machine().Name(), After: stub.SpinLimit, Program: p.name(),
		Stack: fmt.Sprintf("\tthread %d, in %s\n", t.id, p.space.describe(t.regs.IP)),
	}
	if t.inGo() {
		return &goSpinError{err, p.k.Env()["GOMAXPROCS"]}
	}
	return err
}

// A goSpinError is a busy wait in a Go executable, which needs other advice.
type goSpinError struct {
	*sched.SpinError
	procs string // the variable GOMAXPROCS
}

func (e *goSpinError) Unwrap() error { return e.SpinError }

func (e *goSpinError) Error() string {
	advice := "goroutines are not preempted, so make a loop that polls call runtime.Gosched, and keep GOMAXPROCS=1"
	if e.procs != "" && e.procs != "1" {
		advice = "with GOMAXPROCS=" + e.procs + " Go's runtime itself waits in such loops, so set GOMAXPROCS=1"
	}
	return fmt.Sprintf("host %s spins: %s made no system call for %v of CPU time; %s\n%s", e.Host, e.Program, e.After, advice, e.Stack)
}
