package simfs

import "syscall"

// A Kind is what an inode is.
type Kind uint8

const (
	Regular      Kind = iota // a file of pages
	Directory                // names of inodes
	SymbolicLink             // a path
	Device                   // a character device
	Generated                // a read-only file whose content a function makes
	Fifo                     // a named pipe
	Socket                   // the name of a Unix socket
)

// An Inode is one file, directory, link, device or other thing with a name on a
// disk.
//
// Its methods are called in kernel context. Its fields are what processes see: the
// page cache. The journal and the inode's log have the changes that may still be lost.
type Inode struct {
	disk *Disk
	ino  uint64
	kind Kind
	mode uint32 // permission bits
	uid  uint32
	gid  uint32

	// Its number; see reuse.go.
	reused      uint64   // the number of a deleted file that it shows instead of ino, or 0
	pinned      []*Inode // directories that it was removed from while in use
	pins        int32    // uses as a working directory or an executable, and entries in pinned lists
	numberFreed bool

	nlink   uint32
	opens   uint32 // open file descriptions and mappings
	gone    bool   // neither linked nor open: its space is free
	unnamed bool   // made without a name, and may get one
	system  bool   // part of a new disk, such as /dev: snapshots do not replace it
	parent  *Inode // the directory that it was last linked into; the root's is itself
	name    string // and under which name
	atime   int64
	mtime   int64
	ctime   int64

	// Durability; see journal.go and log.go.
	metaSeq uint64 // the journal's record up to which fsync has to make it durable
	dataSeq uint64 // the same for fdatasync
	marks   []mark
	log     []op
	logBase uint64 // number of log[0] among all operations of the file
	dirty   bool   // in disk.dirty
	delayed bool   // the log holds writes whose blocks are not allocated yet
	emptied bool   // truncated to nothing: closing it allocates
	tainted bool   // the medium differs from the cache in ways that are not in the log
	errSeq  uint32 // counts failed write-backs
	decided uint64 // how many random decisions were about it

	// Regular files.
	data, synced content
	bad          map[int64]bool // pages that cannot be read
	badMedium    map[int64]bool // pages that the cache still has, but the medium cannot be read at
	memory       Memory         // behind mappings of the file, or nil

	external External // see Mount
	mounts   []string // the paths of the directories that are mounted here

	unread func(content []byte) syscall.Errno // see PresetFile; nil once it has succeeded

	// Directories.
	entries map[string]*Inode
	names   []string // the entries' names, sorted; nil when it must be made again
	listing func() []string
	find    func(name string) *Inode
	synSeq  uint64 // under Any: changes below it are durable

	presets []func(dir *Inode) // make its first entries, when it is first used
	loaded  bool

	original bool // a preset has made it, and it has had no other name
	fallback bool // the hook Fallback has made it, so it is not among its parent's entries

	target func() string // SymbolicLink
	jump   func() *Inode // SymbolicLink: the inode that it leads to, if that does not follow from the target
	rdev   Rdev          // Device
	gen    func() []byte // Generated
	last   string        // Generated: the content when it was last looked at
	mark   uint64        // the last walk over all inodes that came here

	watchers []Watcher

	// Attached is what the kernel keeps of the inode while a process uses it:
	// the pipe of a Fifo, the socket of a Socket, locks and mappings of a file.
	Attached any
}

// An Attr has the attributes of an inode that stat returns.
type Attr struct {
	Ino                 uint64
	Kind                Kind
	Mode                uint32 // permission bits
	Nlink               uint32
	UID, GID            uint32
	Rdev                Rdev
	Size                int64
	Blocks              int64 // of 512 bytes
	Atime, Mtime, Ctime int64 // nanoseconds since the Unix epoch
}

// Kind returns what the inode is.
func (n *Inode) Kind() Kind { return n.kind }

// IsDir reports whether the inode is a directory.
func (n *Inode) IsDir() bool { return n.kind == Directory }

// Rdev returns the number of the device.
func (n *Inode) Rdev() Rdev { return n.rdev }

// Linked reports whether the inode has a name.
func (n *Inode) Linked() bool { return n.nlink > 0 }

// Size returns the length of the content.
func (n *Inode) Size() int64 {
	switch n.kind {
	case Regular:
		return n.data.size
	case SymbolicLink:
		return int64(len(n.target()))
	case Directory:
		return PageSize
	case Generated:
		return int64(len(n.Content()))
	}
	return 0
}

// Stat returns the inode's attributes.
func (n *Inode) Stat() Attr {
	a := Attr{
		Ino: n.shownNumber(), Kind: n.kind, Mode: n.mode, Nlink: n.nlink, UID: n.uid, GID: n.gid, Rdev: n.rdev,
		Size: n.Size(), // first: it may find that a generated file changed
	}
	a.Atime, a.Mtime, a.Ctime = n.atime, n.mtime, n.ctime
	switch n.kind {
	case Regular:
		a.Blocks = n.data.allocated() * (PageSize / 512)
		if n.external != nil { // it has no holes
			a.Blocks = (a.Size + PageSize - 1) / PageSize * (PageSize / 512)
		}
	case Directory:
		a.Blocks = PageSize / 512
	}
	return a
}

// Content makes the content of a generated file. The caller must not change it.
func (n *Inode) Content() []byte {
	b := n.gen()
	if string(b) != n.last {
		n.last = string(b)
		n.mtime = n.disk.exactNow() // resolvers would miss a second change of /etc/hosts within a tick
		n.ctime = n.mtime
	}
	return b
}

// Chmod sets the permission bits.
func (n *Inode) Chmod(mode uint32) {
	r := n.disk.record(record{kind: recAttr, node: n, mode: n.mode, uid: n.uid, gid: n.gid})
	r.save(n)
	n.mode = mode & 0o7777
	n.ctime = n.disk.now()
	n.changed()
	n.Happened(EventAttrib)
}

// Chown sets the owner; -1 leaves one as it is. As on Linux, it clears the
// set-user-ID bit, except on directories, and the set-group-ID bit if the
// group may execute the file.
func (n *Inode) Chown(uid, gid int32) {
	r := n.disk.record(record{kind: recAttr, node: n, mode: n.mode, uid: n.uid, gid: n.gid})
	r.save(n)
	if uid != -1 {
		n.uid = uint32(uid)
	}
	if gid != -1 {
		n.gid = uint32(gid)
	}
	if n.kind != Directory {
		n.mode &^= syscall.S_ISUID
		if n.mode&0o010 != 0 {
			n.mode &^= syscall.S_ISGID
		}
	}
	n.ctime = n.disk.now()
	n.changed()
	if uid != -1 || gid != -1 {
		n.Happened(EventAttrib)
	}
}

// SetTimes sets the times of last access and change.
func (n *Inode) SetTimes(atime, mtime int64) {
	r := n.disk.record(record{kind: recAttr, node: n, mode: n.mode, uid: n.uid, gid: n.gid})
	r.save(n)
	n.atime, n.mtime, n.ctime = atime, mtime, n.disk.now()
	n.changed()
}

// changed notes that fsync of the inode has to make all records of the journal so far durable.
func (n *Inode) changed() { n.metaSeq = n.disk.seq() }

// Accessed is called when a process reads the inode's content. The access time is
// updated as with the mount option relatime: if it is not later than the last change, or
// a day old.
func (n *Inode) Accessed() {
	const day = 24 * 3600e9
	now := n.disk.now()
	if n.atime <= n.mtime || n.atime <= n.ctime || now-n.atime >= day {
		n.atime = now
	}
}

// Readlink returns the target of a symbolic link.
func (n *Inode) Readlink() (string, syscall.Errno) {
	if n.kind != SymbolicLink {
		return "", syscall.EINVAL
	}
	return n.target(), 0
}

// Hold notes that the inode was opened once more.
func (n *Inode) Hold() { n.opens++ }

// Drop ends a Hold. Written says whether it was open for writing.
func (n *Inode) Drop(written bool) {
	n.opens--
	if n.emptied && written && !n.disk.off {
		// ext4's auto_da_alloc: a file that was truncated to nothing and written
		// anew is allocated when it is closed.
		n.emptied = false
		n.allocate()
	}
	n.free()
}

// free gives back the space of an inode that nobody can reach any more.
func (n *Inode) free() {
	n.freeNumber()
	if n.nlink > 0 || n.opens > 0 || n.gone {
		return
	}
	n.gone = true
	if d := n.disk; d.limited() {
		d.used -= n.data.allocated()
		d.live--
	}
	n.selfEvent(EventDeleteSelf)
	if n.kind == Regular {
		n.disk.noteDeleted(n)
	}
}
