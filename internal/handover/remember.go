package handover

import (
	"hash/fnv"
	"io"
	"os"
	"runtime"
	"strconv"
	"time"
)

// sourceDir returns the root of the dst that this binary was built from. It does not exist if
// -trimpath has shortened the path.
func sourceDir() string {
	const suffix = "/internal/handover/remember.go"
	_, file, _, _ := runtime.Caller(0)
	return file[:max(len(file)-len(suffix), 0)]
}

// Remembered returns the path of the dst command that an earlier call of build has returned, unless
// dst's source has changed since. Asking the go command would add a fifth to a short test's time.
func Remembered(build func() (string, error)) (string, error) { return remembered(sourceDir(), build) }

//dst:ignore wallclock no simulator runs in this binary
func remembered(source string, build func() (string, error)) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return build()
	}
	// The name has the form of an entry of cache.Executables, so that it is pruned.
	hash := fnv.New64a()
	_, _ = io.WriteString(hash, source+" "+runtime.Version()) // a hash does not fail
	dir := cache + "/dst/bin"
	note := dir + "/command-0000" + strconv.FormatUint(hash.Sum64()|1<<63, 16)
	if info, err := os.Stat(note); err == nil && !changedSince(source, info.ModTime()) {
		path, _ := os.ReadFile(note) //nolint:gosec // dst's own file
		if info, err := os.Stat(string(path)); err == nil && info.Mode().IsRegular() {
			return string(path), nil
		}
	}

	const resolution = 2 * time.Second // of the coarsest file systems
	began := time.Now().Add(-resolution)
	path, err := build()
	if err == nil && os.MkdirAll(dir, 0o750) == nil && os.WriteFile(note, []byte(path), 0o600) == nil {
		_ = os.Chtimes(note, began, began) // it only saves time
	}
	return path, err
}

// changedSince reports whether a file or directory may have changed, apart from those that no command
// is built from.
func changedSince(path string, t time.Time) bool {
	info, err := os.Stat(path)
	if err != nil || info.ModTime().After(t) {
		return true
	}
	if !info.IsDir() {
		return false
	}
	entries, err := os.ReadDir(path)
	for _, e := range entries {
		isSource := e.Name()[0] != '.' && e.Name() != "examples" && e.Name() != "benchmarks"
		if isSource && changedSince(path+"/"+e.Name(), t) {
			return true
		}
	}
	return err != nil
}
