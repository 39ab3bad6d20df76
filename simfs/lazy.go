package simfs

import (
	"slices"
	"strings"
	"syscall"
)

// PresetEntries sets a function that adds entries to the directory when it is first used, or at
// once if it has been used.
func (n *Inode) PresetEntries(fill func(dir *Inode)) {
	n.presets = append(n.presets, fill)
	if n.loaded {
		n.load()
	}
}

// PresetFile puts a regular file into a directory that is being filled. Read supplies its content
// when it is first opened, read or truncated; if read fails, so does that call.
func (n *Inode) PresetFile(name string, mode uint32, size int64, read func(content []byte) syscall.Errno) {
	child := n.disk.newInode(Regular, mode)
	child.data.size, child.synced.size, child.unread = size, size, read
	n.preset(name, child)
}

// fetch reads the content of a file of [Inode.PresetFile], unless it has been read.
func (n *Inode) fetch() syscall.Errno {
	if n.unread == nil {
		return 0
	}
	data := make([]byte, n.data.size)
	if errno := n.unread(data); errno != 0 {
		return errno
	}
	for part := range slices.Chunk(data, PageSize) {
		n.data.pages = append(n.data.pages, &page{b: part})
	}
	n.synced.share(&n.data)
	n.unread, n.system = nil, false
	n.disk.recount()
	return 0
}

// Pristine reports whether the generated file that a new disk has at a clean, absolute path is
// still there, unchanged and unwatched. It is called in kernel context.
//
// On an unused disk, it postpones the lookup until the first use. The lookup creates inodes, and
// saved failures identify files by their inode numbers.
func (d *Disk) Pristine(path string) bool {
	n := d.root
	if !n.loaded {
		if !slices.Contains(d.postponed, path) {
			d.postponed = append(d.postponed, path)
		}
		return true
	}
	for name := range strings.SplitSeq(path[1:], "/") {
		if n = n.Entry(name); n == nil || !n.original || len(n.watchers) > 0 {
			return false
		}
	}
	return n.kind == Generated
}
