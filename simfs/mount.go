package simfs

import (
	"cmp"
	"io"
	"io/fs"
	"slices"
	"sync"
	"syscall"

	"github.com/dstkit/dst/sched"
)

// An External is a file, directory or symbolic link of the real machine. Processes can read it but
// not change it. It is not subject to faults, takes no space, and is not part of snapshots.
type External interface {
	io.ReaderAt
	Path() string
	Mode() fs.FileMode
	Size() int64
	Target() string             // of a symbolic link
	Names() []string            // of a directory, sorted
	Child(name string) External // nil if there is none
}

// Inode numbers of the mounted file systems begin here.
const (
	firstExternal = 1 << 60
	firstInMemory = 1 << 61
	firstFallback = 1 << 62
)

// Mount makes the entries of an external directory visible in the directory at path, which it
// creates if needed. The disk's own entries take precedence, and only they are listed. If dir is a
// symbolic link, Mount copies it. It is called in kernel context.
func (d *Disk) Mount(path string, dir External) {
	defer d.noFaults()()
	n, errno := d.Lookup(d.root, path, false)
	switch {
	case errno != 0 && dir.Mode()&fs.ModeSymlink != 0:
		d.PutSymlinkFunc(path, sync.OnceValue(dir.Target))
		return
	case errno != 0:
		if d.mkdirAll(path, 0o755) != 0 {
			return
		}
		d.syncPath(path)
		n, _ = d.Lookup(d.root, path, false)
	}
	if !n.IsDir() || n.external != nil || slices.Contains(n.mounts, dir.Path()) {
		return
	}
	earlier, find := n.find, n.finder(dir)
	n.mounts, n.find = append(slices.Clip(n.mounts), dir.Path()), find
	if earlier != nil {
		n.find = func(name string) *Inode { return cmp.Or(earlier(name), find(name)) }
	}
}

// finder returns a function that looks up the entries of dir as children of n.
func (n *Inode) finder(dir External) func(name string) *Inode {
	found := map[string]*Inode{}
	return func(name string) *Inode {
		if child := found[name]; child != nil {
			return child
		}
		e := dir.Child(name)
		if e == nil {
			return nil
		}
		child := n.newExternal(e)
		found[child.name] = child
		return child
	}
}

// newExternal returns the inode of e as a child of n.
func (n *Inode) newExternal(e External) *Inode {
	child := &Inode{
		disk: n.disk, ino: firstExternal + sched.Thing(e.Path()).Key()%firstExternal, external: e,
		mode: 0o644, nlink: 1, system: true, loaded: true, parent: n, name: e.Path()[len(parentOf(e.Path())):],
		atime: sched.Epoch, mtime: sched.Epoch, ctime: sched.Epoch,
	}
	if e.Mode()&0o100 != 0 { // the other bits depend on the umask of whoever installed it
		child.mode = 0o755
	}
	switch {
	case e.Mode().IsDir():
		child.kind, child.nlink, child.listing, child.find = Directory, 2, e.Names, child.finder(e)
	case e.Mode()&fs.ModeSymlink != 0:
		child.kind, child.mode, child.target = SymbolicLink, 0o777, sync.OnceValue(e.Target)
	default:
		child.data.size = e.Size()
	}
	return child
}

// Install shows a file in /usr/local/bin, in place of an earlier one with the same name. The disk's
// own entries take precedence. It is called in kernel context.
func (d *Disk) Install(program External) {
	defer d.noFaults()()
	dir, errno := d.Lookup(d.root, "/usr/local/bin", true)
	if errno != 0 {
		return
	}
	if d.programs == nil {
		d.programs = map[string]*Inode{}
	}
	if n := dir.newExternal(program); d.programs[n.name] == nil || d.programs[n.name].external != program {
		d.programs[n.name] = n
	}
}

// External returns the real file that n stands for, or nil.
func (n *Inode) External() External { return n.external }

func (n *Inode) readExternal(b []byte, off int64) (int, syscall.Errno) {
	buf := make([]byte, max(0, min(int64(len(b)), n.data.size-off)))
	if got, _ := n.external.ReadAt(buf, off); got < len(buf) {
		return 0, syscall.EIO
	}
	return move(b, buf), 0
}

// readOnly reports whether the place, or the directory that it would be created in, is external,
// or whether the place is a process's own executable: see [Inode.showExecutables].
func (p place) readOnly() bool {
	if p.node == nil {
		return p.dir.external != nil
	}
	return p.dir.external != nil || p.node.external != nil || p.node.kind == Generated && p.dir.entries[p.name] == nil
}

// MountMemory mounts an empty file system at /dev/shm, in place of an earlier one. Like tmpfs, it
// has no faults and no latency. It is called in kernel context.
func (d *Disk) MountMemory() {
	dev, errno := d.Lookup(d.root, "/dev", true)
	if errno != 0 {
		return
	}
	m := New(d.world, d.host)
	m.clock, m.owner, m.inodes, m.inMemory = d.clock, d.owner, firstInMemory, true
	m.clockLag = d.clockLag
	root := m.newInode(Directory, 0o1777)
	root.parent, root.name, root.loaded = dev, "shm", true
	m.root = d.root // for paths, which lead through the mount point
	dev.find = func(name string) *Inode {
		if name != root.name {
			return nil
		}
		return root
	}
}

// InMemory reports whether n is below /dev/shm.
func (n *Inode) InMemory() bool { return n.disk.inMemory }

// SetOwner sets a function that returns the owner of a file that is being created. Without it, the
// owner is root.
func (d *Disk) SetOwner(owner func() (uid, gid uint32)) { d.owner = owner }
