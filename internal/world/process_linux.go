//go:build linux && (amd64 || arm64)

package world

import (
	"fmt"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/check/antithesis"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/fault/point/track"
	_ "github.com/dstkit/dst/internal/hostdeps" // the linker looks for it
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/internal/kernel/filecall"
	"github.com/dstkit/dst/internal/kernel/native"
	"github.com/dstkit/dst/sched"
)

// A machine is what a host is the face of, and a process what runs there.
type (
	machine = kernel.Machine
	process = kernel.Process
)

// system is what the machines of one world have in common.
type system struct {
	k      *kernel.Kernel
	native *native.System // nil until a Command runs
}

// installed returns what runs the world's installed programs. It is called in kernel context.
func (s *system) installed(w *World) *native.System {
	if s.native == nil {
		s.native = native.New(w.sw, &w.out.Binaries)
	}
	return s.native
}

func (s *system) init(w *World) {
	s.k = kernel.New(w.sw, w.net)
	s.k.Routes = &w.routes
	s.k.Sent = track.Keep
	s.k.ClosedByTest = w.noteClosedByTest
	s.k.OutOfFiles = func(m *sched.Machine, limit uint64) {
		w.out.Note(fmt.Sprintf("host %s reached its limit of %d open files; Host.MaxFiles or setrlimit raises it", m.Name(), limit))
	}
	if w.config.Antithesis {
		s.k.Reporter = &kernel.Reporter{Variable: antithesis.Variable, Line: func(m *sched.Machine, line []byte) {
			h, _ := m.Owner.(*Host)
			w.assertions.handle(h, line)
		}}
	}
	listed := map[[2]string]bool{} // gaps; only the log has them for every host
	s.k.Unsupported = func(m *sched.Machine, name, detail string) {
		h, _ := m.Owner.(*Host)
		w.event(h, "uses a feature that is not simulated: %s: %s", name, detail)
		if gap := [2]string{name, detail}; !listed[gap] {
			listed[gap] = true
			w.out.Gaps = append(w.out.Gaps, fmt.Sprintf("host %s: %s: %s", m.Name(), name, detail))
		}
		w.warn(notice.NotSimulated.With(notice.Host(m.Name()), name, detail, callSite(event.Callers())))
	}
}

// noteClosedByTest adds a note for a later failure, such as a leak. It is called in kernel context.
func (w *World) noteClosedByTest(m *sched.Machine) {
	if w.status.failed {
		return
	}
	stack := event.Callers()
	own := max(event.OwnFrame(stack), 0)
	w.out.Note("the body closed a descriptor of host " + m.Name() + callSite(stack[own:]) +
		"; it stays open, since only its host can close it: make the call inside Host.Do")
}

// callSite returns a clause with the first lines of a stack, or "". The
// innermost ones may be in helpers that harmless calls use too.
func callSite(stack []event.Frame) (clause string) {
	const most = 6
	link := ", called at "
	for _, frame := range stack[:min(len(stack), most)] {
		clause += link + frame.String()
		link = " from "
	}
	return clause
}

func (s *system) observeFiles() {
	s.k.ObserveFile = func(m *sched.Machine, c filecall.Call) {
		if h, ok := m.Owner.(*Host); ok {
			h.disk.Call(c)
		}
	}
	s.k.ObserveSocket = func(m *sched.Machine, c *point.SocketCall) {
		if h, ok := m.Owner.(*Host); ok {
			h.w.recorder.Socket(h.name, c)
		}
	}
}

func (s *system) trackPoints(t *track.Tracker) { s.k.AtPoint, s.k.Sent = t.Call, nil }

func (s *system) close() {
	s.k.Close()
	if s.native != nil {
		s.native.Close()
	}
}

// machine makes the machine of a host, in kernel context.
func (s *system) machine(h *Host) *machine {
	m := s.k.NewMachine(h.name, h)
	m.OnDown, m.OnStop = h.down, h.stopped
	m.OnExit = func(code int, sig syscall.Signal) {
		h.notePanic(m.Process(), code, sig)
		h.exited(code, sig)
	}
	m.OnExec = func(path string) {
		h.w.event(h, "executes %s", path)
		h.current.Began = true // an init function may have called exec
	}
	return m
}

// start boots the host's machine, in kernel context.
func (h *Host) start() *process {
	return h.m.Boot(kernel.Options{
		Args:   h.args,
		Env:    h.w.programs.environment(h),
		Dir:    h.dir,
		NoFile: h.maxFiles,
		Input:  h.input,
		Output: func(fd int, at int64, line []byte) {
			h.w.out.Journal.Output(at, h.name, fd, string(line))
			h.w.panics.Wrote()
			h.noteLoggedPanic(line)
			if h.w.out.Errors != nil {
				h.w.out.Errors.Logged(h.name, h.current.pkg != nil && h.current.pkg.digest() == "", string(line))
			}
			if h.w.request.Wrote != nil {
				h.w.request.Wrote(h.name, line)
			}
		},
	})
}

// currentProcess returns the process of the calling goroutine, in kernel context.
func currentProcess() *process { return kernel.Of(sched.CurrentProcess()) }

// program registers a program, in kernel context.
func (s *system) program(path string, main func() int) error { return s.k.Register(path, main) }

func init() {
	if sched.Available() {
		kernel.SetHooks(panicked, osExit)
		kernel.OnRecovery(recovered)
		kernel.OnPanicStage(panicStage)
	}
}

// allowC lets the hosts of the calling goroutine's world call C.
func allowC() { kernel.AllowC() }

// takeFileOfC returns a real file that C has used in the last run and the number of its host, or "".
func takeFileOfC() (host uint32, path string) { return kernel.TakeFileOfC() }

// write writes to a standard descriptor of the calling process, past package os.
func write(fd int, text string) {
	for out := []byte(text); len(out) > 0; {
		n, err := syscall.Write(fd, out)
		if n <= 0 || err != nil && err != syscall.EINTR {
			return
		}
		out = out[n:]
	}
}

// osExit is called on a goroutine of a host that calls os.Exit; it does not
// return then. With a negative code, the standard output or error is a broken pipe.
func osExit(code int) {
	w := current()
	if w == nil {
		return
	}
	w.panics.AwaitOwnProcess()
	w.sw.FinishCriticalSections()
	sched.Enter()
	p := kernel.Of(sched.CurrentProcess())
	switch {
	case p == nil:
		leave(hostOf(sched.CurrentProcess()) != nil)
		return
	case code < 0:
		p.BrokenPipe()
		leave(kernel.Of(sched.CurrentProcess()) == nil)
		return
	case !p.Child() && w.request.Exiting != nil:
		w.request.Exiting(hostOf(sched.CurrentProcess()).label(), code)
	}
	const exited = "a deferred function then exited"
	if err := kernel.Panicking(); err != nil && !w.config.AllowPanics {
		w.status.failCaught(panics.ValueOf(err), panics.Origin(), exited, ownDump())
		w.panics.End()
	} else {
		w.panics.Abandon(exited)
	}
	p.End(code)
	leave(true)
}

// live shows a line of the journal at once. It is called in kernel context,
// where system calls are real ones.
func live(l journal.Line, line string) {
	var b strings.Builder
	l.Write(&b, line)
	// Tests that run in a host frame their results with this character, which terminals ignore.
	const marker = "\x16"
	parts := strings.Split(b.String(), marker)
	for i := range parts {
		parts[i] = text.Printable(parts[i])
	}
	write(1, strings.Join(parts, marker))
}
