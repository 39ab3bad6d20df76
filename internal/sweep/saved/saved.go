// Package saved stores minimized failures as regression cases, in testdata/dst/TestName/SEED.
// Further failures of the same seed are named SEED-2, SEED-3 and so on.
// The directory of a subtest is TestName+subtest, and that of a test's second call of dst.Run is
// TestName@2. Other files in these directories are ignored, with a notice if they look like saved
// failures.
//
// # File format
//
// A saved failure is a text file:
//
//	dst saved failure 15
//	# under 12 of 500 seeds
//	# the message of the failure
//	failure panic "shop.Begin" "" "shop.go" 13 "cannot begin"
//	a line for each step of a point.Scenario
//	chaos 2
//	the lines of a trial.Plan
//	schedule pos
//	profile lines
//	avoid "disk-error at /data/*.idx"
//	stalls 50ms
//	binary 5f1c2a9e0b7d4c33 "postgres"
//	real entry 0000000000000000 "/usr/lib/ssl/openssl.cnf"
//	end
//
// Only the message and the plan are required, and the line "end" if the file has a version. A # starts
// a comment anywhere outside quotes. dst reads all earlier versions, refuses a newer one, and always
// writes the newest.
//
// The line "failure" has the failure's identity: its kind, function, what was checked, file, line and
// words. If the check has a name, the last three are empty. Otherwise they identify the statement. A
// file without this line has only the message, which does not say where a panic or a hang began, so a
// search never replaces such a file for a panic or a hang.
//
// The line "profile" records -dst.profile, and "avoid" records -dst.avoid.
//
// A line of the plan such as
//
//	draw 0x5f1c gives 3 of 10
//
// replaces the test's random input whose bits are 0x5f1c. With "of 0", the value is any 64 bits.
//
// If the file has the line "listed calls", the calls that package autocall generates are only those of
// lines such as
//
//	call 17: client.Get(ctx, "k0")
//
// The number is the ID of the operation, 0 for every operation, or -1 for the check of recovery.
//
// # Scenarios
//
// Each step of a scenario is a line with a fault point, followed by pairs of a keyword and a value:
//
//	after kv sends response "PUT /*" to client nth 2 do crash on kv for 11s as "crashes"
//
// The steps belong to the test's first call of Chaos. With a line "chaos 2" anywhere in the file, all
// of them belong to the second call. The keywords are:
//
//	to, from  the peer of the point's message, as for dst.Point.To and From
//	nth       the visit of the point that triggers the fault, as for dst.Point.Nth; visits count
//	          from the previous fault, or from the call of Chaos
//	later     the time from that visit to the fault, as for dst.Scenario.Later
//	stall     how long the goroutine stays at the point, as for dst.Scenario.Stall
//	do        the fault
//	on        its hosts, as in "on a,b"
//	links     its links, as in "links a>b,b>a"
//	for       its duration; for duplicate, the optional delay of the copy
//	with      for rule, the quoted rule
//	keep      for truncate, the number of bytes that arrive; for cut-file, the size after the cut
//	error     for fail, EIO or ENOSPC; for sql-error, timeout or deadlock
//	by        for clock-step, the step of the clock
//	file      for flip-bit and cut-file, the damaged file
//	byte      for flip-bit, the offset of the byte whose lowest bit flips
//	as        the kind of Chaos that injects the fault, which the test must still enable
//
// The fault is one of crash, power-loss, stop, move, pause, unplug, clock-step, partition, rule, reset,
// expire, black-hole, truncate, delay, end-session, drop, duplicate, late, fail, sql-error, flip-bit,
// cut-file and lose-disk. For a custom fault, which "as" names, it is inject, or apply at a point where
// a host "handles" a request. The constants of [github.com/dstkit/dst/internal/fault/point.Kind] list
// the values that each fault takes.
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
