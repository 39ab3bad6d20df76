package simfs

import (
	"slices"
	"strings"
)

// A StoredFile is a file that holds state of a program.
type StoredFile struct {
	Path string
	Used int // its size without the space that is only reserved at its end
}

// StoredFiles returns the regular files that have data, sorted by path. It leaves out those of the
// system and /etc, which hold no state of a program.
func (d *Disk) StoredFiles() (files []StoredFile) {
	for _, n := range d.all() {
		own := n.kind == Regular && n.nlink > 0 && !n.system && !n.fallback && n.external == nil && n.unread == nil
		if !own || strings.HasPrefix(n.Name(), "/etc/") {
			continue
		}
		var used int64
		n.EachPage(func(off int64, b []byte) { used = off + int64(len(b)) })
		if used = min(used, n.data.size); used > 0 {
			files = append(files, StoredFile{Path: n.Name(), Used: int(used)})
		}
	}
	slices.SortFunc(files, func(a, b StoredFile) int { return strings.Compare(a.Path, b.Path) })
	return files
}

// Damage flips the lowest bit of a byte of a file on the medium, or cuts the file short before that
// byte. The offset wraps around at the file's size. It does nothing if the file is missing or empty.
func (d *Disk) Damage(path string, offset int, cut bool) {
	defer d.noFaults()()
	_, n := d.Locate(d.root, path, true)
	if n == nil || n.kind != Regular || n.data.size == 0 {
		return
	}
	at := int64(offset) % n.data.size
	mtime, ctime := n.mtime, n.ctime
	if cut {
		_ = n.Truncate(at) // it fails only for files of other kinds
	} else {
		flipped := []byte{1}
		if page := n.Page(at); int(at%PageSize) < len(page) {
			flipped[0] ^= page[at%PageSize]
		}
		_, _ = n.WriteAt(flipped, at) // a hole on a full disk stays as it is
	}
	n.sync(false)
	n.mtime = mtime
	n.ctime = ctime
	n.tell(DiskEvent{What: Damaged, Off: at})
}
