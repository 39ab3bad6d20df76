package inside

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// tempDir is not /tmp, which may be among the named paths.
const tempDir = "/var/tmp/dst"

// checkMounts finds the directories that the engine does not share. It mounts an empty one for each.
func (s *supervisor) checkMounts() error {
	for _, m := range s.Mounts {
		remedy := "add it to the directories that the engine shares with its virtual machine, and do not use a remote engine"
		if m.Dir == s.Reports {
			remedy += "; or set TMPDIR to a shared directory, preferably in your home directory"
		} else {
			remedy += "; or move it to a shared directory"
		}
		if m.Witness == "" && gocmd.IsDir(m.Dir) {
			return &wire.Problem{Subject: "mounts", Found: "expected the file " + m.Dir + " in the container, found a directory", Remedy: remedy}
		}
		if !gocmd.Exists(filepath.Join(m.Dir, m.Witness)) {
			return &wire.Problem{Subject: "mounts", Found: fmt.Sprintf("%s is empty in the container: expected %s in it", m.Dir, m.Witness), Remedy: remedy}
		}
	}
	return nil
}

// prepare chooses the user, and gives it the volumes and the named paths. It returns the files that
// are at those paths then.
//
// Engines differ in how they map users. The launcher's user has created the directory for reports, so
// its owner is that user's ID in the container.
func (s *supervisor) prepare() (snapshot, error) {
	info, err := os.Stat(s.Reports)
	if err != nil {
		return nil, err
	}
	if info.Mode().Perm()&0o077 != 0 { // dst would not use it
		return nil, &wire.Problem{Subject: "mounts", Found: fmt.Sprintf("expected the permissions 0700 for %s in the container, found %#o", s.Reports, info.Mode().Perm()),
			Remedy: "set TMPDIR to a shared directory whose file system keeps permissions, preferably in your home directory"}
	}
	owner := info.Sys().(*syscall.Stat_t)
	s.user = syscall.Credential{Uid: owner.Uid, Gid: owner.Gid}
	syscall.Umask(0o022)
	var errs []error
	for _, dir := range append([]string{tempDir}, s.Volumes...) {
		errs = append(errs, os.MkdirAll(dir, 0o777), s.give(dir))
	}
	link := cache.ReportRoot(tempDir, int(owner.Uid))
	errs = append(errs, os.Symlink(s.Reports, link), s.give(link))
	if !s.mounted(s.Dir) {
		errs = append(errs, os.MkdirAll(s.Dir, 0o777))
	}
	for _, dir := range s.Empty {
		errs = append(errs, os.MkdirAll(dir, 0o777))
	}
	for _, path := range s.Named {
		// A word that is no path may fail here. The command reports one that is.
		if dir := filepath.Dir(path); os.MkdirAll(dir, 0o777) == nil && !s.mounted(dir) {
			_ = s.give(dir)
		}
		if gocmd.IsDir(path) && !s.mounted(path) {
			_ = s.give(path)
		}
	}
	for _, f := range s.Files {
		errs = append(errs, os.WriteFile(f.Path, f.Data, f.Mode.Perm()), s.give(f.Path))
	}
	return s.snapshot(), errors.Join(errs...)
}

// give makes the user the owner of a file. Root's group need not exist in a rootless container.
func (s *supervisor) give(path string) error {
	if s.user.Uid == 0 {
		return nil
	}
	return os.Lchown(path, int(s.user.Uid), int(s.user.Gid))
}

// mounted reports whether a path is outside of the container's own files.
func (s *supervisor) mounted(path string) bool {
	return slices.ContainsFunc(s.Mounts, func(m wire.Mount) bool { return gocmd.Within(path, m.Dir) }) ||
		slices.ContainsFunc(s.Volumes, func(dir string) bool { return gocmd.Within(path, dir) })
}

// A snapshot has the regular files and symbolic links at and below the named paths.
type snapshot map[string]fs.FileInfo

func (s *supervisor) snapshot() snapshot {
	files := snapshot{}
	for _, root := range s.Named {
		_ = filepath.Walk(root, func(path string, info fs.FileInfo, err error) error { // most do not exist
			switch {
			case err != nil:
			case info.IsDir() && (s.mounted(path) || path == tempDir):
				return fs.SkipDir
			case s.mounted(path):
			case info.Mode().IsRegular() || info.Mode().Type() == fs.ModeSymlink:
				files[path] = info
			}
			return nil
		})
	}
	return files
}

// sendChanged sends the files that the command has written at the named paths.
func (s *supervisor) sendChanged(before snapshot) (first error) {
	after := s.snapshot()
	for _, path := range slices.Sorted(maps.Keys(after)) {
		data, err := content(path, after[path])
		if first = cmp.Or(first, err); err != nil {
			continue
		}
		// Timestamps are coarse, so the content decides for a file that was copied in.
		if i := slices.IndexFunc(s.Files, func(f wire.File) bool { return f.Path == path }); i >= 0 {
			if slices.Equal(data, s.Files[i].Data) {
				continue
			}
		} else if old := before[path]; old != nil && old.ModTime().Equal(after[path].ModTime()) {
			continue
		}
		s.out.Send(wire.Output{File: &wire.File{Path: path, Mode: after[path].Mode(), Data: data}})
	}
	return first
}

// content returns the data of a regular file, or the target of a symbolic link.
func content(path string, info fs.FileInfo) ([]byte, error) {
	if info.Mode().IsRegular() {
		return os.ReadFile(path)
	}
	target, err := os.Readlink(path)
	return []byte(target), err
}
