package simfs

import (
	"fmt"
	"io/fs"
	"path"
	"slices"

	"github.com/dstkit/dst/internal/kernel/image/dirtree"
)

// Export returns the directory at dir and everything below it, parents first. Hard links become
// separate files, and sockets and named pipes are left out. It is called in kernel context.
func (d *Disk) Export(dir string) ([]dirtree.File, error) {
	defer d.noFaults()()
	n, errno := d.Lookup(d.root, dir, true)
	if errno != 0 {
		return nil, &fs.PathError{Op: "export", Path: dir, Err: errno}
	}
	if !n.IsDir() {
		return nil, fmt.Errorf("%s is not a directory", dir)
	}
	return n.export(nil, ".")
}

func (n *Inode) export(files []dirtree.File, name string) (_ []dirtree.File, err error) {
	f := dirtree.File{Path: name, Mode: n.mode, UID: n.uid, GID: n.gid}
	switch n.kind {
	case Regular:
		f.Kind, f.Data = dirtree.Regular, make([]byte, n.exportedSize())
		f.Hole = n.data.size - int64(len(f.Data))
		if _, errno := n.ReadAt(f.Data, 0); errno != 0 {
			return nil, &fs.PathError{Op: "read", Path: n.Where(), Err: errno}
		}
		files = append(files, f)
	case SymbolicLink:
		f.Kind, f.Data = dirtree.Link, []byte(n.target())
		files = append(files, f)
	case Directory:
		f.Kind = dirtree.Directory
		files = append(files, f)
		for _, child := range n.Names() {
			if files, err = n.Entry(child).export(files, path.Join(name, child)); err != nil {
				return nil, err
			}
		}
	}
	return files, nil
}

// exportedSize returns the size of a regular file without a long tail that was never written, as in a
// database's preallocated log. A short one is kept, so that it stays allocated on a full disk.
func (n *Inode) exportedSize() int64 {
	const alwaysKept = 4 << 20
	if n.memory != nil { // a mapping may have newer data
		return n.data.size
	}
	pages := n.data.pages
	for len(pages) > 0 && len(pages[len(pages)-1].bytes()) == 0 {
		pages = pages[:len(pages)-1]
	}
	return min(n.data.size, max(int64(len(pages))*PageSize, alwaysKept))
}

// Import creates the result of [Disk.Export] at dir, which must be empty or missing. The files are
// durable, and share their data with the argument. It is called in kernel context.
func (d *Disk) Import(dir string, files []dirtree.File) error {
	defer d.noFaults()()
	if errno := d.mkdirAll(dir, 0o755); errno != 0 {
		return &fs.PathError{Op: "mkdir", Path: dir, Err: errno}
	}
	d.syncPath(dir)
	top, _ := d.Lookup(d.root, dir, true)
	if top.size() > 0 || top.external != nil {
		return fmt.Errorf("expected %s to be empty or missing, found files in it", dir)
	}
	dirs := map[string]*Inode{}
	for _, f := range files {
		n := top
		if f.Path != "." {
			parent := dirs[path.Dir(f.Path)]
			n = d.newInode([...]Kind{dirtree.Regular: Regular, dirtree.Link: SymbolicLink, dirtree.Directory: Directory}[f.Kind], 0)
			parent.set(path.Base(f.Path), n)
			n.linked(parent)
		}
		n.mode, n.uid, n.gid = f.Mode, f.UID, f.GID
		switch f.Kind {
		case dirtree.Directory:
			dirs[f.Path] = n
		case dirtree.Link:
			n.target = func() string { return string(f.Data) }
		case dirtree.Regular:
			pages := make([]page, 0, (len(f.Data)+PageSize-1)/PageSize)
			n.data = content{pages: make([]*page, cap(pages)), size: int64(len(f.Data)) + f.Hole}
			for part := range slices.Chunk(f.Data, PageSize) {
				pages = append(pages, page{b: part})
				n.data.pages[len(pages)-1] = &pages[len(pages)-1]
			}
			n.synced.share(&n.data)
		}
	}
	d.recount()
	return nil
}
