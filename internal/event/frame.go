package event

import (
	"fmt"
	"path"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"sync"

	"github.com/dstkit/dst/internal/base/linked"
)

const dst = "github.com/dstkit/dst"

// A Frame is a line of source code.
type Frame struct {
	Function string `json:"function,omitempty"`
	File     string `json:"file"`
	Line     int    `json:"line"`
}

// FrameOf converts a frame of package runtime to one with the file's real path, even on a host. It
// undoes the renaming of test files by which dst hunt gives each process its own copy of their
// variables.
func FrameOf(f runtime.Frame) Frame {
	f.File = linked.RealFile(f.PC, f.File)
	if name, ok := strings.CutSuffix(f.File, "_test_own.go"); ok {
		f.File = name + "_test.go"
	}
	return Frame{f.Function, f.File, f.Line}
}

// String returns the short form "node.go:151", or "" for the zero Frame.
func (f Frame) String() string {
	if f.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", path.Base(f.File), f.Line)
}

// Prefix returns a message that begins with the frame's short form, if it has one.
func (f Frame) Prefix(message string) string {
	return strings.TrimPrefix(f.String()+": "+message, ": ")
}

// Path is like String, with the name of [Frame.ShortFile].
func (f Frame) Path() string {
	if f.File == "" {
		return ""
	}
	return fmt.Sprintf("%s:%d", f.ShortFile(), f.Line)
}

// ShortFile returns the file with as much of its directory as a reader needs to find it: none in the test's
// package, the way from the root of the user's module, or else the import path of a dependency.
func (f Frame) ShortFile() string {
	return path.Join(strings.TrimPrefix(f.directory(), "github.com/"), path.Base(f.File))
}

// These match what the module cache adds to an import path.
var version, capital = regexp.MustCompile(`@v[^/]*`), regexp.MustCompile(`![a-z]`)

func (f Frame) directory() string {
	if _, cached, ok := strings.Cut(path.Dir(f.File), "/pkg/mod/"); ok {
		return capital.ReplaceAllStringFunc(version.ReplaceAllString(cached, ""), func(s string) string { return strings.ToUpper(s[1:]) })
	}
	dir, name := path.Split(f.Function)
	name, _, _ = strings.Cut(name, ".")
	pkg := dir + strings.ReplaceAll(name, "%2e", ".")
	switch {
	case pkg == "", strings.HasSuffix(f.File, "_test.go"), pkg+".test" == linked.TestBuild.Path:
		return ""
	case pkg == "main":
		return mainDirectory(path.Dir(f.File))
	}
	return strings.TrimPrefix(pkg+"/", modules[0]+"/")
}

// mainDirectory returns a main package's directory within its module. Its frames lack the import path, so
// that comes from the program whose path fits best. Without one, the last two elements have to do.
func mainDirectory(dir string) string {
	var fits []string
	for _, p := range linked.Programs {
		if within := strings.TrimPrefix(p.Path, p.Build.Main.Path); strings.HasSuffix(dir, within) {
			fits = append(fits, strings.TrimPrefix(within, "/"))
		}
	}
	if len(fits) == 0 {
		return path.Join(path.Base(path.Dir(dir)), path.Base(dir))
	}
	return slices.MaxFunc(fits, func(a, b string) int { return len(a) - len(b) })
}

// Func returns the function's name without the directory of its package.
func (f Frame) Func() string {
	dir, name := path.Split(f.Function)
	// The linker escapes a dot in the name of a directory.
	name = strings.ReplaceAll(name, "%2e", ".")
	if pkg, rest, _ := strings.Cut(name, "."); dir != "" && strings.TrimRight(pkg, "0123456789") == "v" { // a major version
		return path.Base(dir) + "." + rest
	}
	return name
}

// modules are the paths of the modules in this binary.
var modules = func() (list []string) {
	add := func(info *debug.BuildInfo) {
		list = append(list, info.Main.Path)
		for _, m := range info.Deps {
			list = append(list, m.Path)
		}
	}
	add(linked.TestBuild)
	for _, p := range linked.Programs {
		add(p.Build)
	}
	return list
}()

// goroot returns the directory of the standard library's sources, or "" under -trimpath.
var goroot = sync.OnceValue(func() string {
	pcs := make([]uintptr, 1)
	f, _ := runtime.CallersFrames(pcs[:runtime.Callers(0, pcs)]).Next()
	file := FrameOf(f).File
	return file[:max(0, strings.LastIndex(file, "runtime/"))]
})

func (f Frame) inModule(module string) bool {
	rest, ok := strings.CutPrefix(strings.ReplaceAll(f.Function, "%2e", "."), module)
	return ok && module != "" && strings.IndexAny(strings.TrimPrefix(rest, "_test"), "./") == 0
}

// InProgram reports whether f belongs to the test, the program or its dependencies, as opposed to
// the standard library and the simulator.
func (f Frame) InProgram() bool {
	first, _, nested := strings.Cut(f.Function, "/")
	switch {
	case strings.HasSuffix(f.File, "_test.go"):
		return true
	case goroot() != "" && strings.HasPrefix(f.File, goroot()): // an inlined closure is named after its caller
		return false
	case f.inModule(dst):
		return f.inModule(dst+"/examples") || f.inModule(dst+"/benchmarks")
	case f.inModule("golang.org/x/sys"), path.Base(f.File) == "_testmain.go":
		return false
	}
	return nested && strings.Contains(first, ".") || f.inModule("main") || f.inModule("command-line-arguments") ||
		slices.ContainsFunc(modules, f.inModule)
}

// InMainModule reports whether a frame of the program is the user's own code.
func (f Frame) InMainModule() bool {
	return strings.HasSuffix(f.File, "_test.go") || !strings.Contains(f.File, "@v") && (f.inModule("main") || f.inModule(modules[0])) ||
		slices.ContainsFunc(linked.Programs, func(p *linked.Program) bool { return f.inModule("main") || f.inModule(p.Build.Main.Path) })
}

// SharesModule reports whether two frames are in one of the binary's modules.
func (f Frame) SharesModule(other Frame) bool {
	return slices.ContainsFunc(modules, func(m string) bool { return f.inModule(m) && other.inModule(m) })
}

// ProgramStack returns the frames of a stack that are in the program, innermost first.
func ProgramStack(pcs []uintptr) (stack []Frame) {
	for frames, more := runtime.CallersFrames(pcs), len(pcs) > 0; more; {
		var f runtime.Frame
		if f, more = frames.Next(); FrameOf(f).InProgram() {
			stack = append(stack, FrameOf(f))
		}
	}
	return stack
}

// IsNative reports whether a frame belongs to a thread of an installed program. The simulator runs
// each such thread on a goroutine of its own.
func IsNative(f runtime.Frame) bool {
	return strings.HasPrefix(f.Function, dst+"/internal/kernel/native.")
}

// IsParallelDial reports whether a stack is that of a goroutine that package net has started to dial
// one of several addresses.
func IsParallelDial(pcs []uintptr) bool {
	return slices.ContainsFunc(pcs[max(0, len(pcs)-3):], func(pc uintptr) bool {
		return strings.HasPrefix(runtime.FuncForPC(pc-1).Name(), "net.(*sysDialer).dialParallel.")
	})
}

// Lines returns the innermost line of the program in a stack. If that is in a dependency, via is
// the line of the user's own code that led there.
func Lines(pcs []uintptr) (line, via string) {
	stack := ProgramStack(pcs)
	if i := OwnFrame(stack); i > 0 {
		via = stack[i].String()
	}
	return Innermost(stack).String(), via
}

// launcher matches the functions to which a package main hands over the whole program.
var launcher = regexp.MustCompile(`\.(Main|Run|Execute)(C|Context)?(#.*)?$`)

// OwnFrame returns the index of the innermost frame of a stack in the user's own code, or -1. The line
// that only launches a program does not count, since it leads to everything.
func OwnFrame(stack []Frame) int {
	const launchDepth = 2 // main, and a function such as realMain
	i := slices.IndexFunc(stack, Frame.InMainModule)
	if i <= 0 || i < len(stack)-launchDepth {
		return i
	}
	outermost, _, _ := strings.Cut(stack[len(stack)-1].Function, "#") // the copy in another program
	if outermost == "main.main" && launcher.MatchString(stack[i-1].Function) {
		return -1
	}
	return i
}

// Callers returns the [ProgramStack] of the calling goroutine.
func Callers() []Frame {
	pcs := make([]uintptr, 64)
	return ProgramStack(pcs[:runtime.Callers(2, pcs)])
}

// CallerAt returns the frame for a position that a host has reported as text, with the file's real
// path if the position is on the calling goroutine's stack.
func CallerAt(file string, line int) Frame {
	f := Frame{File: file, Line: line}
	for _, caller := range Callers() {
		if caller.String() == f.String() {
			return Frame{File: caller.File, Line: line}
		}
	}
	return f
}

// Innermost returns the first frame of a stack, or the zero Frame.
func Innermost(stack []Frame) Frame {
	if len(stack) == 0 {
		return Frame{}
	}
	return stack[0]
}
