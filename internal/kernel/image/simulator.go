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

	"github.com/dstkit/dst/internal/kernel/installed"
)

// simulator identifies the code that builds images. An image holds times and random numbers from its
// build, so another version would make a different one, and seeds would depend on the cache.
//
// A checkout has no version number, so this is a digest of its sources. If they are not at hand, it
// is one of the executable.
var simulator = sync.OnceValue(func() string {
	h := sha256.New()
	fmt.Fprintln(h, runtime.Version())
	module := moduleDir()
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
		content, err := os.ReadFile(path)
		fmt.Fprintln(h, len(content))
		h.Write(content)
		return err
	})
	if err != nil {
		fmt.Fprintln(h, executable())
	}
	return fmt.Sprintf("%x", h.Sum(nil))
})

// moduleDir returns the directory of the simulator's sources.
func moduleDir() string {
	_, file, _, _ := runtime.Caller(0)
	return filepath.Join(file, "..", "..", "..", "..")
}

// testBinary is the path of the input that stands for the running executable.
const testBinary = "test binary"

// executable returns the digest of the running executable, or "" if it cannot be read.
var executable = sync.OnceValue(func() installed.Digest {
	name, _ := os.Executable()
	f := installed.Stat(name)
	if f == nil {
		return ""
	}
	digest, _ := f.Digest()
	return digest
})

// UseTestBinary makes the image that is being built depend on the running executable.
func UseTestBinary() { installed.Use(testBinary, executable) }

// simulates reports whether a directory of the module has code that affects a run, or leads to one.
func simulates(dir string) bool {
	for _, prefix := range []string{"/sim", "/sched", "/internal/kernel", "/internal/seam", "/internal/server"} {
		if strings.HasPrefix(dir, prefix) {
			return filepath.Base(dir) != "testdata"
		}
	}
	return dir == "" || dir == "/internal"
}
