package dst

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/sched"
)

// CopyDir copies the contents of the real directory from, such as "testdata/config", into the
// directory to on the host's disk. It creates directories as needed and overwrites existing files.
// The copy is durable at once, and a main that has not started yet finds it.
//
// So that every checkout gives the same run, CopyDir ignores times, owners and the umask:
// directories and executable files get mode 0755, and other files 0644. It follows symbolic links.
// If the copy fails, the seed ends as with [World.Fatalf].
func (h *Host) CopyDir(from, to string) *Host {
	h.w.in()
	if err := h.copyDir(from, to); err != nil {
		h.w.fatal(failedCheck(fmt.Sprintf("CopyDir(%q, %q) of host %s: %v", from, to, h.name, err)))
	}
	return h
}

// CopyFile is like [Host.CopyDir] for a single file. The path to includes the name of the copy.
func (h *Host) CopyFile(from, to string) *Host {
	h.w.in()
	sched.Enter()
	info, err := os.Stat(from)
	switch {
	case err != nil:
	case info.IsDir():
		err = fmt.Errorf("%s is a directory; use CopyDir", from)
	default:
		err = h.copyFile(from, path.Join("/", to), info)
	}
	sched.Leave()
	if err != nil {
		h.w.fatal(failedCheck(fmt.Sprintf("CopyFile(%q, %q) of host %s: %v", from, to, h.name, err)))
	}
	return h
}

// copyDir works in kernel context, where system calls are real and no other goroutine runs.
func (h *Host) copyDir(from, to string) error {
	sched.Enter()
	defer sched.Leave()
	return h.copyEntry(from, path.Join("/", to), nil)
}

// copyEntry copies a file or a directory that lies within the given real directories.
func (h *Host) copyEntry(from, to string, parents []fs.FileInfo) error {
	info, err := os.Stat(from)
	switch {
	case err != nil:
		return err
	case !info.IsDir() && parents == nil:
		return fmt.Errorf("%s is not a directory; use CopyFile for a single file", from)
	case !info.IsDir():
		return h.copyFile(from, to, info)
	case slices.ContainsFunc(parents, func(p fs.FileInfo) bool { return os.SameFile(p, info) }):
		return fmt.Errorf("%s links to a directory that contains it", from)
	}
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := h.m.Disk().MkdirAll(to); err != nil {
		return err
	}
	for _, e := range entries {
		if err := h.copyEntry(filepath.Join(from, e.Name()), path.Join(to, e.Name()), append(parents, info)); err != nil {
			return err
		}
	}
	return nil
}

func (h *Host) copyFile(from, to string, info fs.FileInfo) error {
	if !info.Mode().IsRegular() {
		return fmt.Errorf("%s: expected a regular file or a directory, found mode %v", from, info.Mode())
	}
	if most := h.w.sw.ResourceLimit(limit.Disk); info.Size() > most {
		return fmt.Errorf("%s exceeds the disk limit of %d bytes; copy less, or raise it with dst.LimitResources", from, most)
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if info.Mode()&0o100 != 0 {
		return h.writeFile(to, data, 0o755)
	}
	return h.writeFile(to, data, 0o644)
}

// writeFile puts a durable file on the host's disk.
func (h *Host) writeFile(name string, data []byte, mode fs.FileMode) error {
	if err := h.m.Disk().WriteFile(name, data); err != nil {
		return err
	}
	return h.m.Disk().Chmod(name, mode)
}
