package image

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
)

// simulator identifies the code that builds images. An image holds times and random numbers from its
// build, so another version would make a different one, and seeds would depend on the cache.
//
// A checkout has no version number, so this is a digest of its sources. If they are not at hand, it
// is one of the executable.
var simulator = sync.OnceValue(func() string {
	h := sha256.New()
	fmt.Fprintln(h, runtime.Version())
	add := func(path string) error {
		content, err := os.ReadFile(path)
		fmt.Fprintln(h, len(content))
		h.Write(content)
		return err
	}
	_, file, _, _ := runtime.Caller(0)
	module := filepath.Join(file, "..", "..", "..")
	err := filepath.WalkDir(module, func(path string, d fs.DirEntry, err error) error {
		name := filepath.ToSlash(strings.TrimPrefix(path, module))
		switch {
		case err != nil:
			return err
		case d.IsDir() && !simulates(name):
			return fs.SkipDir
		case d.IsDir() || strings.HasSuffix(name, "_test.go") || !strings.Contains(name, ".go") && !strings.HasSuffix(name, ".s"):
			return nil
		}
		return add(path)
	})
	if executable, _ := os.Executable(); err != nil {
		_ = add(executable) // if it fails too, only Go's version is left
	}
	return fmt.Sprintf("%x", h.Sum(nil))
})

// simulates reports whether a directory of the module has code that affects a run, or leads to one.
func simulates(dir string) bool {
	for _, prefix := range []string{"/sim", "/sched", "/internal/kernel", "/internal/native", "/internal/installed", "/internal/seam"} {
		if strings.HasPrefix(dir, prefix) {
			return filepath.Base(dir) != "testdata"
		}
	}
	return dir == "" || dir == "/internal"
}
