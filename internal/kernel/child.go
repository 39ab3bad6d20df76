//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// Package os/exec works as ever, up to the point where package syscall would
// fork. From there, a child is a process of the same machine, which runs a
// registered function (program) as a real one would run an executable file:
// with fresh package variables, and with the arguments, environment and
// descriptors that it was given.
//
// What passes on to a child, and to the next program of the same process:
//
//	                      fork and exec             exec alone
//	working directory     attr.Dir, or inherited    kept
//	umask, limits, IDs    inherited                 kept
//	descriptors           those in attr.Files       those without FD_CLOEXEC
//	ignored signals       SIGHUP and SIGINT         SIGHUP and SIGINT
//	environment           attr.Env                  envv
//	POSIX locks           none                      kept
//	mappings              none                      none
//	package variables     as initialised            as initialised

// A program is a Go function that stands for an executable file. Go code cannot
// execute the machine's programs, so the test says what runs in their place.
type program struct {
	path string
	main func() int

	// These are set for a main package of dst.Main.
	pkg       *linked.Program
	startedAs string // os.Args[0] of the process that the simulator started: see [Process.find]
}

// Register puts a program at an absolute path of every host's disk: of those
// that have booted, and of those to come. Whatever runs the file gets a process
// of its own, and main's result is its exit status.
func (k *Kernel) Register(path string, main func() int) error {
	if path == "" || path[0] != '/' || path[len(path)-1] == '/' || strings.Contains(path, "//") || strings.Contains(path, "/.") {
		return fmt.Errorf("the path %q must be absolute, without dots, and name a file", path)
	}
	if k.programAt(path) != nil {
		return fmt.Errorf("there is a program at %s already", path)
	}
	prog := &program{path: path, main: main}
	k.programs = append(k.programs, prog)
	for _, m := range k.machines {
		prog.install(m.fs)
	}
	return nil
}

// install puts a file in the program's place, so that exec.LookPath, stat(2)
// and the like find it. Its content is never looked at.
func (prog *program) install(fs *simfs.Disk) {
	fs.Executable(prog.path, func() []byte { return []byte("a simulated program\n") })
}

// programAt returns the program registered for a path, or nil. There are few,
// so a list will do.
func (k *Kernel) programAt(path string) *program {
	for _, prog := range k.programs {
		if prog.path == path {
			return prog
		}
	}
	return nil
}

// find returns the program that a path leads to, through links too. Without an
// error and without a program, the file is there and can be executed, but the
// test has not registered a function for it.
//
// The simulator starts a main package without a path, so os.Args[0] may name no file. It leads to
// that package nevertheless, as it would if a supervisor had used the executable's path.
func (p *Process) find(dir *simfs.Inode, path string) (*program, syscall.Errno) {
	n, errno := p.findExecutable(dir, path)
	switch {
	case errno == syscall.ENOENT && p.image != nil && path == p.image.startedAs:
		return p.image, 0
	case errno != 0:
		return nil, errno
	}
	path = n.Where()
	prog := p.k.programAt(path)
	if prog == nil && p.image != nil && path == p.image.path {
		prog = p.image
	}
	if prog == nil {
		prog = p.k.load(n)
	}
	return prog, 0
}

// findExecutable returns the file that a path leads to, if execve(2) may run it.
func (p *Process) findExecutable(dir *simfs.Inode, path string) (*simfs.Inode, syscall.Errno) {
	n, errno := p.fs.Lookup(dir, path, true)
	if errno != 0 {
		return nil, errno
	}
	if n.Kind() != simfs.Generated && n.Kind() != simfs.Regular || n.Stat().Mode&0o111 == 0 {
		return nil, syscall.EACCES
	}
	return n, 0
}

// An ExecError says that a simulated host tried to run a program that the test
// has not registered.
type ExecError struct {
	Call string // "fork/exec" or "exec"
	Name string
}

func (e *ExecError) Error() string {
	return fmt.Sprintf("%s of %s is refused in a simulated host: the machine's programs are not available; register a Go function in its place (World.Program), which may run one with dst.Command", e.Call, e.Name)
}

// Is makes it a permission error for package errors: services that treat a
// program they may not run in some way do so here.
func (e *ExecError) Is(target error) bool {
	return target == syscall.EPERM || target == os.ErrPermission
}

// refuseExec reports a program that is not registered.
func (p *Process) refuseExec(call, name string) error {
	if p != nil && !p.dead {
		g := gap{trap: syscall.SYS_EXECVE, selector: name}
		_ = p.react(refusalOfCall(g.trap), g, call+" of "+name+", which is not a registered program", 0)
	}
	return &ExecError{call, name}
}

// ForkExec is [syscall.ForkExec] of the process.
//
// Fork and exec are one step here. On Linux, others may run between the two,
// but the only thing that they could see is a copy of the parent with another
// pid.
func (p *Process) ForkExec(argv0 string, argv []string, attr *syscall.ProcAttr) (pid int, err error) {
	sched.Enter()
	defer sched.Leave()
	if p == nil || p.dead {
		return 0, syscall.ESRCH
	}
	if attr == nil {
		attr = &syscall.ProcAttr{}
	}
	c, err := p.fork(argv0, argv, attr)
	errno, _ := err.(syscall.Errno)
	if c == nil {
		p.k.w.Note(sched.KindSyscall, p.sp.ID(), outcome(&Call{Trap: syscall.SYS_EXECVE}, 0, max(errno, syscall.EPERM)))
		return 0, err
	}
	p.k.w.Note(sched.KindSyscall, p.sp.ID(), outcome(&Call{Trap: syscall.SYS_EXECVE}, uintptr(c.pid), 0))
	// The child begins when the scheduler chooses it, which may be before or
	// after this returns to the parent, as on a real machine.
	c.launch(c.program.pkg, c.program.main)
	return c.pid, nil
}

// fork makes a child that has not begun. What it inherits follows fork(2) and
// execve(2): the working directory, the umask, limits and identity; the
// descriptors that attr lists, and no others, since package syscall opens
// everything with O_CLOEXEC.
//
// The order of the checks is that of syscall.forkAndExecInChild: the directory
// is changed before the program is looked for, so a relative path starts there.
func (p *Process) fork(argv0 string, argv []string, attr *syscall.ProcAttr) (*Process, error) {
	if strings.IndexByte(argv0, 0) >= 0 {
		return nil, syscall.EINVAL
	}
	sys := attr.Sys
	if sys == nil {
		sys = &syscall.SysProcAttr{}
	}
	if sys.Chroot != "" || sys.Ptrace || sys.Cloneflags&^syscall.CLONE_VFORK != 0 || sys.Unshareflags != 0 || sys.UseCgroupFD {
		p.unsupported(syscall.SYS_CLONE, 1, "a child process with chroot, ptrace, namespaces or a cgroup")
		return nil, syscall.EPERM
	}
	if len(sys.AmbientCaps) > 0 || sys.UidMappings != nil || sys.GidMappings != nil {
		p.unsupported(syscall.SYS_CLONE, 2, "a child process with ambient capabilities or mapped IDs")
		return nil, syscall.EPERM
	}
	if sys.Setctty || sys.Noctty || sys.Foreground {
		p.unsupported(syscall.SYS_CLONE, 3, "a child process with a controlling terminal")
		return nil, syscall.ENOTTY
	}
	dir := p.cwd
	if attr.Dir != "" {
		n, errno := p.fs.Lookup(p.cwd, attr.Dir, true)
		if errno == 0 && !n.IsDir() {
			errno = syscall.ENOTDIR
		}
		if errno != 0 {
			return nil, errno
		}
		dir = n
	}
	prog, errno := p.find(dir, argv0)
	if prog == nil {
		// A test that registers programs knows that there are others: its hosts
		// get the errors of Linux. One that registers none gets an explanation.
		if errno != 0 && len(p.k.programs) > 0 {
			p.reportMissingProgram(argv0, errno)
			return nil, errno // the host has programs, and this is none of them
		}
		return nil, p.refuseExec("fork/exec", argv0)
	}
	// All descriptors are checked before the child exists.
	files := make([]*file, len(attr.Files))
	for i, fd := range attr.Files {
		if fd == ^uintptr(0) {
			continue // closed in the child
		}
		if files[i] = p.lookup(fd); files[i] == nil {
			return nil, syscall.EBADF
		}
	}
	// Checked before the child exists: there is no way back after that.
	if sys.PidFD != nil && uint64(p.opened) >= p.nofile.cur {
		return nil, syscall.EMFILE
	}
	c := p.spawn(prog, argv, files)
	c.parent, c.program, c.image = p, prog, p.image
	c.setCwd(dir)
	c.setExe(p.fileAt(dir, argv0))
	// A child is in its parent's group, unless the parent asks for another one
	// (Setpgid) or for a session (Setsid), which has a group of its own.
	if sys.Setsid || sys.Setpgid && sys.Pgid == 0 {
		c.pgid = c.pid
	} else if sys.Setpgid {
		c.pgid = sys.Pgid
	}
	if cred := sys.Credential; cred != nil {
		c.creds = creds{uid: [3]uint32{cred.Uid, cred.Uid, cred.Uid}, gid: [3]uint32{cred.Gid, cred.Gid, cred.Gid}}
		c.creds.groups = slices.Clone(cred.Groups)
		if cred.NoSetGroups {
			c.creds.groups = p.creds.groups
		}
	}
	c.deathSignal = sys.Pdeathsig
	// The child gets the environment that attr has and nothing of its parent's:
	// package os/exec has put it together.
	c.setEnv(attr.Env)
	p.children = append(p.children, c)
	if sys.PidFD != nil {
		fd, _ := p.newPidfd(c, 0) // there is room
		*sys.PidFD = int(fd)
	}
	return c, nil
}

// start starts a process of the scheduler. On a machine that is paused, the new process is paused,
// too.
func (m *Machine) start(name string) *sched.Process {
	sp := m.sm.Start(name)
	if m.Paused() {
		sp.Pause()
	}
	return sp
}

// childName returns what logs and traces call a child that runs prog.
func (m *Machine) childName(prog *program, pid int) string {
	return fmt.Sprintf("%s/%s[%d]", m.Name(), base(prog.path), pid)
}

// launch starts the first goroutine of a program, which initializes pkg, or the test if pkg is nil.
// Returning from main ends the process, whatever other goroutines do.
func (p *Process) launch(pkg *linked.Program, main func() int) {
	if pkg != nil {
		p.sp.Load(pkg)
	}
	p.Go(func() {
		code := main()
		sched.Enter()
		p.end(code&0xff, 0)
		sched.Leave()
		sched.Exit()
	})
}

// Child reports whether another process started this one.
func (p *Process) Child() bool { return p.program != nil }

// Program returns the path of the program that a child runs.
func (p *Process) Program() string { return p.executable() }

const (
	// Options of wait4 and waitid, kinds of id, and codes of SIGCHLD, as in
	// wait.h.
	waitNoHang  = 1
	waitExited  = 4
	waitNoWait  = 1 << 24
	waitAll     = 0
	waitPID     = 1
	waitPGID    = 2
	childExited = 1
	childKilled = 2
)

// child returns a zombie that matches, the oldest first, and whether there is
// any child that matches, alive or not: without one, waiting is ECHILD.
func (p *Process) child(match func(c *Process) bool) (dead *Process, any bool) {
	for _, c := range p.children {
		if match(c) {
			any = true
			if c.dead {
				return c, true
			}
		}
	}
	return nil, any
}

// waitChild is what wait4 and waitid have in common. It returns nil without an
// error if all children are alive and the call is not to wait (WNOHANG).
func (p *Process) waitChild(c *Call, options uintptr, match func(c *Process) bool) (*Process, syscall.Errno) {
	if options&(syscall.WUNTRACED|syscall.WCONTINUED) != 0 {
		p.Ignores(c.Trap, "waiting for a child to stop or continue")
	}
	dead, any := p.child(match)
	switch {
	case dead != nil:
		return dead, 0
	case !any:
		return nil, syscall.ECHILD
	case options&waitNoHang != 0:
		return nil, 0
	}
	return nil, p.waitFor(c, p.childExits, 0)
}

// sysWait4 is wait4(2). The first argument chooses the children: one by its
// pid, any (-1), those of the caller's group (0), or of another group (below
// -1).
func (p *Process) sysWait4(c *Call) (uintptr, syscall.Errno) {
	pid := int(int32(c.Arg[0]))
	// WUNTRACED and WCONTINUED are accepted, but stops are not reported; the
	// last three are __WNOTHREAD, __WALL and __WCLONE, which mean nothing here.
	if c.Arg[2]&^(waitNoHang|2|8|0xe0000000) != 0 {
		return 0, syscall.EINVAL
	}
	dead, errno := p.waitChild(c, c.Arg[2], func(c *Process) bool {
		switch {
		case pid > 0:
			return c.pid == pid
		case pid == -1:
			return true
		case pid == 0:
			return c.pgid == p.pgid
		}
		return c.pgid == -pid
	})
	if dead == nil {
		return 0, errno
	}
	if c.Ptr[1] != nil {
		status := uint32(dead.status)
		if errno := put(c.Ptr[1], &status); errno != 0 {
			return 0, errno
		}
	}
	if c.Ptr[3] != nil {
		u := dead.usage()
		if errno := put(c.Ptr[3], &u); errno != 0 {
			return 0, errno
		}
	}
	dead.reap()
	return uintptr(dead.pid), 0
}

// A childInfo is what waitid reports of a child: struct siginfo_t, as SIGCHLD
// fills it.
type childInfo struct {
	signo, errno, code, _ int32
	pid                   int32
	uid                   uint32
	status                int32
	_                     [100]byte
}

// sysWaitid is waitid(2), which package os uses to learn that a child has ended
// before it reaps it, and to wait by a pidfd.
func (p *Process) sysWaitid(c *Call) (uintptr, syscall.Errno) {
	kind, id := int(c.Arg[0]), int(int32(c.Arg[1]))
	if kind != waitAll && kind != waitPID && kind != waitPGID && kind != waitPidfd || c.Arg[3]&waitExited == 0 {
		return 0, syscall.EINVAL // only ends are reported, not stops
	}
	// P_PIDFD chooses the child by a descriptor, which cannot have come to mean
	// another process.
	var of *Process
	if kind == waitPidfd {
		f := p.lookup(c.Arg[1])
		if f == nil || f.kind != kindPidfd {
			return 0, syscall.EBADF
		}
		// A pidfd opened with PIDFD_NONBLOCK makes waitid return at once
		// (pidfd_open(2)).
		if of = f.process; !f.blocking() && !of.dead && of.parent == p {
			return 0, syscall.EAGAIN
		}
	}
	dead, errno := p.waitChild(c, c.Arg[3], func(c *Process) bool {
		switch kind {
		case waitPidfd:
			return c == of
		case waitPID:
			return c.pid == id
		case waitPGID:
			return c.pgid == id || id == 0 && c.pgid == p.pgid
		}
		return true
	})
	if errno != 0 {
		return 0, errno
	}
	var info childInfo
	if dead != nil {
		info = childInfo{signo: int32(syscall.SIGCHLD), code: childExited, pid: int32(dead.pid), uid: dead.creds.uid[0], status: int32(dead.status.ExitStatus())}
		if dead.status.Signaled() {
			info.code, info.status = childKilled, int32(dead.status.Signal())
		}
	}
	if c.Ptr[2] != nil {
		if errno := put(c.Ptr[2], &info); errno != 0 {
			return 0, errno
		}
	}
	// With WNOHANG and nobody dead, waitid succeeds with a zero si_pid
	// (wait(2)).
	if dead == nil {
		return 0, 0
	}
	if c.Ptr[4] != nil {
		u := dead.usage()
		if errno := put(c.Ptr[4], &u); errno != 0 {
			return 0, errno
		}
	}
	// With WNOWAIT the child stays a zombie, to be waited for again.
	if c.Arg[3]&waitNoWait == 0 {
		dead.reap()
	}
	return 0, 0
}

// targets returns the processes that pid means to kill(2): one process, the
// caller's group (0), all others (-1), or a group (less than -1). Zombies are
// among them: to signal one succeeds and does nothing.
func (p *Process) targets(pid int) (list []*Process) {
	if pid == initPID {
		return []*Process{p.m.initProcess()}
	}
	for _, q := range p.m.processes() {
		switch {
		case pid > 0 && q.pid == pid, pid == 0 && q.pgid == p.pgid, pid < -1 && q.pgid == -pid, pid == -1 && q != p:
			list = append(list, q)
		}
	}
	return list
}

// byPID returns the process with a number, p itself for 0, or nil.
func (p *Process) byPID(pid int) *Process {
	if pid == 0 {
		return p
	}
	if list := p.targets(pid); pid > 0 && len(list) > 0 {
		return list[0]
	}
	return nil
}
