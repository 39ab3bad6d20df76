package testbin

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/cache"
)

// go test reuses a result while the binary and its inputs are unchanged. It learns the inputs from
// the test log, in which package testing lists the variables and files that package os was asked
// for. That is not enough: go test ignores files outside the module, and knows of one process only.
//
// So the processes of a test write their logs to a separate directory, and at the end the
// supervisor merges them into the log that go test reads. If anything prevents that, there is no
// log, and go test does not cache the result.

// logFlag is how go test requests a log, which it does only if it might cache the result.
const logFlag = "-test.testlogfile="

const (
	logDirSuffix = ".dst-logs"

	// The files in that directory, besides the logs of workers.
	startFile = "start" // dates the start of the tests; without it, the result is not to be cached
	testLog   = "test"
)

// logDir is the directory of logs, or "" if the result will not be cached.
var logDir string

// logArg returns the index and the value of the log's flag in os.Args, or -1 and "".
func logArg() (int, string) {
	for i, arg := range slices.Backward(os.Args) {
		if path, ok := strings.CutPrefix(arg, logFlag); ok {
			return i, path
		}
	}
	return -1, ""
}

// CollectLogs makes the supervisor's children write their logs to a new directory. The supervisor
// calls merge after the tests have passed, with a directory whose files are not inputs.
func CollectLogs() (merge func(reports string)) {
	i, path := logArg()
	if path == "" {
		return func(string) {}
	}
	dir := path + logDirSuffix // go test removes the parent
	if os.Mkdir(dir, 0o700) != nil || os.WriteFile(filepath.Join(dir, startFile), nil, 0o600) != nil {
		os.Args[i] = logFlag
		return func(string) {}
	}
	logDir, os.Args[i] = dir, logFlag+filepath.Join(dir, testLog)
	return func(reports string) {
		if log, err := mergeLogs(reports); err == nil && os.WriteFile(path, []byte(log), 0o666) != nil {
			_ = os.Remove(path) // it may be incomplete
		}
	}
}

// JoinLogs finds the directory of logs in a child of the supervisor, or in a worker. Any other
// process has no supervisor, so it is kept from writing a log, which would be incomplete.
func JoinLogs() {
	if i, path := logArg(); strings.HasSuffix(filepath.Dir(path), logDirSuffix) {
		logDir = filepath.Dir(path)
	} else if path != "" {
		os.Args[i] = logFlag
	}
}

// WorkerLogFlag returns the flag that gives a new worker a log of its own, if one is needed.
func WorkerLogFlag() string {
	if _, err := os.Stat(filepath.Join(logDir, startFile)); logDir != "" && err == nil {
		if f, err := os.CreateTemp(logDir, "worker-"); err == nil && f.Close() == nil {
			return logFlag + f.Name()
		}
	}
	BypassCache()
	return logFlag
}

// BypassCache keeps go test from reusing the result of this run.
func BypassCache() {
	if logDir != "" {
		_ = os.Remove(filepath.Join(logDir, startFile)) // an earlier call may have removed it
	}
}

// An input is a line of a log.
type input struct {
	op   string // getenv, stat, open or chdir
	name string
}

const logHeader = "# test log"

// mergeLogs returns the log for go test, or an error if the result must not be cached.
func mergeLogs(reports string) (string, error) {
	start, startErr := os.Stat(filepath.Join(logDir, startFile))
	// Package testing writes no log if the binary has programs of dst.Main.
	_, testErr := os.Stat(filepath.Join(logDir, testLog))
	entries, err := os.ReadDir(logDir)
	if err := cmp.Or(startErr, testErr, err); err != nil {
		return "", err
	}
	// The supervisor itself looks for saved failures that no test has claimed.
	inputs := map[input]bool{{"open", Dir + "/testdata/dst"}: true}
	for _, e := range entries {
		if e.Name() != startFile {
			if err := readLog(filepath.Join(logDir, e.Name()), inputs); err != nil {
				return "", err
			}
		}
	}
	// The paths below are absolute, and a checkout elsewhere may have the same binary. This
	// relative one adds the package's directory to the key.
	lines := []string{"stat .dst-no-such-file"}
	ignored := ignoredFiles(reports)
	maps.DeleteFunc(inputs, func(in input, _ bool) bool { return in.op != "getenv" && ignored(filepath.Clean(in.name)) })
	parents := parentsOf(inputs)
	for in := range inputs { //dst:ignore mapiter the lines are sorted
		path := filepath.Clean(in.name)
		switch {
		case in.op == "getenv":
			lines = append(lines, "getenv "+in.name)
		case in.op == "stat" && parents[path]:
		case in.unstable(start.ModTime()):
			return "", fmt.Errorf("%s may have changed since it was read", path)
		default:
			// For chdir, go test records the size, mode and time of any path, or its absence.
			lines = append(lines, in.op+" "+path, "chdir "+in.name)
		}
	}
	slices.Sort(lines[1:])
	return logHeader + "\n" + strings.Join(slices.Compact(lines), "\n") + "\n", nil
}

// readLog adds the lines of one process's log to inputs, with absolute paths. They are not cleaned,
// because ".." may follow a symbolic link.
func readLog(path string, inputs map[input]bool) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it was only read
	lines := bufio.NewScanner(f)
	if !lines.Scan() || lines.Text() != logHeader {
		return errors.New("a process has not written its log")
	}
	for dir := Dir; lines.Scan(); {
		op, name, _ := strings.Cut(lines.Text(), " ")
		if op != "getenv" && !filepath.IsAbs(name) {
			name = dir + "/" + name
		}
		if op == "chdir" {
			dir = name
		} else {
			inputs[input{op, name}] = true
		}
	}
	return lines.Err()
}

// parentsOf returns the directories above the inputs that exist. Resolving a path examines each of
// them. Their times change with unrelated files, and the input below shows that they still exist.
func parentsOf(inputs map[input]bool) map[string]bool {
	parents := map[string]bool{}
	for in := range inputs {
		if _, err := os.Stat(in.name); in.op == "getenv" || err != nil {
			continue
		}
		for dir := filepath.Dir(filepath.Clean(in.name)); !parents[dir]; dir = filepath.Dir(dir) {
			info, err := os.Lstat(dir)
			parents[dir] = err == nil && info.IsDir() // a link may get another target
			if dir == filepath.Dir(dir) {
				break
			}
		}
	}
	return parents
}

// unstable reports whether the file may differ from what the tests have read, although go test
// will record its present state.
func (in input) unstable(start time.Time) bool {
	const resolution = 2 * time.Second // of the coarsest file systems
	for _, stat := range []func(string) (os.FileInfo, error){os.Lstat, os.Stat} {
		info, err := stat(in.name)
		if err != nil {
			return false // it never existed, or it was a temporary file
		}
		if !changeTime(info).Before(start) || in.op == "open" && info.Mode().IsRegular() && start.Sub(info.ModTime()) < resolution {
			return true
		}
	}
	return false
}

// ignoredFiles returns a test for paths that change all the time and are not inputs: those of the
// kernel, dst's own, and the directories that hold temporary ones. Entries of dst's cache are
// named after their sources, or are checked against them.
func ignoredFiles(reports string) func(path string) bool {
	trees := []string{"/proc", "/sys", "/dev", reports, logDir}
	if dir, err := cache.Dir(); err == nil {
		trees = append(trees, dir)
	}
	temps := []string{filepath.Clean(os.TempDir()), filepath.Clean(os.Getenv("GOTMPDIR"))}
	return func(path string) bool {
		within := func(dir string) bool { return strings.HasPrefix(path+"/", dir+"/") }
		return slices.Contains(temps, path) || slices.ContainsFunc(trees, func(dir string) bool {
			return within(dir) && (dir != "/dev" || !within("/dev/shm"))
		})
	}
}
