package installed

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dstkit/dst/simfs"
)

// A File is a real file, directory or symbolic link.
type File struct {
	Version
	mode    fs.FileMode
	shownAs string  // see [Embedded]
	view    *View   // if a host sees the file
	seen    bool    // the manifest has its entry
	used    bool    // the manifest has its content
	link    string  // the target, once it has been read
	listed  []*File // the entries that a host has read from the directory
}

// A Version identifies the content of a real file, without reading it.
type Version struct {
	path           string
	size, modified int64
}

// Stat returns the file at path, or nil if programs cannot use it.
func Stat(path string) *File {
	info, err := os.Lstat(path)
	if err != nil || info.Mode().Type()&^(fs.ModeDir|fs.ModeSymlink) != 0 || hidden(path) {
		return nil
	}
	return &File{Version: Version{path, info.Size(), info.ModTime().UnixNano()}, mode: info.Mode()}
}

// hidden reports whether path belongs to a locale other than C, since machines differ in those.
func hidden(path string) bool {
	dir, name := filepath.Split(path)
	return strings.HasSuffix(dir, "/lib/locale/") && !strings.HasPrefix(name, "C.") || strings.HasSuffix(path, "/share/locale")
}

// Path returns the absolute path.
func (v Version) Path() string { return v.path }

// Size returns the length of a regular file.
func (v Version) Size() int64 { return v.size }

// Mode returns the type and the permissions.
func (f *File) Mode() fs.FileMode { return f.mode }

// Target returns the target of a symbolic link.
func (f *File) Target() string {
	if !f.seen {
		f.view.record(Entry, f.path, f.entryDigest())
	}
	return f.target()
}

func (f *File) target() string {
	if f.link == "" {
		target, _ := os.Readlink(f.path) // it may have been removed
		f.link = cmp.Or(target, "/nonexistent")
	}
	return f.link
}

// Names returns the sorted names in a directory. One that cannot be read is empty.
func (f *File) Names() (names []string) {
	entries := f.listed
	if entries == nil {
		entries = f.entries()
	}
	if f.view != nil && f.listed == nil {
		f.listed = entries
		f.view.record(Listing, f.path, listingDigest(entries))
	}
	for _, e := range entries {
		names = append(names, e.name())
	}
	return names
}

func (f *File) name() string { return filepath.Base(f.path) }

// entries returns the files that a listing of the directory shows, sorted by name.
func (f *File) entries() (list []*File) {
	entries, _ := os.ReadDir(f.path)
	zones := strings.Contains(f.path+"/", "/share/zoneinfo/")
	for _, e := range entries {
		if child := Stat(filepath.Join(f.path, e.Name())); child != nil && (!zones || child.isZone()) {
			list = append(list, child)
		}
	}
	return list
}

// Child returns an entry of a directory, or nil.
func (f *File) Child(name string) simfs.External {
	var child *File
	if i, listed := slices.BinarySearchFunc(f.listed, name, func(e *File, name string) int { return strings.Compare(e.name(), name) }); listed {
		child = f.listed[i]
	} else if child = Stat(filepath.Join(f.path, name)); f.view != nil {
		f.view.record(Entry, filepath.Join(f.path, name), child.entryDigest())
	}
	if child == nil {
		return nil
	}
	if child.view, child.seen = f.view, true; f.view != nil && child.mode&fs.ModeSymlink != 0 {
		return f.view.resolve(child)
	}
	return child
}

// systemDirs are visible to every program. /etc/ld.so.cache is not: any package changes it.
//
// A host has all of them, and is given an empty directory for one that the machine lacks. Otherwise
// the inode numbers of its own files, and with them its disk faults, would depend on the machine.
var systemDirs = []string{"/usr", "/usr/bin", "/usr/lib", "/usr/share", "/bin", "/sbin", "/lib", "/lib64", "/etc/alternatives"}

// privateDirs hold unrelated files, so a program in one of them does not make it visible.
var privateDirs = []string{"/", "/tmp", "/var", "/var/tmp", "/etc", "/run", "/root", "/home", "/opt"}

// Mount makes the system's directories and the installation of a program visible.
// It returns the path at which the disk has the program.
func (v *View) Mount(program string) (string, error) {
	target, err := filepath.EvalSymlinks(program)
	if err != nil {
		return "", err
	}
	v.mountSystem()
	v.record(Location, program, digestText(filepath.Dir(program)+" "+filepath.Dir(target)))
	for _, path := range []string{program, target} {
		dir := filepath.Dir(path)
		if base := filepath.Base(dir); base == "bin" || base == "sbin" {
			v.mount(filepath.Dir(dir), "")
		}
		v.mount(dir, filepath.Base(path))
	}
	// A script learns its name from this path, but its links may lead through hidden directories.
	if _, errno := v.Disk.Lookup(v.Disk.Root(), program, true); errno == 0 {
		return program, nil
	}
	return target, nil
}

func (v *View) mountSystem() {
	for _, dir := range systemDirs {
		f := cmp.Or(Stat(dir), &File{Version: Version{path: dir}, mode: fs.ModeDir | 0o755})
		f.view = v
		v.Disk.Mount(dir, f)
	}
}

// mount makes a directory visible. Of a private one, it shows only the given name, if any.
func (v *View) mount(dir, name string) {
	f := Stat(dir)
	if f == nil {
		return
	}
	switch f.view = v; {
	case !slices.Contains(privateDirs, dir):
		v.Disk.Mount(dir, f)
	case name != "":
		v.Disk.Mount(dir, only{f, name})
	}
}

// only is a directory in which one name is visible.
type only struct {
	*File
	name string
}

func (o only) Path() string { return filepath.Join(o.path, o.name) }

func (o only) Child(name string) simfs.External {
	if name != o.name {
		return nil
	}
	return o.File.Child(name)
}
