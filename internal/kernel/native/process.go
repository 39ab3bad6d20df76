//go:build linux && (amd64 || arm64)

package native

import (
	"maps"
	"path"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// A process is the native part of a kernel.Process.
type process struct {
	sys     *System
	m       *machine
	k       *kernel.Process
	space   *space
	threads []*thread // that are alive, the leader first
	calling *thread   // whose call the kernel is serving
	tests   bool      // it runs the tests of a hunt
	ended   bool
	status  int // of the leader, if it has exited alone

	parent      *process // nil if that is no native process, or has ended
	children    []*process
	deathSignal syscall.Signal // see PR_SET_PDEATHSIG
	vforker     *thread        // waits until this process executes a program or ends

	options map[uintptr]uintptr // of prctl, by the option that reads each: see getterOf

	actions [lastSignal + 1]action
	pending signalQueue
	timers  []*timer
	tsc     uint64

	endedCPU int64 // the CPU time of the threads that have ended
}

var _ kernel.Guest = (*process)(nil)

func (p *process) name() string { return path.Base(p.k.Program()) }

// Unsupported stops the run. A program that went on without the feature would not be the one that
// the test means to run.
func (p *process) Unsupported(what string) {
	p.sys.stop(&sched.EscapeError{Host: p.k.Machine().Name(), What: "runs " + p.name() + ", which uses a feature that is not simulated: " + what})
}

// Stack returns the addresses of the main thread's stack.
func (*process) Stack() (start, end uintptr) { return stackTop - stackSize, stackTop }

// Release frees what the process has. Its goroutines are about to be destroyed.
func (p *process) Release() {
	p.ended = true
	for _, t := range slices.Clone(p.threads) {
		t.end()
	}
	p.stopTimers(true)
	p.space.release()
	p.resumeVforker()
	if p.parent != nil {
		p.parent.children = slices.DeleteFunc(p.parent.children, func(c *process) bool { return c == p })
	}
	orphans := p.children
	for _, c := range orphans {
		c.parent = nil
	}
	for _, c := range orphans {
		c.k.Signal(c.deathSignal)
	}
	// The kernel keeps a zombie, and files keep the process that opened them.
	p.children, p.space, p.pending = nil, nil, signalQueue{}
}

// Abandon frees what the simulator itself holds for the process.
func (p *process) Abandon() {
	if !p.ended {
		p.space.abandon()
	}
}

func (p *process) resumeVforker() {
	if t := p.vforker; t != nil {
		p.vforker = nil
		t.wake()
	}
}

const (
	cloneSignal = 0xff
	// cloneThread is what a thread must share, since there is one copy of each for a process.
	cloneThread = syscall.CLONE_THREAD | syscall.CLONE_VM | syscall.CLONE_SIGHAND | syscall.CLONE_FILES | syscall.CLONE_FS
	// cloneOptions apply to threads and processes alike.
	cloneOptions = syscall.CLONE_SETTLS | syscall.CLONE_PARENT_SETTID | syscall.CLONE_CHILD_SETTID |
		syscall.CLONE_CHILD_CLEARTID | syscall.CLONE_SYSVSEM | syscall.CLONE_DETACHED | syscall.CLONE_UNTRACED
)

// sysClone is clone(2).
func (t *thread) sysClone(a args) (uintptr, syscall.Errno) {
	flags, stack, parentID, childID, tls := a[0], a[1], a[2], a[cloneChildID], a[cloneTLS]
	p := t.p
	var child *thread
	switch {
	case flags&syscall.CLONE_THREAD != 0 && flags&syscall.CLONE_SIGHAND == 0,
		flags&syscall.CLONE_SIGHAND != 0 && flags&syscall.CLONE_VM == 0:
		return 0, syscall.EINVAL
	case flags&^(cloneOptions|cloneSignal) == cloneThread:
		child = p.newThread(p.k.NewThreadID())
	case flags&^(cloneOptions|syscall.CLONE_VM|syscall.CLONE_VFORK) == uintptr(syscall.SIGCHLD):
		child = t.fork(flags&syscall.CLONE_VM != 0)
	default:
		return t.refuseClone(uint32(flags))
	}
	child.regs, child.fp, child.tls = t.regs, slices.Clone(t.floatingPoint()), t.tls
	child.regs.SetResult(0)
	child.mask, child.comm = t.mask, t.comm
	if stack != 0 {
		child.regs.SP = stack
	}
	if flags&syscall.CLONE_SETTLS != 0 {
		child.tls = tls
	}
	if flags&syscall.CLONE_CHILD_CLEARTID != 0 {
		child.clearID = childID
	}
	if flags&(syscall.CLONE_VM|syscall.CLONE_VFORK) != syscall.CLONE_VM {
		child.altStack = t.altStack
	}
	// Linux ignores bad addresses here.
	if flags&syscall.CLONE_PARENT_SETTID != 0 {
		_ = put(t, parentID, int32(child.id))
	}
	if flags&syscall.CLONE_CHILD_SETTID != 0 {
		_ = put(child, childID, int32(child.id))
	}
	c := child.p
	c.k.Go(child.run)
	if flags&syscall.CLONE_VFORK != 0 {
		c.vforker = t
		_ = t.sleep(0, uninterruptible, func() bool { return c.vforker == nil })
	}
	return uintptr(child.id), 0
}

// refuseClone names what sysClone cannot do.
func (t *thread) refuseClone(flags uint32) (uintptr, syscall.Errno) {
	extra := flags &^ (cloneOptions | cloneSignal | syscall.CLONE_VM | syscall.CLONE_VFORK)
	switch {
	case extra&^cloneThread != 0:
		extra &^= cloneThread
	case flags&syscall.CLONE_THREAD != 0:
		return t.unsupported("a thread without CLONE_FILES or CLONE_FS, or with CLONE_VFORK")
	case extra == 0:
		return t.unsupported("an exit signal other than SIGCHLD")
	}
	return t.lacks(kernel.CloneFlag, uintptr(extra&-extra))
}

// fork returns the thread of a new process.
func (t *thread) fork(shareMemory bool) *thread {
	p := t.p
	c := &process{sys: p.sys, m: p.m, space: p.space, parent: p, actions: p.actions, tsc: p.tsc, options: maps.Clone(p.options)}
	if shareMemory {
		c.space.users++
	} else {
		c.space = p.space.fork()
	}
	c.k = p.k.Fork(c)
	p.children = append(p.children, c)
	child := c.newThread(c.k.PID())
	child.handlerFP = maps.Clone(t.handlerFP)
	return child
}

// sysExit is exit(2), which ends one thread.
func (t *thread) sysExit(a args) (uintptr, syscall.Errno) {
	p := t.p
	if t.id == p.k.PID() {
		p.status = int(uint8(a[0]))
	}
	if len(p.threads) == 1 {
		p.k.End(p.status)
	} else {
		t.end()
		p.notify()
	}
	return 0, 0
}

// Options of prctl that package syscall lacks.
const noNewPrivs, getNoNewPrivs, disableTHP, getTHPDisabled, ambientCapabilities = 38, 39, 41, 42, 47

// getterOf has the options of prctl that a simulated process can observe only by reading them back.
var getterOf = map[uintptr]uintptr{
	syscall.PR_SET_DUMPABLE: syscall.PR_GET_DUMPABLE, syscall.PR_SET_TIMERSLACK: syscall.PR_GET_TIMERSLACK,
	syscall.PR_SET_KEEPCAPS: syscall.PR_GET_KEEPCAPS, noNewPrivs: getNoNewPrivs, disableTHP: getTHPDisabled,
}

// defaultOptions returns their values in a process that has set none.
func defaultOptions() map[uintptr]uintptr {
	return map[uintptr]uintptr{
		syscall.PR_GET_DUMPABLE: 1, syscall.PR_GET_TIMERSLACK: 50_000,
		syscall.PR_GET_KEEPCAPS: 0, getNoNewPrivs: 0, getTHPDisabled: 0,
	}
}

// sysPrctl is prctl(2).
func (t *thread) sysPrctl(a args) (uintptr, syscall.Errno) {
	const lastCapability = 40
	if getter, ok := getterOf[a[0]]; ok {
		t.p.options[getter] = a[1]
		return 0, 0
	}
	if value, ok := t.p.options[a[0]]; ok {
		return value, 0
	}
	switch a[0] {
	case syscall.PR_SET_PDEATHSIG:
		if a[1] > lastSignal {
			return 0, syscall.EINVAL
		}
		t.p.deathSignal = syscall.Signal(a[1])
	case syscall.PR_GET_PDEATHSIG:
		return 0, put(t, a[1], int32(t.p.deathSignal))
	case syscall.PR_SET_NAME:
		name, errno := t.text(a[1], maxPath)
		if errno != 0 {
			return 0, errno
		}
		t.setName(name)
	case syscall.PR_GET_NAME:
		return 0, put(t, a[1], t.comm)
	case syscall.PR_CAPBSET_READ:
		if a[1] > lastCapability {
			return 0, syscall.EINVAL
		}
		return 1, 0
	case syscall.PR_GET_SECUREBITS, syscall.PR_GET_SECCOMP:
	case ambientCapabilities:
		const isSet, raise = 1, 2
		if a[1] == raise {
			return 0, syscall.EPERM
		} else if a[1] == isSet && a[2] > lastCapability {
			return 0, syscall.EINVAL
		}
	default:
		return t.lacks(kernel.PrctlOption, a[0])
	}
	return 0, 0
}

func (t *thread) setName(name string) {
	t.comm = [16]byte{}
	copy(t.comm[:len(t.comm)-1], name)
}
