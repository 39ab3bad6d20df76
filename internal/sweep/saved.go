package sweep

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
	"testing"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/internal/text"
)

// A minimized failure is saved beside its test, in testdata/dst/TestName/SEED, and runs before the
// seeds from then on. Further failures of the same seed are named SEED-2, SEED-3 and so on.

const (
	keptSeeds = "-dst.seeds=kept" // runs the saved failures alone
	savedRoot = "testdata/dst"
)

// savedDirs returns the directory for the failures of one call of Run, followed by the directory
// that format version 1 used, if that is another one. Several tests may share the second.
func savedDirs(test string, call int) []string {
	return slices.Compact([]string{filepath.Join(savedRoot, storedName(test, call)), filepath.Join(savedRoot, fileName(test))})
}

// savedSeed returns the seed in the name of a saved failure.
func savedSeed(name string) (seed uint64, ok bool) {
	name, suffix, numbered := strings.Cut(name, "-")
	seed, err := parseSeed(name)
	if err == nil && numbered {
		_, err = parseSeed(suffix)
	}
	return seed, err == nil
}

// loadSaved reads the test's saved failures, and ignores other files in their directories.
func (r *runner) loadSaved(t *testing.T) {
	t.Helper()
	for i, dir := range savedDirs(t.Name(), r.call) {
		entries, err := os.ReadDir(dir)
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.ENOTDIR) {
			t.Errorf("dst: cannot read the saved failures: %v", err)
		}
		for _, e := range entries {
			if strings.HasPrefix(e.Name(), ".") || e.Type()&^fs.ModeSymlink != 0 {
				continue
			}
			seed, named := savedSeed(e.Name())
			s := readSaved(filepath.Join(dir, e.Name()), seed)
			switch {
			case i > 0 && s.version > 1: // it belongs to the test that has this directory now
			case named:
				r.saved = append(r.saved, s)
			case s.err == nil && s.suspect == nil:
				r.notice(t, s.path+" did not run: expected a saved failure to be named after its seed; rename or remove it")
			}
		}
	}
}

// owns reports whether s is in a directory that no other test uses.
func (r *runner) owns(s *saved) bool {
	return filepath.Dir(s.path) == savedDirs(r.t.Name(), r.call)[0]
}

// subtest returns the name of the subtest that runs s.
func (s *saved) subtest() string { return "kept=" + filepath.Base(s.path) }

// runSaved runs the saved failures from index first on, each as a subtest.
func (r *runner) runSaved(t *testing.T, first int) {
	t.Helper()
	for i := first; i < len(r.saved); i++ {
		t.Run(r.saved[i].subtest(), func(t *testing.T) {
			t.Helper()
			running.Lock()
			defer running.Unlock()
			sweeps.set(r.sweep, replays, uint64(i))
			defer sweeps.set(r.sweep, begins, 0)
			r.replaySaved(t, r.saved[i])
		})
	}
}

// scheduleOf makes runs use the schedule of s until restore is called.
func (r *runner) scheduleOf(s *saved) (restore func()) {
	was := r.c.Schedule
	if s.version > 1 {
		r.c.Schedule = s.schedule
	}
	return func() { r.c.Schedule = was }
}

// replaySaved runs a saved failure, whose subtest is t.
func (r *runner) replaySaved(t *testing.T, s *saved) {
	t.Helper()
	const damaged = "dst: %s: %v; remove the file, or get it back from version control"
	if s.err != nil {
		t.Fatalf(damaged, s.path, s.err)
	}
	defer r.scheduleOf(s)()
	w, skipped, logged := r.judge(t, s.seed, s.plan)
	switch missing := w.Missing(); {
	case len(w.Failures) > 0:
		r.failed++
		r.tell(t, w, keptSeeds, s.plan)
	case s.suspect != nil:
		t.Fatalf(damaged, s.path, s.suspect)
	case skipped:
		t.Skip("t.Skip was called under this seed\n" + logged)
	case len(missing) > 0:
		advice := "check the fix with -dst.verify, then remove the file"
		if !r.owns(s) {
			advice = "it may belong to another test, since older versions of dst let tests share this directory"
		}
		r.notice(t, fmt.Sprintf("%s is out of date and tests nothing: its run no longer reaches %q; %s", s.path, missing[0].About, advice))
		t.SkipNow()
	}
}

// save stores a minimized run as the regression case of f. It replaces an earlier sweep's file
// only with a smaller run of the same seed and cause.
func (r *runner) save(t *testing.T, f *found, seed uint64, small *diagnose.Result) error {
	plan, err := small.Plan.MarshalText()
	if err != nil {
		return err
	}
	failure := small.Failure
	s := &saved{seed: seed, version: savedVersion, schedule: r.c.Schedule, plan: small.Plan}
	s.body = fmt.Sprintf("# %s\n%s", text.OneLine(text.FirstLine(message(failure))), plan)
	s.path = r.unusedPath(s.seed)
	best, created := r.rateOf(f), true
	for _, old := range r.saved {
		size, same := r.reproduces(t, old, failure.Key())
		if !same {
			continue
		}
		best = old.rate.orLarger(best)
		if old.seed != s.seed {
			continue
		}
		if size <= small.Size {
			s, created = old, false
		} else if r.owns(old) {
			s.path, created = old.path, false
		}
	}
	if !slices.Contains(r.saved, s) {
		s.rate = best
		if err := s.write(); err != nil {
			return err
		}
	}
	if f.created { // a larger run that this sweep saved
		err = os.Remove(f.saved.path)
	}
	f.saved, f.created = s, created
	return err
}

// reproduces reports whether s still fails with the given cause, and how large its run is.
func (r *runner) reproduces(t *testing.T, s *saved, cause event.Key) (size int, ok bool) {
	if s.err != nil || r.sweep.crashes > 0 { // it may be what ended the process
		return 0, false
	}
	defer r.scheduleOf(s)()
	w := r.again(t, s.seed, Request{Plan: s.plan})
	return shrink.Size(w.Decisions()), len(w.Failures) > 0 && w.Failures[0].Key() == cause
}

// unusedPath returns the path for a new saved failure of a seed.
func (r *runner) unusedPath(seed uint64) string {
	base := filepath.Join(savedDirs(r.t.Name(), r.call)[0], strconv.FormatUint(seed, 10))
	for n, path := 2, base; ; n++ {
		if _, err := os.Lstat(path); err != nil {
			return path
		}
		path = fmt.Sprintf("%s-%d", base, n)
	}
}

// noticeUnclaimed reports the directories of saved failures that belong to none of the sweeps.
func noticeUnclaimed(all []*sweep) {
	claimed := map[string]bool{}
	for _, s := range all {
		for _, dir := range savedDirs(s.test, s.call) {
			claimed[dir] = true
		}
	}
	files, _ := filepath.Glob(filepath.Join(savedRoot, "*", "*")) // the pattern is valid
	for _, path := range files {
		if _, ok := savedSeed(filepath.Base(path)); ok && !claimed[filepath.Dir(path)] {
			notice(fmt.Sprintf("%s: no test ran the saved failures in %s; if their test was renamed, rename the directory too", PackagePath(), filepath.Dir(path)))
		}
	}
}
