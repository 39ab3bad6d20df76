//go:build dstsim

package inhost

import (
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/simfs"
)

// A mirror puts directories of the real machine on a host's disk, at the same paths. A directory is
// listed and a file is read when the host first uses it, and the host's changes stay on its disk.
// Files that cannot be read are left out.
//
// Its methods run in kernel context, where system calls are real. They avoid package os, whose
// state belongs to the host's process, and cache nothing, so that every run does the same work.
type mirror struct{ root *simfs.Inode }

// addTree adds the contents of a directory.
func (m mirror) addTree(path string) {
	if dir := m.makeDir(path); dir != nil {
		dir.PresetEntries(func(dir *simfs.Inode) { m.fill(dir, path) })
	}
}

// addCopy adds a real file or directory under another path. Trees that are added later leave it there.
func (m mirror) addCopy(from, to string) {
	if dir := m.makeDir(filepath.Dir(to)); dir != nil {
		m.add(dir, filepath.Base(to), from)
	}
}

// makeDir creates a directory and its parents. It returns nil if something else is in the way.
func (m mirror) makeDir(path string) *simfs.Inode {
	dir := m.root
	for name := range strings.FieldsFuncSeq(path, func(c rune) bool { return c == '/' }) {
		if next := dir.Entry(name); next == nil {
			dir = dir.PresetDir(name, 0o755)
		} else if dir = next; !dir.IsDir() {
			return nil
		}
	}
	return dir
}

func (m mirror) fill(dir *simfs.Inode, path string) {
	for _, name := range listReal(path) {
		m.add(dir, name, path+"/"+name)
	}
}

// add adds what a real path names to dir.
func (m mirror) add(dir *simfs.Inode, name, path string) {
	const readable = 4 // R_OK
	var stat syscall.Stat_t
	if syscall.Lstat(path, &stat) != nil {
		return
	}
	switch stat.Mode & syscall.S_IFMT {
	case syscall.S_IFDIR:
		if child := dir.PresetDir(name, 0o755); child.IsDir() {
			child.PresetEntries(func(child *simfs.Inode) { m.fill(child, path) })
		}
	case syscall.S_IFREG:
		if stat.Size <= simfs.MaxSize && (stat.Mode&0o444 == 0o444 || syscall.Access(path, readable) == nil) {
			mode := uint32(0o644) // as in Git, so that a run does not depend on the umask
			if stat.Mode&syscall.S_IXUSR != 0 {
				mode = 0o755
			}
			dir.PresetFile(name, mode, stat.Size, func(data []byte) syscall.Errno { return readReal(path, data) })
		}
	case syscall.S_IFLNK:
		buf := make([]byte, syscall.PathMax)
		if n, err := syscall.Readlink(path, buf); err == nil {
			m.addLink(dir, name, path[:strings.LastIndexByte(path, '/')], string(buf[:n]))
		}
	}
}

// addLink adds a symbolic link, and on its first use, a target outside of the mirrored trees.
func (m mirror) addLink(dir *simfs.Inode, name, parent, target string) {
	source := strings.TrimRight(target, "/")
	if !filepath.IsAbs(target) {
		source = parent + "/" + source // not cleaned: parent may lead through links
	}
	pending := !mirrored(filepath.Clean(source))
	dir.PresetSymlink(name, func() string {
		if pending && syscall.Access(source, syscall.F_OK) == nil {
			pending = false
			parent, name := filepath.Split(source)
			if dir := m.makeDir(parent); dir != nil && dir.Entry(name) == nil {
				m.add(dir, name, source)
			}
		}
		return target
	})
}

func mirrored(path string) bool {
	return slices.ContainsFunc(request.Trees, func(tree string) bool { return strings.HasPrefix(path, tree+"/") })
}

// listReal returns the sorted names in a real directory.
func listReal(path string) (names []string) {
	fd, err := syscall.Open(path, syscall.O_DIRECTORY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	defer func() { _ = syscall.Close(fd) }()
	for buf := make([]byte, 8192); ; {
		n, err := syscall.ReadDirent(fd, buf)
		if err != nil || n == 0 {
			slices.Sort(names)
			return names
		}
		_, _, names = syscall.ParseDirent(buf[:n], -1, names)
	}
}

// readReal fills data from a real file.
func readReal(path string, data []byte) syscall.Errno {
	fd, err := syscall.Open(path, syscall.O_CLOEXEC, 0)
	if err != nil {
		return syscall.EIO
	}
	defer func() { _ = syscall.Close(fd) }()
	for len(data) > 0 {
		n, err := syscall.Read(fd, data)
		if err != nil || n == 0 {
			return syscall.EIO
		}
		data = data[n:]
	}
	return 0
}
