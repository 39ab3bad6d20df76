//go:build dstsim

package inhost

import (
	"strings"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/linked"
	"github.com/dstkit/dst/sched"
)

// testFile is the content of the test binary on the host's disk.
const testFile = "\x7fdst test\n"

// load is the kernel's loader.
func load(content string) (*linked.Program, func() int) {
	if content == testFile {
		return linked.Test, binary
	}
	return nil, nil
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

// installTests makes the host's first process that of the test binary exe, which starts in dir.
// In a hunt, other processes initialize only the simulator's packages.
func installTests(h *dst.Host, exe, dir string) {
	disk := h.Disk()
	sched.Enter()
	defer sched.Leave()
	disk.Executable(exe, func() []byte { return []byte(testFile) })
	p := firstProcess(h)
	p.Load(linked.Test)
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
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return strings.Join(lines[max(0, len(lines)-most):], "\n")
}
