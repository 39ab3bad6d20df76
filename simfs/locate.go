package simfs

import (
	"path"
	"strings"
)

// An observer must not change a run. Lookup and Stat can: they fill preset directories, which
// assigns inode numbers, and they generate content. The functions in this file do neither.

// Number returns the inode number, which survives renames and power losses.
func (n *Inode) Number() uint64 { return n.ino }

// Name returns an absolute path of the inode, or its last path if it was deleted.
func (n *Inode) Name() string {
	last, ok := n.path()
	if !ok && n.nlink > 0 {
		if other := n.disk.root.search(n); other != "" { // another hard link
			return other
		}
	}
	if last == "" {
		return "/#" + utoa(n.ino) // made by O_TMPFILE
	}
	return last
}

// search returns the first path from n to target, with a leading slash, or "" if there is none.
func (n *Inode) search(target *Inode) string {
	for _, name := range sortedNames(n.entries) {
		if n.entries[name] == target {
			return "/" + name
		}
		if rest := n.entries[name].search(target); rest != "" {
			return "/" + name + rest
		}
	}
	return ""
}

// Locate is [Disk.Lookup] without side effects. It returns the clean absolute path that name leads
// to, and the inode there or nil. It does not see preset files that no lookup has reached yet, and
// does not follow the system's links in /proc and /dev.
func (d *Disk) Locate(at *Inode, name string, follow bool) (string, *Inode) {
	given := name
	for links := 0; ; {
		if path.IsAbs(name) {
			at = d.root
		}
		first, rest, _ := strings.Cut(strings.TrimLeft(name, "/"), "/")
		rest = strings.TrimLeft(rest, "/")
		n := at.entries[first]
		switch first {
		case "", ".":
			n = at
		case "..":
			n = at.parent
		}
		switch {
		case n != nil && n.kind == SymbolicLink && !n.system && (follow || rest != "") && links < maxSymlinks:
			links++
			name = n.target() + "/" + rest
		case links == 0 && rest == "" && path.IsAbs(given) && path.Clean(given) == given && at.disk == d:
			return given, n
		case rest == "":
			return path.Join(at.Name(), first), n
		case n == nil || n.kind != Directory:
			return path.Join(at.Name(), first, rest), nil
		default:
			at, name = n, rest
		}
	}
}
