//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// The files guest*.go are the interface to package native, which runs real executables. That package
// has their threads, memory and signal handlers; this one has everything else about their
// processes. All methods are called in kernel context.

// A Guest is the real program of a process.
type Guest interface {
	// Signal delivers a signal other than SIGKILL and SIGSTOP.
	Signal(sig syscall.Signal, from Sender)
	// ChildEnded reports whether the child is to be reaped at once.
	ChildEnded(child Sender, status syscall.WaitStatus) (reap bool)
	// Pending returns the signals that a signalfd can read, with signal n in bit n-1.
	Pending() uint64
	// CPUTime returns the CPU time that the program has used, in nanoseconds.
	CPUTime() int64
	// Stack returns the addresses of the main thread's stack.
	Stack() (start, end uintptr)
	// Unsupported is called when the program needs something that is not simulated.
	Unsupported(what string)
	// Release is called when the process ends, and Abandon when its world does.
	Release()
	Abandon()
}

// A Sender is the process that caused a signal. It is zero for the test.
type Sender struct {
	PID int
	UID uint32
}

func (p *Process) cause() Sender { return Sender{p.pid, p.creds.uid[0]} }

func (m *Machine) sender() Sender {
	if p := m.caller(); p != nil {
		return p.cause()
	}
	return Sender{}
}

// nobody is the user and group that guests run as instead of root, which database servers refuse.
const nobody = 65534

// DropRoot makes a process that runs as root run as nobody.
func (p *Process) DropRoot() {
	if p.creds.uid[1] == 0 {
		p.creds = creds{uid: [3]uint32{nobody, nobody, nobody}, gid: [3]uint32{nobody, nobody, nobody}}
	}
}

// LoadNothing prepares a process that has not begun for [Process.Adopt].
func (p *Process) LoadNothing() { p.sp.LoadNothing() }

// Adopt makes g the program of the process.
func (p *Process) Adopt(g Guest) {
	p.guest = g
	// C programs use descriptors as array indexes, so their numbers must be small.
	p.high, p.std, p.base, p.lowest = slices.Clone(p.std), nil, 0, 0
	p.m.hadGuest = true
	if !p.m.hasShm {
		p.m.mountShm()
	}
}

// Fork is fork(2), without the memory and the threads. The child runs g.
func (p *Process) Fork(g Guest) *Process {
	prog := &program{path: p.executable()}
	c := p.spawn(prog, p.args, nil)
	c.sp.LoadNothing()
	c.guest, c.parent, c.program, c.env = g, p, prog, p.env
	c.setExe(p.exe)
	c.std, c.base, c.high, c.opened = nil, 0, slices.Clone(p.high), p.opened
	for _, s := range c.high {
		if s.f != nil {
			s.f.refs++
		}
	}
	p.children = append(p.children, c)
	return c
}

// Executed is the part of execve(2) that follows the loading of the program in file.
func (p *Process) Executed(file *simfs.Inode, args, env []string) {
	p.setExe(file)
	p.closeOnExec()
	p.opts.Executable, p.args, p.env = file.Where(), args, map[string]string{}
	p.setEnv(env)
}

// FindExecutable returns the file that execve(2) would run. For a Go function that stands in for a
// program, the file is of kind Generated.
func (p *Process) FindExecutable(path string) (*simfs.Inode, syscall.Errno) {
	return p.findExecutable(p.cwd, path)
}

// CloseRange is close_range(2). With cloexec, it only marks the descriptors.
func (p *Process) CloseRange(first, last uint32, cloexec bool) {
	for fd := int(first); fd <= int(last) && fd < len(p.high); fd++ {
		if s := &p.high[fd]; !cloexec {
			p.drop(s)
			p.lowest = min(p.lowest, fd)
		} else if s.f != nil {
			s.cloexec = true
		}
	}
}

// NewThreadID returns a number that no process or thread of the machine has had in this boot.
func (p *Process) NewThreadID() int {
	p.m.use(limit.Processes, 1)
	return p.m.takePID()
}

// Terminate ends the process by a signal's default action.
func (p *Process) Terminate(sig syscall.Signal) { p.end(128+int(sig), sig) }

// Log adds a line to the host's output, where Linux would write to its own log.
func (p *Process) Log(line string) {
	if p.opts.Output != nil {
		p.opts.Output(2, p.k.w.Now(), []byte(line+"\n"))
	}
}

// Suspend stops the process by a signal's default action.
func (p *Process) Suspend() { p.stop(true) }

// Suspended reports whether a signal or a pause has stopped the process.
func (p *Process) Suspended() bool { return p.sp.Paused() }

// IsGuest reports whether the process runs a real program.
func (p *Process) IsGuest() bool { return p.guest != nil }

// Guest returns the real program of the machine's live process with the given number, or nil.
func (p *Process) Guest(pid int) Guest {
	if list := p.targets(pid); pid > 0 && len(list) > 0 && !list[0].dead {
		return list[0].guest
	}
	return nil
}

// Machine returns the machine that the process runs on.
func (p *Process) Machine() *Machine { return p.m }

// IDs returns the real and effective user and group IDs.
func (p *Process) IDs() (uid, euid, gid, egid uint32) {
	return p.creds.uid[0], p.creds.uid[1], p.creds.gid[0], p.creds.gid[1]
}

// Clock reads a clock of clock_gettime(2), in nanoseconds.
func (p *Process) Clock(id int) (int64, syscall.Errno) { return p.clock(id) }

// After returns the virtual time at which d nanoseconds will have passed on the machine's clock.
func (p *Process) After(d int64) int64 { return p.after(d) }

// Random fills b with the process's random bytes.
func (p *Process) Random(b []byte) { simfs.Fill(p.rand, b) }

// RecordData adds the checksum of the data that a call has written to the trace, so that two runs
// diverge where their data first does.
func (p *Process) RecordData(checksum uint32) {
	if checksum != 0 {
		p.k.w.Note(sched.KindSyscall, p.sp.ID(), uint64(checksumID)|uint64(checksum)<<16)
	}
}

// Interruptible reports whether a signal can end the wait.
func (wp *WaitPoint) Interruptible() bool { return !wp.disk }

// Progress returns how many bytes the call has moved, and the virtual time of its timeout or 0.
func (wp *WaitPoint) Progress() (done int, due int64) { return wp.done, wp.due }
