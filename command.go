package dst

import (
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/sched"
)

// Command returns a function that runs an installed Linux program with the given arguments:
//
//	cache := w.Host("cache", dst.Command("redis-server", "--protected-mode", "no"))
//
// The unmodified executable runs on the host's network, disk and clock, and is subject to the same
// faults as Go code. The function is used like that of [Main]: as a host's main, or called on a host
// to run a child process. Packages simpostgres and simredis provide configured servers.
//
// The name is a path on the real machine, or is looked up in $DST_PATH, $PATH and the usual
// locations of database servers. The host can then read, but not change, the real /usr and the
// program's installation. The program gets the host's environment, and runs as the user nobody
// instead of root.
//
// A seed gives the same run only with the same executable and libraries, so reports and saved
// failures record their digests. A system call that is not simulated, a busy wait or a missing
// program fails the seed. Command needs linux/amd64. It is not a sandbox for hostile code.
func Command(name string, args ...string) func() error {
	return (&mainPackage{name: name, installed: true, args: slices.Clone(args)}).runChild
}

// runInstalled replaces the calling process's program. It does not return.
func (m *mainPackage) runInstalled() {
	sched.Enter()
	w, p := current.Load(), currentProcess()
	programs := w.sys.installed(w)
	sched.Leave()
	err := programs.Run(p, m.name)
	sched.Enter()
	h := w.hostOf(sched.CurrentProcess())
	w.fail(event.Failure{Kind: event.EarlyExit, Host: h.name, Name: m.name, Message: fmt.Sprintf("host %s cannot run %s: %v", h.name, m.name, err)})
	w.stop()
	p.End(127)
	leave(true)
}
