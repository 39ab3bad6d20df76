// Package testbin describes the running test binary: how it was built and started, the commands
// that run one of its tests again, and how a message reaches its user.
package testbin

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/cache"
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/rerun"
)

// Dir is the directory in which the binary started. Tests may change directory.
var Dir, _ = os.Getwd()

// Self is the path of this binary.
const Self = "/proc/self/exe"

// physicalDir is Dir without symbolic links.
var physicalDir, _ = syscall.Getwd()

// moved reports whether the process has left Dir.
func moved() bool {
	dir, _ := syscall.Getwd() // it fails if the directory was removed
	return dir != physicalDir
}

// Package returns the import path of the package under test, or "." if it is unknown.
func Package() string {
	if pkg := strings.TrimSuffix(linked.TestBuild.Path, ".test"); pkg != "" && pkg != "command-line-arguments" {
		return pkg
	}
	return "."
}

// BuildSetting returns the value of a [runtime/debug.BuildSetting], or "".
func BuildSetting(key string) string { return linked.Setting(key) }

// Flag returns the value of the flag -test.name.
func Flag(name string) string {
	if f := flag.Lookup("test." + name); f != nil {
		return f.Value.String()
	}
	return ""
}

// FiltersSubtests reports whether -run or -skip may exclude subtests of a test.
func FiltersSubtests(test string) bool {
	return max(strings.Count(Flag("run"), "/"), strings.Count(Flag("skip"), "/")) > strings.Count(test, "/")
}

// KeepToolchain renews the reservations of dst env in dst's cache, if a plain go command runs this
// binary. The dst command does not take part then.
func KeepToolchain() {
	if tagged() || os.Getenv(rerun.Variable) != rerun.Plain {
		return
	}
	if goroot := os.Getenv("GOROOT"); cache.GOROOTs.Has(goroot) {
		cache.Reserve(goroot)
	}
	if dir := filepath.Dir(os.Getenv(rerun.Executable)); cache.Executables.Has(dir) {
		cache.Reserve(dir)
	}
}
