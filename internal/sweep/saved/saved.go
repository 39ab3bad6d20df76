// Package saved stores minimized failures as regression cases, in testdata/dst/TestName/SEED.
// Further failures of the same seed are named SEED-2, SEED-3 and so on.
package saved

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/rerun"
	"github.com/dstkit/dst/internal/sweep"
	"github.com/dstkit/dst/internal/sweep/artifact"
	"github.com/dstkit/dst/internal/sweep/testbin"
)

const root = rerun.SavedDir

// dirs returns the directory for a test's failures, followed by the directory that format
// version 1 used, if that is another one. Several tests may share the second.
func dirs(t artifact.Test) []string {
	return slices.Compact([]string{filepath.Join(root, t.StoredName()), filepath.Join(root, artifact.FileName(t.Name))})
}

// seedOf returns the seed in the name of a saved failure.
func seedOf(name string) (seed uint64, ok bool) {
	name, suffix, numbered := strings.Cut(name, "-")
	seed, err := dialect.ParseSeed(name)
	if err == nil && numbered {
		_, err = dialect.ParseSeed(suffix)
	}
	return seed, err == nil
}

// Load reads a test's saved failures, and ignores other files in their directories.
func Load(t artifact.Test, warn func(notice.Notice)) (list []*Failure, failed error) {
	for i, dir := range dirs(t) {
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			failed = fmt.Errorf("cannot read the saved failures: %w", err)
		}
		for _, e := range entries {
			if strings.HasPrefix(e.Name(), ".") || e.Type()&^fs.ModeSymlink != 0 {
				continue
			}
			seed, named := seedOf(e.Name())
			s := read(filepath.Join(dir, e.Name()), seed)
			switch s.Shared = i > 0; {
			case s.Shared && s.Version > 1: // it belongs to the test that has this directory now
			case named:
				list = append(list, s)
			case s.Version > 1 || s.Err == nil && s.Suspect == nil:
				warn(notice.SavedUnclaimed.With(testbin.Package(), s.Path, "name the file after its seed, or remove it"))
			}
		}
	}
	return list, failed
}

// CheckExists returns an error unless some call of Run in a test has a saved failure with a name. A test
// runner would take the lack of its subtest for a success.
func CheckExists(t artifact.Test, name string) error {
	for _, dir := range dirs(artifact.Test{Name: t.Name}) {
		_, err := os.Lstat(filepath.Join(dir, name))
		ofLaterCalls, _ := filepath.Glob(filepath.Join(dir+"@*", name))
		if err == nil || len(ofLaterCalls) > 0 {
			return nil
		}
	}
	const format = "-run: expected the saved failure %s in %s, found none; a search may have replaced it, so run the test with -dst.seeds=kept"
	return fmt.Errorf(format, name, dirs(t)[0])
}

// Lock keeps other processes from saving a failure of the test, until unlock is called.
func Lock(t artifact.Test) (unlock func(), err error) {
	dir := dirs(t)[0]
	if err := os.MkdirAll(dir, 0o777); err != nil { //nolint:gosec // as for any file of the checkout
		return nil, err
	}
	return cache.Lock(dir)
}

// New returns a failure with an unused path. It has yet to be written.
func New(t artifact.Test, seed uint64) *Failure {
	base := filepath.Join(dirs(t)[0], strconv.FormatUint(seed, 10))
	for n, path := 2, base; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return &Failure{Path: path, Seed: seed}
		}
		path = fmt.Sprintf("%s-%d", base, n)
	}
}

// Unclaimed returns notices for the directories of saved failures that belong to none of the sweeps.
func Unclaimed(all []*sweep.Sweep) (notices notice.List) {
	files, _ := filepath.Glob(filepath.Join(root, "*", "*")) // the pattern is valid
	for _, path := range files {
		claims := func(s *sweep.Sweep) bool { return slices.Contains(dirs(s.Test), filepath.Dir(path)) }
		if _, ok := seedOf(filepath.Base(path)); ok && !slices.ContainsFunc(all, claims) {
			notices.Add(notice.SavedUnclaimed.With(testbin.Package(), filepath.Dir(path), "if their test was renamed, rename the directory too"))
		}
	}
	return notices
}
