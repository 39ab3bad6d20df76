package server

import (
	"errors"
	"io"
	"path"
	"strings"
	"syscall"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/kernel/descriptor"
	"github.com/dstkit/dst/internal/world"
	"github.com/dstkit/dst/sched"
)

// A ready-made host initializes none of the test's packages: their init functions could fail, or
// change the run and with it a cached directory. So its main is a result of [dst.Command], and the
// functions of this file take the place of [dst.Host.Do] and [dst.Host.CacheDir].

// StopWithInterrupt makes a planned stop of the host send SIGINT instead of SIGTERM.
func StopWithInterrupt(h *dst.Host) {
	(*world.Host)(h).Configure(func(s *world.Server) { s.StopSignal = syscall.SIGINT })
}

// FailsWithZero declares that the server may exit with status 0 when a disk error stops it. The host
// restarts after such an exit, as it does after a nonzero status.
func FailsWithZero(h *dst.Host) {
	(*world.Host)(h).Configure(func(s *world.Server) { s.FailsWithZero = true })
}

// BeforeBoot has f called before each later boot of the host. F runs in kernel context: it may use
// the host's disk, but must not wait.
func BeforeBoot(h *dst.Host, f func()) {
	(*world.Host)(h).Configure(func(s *world.Server) { s.BeforeBoot = f })
}

// Spare keeps random disk errors from the files whose paths start with prefix.
func Spare(h *dst.Host, prefix string) {
	sched.Enter()
	defer sched.Leave()
	h.Disk().Spared = func(name string) bool { return strings.HasPrefix(name, prefix) }
}

// ExplainExits makes a failure quote the line that reason picks from the host's output, instead of
// the last one. Reason runs in kernel context, and is passed at least one line.
func ExplainExits(h *dst.Host, reason func(output []string) string) {
	(*world.Host)(h).Configure(func(s *world.Server) { s.Reason = reason })
}

// EndSessionsWith offers a fault: end makes the server end a session at its port, as an operator
// would. End runs in kernel context while the host is up, and may use [Go]. It must not fail the seed.
// If it returns false, the session has not begun, and it is called again a little later.
func EndSessionsWith(h *dst.Host, port uint16, end func(descriptor.Session) bool) {
	atPort := func(s descriptor.Session) bool { return s.Port != port || end(s) }
	(*world.Host)(h).Configure(func(s *world.Server) { s.EndSession = atPort })
}

// SaveWith lets package selfspec restore the server's data between two runs, in place of a boot.
func SaveWith(h *dst.Host, save, restore func() error) {
	(*world.Host)(h).Configure(func(s *world.Server) { s.Save, s.Restore = save, restore })
}

// LastProblem returns the line that reason picks from the host's output, as for [ExplainExits].
func LastProblem(h *dst.Host, reason func(output []string) string) string {
	return reason(append([]string{"no output"}, outputLines(h)...))
}

func outputLines(h *dst.Host) (lines []string) {
	for _, l := range h.Output() {
		lines = append(lines, l.Text)
	}
	return lines
}

// Do runs f in a new process on the host, and reports whether it returned. It returns false if the
// host is down or goes down.
//
// The process initializes no packages, and shares the variables of the test's body. So f must not
// use packages net and os, which keep state there. It can use [Dial], [Run] and package syscall.
func Do(h *dst.Host, f func()) bool { return (*world.Host)(h).RunFunc(f) }

// Go is like [Do] for a host that is up, but returns at once. It may be called in kernel context.
func Go(h *dst.Host, f func()) { Start(h, world.Child{Func: func() int { f(); return 0 }}) }

// Run runs a result of [dst.Command] or [dst.Main] on the host, with only the given environment.
// It returns nil, a [*dst.ExitError], or another error if the host is down or goes down.
func Run(h *dst.Host, program func() error, env ...string) error {
	return (*world.Host)(h).RunProgram(program, env)
}

// CacheDir is [dst.Host.CacheDir] for a directory that all test binaries share. Build is passed a
// host with the name buildHost, which is part of the key.
func CacheDir(h *dst.Host, dir, key, buildHost string, build func(*dst.World, *dst.Host)) {
	(*world.Host)(h).CacheSharedDir(dir, key, buildHost, func(w *world.World, h *world.Host) {
		build((*dst.World)(w), (*dst.Host)(h))
	})
}

// RemoveAll removes a file or a directory with its contents from the host's disk, if it exists.
func RemoveAll(h *dst.Host, name string) {
	if h.Disk().Remove(name) == nil {
		return
	}
	children, _ := h.Disk().List(name)
	for _, child := range children {
		RemoveAll(h, path.Join(name, child))
	}
	_ = h.Disk().Remove(name)
}

// An Endpoint is where a server listens on its host: at a port, or else at a socket file.
type Endpoint struct {
	Port uint16
	File string
}

// Connect calls [Dial] on the server's own host.
func Connect(h *dst.Host, e Endpoint, f func(io.ReadWriter) error) (err error) {
	if !Do(h, func() { err = Dial(e, f) }) {
		return errors.New("the host is down")
	}
	return err
}

// AdminAddr is the loopback address from which [Dial] connects to a port. Other clients do not use
// it, so a server can trust it without trusting those on 127.0.0.1.
const AdminAddr = "127.0.0.77"
