package installed

import (
	"cmp"
)

// Embedded returns the file of a program that is part of the test binary, given a real path with its
// content. Hosts see it in /usr/local/bin. It changes with the user's source, so unlike installed
// files it belongs in no [Manifest].
func Embedded(name, path string, size int64) *File {
	return &File{Version: Version{path: path, size: size}, mode: 0o755, shownAs: "/usr/local/bin/" + name}
}

// Embedded reports whether f is a result of [Embedded].
func (f *File) Embedded() bool { return f.shownAs != "" }

// Path returns the absolute path that hosts see.
func (f *File) Path() string { return cmp.Or(f.shownAs, f.path) }

// Install makes an embedded file and the system's directories visible.
func (v *View) Install(f *File) {
	v.mountSystem()
	v.Disk.Install(f)
}
