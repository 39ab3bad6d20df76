//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/dstkit/dst/internal/tests/transcript"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

// A side takes system calls: the real kernel, or a simulated process. A
// differential test makes the same calls on both sides, and their answers have
// to be the same. The results of Linux come from package transcript.
type side struct {
	t   testing.TB
	p   *Process // nil: the real kernel
	w   *sched.World
	log []string
	fds []int
}

// newProcess boots a process on a host of a new world, which the test moves on
// by itself: there is no scheduler in a plain build.
func newProcess(t testing.TB, opts Options) (*Process, *sched.World) {
	old := wake
	wake = func(w *sched.Waiter) { woken[w]++ }
	w := sched.New(1)
	net := simnet.New(w)
	k := New(w, net)
	k.Unsupported = func(_ *sched.Machine, name, detail string) { t.Logf("unsupported: %s: %s", name, detail) }
	p := k.NewMachine("a", nil).Boot(opts)
	t.Cleanup(func() {
		p.End(0)
		k.Close()
		wake = old
	})
	return p, w
}

// woken counts the wakes of each waiter.
var woken = map[*sched.Waiter]int{}

// sys makes a system call. Arguments are ints or pointers. Which of them are
// pointers has to agree with Traps, which the simulation build goes by.
func (a *side) sys(trap uintptr, args ...any) (uintptr, syscall.Errno) {
	a.t.Helper()
	var c Call
	c.Trap = trap
	for i, v := range args {
		mask := Traps[trap]
		isPtr := mask>>i&1 != 0
		switch v := v.(type) {
		case int:
			c.Arg[i] = uintptr(v)
			if isPtr && v != 0 {
				a.t.Errorf("%s: argument %d is no pointer", Name(trap), i)
			}
		case unsafe.Pointer:
			c.Arg[i] = uintptr(v)
			c.Ptr[i] = v
			if !isPtr && !(i == 2 && mask&ThirdMayBePtr != 0) {
				a.t.Errorf("%s: argument %d is a pointer, which Traps does not know", Name(trap), i)
			}
		default:
			a.t.Fatalf("%s: argument %d is a %T", Name(trap), i, v)
		}
	}
	if a.p == nil {
		r, _, errno := syscall.Syscall6(c.Trap, c.Arg[0], c.Arg[1], c.Arg[2], c.Arg[3], c.Arg[4], c.Arg[5])
		return r, errno
	}
	r, _, errno, block := a.p.Syscall(&c)
	if block != nil {
		a.t.Fatalf("%s blocks: %s", Name(trap), block.Reason())
	}
	return r, errno
}

// do makes a system call and logs its result under a name.
func (a *side) do(name string, trap uintptr, args ...any) uintptr {
	a.t.Helper()
	r, errno := a.sys(trap, args...)
	if errno != 0 {
		a.logf("%s: %s", name, errname(errno))
	} else {
		a.logf("%s: %d", name, int(r))
	}
	return r
}

// open is do for a call that returns a descriptor. Its number is not logged, as
// the two sides have different ones.
func (a *side) open(name string, trap uintptr, args ...any) int {
	a.t.Helper()
	r, errno := a.sys(trap, args...)
	if errno != 0 {
		a.logf("%s: %s", name, errname(errno))
		return -1
	}
	a.logf("%s: ok", name)
	a.fds = append(a.fds, int(r))
	return int(r)
}

func errname(errno syscall.Errno) string { return cmp.Or(unix.ErrnoName(errno), errno.Error()) }

func (a *side) logf(format string, args ...any) { a.log = append(a.log, fmt.Sprintf(format, args...)) }

// settle lets packets arrive. The real loopback interface delivers them at
// once.
func (a *side) settle() {
	if a.w != nil {
		a.w.StepUntil(a.w.Now() + 1e9)
	}
}

// onBoth compares the log of f in a simulated process with its log on Linux.
func onBoth(t *testing.T, f func(a *side), changes ...transcript.Change) {
	t.Helper()
	transcript.Compare(t, func() []string { return onLinux(t, f) }, simulated(t, f), changes...)
}

// onBothAs is onBoth in a subtest.
func onBothAs(t *testing.T, name string, f func(a *side)) {
	t.Run(name, func(t *testing.T) { onBoth(t, f) })
}

// onBothSeeded is onBoth for random calls, with a subtest for each seed.
func onBothSeeded(t *testing.T, seeds uint64, calls func(a *side, r *rand.Rand)) {
	for seed := range seeds {
		f := func(a *side) { calls(a, rand.New(rand.NewPCG(seed, 1))) }
		ok := t.Run(fmt.Sprintf("%03d", seed), func(t *testing.T) {
			transcript.CompareDigest(t, func() []string { return onLinux(t, f) }, simulated(t, f))
		})
		if !ok && !transcript.Live(t) {
			return // more hashes would tell nothing new
		}
	}
}

// onLinux returns the log of f on the real kernel.
func onLinux(t *testing.T, f func(a *side)) []string {
	a := &side{t: t}
	f(a)
	for _, fd := range a.fds {
		_ = syscall.Close(fd) // f may have closed it
	}
	return a.log
}

// simulated returns the log of f in a new simulated process.
func simulated(t *testing.T, f func(a *side)) []string {
	p, w := newProcess(t, Options{})
	p.k.Unsupported = func(*sched.Machine, string, string) {} // the log has the errno
	a := &side{t: t, p: p, w: w}
	f(a)
	return a.log
}

// openFlags formats the flags of open(2), with names for those whose values depend on the
// architecture.
func openFlags(flags int) string {
	var names string
	for _, f := range []struct {
		bit  int
		name string
	}{{syscall.O_DIRECT, "DIRECT"}, {syscall.O_DIRECTORY, "DIRECTORY"}, {largeFile, "LARGEFILE"}, {syscall.O_NOFOLLOW, "NOFOLLOW"}} {
		if flags&f.bit != 0 {
			flags &^= f.bit
			names += "|" + f.name
		}
	}
	return fmt.Sprintf("%#o%s", flags, names)
}

// fileFlags logs the flags of an open file.
func (a *side) fileFlags(fd int) {
	flags, errno := a.sys(syscall.SYS_FCNTL, fd, syscall.F_GETFL, 0)
	a.logf("F_GETFL: %s, %v", openFlags(int(flags)), errno)
}

func ptr[T any](v *T) unsafe.Pointer { return unsafe.Pointer(v) }

// bytesPtr is the address of a slice's bytes.
func bytesPtr(b []byte) unsafe.Pointer { return unsafe.Pointer(unsafe.SliceData(b)) }

// cstr is a path as system calls take it.
func cstr(s string) unsafe.Pointer {
	b, _ := syscall.BytePtrFromString(s)
	return unsafe.Pointer(b)
}
