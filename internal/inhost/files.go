//go:build dstsim

package inhost

import (
	"archive/zip"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

// A file is one that a host's disk begins with.
type file struct {
	path   string
	mode   fs.FileMode // only what kind of file it is
	data   []byte
	target string // of a symbolic link
}

// files are read once, and given to the host of each seed.
type files []file

// give writes the files to the host's disk.
func (l files) give(h *dst.Host) error {
	// Tests bring name servers of their own.
	h.Disk().AddGenerated("/etc/nsswitch.conf", func() []byte { return []byte("hosts: files dns\n") })
	for _, f := range l {
		var err error
		switch f.mode {
		case fs.ModeDir:
			err = h.Disk().MkdirAll(f.path)
		case fs.ModeSymlink:
			h.Disk().AddSymlink(f.path, f.target)
		default:
			err = h.Disk().WriteFile(f.path, f.data)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// etcFiles are in /etc. Few tests read them, so a host's disk copies one only when it is used.
type etcFiles []file

// machineFiles returns the files of the machine that tests read, if it has them.
func machineFiles() (l etcFiles) {
	for _, path := range []string{"/etc/services", "/etc/protocols", "/etc/mime.types"} {
		if data, err := os.ReadFile(path); err == nil {
			l = append(l, file{path: path, data: data})
		}
	}
	return l
}

// preset adds the files to a disk, in kernel context.
func (l etcFiles) preset(disk *simfs.Disk) {
	disk.Preset("etc", func(etc *simfs.Inode) {
		for _, f := range l {
			etc.PresetFile(filepath.Base(f.path), 0o644, int64(len(f.data)), func(data []byte) syscall.Errno {
				copy(data, f.data)
				return 0
			})
		}
	})
}

// addStd adds the source and test data of a package of the standard library, which lies in
// dir, and what such packages share.
func (l *files) addStd(dir string) error {
	src := dir
	for filepath.Base(src) != "src" && src != "/" {
		src = filepath.Dir(src)
	}
	// Package path/filepath walks through src/unicode, and package time reads zones.
	for _, tree := range []string{"testdata", "unicode", "unicode/utf8", "unicode/utf16", "../lib/time"} {
		if err := l.addTree(filepath.Join(src, tree), isTestdata); err != nil {
			return err
		}
	}
	for _, up := range []string{src, filepath.Dir(dir)} {
		if err := l.addFolder(up); err != nil {
			return err
		}
	}
	if err := l.addZone(filepath.Join(src, "..", "lib", "time", "zoneinfo.zip")); err != nil {
		return err
	}
	return l.addTree(dir, isTestdata)
}

// isTestdata reports whether a folder beneath a package's is a part of that package.
func isTestdata(path string) bool { return strings.Contains(path+"/", "/testdata/") }

// addZone sets the time zone that the tests of package time want.
func (l *files) addZone(zones string) error {
	r, err := zip.OpenReader(zones)
	if err != nil {
		return err
	}
	defer r.Close()
	data, err := fs.ReadFile(r, "America/Los_Angeles")
	*l = append(*l, file{path: "/etc/localtime", data: data})
	return err
}

// addFolder adds the files that lie in dir itself.
func (l *files) addFolder(dir string) error {
	return l.addTree(dir, func(string) bool { return false })
}

// largest bounds a file that hosts are given: more is rarely for tests.
const largest = 8 << 20

// addTree adds a folder, and those beneath it that are wanted.
func (l *files) addTree(dir string, wanted func(path string) bool) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		f := file{path: path, mode: d.Type()}
		switch f.mode {
		case fs.ModeDir:
			*l = append(*l, f)
			if path != dir && !wanted(path) {
				return fs.SkipDir
			}
			return nil
		case fs.ModeSymlink:
			f.target, err = os.Readlink(path)
		case 0:
			if info, err := d.Info(); err != nil || info.Size() > largest {
				return err
			}
			f.data, err = os.ReadFile(path)
		default:
			return nil
		}
		*l = append(*l, f)
		return err
	})
}
