package simfs

import (
	"encoding/binary"
	"strings"
	"syscall"
	"time"

	"github.com/dstkit/dst/sched"
)

// Limits of names and paths, as on Linux.
const (
	maxName     = 255
	maxPath     = 4096
	maxSymlinks = 40
)

// An Rdev is the number of a character device, as in stat's st_rdev.
type Rdev uint64

// The devices there are.
const (
	RdevNull    Rdev = 1<<8 | 3
	RdevZero    Rdev = 1<<8 | 5
	RdevFull    Rdev = 1<<8 | 7
	RdevRandom  Rdev = 1<<8 | 8
	RdevUrandom Rdev = 1<<8 | 9
)

// A Disk is the file system of one host. It outlives the host's processes.
type Disk struct {
	// The exported fields are the simulator's own. It uses them in kernel context, and each may be nil.

	Tap func(DiskEvent) // like the function of [Disk.Observe], which belongs to the test

	// These select files and directories by their paths.
	Undisturbed func(path string) bool // the faults of [Disk.Disturb] spare them
	Spared      func(path string) bool // likewise, and no fault is aimed at them
	WrittenBack func(path string) bool // they have been written back whenever the power fails

	world  *sched.World
	host   string
	key    uint64 // of the random decisions about it
	losses uint64 // how often it lost power
	random *sched.Stream
	clock  func() int64
	owner  func() (uid, gid uint32)
	root   *Inode
	inodes uint64 // number given last
	walks  uint64 // number of the last walk over all inodes
	cookie uint32 // of the last rename
	born   int64  // when it was made
	given  *given // nil until something has run on the host

	fallbacks uint64 // the number given last to an inode of Kernel.Fallback

	freeNumbers []uint64 // of deleted inodes, sorted
	deleted     deletedFiles

	inMemory  bool // see MountMemory
	off       bool // the power is gone
	model     Model
	journal   []record
	committed uint64   // records that are durable
	dirty     []*Inode // with a log, or tainted
	arena     []byte   // memory for the data in logs
	arenaSize int
	stream    *sched.Stream // see draws

	metadataAge, dataAge time.Duration // see SetWriteback
	pulls                bool          // pullStores is registered with the world
	nextPull             int64         // when it is due

	maxPages, used int64 // limit of space; 0 is none
	maxLive, live  int64 // limit of inodes
	system         []presetFill
	postponed      []string // see Pristine
	rules          []*rule
	trouble        *Faults // see Disturb; or nil
	called         uint8   // a bit for each Class: see Used
	faulty         bool    // there are rules or trouble: off the fast path

	programs map[string]*Inode // by name: see install

	kernel   Kernel                     // or nil
	clockLag func() int64               // that of the kernel, or nil
	observer func(DiskEvent)            // see Observe
	deafTo   func(Kind) bool            // see Deafen
	watch    func(Class, time.Duration) // see Watch
}

// New returns the disk of a new host: /dev with its devices, /etc, /proc,
// /tmp, /root, /run, /usr and /var, all of it durable. What /dev/urandom gives follows
// from the host's stream "rand".
func New(w *sched.World, host string) *Disk {
	d := &Disk{world: w, host: host, key: sched.Thing(host).Key(), random: w.HostStream("rand", host), born: w.Now()}
	d.metadataAge, d.dataAge = commitInterval, dirtyExpiry+flushInterval
	d.system, d.postponed = make([]presetFill, 0, 4), make([]string, 0, 4)
	d.root = d.newInode(Directory, 0o755)
	d.root.parent = d.root
	d.root.nlink = 2
	d.root.presets = []func(*Inode){presetRoot}
	return d
}

func presetRoot(root *Inode) {
	dev := root.PresetDir("dev", 0o755)
	dev.presets = append(dev.presets, presetDev)
	root.PresetDir("etc", 0o755)
	root.PresetDir("proc", 0o555)
	root.PresetDir("root", 0o700)
	root.PresetDir("run", 0o755)
	root.PresetDir("tmp", 0o1777)
	u := root.PresetDir("usr", 0o755)
	u.presets = append(u.presets, presetUsr)
	v := root.PresetDir("var", 0o755)
	v.presets = append(v.presets, presetVar)
	d := root.disk
	for _, s := range d.system {
		d.addPreset(s.name, s.fill)
	}
	for _, path := range d.postponed {
		d.Pristine(path)
	}
}

func presetDev(dev *Inode) {
	for _, device := range [...]struct {
		name string
		rdev Rdev
	}{{"null", RdevNull}, {"zero", RdevZero}, {"full", RdevFull}, {"random", RdevRandom}, {"urandom", RdevUrandom}} {
		n := dev.disk.newInode(Device, 0o666)
		n.rdev = device.rdev
		dev.preset(device.name, n)
	}
}

func presetUsr(u *Inode) {
	u.PresetDir("bin", 0o755)
	u.PresetDir("lib", 0o755)
	u.PresetDir("share", 0o755)
	u.PresetDir("local", 0o755).PresetDir("bin", 0o755).showExecutables()
}

// showExecutables gives each process its own executable in the directory, unless another file has
// that name. It is neither listed nor stored, so other processes and snapshots are not affected.
func (n *Inode) showExecutables() {
	var found map[string]*Inode
	n.find = func(name string) *Inode {
		if n.disk.kernel == nil || !n.disk.kernel.Runs(name) {
			return n.disk.programs[name]
		}
		if found[name] == nil {
			file := n.disk.newInode(Generated, 0o755)
			file.nlink, file.parent, file.name, file.system = 1, n, strings.Clone(name), true
			file.gen = func() []byte { return []byte("a simulated program\n") }
			if found == nil {
				found = map[string]*Inode{}
			}
			found[file.name] = file
		}
		return found[name]
	}
}

func presetVar(v *Inode) {
	v.PresetDir("lib", 0o755)
	v.PresetDir("log", 0o755)
	v.PresetDir("tmp", 0o1777)
}

// now returns the timestamp for a change of a file.
func (d *Disk) now() int64 {
	if d.clockLag != nil {
		return d.exactNow() - d.clockLag()
	}
	return d.exactNow()
}

func (d *Disk) exactNow() int64 {
	if d.clock != nil {
		return d.clock()
	}
	return d.world.Now()
}

// SetClock sets the clock for the times of files: the host's wall clock. Without it they
// have the world's time.
func (d *Disk) SetClock(now func() int64) {
	d.clock = now
	d.clockLag = nil
}

func (d *Disk) newInode(kind Kind, mode uint32) *Inode {
	d.inodes++
	now := d.now()
	n := &Inode{disk: d, ino: d.inodes, kind: kind, mode: mode & 0o7777, atime: now, mtime: now, ctime: now}
	if kind == Directory {
		n.nlink = 2
	}
	return n
}

// make is newInode for calls of a process, which fail if the disk is full.
func (dir *Inode) make(kind Kind, mode uint32) (*Inode, syscall.Errno) {
	d := dir.disk
	if errno := dir.makeFault(); errno != 0 {
		return nil, errno
	}
	if d.limited() {
		if d.maxLive > 0 && d.live >= d.maxLive {
			return nil, syscall.ENOSPC
		}
		d.live++
	}
	n := d.newInode(kind, mode)
	n.reused = d.reuseNumber()
	if d.owner != nil {
		n.uid, n.gid = d.owner()
	}
	if dir.mode&syscall.S_ISGID != 0 { // inherited
		n.gid = dir.gid
		if kind == Directory {
			n.mode |= syscall.S_ISGID
		}
	}
	return n, 0
}

// Root returns the root directory.
func (d *Disk) Root() *Inode { return d.root }

// OpenFlags say how [Disk.Open] opens: the O_ flags that concern a path.
type OpenFlags struct {
	Create, Exclusive, Truncate bool
	DirectoryOnly, NoFollow     bool
	Write                       bool // opened for writing
	PathOnly                    bool // O_PATH
	Resolve                     Resolve
}

// Open finds or makes what path names.
func (d *Disk) Open(at *Inode, path string, f OpenFlags, mode uint32) (*Inode, syscall.Errno) {
	if f.Create {
		f.Resolve |= creating
	}
	p, errno := d.walk(at, path, !f.NoFollow && !(f.Create && f.Exclusive), f.Resolve)
	if errno != 0 {
		return nil, errno
	}
	n := p.node
	switch {
	case n == nil && !f.Create:
		return nil, syscall.ENOENT
	case n == nil && p.dirs:
		return nil, syscall.EISDIR
	case n == nil && p.readOnly():
		return nil, syscall.EROFS
	case n == nil:
		if p.dir.nlink == 0 {
			return nil, syscall.ENOENT
		}
		if p.dir.listing != nil {
			return nil, syscall.EACCES
		}
		n, errno = p.dir.make(Regular, mode)
		if errno == 0 {
			d.link(p.dir, p.name, n)
			n.Happened(EventOpen)
		}
		return n, errno
	case f.Create && f.Exclusive:
		return nil, syscall.EEXIST
	case n.kind == SymbolicLink && f.DirectoryOnly && !f.Create:
		return nil, syscall.ENOTDIR
	case n.kind == SymbolicLink && !f.PathOnly:
		return nil, syscall.ELOOP
	case n.kind == Directory && (f.Write || f.Create || f.Truncate):
		return nil, syscall.EISDIR
	case n.kind != Directory && f.DirectoryOnly:
		return nil, syscall.ENOTDIR
	case n.external != nil && (f.Write || f.Truncate):
		return nil, syscall.EROFS
	case n.kind == Generated && f.Write:
		if n.mode&0o200 == 0 {
			return nil, syscall.EACCES
		}
		n.plain()
	case n.kind == Socket && !f.PathOnly:
		return nil, syscall.ENXIO
	}
	if errno := n.fetch(); errno != 0 {
		return nil, errno
	}
	if !f.PathOnly && n.kind != Fifo { // whose opening may have to wait
		n.Happened(EventOpen)
	}
	if f.Truncate && n.kind == Regular {
		return n, n.Truncate(0)
	}
	return n, 0
}

// readDevice is read on a character device.
func (d *Disk) readDevice(dev Rdev, b []byte) (int, syscall.Errno) {
	switch dev {
	case RdevNull:
		return 0, 0
	case RdevZero, RdevFull:
		zero(b)
		return len(b), 0
	case RdevRandom, RdevUrandom:
		Fill(d.random, b)
		return len(b), 0
	}
	return 0, syscall.ENXIO
}

// writeDevice is write on a character device.
func (d *Disk) writeDevice(dev Rdev, b []byte) (int, syscall.Errno) {
	if dev == RdevFull {
		return 0, syscall.ENOSPC
	}
	return len(b), 0
}

// Fill fills b, which may be the program's memory, with random bytes.
func Fill(s *sched.Stream, b []byte) {
	var word [8]byte
	for len(b) > 0 {
		binary.LittleEndian.PutUint64(word[:], s.Uint64())
		b = b[move(b, word[:]):]
	}
}
