package cache

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
)

// held has the locked directories that this process uses. They are never closed.
var held struct {
	sync.Mutex
	dirs []*os.File
}

type lockMode int

const (
	shared lockMode = iota
	exclusive
	exclusiveNow // fails with errInUse instead of waiting
)

// Use creates the entry dir if it is missing, and keeps it in the cache until the process ends.
func Use(dir string) error {
	for {
		if err := hold(dir); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if err := os.MkdirAll(dir, 0o777); err != nil {
			return err
		}
		grew(dir)
	}
}

// hold is like [Use] for an entry that exists.
func hold(dir string) error {
	f, err := acquire(dir, os.O_RDONLY, shared)
	if err != nil {
		return err
	}
	if !canLock {
		return f.Close()
	}
	held.Lock()
	defer held.Unlock()
	held.dirs = append(held.dirs, f)
	return nil
}

// acquire opens an entry, waits for its lock, and records the use.
func acquire(path string, flag int, mode lockMode) (*os.File, error) {
	const maxAttempts = 100 // in case a file system has no stable inode numbers
	for attempt := 0; ; attempt++ {
		f, err := os.OpenFile(path, flag, 0o666)
		if err != nil {
			return nil, err
		}
		_ = lock(f, mode) // on a file system without locks, nothing is pruned either
		if info, ok := stillAt(f, path); ok || info != nil && attempt >= maxAttempts {
			touch(path, info, now())
			return f, nil
		}
		_ = f.Close() // it was removed meanwhile
	}
}

// Lock waits until no other process has locked a directory, which need not be in the cache.
func Lock(dir string) (unlock func(), err error) {
	f, err := os.Open(dir) //nolint:gosec // the caller's own
	if err != nil {
		return nil, err
	}
	_ = lock(f, exclusive) // some file systems have no locks
	return func() { _ = f.Close() }, nil
}

// stillAt describes the file at path, if there is one, and reports whether it is the open file f.
func stillAt(f *os.File, path string) (fs.FileInfo, bool) {
	opened, openedErr := f.Stat()
	named, namedErr := os.Stat(path)
	return named, openedErr == nil && namedErr == nil && os.SameFile(opened, named)
}

// touch advances the modification time of an entry.
func touch(path string, info fs.FileInfo, to time.Time) {
	if info.ModTime().Before(to) {
		_ = os.Chtimes(path, time.Time{}, to) // the cache may be read-only
	}
}

// reservation is how long [Reserve] protects an entry.
const reservation = 14 * day

// Reserve holds an entry for programs that know nothing of the cache. It dates the entry in the
// future, so that it counts as in use until then.
func Reserve(dir string) {
	if info, err := os.Stat(dir); err == nil && hold(dir) == nil {
		touch(dir, info, now().Add(reservation))
	}
}

// KeepAcrossExec passes the entries that this process holds to the program that will replace it.
func KeepAcrossExec() {
	held.Lock()
	defer held.Unlock()
	for _, f := range held.dirs {
		inherit(f)
	}
}

// Fill returns the path of an entry that is a directory, and holds it as [Use] does. If it does not
// exist, fill writes its contents to a temporary directory, which is then renamed. Concurrent
// processes may each call fill, but none sees an incomplete directory.
func Fill(kind Kind, name string, fill func(dir string) error) (string, error) {
	root, err := Dir()
	if err != nil {
		return "", err
	}
	dir := kind.Path(root, name)
	if hold(dir) == nil {
		return dir, nil
	}
	temp, err := tempDir(filepath.Dir(dir), incompletePrefix)
	if err == nil {
		err = Use(temp) // the lock stays with the directory when it is renamed
	}
	if err != nil {
		return "", fmt.Errorf("cannot write to dst's cache: %w; set XDG_CACHE_HOME to a writable directory", err)
	}
	defer func() { _ = removeAll(temp) }() // pruning collects a leftover
	if err := fill(temp); err != nil {
		return "", err
	}
	if err := os.Rename(temp, dir); err != nil && hold(dir) != nil { // another process may have been faster
		return "", err
	}
	grew(dir)
	return dir, Trim()
}

// tempDir creates a temporary entry in the directory of a kind.
func tempDir(parent, prefix string) (string, error) {
	if err := os.MkdirAll(parent, 0o777); err != nil {
		return "", err
	}
	// The random part of the name repeats if this is a simulation build.
	return os.MkdirTemp(parent, fmt.Sprintf("%s%d-", prefix, os.Getpid()))
}

// A File is an entry that is a single file. Only one process at a time has it open.
type File struct{ *os.File }

// Open opens an entry for reading and writing. A new one is empty.
func Open(kind Kind, name string) (*File, error) {
	root, err := Dir()
	if err != nil {
		return nil, err
	}
	path := kind.Path(root, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
		return nil, err
	}
	f, err := acquire(path, os.O_RDWR|os.O_CREATE, exclusive)
	if err != nil {
		return nil, err
	}
	return &File{f}, nil
}

// Replace replaces the contents of the file with what write writes to it.
func (f *File) Replace(write func(io.Writer) error) error {
	defer grew(f.Name())
	if err := f.Truncate(0); err != nil {
		return err
	}
	return write(io.NewOffsetWriter(f, 0))
}
