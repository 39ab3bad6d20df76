// Package linked lists the main packages that the linker has added to this binary for dst.Main.
package linked

import (
	"path"
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

// A Program is a main package with a private copy of its dependencies.
type Program struct {
	Index int      // in the runtime's table, where 0 is the test
	Names []string // the arguments of dst.Main that refer to it
	Path  string   // import path
	Build *debug.BuildInfo
	Main  func() // may be called only in a process that was initialized for this program

	// Values are for the string variables that a hunt has named to the linker, in their order. A copy
	// of the Program may have others.
	Values []string
}

// Test stands for the packages of the test.
var Test = new(Program)

// Programs are all main packages of the binary. Default is what other processes initialize: the
// test's packages, or in a hunt only those of the simulator.
var Programs, Default = load()

// TestBuild describes the test binary. In a program's process, [debug.ReadBuildInfo] does not.
var TestBuild = func() *debug.BuildInfo {
	if info, ok := debug.ReadBuildInfo(); ok {
		return info
	}
	return new(debug.BuildInfo)
}()

// SwapTag is the build tag that swaps imports for the drop-in packages, in that build alone.
const SwapTag = "dstswap"

// SwappedTag is the tag that the dst command adds when it has done so.
const SwappedTag = "dstswapped"

// HasTag reports whether the test binary was built with a tag.
func HasTag(tag string) bool { return slices.Contains(strings.Split(Setting("-tags"), ","), tag) }

// Setting returns the value of a setting of [TestBuild], or "".
func Setting(key string) string {
	for _, s := range TestBuild.Settings {
		if s.Key == key {
			return s.Value
		}
	}
	return ""
}

// Lookup returns the program that an argument of dst.Main refers to, or nil.
func Lookup(name string) *Program {
	for _, p := range Programs {
		if slices.Contains(p.Names, name) {
			return p
		}
	}
	return nil
}

// Command returns the name that go build gives the program's executable.
func (p *Program) Command() string {
	dir, name := path.Split(p.Path)
	if major, ok := strings.CutPrefix(name, "v"); ok && dir != "" && major > "1" && strings.Trim(major, "0123456789") == "" {
		return path.Base(dir)
	}
	return name
}

// Versioned reports whether the program is a release or revision, and not the current source.
func (p *Program) Versioned() bool { return strings.Contains(p.Names[0], "@") }

// Dir returns the directory of the main package, as stacks show it.
func (p *Program) Dir() string {
	pc := reflect.ValueOf(p.Main).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	return path.Dir(file)
}
