package launcher

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/base/replace"
	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/launcher/wire"
)

// copyBack stores a file that the command has written outside of the mounts. If the file cannot go
// to its own path, it goes among the reports, and the user is told where.
func (s *session) copyBack(f *wire.File) error {
	named := slices.ContainsFunc(s.start.Named, func(path string) bool { return gocmd.Within(f.Path, path) })
	if !named || f.Path != filepath.Clean(f.Path) {
		return fmt.Errorf("expected a file that the command names, found %s", f.Path)
	}
	if f.Mode.Type() == fs.ModeSymlink {
		s.say("%s was not copied back from the container: it is a symbolic link to %s", f.Path, f.Data)
		return nil
	}
	storeErr := s.store(f)
	if storeErr == nil {
		return nil
	}
	saved, err := s.setAside(f)
	if err != nil {
		return fmt.Errorf("cannot copy %s out of the container: %w", f.Path, errors.Join(storeErr, err))
	}
	if !errors.Is(storeErr, fs.ErrExist) {
		return fmt.Errorf("cannot copy %s out of the container: %w; it is saved as %s", f.Path, storeErr, saved)
	}
	s.say("%s was not copied back: that would replace content that the container did not see; its version is saved as %s", f.Path, saved)
	return nil
}

// store writes a file at its own path. The only content that it replaces is the content that was
// copied in. For anything else at the path, it returns [fs.ErrExist].
func (s *session) store(f *wire.File) error {
	if slices.Contains(s.start.Appended, f.Path) {
		return writeFile(f.Path, os.O_APPEND, f)
	}
	i := slices.IndexFunc(s.start.Files, func(in wire.File) bool { return in.Path == f.Path })
	if i >= 0 && hasContent(f.Path, s.start.Files[i].Data) {
		return replace.File(f.Path, f.Data)
	}
	return writeFile(f.Path, os.O_EXCL, f)
}

// setAside writes a file into a new directory among the reports, and returns its path. This is the
// only copy, so the directory does not expire as reports do.
func (s *session) setAside(f *wire.File) (string, error) {
	if s.asideDir == "" {
		dir, err := os.MkdirTemp(s.start.Reports, "not-copied-")
		if err != nil {
			return "", err
		}
		s.asideDir = dir
	}
	path := filepath.Join(s.asideDir, f.Path)
	return path, writeFile(path, os.O_EXCL, f)
}

// hasContent reports whether a path leads to a regular file with the data.
func hasContent(path string, data []byte) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() != int64(len(data)) {
		return false
	}
	found, err := os.ReadFile(path)
	return err == nil && bytes.Equal(found, data)
}

// writeFile writes f to a path, which it opens with one more flag of [os.OpenFile].
func writeFile(path string, flag int, f *wire.File) error {
	_ = os.MkdirAll(filepath.Dir(path), 0o777) // or else the file cannot be opened
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|flag, f.Mode.Perm())
	if err != nil {
		return err
	}
	_, err = file.Write(f.Data)
	return errors.Join(err, file.Close())
}
