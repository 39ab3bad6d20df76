//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"time"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/witness"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/dstkit/dst/simtime"
)

// A Machine is a simulated computer: a network stack, a disk, a clock, and a
// tree of processes. It boots, and goes down when its first process ends,
// however that ends; all others go with it, as in a container whose init exits
// (pid_namespaces(7)). Its methods are called in kernel context.
//
// What belongs to the hardware (stack, fs, clock) outlives a boot; what belongs
// to the running system starts anew in Boot.
type Machine struct {
	// CachesZone lets a Go program look for its time zone without waiting for the disk. It does that
	// in its first call of log.Print, perhaps under a lock that a crash would keep from the test.
	CachesZone bool

	k     *Kernel
	sm    *sched.Machine
	stack *simnet.Stack
	fs    *simfs.Disk
	clock *simtime.Clock

	first  *Process   // nil while the machine is down
	others []*Process // that live, or are zombies, in the order of their start
	init   *Process   // see initProcess
	pids   int        // how many process IDs have been assigned: see nextPID

	used      limit.Set // see usage.go
	notStored int64     // of the bytes written, those known to take no disk space

	listened time.Duration // when this boot first listened on a port, or -1
	// Serves has the ports that count for Listened. If it is empty, all do.
	Serves []uint16

	powerLosses int
	pauses      witness.Pauses
	hadGuest    bool           // a guest has run here
	hasShm      bool           // /dev/shm has been used, so each boot mounts it
	guestFiles  []*simfs.Inode // nil until each is used

	steps            int    // times that the wall clock was set, for timerfds
	hostname         string // if it was set
	inotifyInstances int    // of all processes: both count against limits of the user …
	inotifyWatches   int    // … and all processes of a machine are one user's

	// OnExit, if set, is called before the first process ends by itself: by
	// exit, or by a signal's default action (the code is then 128 and the
	// signal's number, as a shell reports it). OnDown is called when the
	// machine is down, whatever the reason.
	OnExit func(code int, sig syscall.Signal)
	OnDown func()
	// OnStop, if set, is called when a signal stops the first process, or
	// continues it.
	OnStop func(stop bool)
	// OnExec, if set, is called when the first process replaces its program by the one at path.
	OnExec func(path string)
}

// NewMachine declares a machine that has not booted. The caller may keep a
// value of its own with it as owner: see [sched.Machine].
func (k *Kernel) NewMachine(name string, owner any) *Machine {
	m := &Machine{k: k, sm: k.w.NewMachine(name)}
	m.sm.Owner = owner
	m.stack = k.net.AddHost(name)
	m.fs = simfs.New(k.w, name)
	m.clock = simtime.Of(m.sm)
	m.fs.SetClock(m.sm.Wall)
	m.fs.SetOwner(m.creator)
	m.fs.SetKernel(m)
	m.guestFiles = make([]*simfs.Inode, len(guestFiles))
	m.install()
	k.machines = append(k.machines, m)
	m.sm.Stepped = m.stepped
	return m
}

// Name returns the machine's name.
func (m *Machine) Name() string { return m.sm.Name() }

// Stack returns the machine's network stack.
func (m *Machine) Stack() *simnet.Stack { return m.stack }

// Disk returns the machine's disk.
func (m *Machine) Disk() *simfs.Disk { return m.fs }

// Clock returns the machine's clock.
func (m *Machine) Clock() *simtime.Clock { return m.clock }

// Boots returns how often the machine was booted.
func (m *Machine) Boots() int { return m.sm.Boots() }

// Listened returns when the latest boot first listened for TCP connections, or bound a UDP socket to
// a port of its choice. The socket may have been closed since.
func (m *Machine) Listened() (at time.Duration, ok bool) { return m.listened, m.listened >= 0 }

func (m *Machine) noteListening(port uint16) {
	if m.listened < 0 && (len(m.Serves) == 0 || slices.Contains(m.Serves, port)) {
		m.listened = m.k.w.Elapsed()
	}
}

// Process returns the machine's first process, or nil while the machine is down.
func (m *Machine) Process() *Process { return m.first }

// Boot starts the machine, which is down, and its first process, whose pid is
// 1000 the first time.
func (m *Machine) Boot(opts Options) *Process {
	m.pauses = nil
	sp := m.sm.Boot()
	m.stack.PowerOn()
	m.listened = -1
	m.hostname, m.inotifyInstances, m.inotifyWatches = "", 0, 0
	m.init = nil
	if m.hasShm {
		m.fs.MountMemory()
	}
	if m.pids > 0 && m.quirk(sched.ReusedPIDs) != 0 {
		m.pids = 0
	}
	p := m.newProcess(sp, opts)
	m.first = p
	// The standard descriptors lead to the test's log, not to files: what a
	// program prints belongs in the report of the seed, even if the disk is
	// lost.
	for fd := range p.std {
		p.std[fd].f = &file{kind: kindConsole, owner: p, fd: fd, refs: 1, flags: syscall.O_RDWR}
	}
	p.opened = len(p.std)
	return p
}

// Down ends all processes where they stand, as kill -9 does. What they wrote to
// files is still in the page cache, synced or not, since the machine itself
// stays up.
func (m *Machine) Down() {
	if m.first != nil {
		m.first.exit(128+int(syscall.SIGKILL), syscall.SIGKILL)
	}
}

// PowerLoss is the loss of power. All processes are gone; until the machine
// boots, packets to it meet silence instead of closed ports; and s decides what
// is left of what was not synced to disk.
//
// The order matters. The network and the disk are off before the processes end,
// because the end of a process closes its sockets and files, and a machine
// without power sends no FIN and writes nothing back.
func (m *Machine) PowerLoss(s *sched.Stream) {
	m.stack.PowerOff()
	m.fs.PowerOff()
	m.Down()
	m.fs.PowerLoss(s)
	m.powerLosses++
}

// LoseDisk is a power loss after which the disk has only the files that the test has given it.
func (m *Machine) LoseDisk() {
	m.stack.PowerOff()
	m.fs.PowerOff()
	m.Down()
	m.fs.Replace()
	m.powerLosses++
}

// bootID returns a UUID that changes at each power loss, by which programs know that there was one.
func (m *Machine) bootID() string {
	ids := sched.NewStream(m.k.w.Seed(), "boot_id", m.Name())
	for range m.powerLosses {
		uuid(ids)
	}
	return uuid(ids)
}

// caller returns the process of the calling goroutine, or nil if that is not on the machine.
func (m *Machine) caller() *Process {
	if p := current(); p != nil && p.m == m {
		return p
	}
	return nil
}

// Runs reports whether the calling process has a main package whose executable has this name.
func (m *Machine) Runs(name string) bool {
	p := m.caller()
	return p != nil && p.image != nil && base(p.image.path) == name
}

// creator returns the owner of a file that the calling goroutine creates on the machine's disk.
func (m *Machine) creator() (uid, gid uint32) {
	if p := m.caller(); p != nil {
		return p.creds.uid[1], p.creds.gid[1]
	}
	return 0, 0
}

// Paused reports whether the first process is paused.
func (m *Machine) Paused() bool { return m.first != nil && m.first.sp.Paused() }

// Pause stops all processes from running, until Resume.
func (m *Machine) Pause() {
	m.pauses.Set(m.k.w.Elapsed(), true)
	for _, sp := range m.sm.Processes() {
		sp.Pause()
	}
}

// Pauses returns those of the latest boot.
func (m *Machine) Pauses() witness.Pauses { return m.pauses }

// Resume ends Pause.
func (m *Machine) Resume() {
	m.pauses.Set(m.k.w.Elapsed(), false)
	for _, sp := range m.sm.Processes() {
		sp.Resume()
	}
}

// processes returns the first process and all others, zombies too.
func (m *Machine) processes() []*Process {
	if m.first == nil {
		return nil
	}
	return append([]*Process{m.first}, m.others...)
}

const initPID = 1

// initProcess returns the parent of the first process and of orphans. It runs nothing, and is there
// for programs that check on their parent.
func (m *Machine) initProcess() *Process {
	if m.init == nil {
		m.init = &Process{
			k: m.k, m: m, sp: m.first.sp, pid: initPID, pgid: initPID, started: m.first.started, cwd: m.fs.Root(),
			args: []string{"/sbin/init"}, opts: Options{Executable: "/sbin/init"},
			rlimits: defaultLimits(), nofile: rlimit{softFiles, hardFiles},
		}
	}
	return m.init
}
