package simfs

import "slices"

// The files that a new disk has are durable from the beginning and have no log. Most
// directories are filled when they are first used, since most hosts never look into them.

// Preset sets a function that fills a directory of the root when it is first used. The
// directory is made if it is not there. Names that it already has, because a test wrote them,
// are left alone.
func (d *Disk) Preset(name string, fill func(dir *Inode)) {
	d.system = append(d.system, presetFill{name, fill})
	if d.root.loaded {
		d.addPreset(name, fill)
	}
}

// A presetFill is what Preset was called with.
type presetFill struct {
	name string
	fill func(dir *Inode)
}

func (d *Disk) addPreset(name string, fill func(dir *Inode)) {
	dir := d.root.Entry(name)
	if dir == nil {
		dir = d.root.PresetDir(name, 0o755)
	}
	dir.PresetEntries(fill)
}

// load fills the directory with what it begins with.
func (n *Inode) load() {
	n.loaded = true
	for len(n.presets) > 0 {
		fill := n.presets[0]
		n.presets = n.presets[1:]
		fill(n)
	}
	n.presets = nil
}

// preset enters a new inode under a name that is free, and reports whether it was.
func (n *Inode) preset(name string, child *Inode) bool {
	if n.entries[name] != nil {
		return false
	}
	child.atime, child.mtime, child.ctime = n.disk.born, n.disk.born, n.disk.born
	child.system = child.kind != Directory
	n.set(name, child)
	child.original = true
	child.linked(n)
	return true
}

// PresetDir puts a directory into one that is being filled, and returns what is
// there.
func (n *Inode) PresetDir(name string, mode uint32) *Inode {
	child := n.disk.newInode(Directory, mode)
	if !n.preset(name, child) {
		return n.entries[name]
	}
	return child
}

// PresetGenerated is [Disk.Generate] in a directory that is being filled.
func (n *Inode) PresetGenerated(name string, gen func() []byte) {
	child := n.disk.newInode(Generated, 0o444)
	child.gen = gen
	n.preset(name, child)
}

// PresetDefault is PresetGenerated for a file that may be written. The first write makes it an
// ordinary file, which begins with the last content that gen returned.
func (n *Inode) PresetDefault(name string, gen func() []byte) {
	child := n.disk.newInode(Generated, 0o644)
	child.gen = gen
	n.preset(name, child)
}

// plain turns a generated file into a regular one with the same content, which is durable.
func (n *Inode) plain() {
	content, mtime := slices.Clone(n.Content()), n.mtime
	n.kind, n.system = Regular, false
	for off := 0; off < len(content); off += PageSize {
		n.data.put(content[off:min(len(content), off+PageSize)], int64(off))
	}
	n.synced.share(&n.data)
	n.mtime, n.gen, n.last = mtime, nil, ""
}

// PresetListed adds a directory whose entries are made on demand: names returns their sorted
// names, find the inode of one of them, or nil. Processes cannot change it.
func (n *Inode) PresetListed(name string, names func() []string, find func(name string) *Inode) {
	child := n.disk.newInode(Directory, 0o555)
	child.listing, child.find, child.loaded = names, find, true
	n.preset(name, child)
	child.system = true
}

// MagicLink returns a symbolic link for [Inode.PresetListed] like those in /proc/self/fd: readlink
// returns target, but opening it leads to an inode, even if that has no name any more.
func (n *Inode) MagicLink(name, target string, to *Inode) *Inode {
	l := n.disk.newInode(SymbolicLink, 0o777)
	l.nlink, l.parent, l.name, l.system = 1, n, name, true
	l.target = func() string { return target }
	l.jump = func() *Inode { return to }
	return l
}

// PresetSymlink is [Disk.PutSymlinkFunc] in a directory that is being filled.
func (n *Inode) PresetSymlink(name string, target func() string) {
	child := n.disk.newInode(SymbolicLink, 0o777)
	child.target = target
	n.preset(name, child)
}

// PresetFind sets a function that finds inodes in the directory that are not among its listed
// entries.
func (n *Inode) PresetFind(find func(name string) *Inode) { n.find = find }

// Hidden returns a directory for [Inode.PresetFind].
func (n *Inode) Hidden(name string) *Inode {
	dir := n.disk.newInode(Directory, 0o555)
	dir.nlink, dir.parent, dir.name, dir.system, dir.loaded = 2, n, name, true, true
	return dir
}

// Executable puts an executable file at path, whose content gen returns, unless there is
// something already.
func (d *Disk) Executable(path string, gen func() []byte) {
	defer d.noFaults()()
	if n, errno := d.Lookup(d.root, path, true); errno == 0 && n.external == nil {
		return
	}
	d.Generate(path, gen)
	if n, errno := d.Lookup(d.root, path, true); errno == 0 {
		n.mode = 0o755
	}
}
