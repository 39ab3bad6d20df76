//go:build dstsim

package inhost

import (
	"errors"
	"os"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/inhost/stage"
	"github.com/dstkit/dst/internal/inhost/wire"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
)

// The contents of executable files on the host's disk. A zero byte precedes the name of a program, and
// each value for its variables.
const (
	testFile     = "\x7fdst test\n"
	goFile       = "\x7fdst go\n"
	programStart = "\x7fdst program\n"
)

// programFile returns the content of a file that runs a linked program.
func programFile(name string, values []string) []byte {
	return []byte(strings.Join(append([]string{programStart, name}, values...), "\x00"))
}

// load is the kernel's loader.
func load(content string) (*linked.Program, func() int) {
	fields := strings.Split(content, "\x00")
	switch {
	case content == testFile:
		return linked.Test, binary
	case content == goFile:
		return nil, goCommand
	case len(fields) < 2 || fields[0] != programStart:
		return nil, nil
	case linked.LookupExecutable(fields[1]) != nil:
		return nil, func() int { return runNative(fields[1]) }
	}
	original := linked.Lookup(fields[1])
	if original == nil {
		return nil, nil
	}
	p := *original
	p.Values = fields[2:]
	return &p, func() int { p.Main(); return 0 }
}

// runNative runs a program that needs cgo as a child, which gets the caller's arguments and signals,
// and ends as that does.
func runNative(name string) int {
	exit, failed := errors.AsType[*dst.ExitError](stage.Program(name)())
	if !failed {
		return 0
	} else if exit.Signal != 0 {
		_ = syscall.Kill(os.Getpid(), exit.Signal) // if it is ignored, the status tells
	}
	return exit.Code
}

// exists reports whether a disk has a file. It is called in kernel context.
func exists(disk *simfs.Disk, path string) bool {
	_, errno := disk.Lookup(disk.Root(), path, true)
	return errno == 0
}

// firstProcess returns the first process of a host that is up. It is called in kernel context.
func firstProcess(h *dst.Host) *sched.Process {
	for _, m := range sched.Current().Machines() {
		if m.Name() == h.Name() {
			return m.Processes()[0]
		}
	}
	return nil
}

// installTests makes the host's first process that of the test binary exe, which starts in dir,
// or the parent of their ordinary executable. In a hunt, other processes initialize only the
// simulator's packages.
func installTests(h *dst.Host, exe, dir string) {
	disk := h.Disk()
	sched.Enter()
	defer sched.Leave()
	disk.Executable(wire.GOROOT+"/bin/go", func() []byte { return []byte(goFile) })
	p := firstProcess(h)
	if current.ordinary != nil { // which is installed as exe when it starts
		disk.Executable(ordinaryStarter, func() []byte { return programFile(ordinaryName, nil) })
	} else {
		disk.Executable(exe, func() []byte { return []byte(testFile) })
		p.Load(linked.Test)
	}
	kernel.Of(p).SetDir(dir)
	kernel.Of(p).SetLoader(load)
}

// lastLines returns the end of a process's output, from the last panic on if it has one.
func lastLines(output string) string {
	const most = 20
	if at := panicked.FindAllStringIndex(output, -1); at != nil {
		lines := strings.Split(output[at[len(at)-1][0]:], "\n")
		return strings.TrimSpace(strings.Join(lines[:min(len(lines), most)], "\n"))
	}
	return text.LastLines(output, most)
}
