package seam

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
)

// copied reports whether a directory of a tree has copies of the GOROOT's files in place of links.
// The go command does not index a directory that contains a link, so each command would parse all
// its files again. These few have most of the files.
func copied(dir string) bool {
	for _, large := range []string{"src/net/", "src/os/", "src/runtime/", "src/syscall/"} {
		if strings.HasPrefix(dir+"/", large) {
			return true
		}
	}
	return false
}

// mirror copies a file or a directory. It leaves a copy alone if that has the size and the
// modification time of its original.
func mirror(from, to string) error {
	original, err := os.Stat(from)
	if errors.Is(err, fs.ErrNotExist) { // a dangling link
		return nil
	}
	if err != nil {
		return err
	}
	if original.IsDir() {
		return mirrorDir(from, to)
	}
	if have, err := os.Lstat(to); err == nil && sameVersion(have, original) {
		return nil
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := keep(to, data); err != nil {
		return err
	}
	return os.Chtimes(to, original.ModTime(), original.ModTime())
}

func mirrorDir(from, to string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if err := mirror(filepath.Join(from, e.Name()), filepath.Join(to, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

func sameVersion(a, b fs.FileInfo) bool {
	return a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}
