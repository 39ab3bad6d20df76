package world

import (
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/secret"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

func Main(pkg string, args ...string) func() error {
	return (&mainPackage{name: pkg, program: linked.Lookup(pkg), args: slices.Clone(args)}).runChild
}

// A mainPackage is the receiver of the function that Main, Command or Executable returns.
type mainPackage struct {
	name       string
	program    *linked.Program    // nil if it was not linked
	installed  bool               // it is a real executable instead
	executable *linked.Executable // the real executable, if dst has built it
	missing    error              // why dst has not built that executable, or nil
	args       []string
}

// digest returns a text that changes with the code of a program that dst has built, or else "".
func (m *mainPackage) digest() string {
	switch {
	case m.executable != nil:
		return m.executable.Digest
	case m.program != nil:
		return m.program.Digest()
	}
	return ""
}

// command returns the name of the program's executable.
func (m *mainPackage) command() string {
	switch {
	case m.executable != nil:
		return m.executable.Command()
	case m.installed:
		return m.name
	}
	return m.program.Command()
}

// mainPackageOf returns the package that main runs, or nil if main is not a result of Main,
// Command or Executable. A host has to know before it initializes a process, so it cannot find out
// by calling main.
func mainPackageOf(main func() error) *mainPackage {
	type methodValue struct {
		code     uintptr
		receiver *mainPackage
	}
	model := (*mainPackage)(nil).runChild
	got, want := *(**methodValue)(unsafe.Pointer(&main)), *(**methodValue)(unsafe.Pointer(&model))
	if got == nil || got.code != want.code || got.receiver.program == nil && !got.receiver.installed {
		return nil
	}
	return got.receiver
}

// with returns the program with further arguments, unless it has none of its own.
func (m *mainPackage) with(args []string) *mainPackage {
	if len(m.args) == 0 || len(args) == 0 {
		return m
	}
	longer := *m
	longer.args = slices.Concat(m.args, args)
	return &longer
}

// load prepares a new process to run the program. If Main was given no arguments, it uses
// inherited, which starts with a program name. It is called in kernel context.
func (m *mainPackage) load(w *World, p *process, inherited []string) {
	if len(m.args) > 0 || len(inherited) == 0 {
		inherited = append([]string{m.command()}, m.args...)
	}
	p.SetArgs(inherited)
	secret.AddArguments(m.args...)
	if _, set := p.Env()["PATH"]; !set && (!m.installed || m.executable != nil) { // for exec.LookPath(os.Args[0])
		p.Env()["PATH"] = defaultPath
	}
	if m.executable != nil {
		w.programs.executions = append(w.programs.executions, execution{m, p, w.sw.Now()})
	}
	if m.installed {
		p.LoadNothing()
		return
	}
	w.programs.loads = append(w.programs.loads, load{m, p.Machine()})
	p.Load(m.program)
	w.probes.Reach(trial.Site{Kind: probing.Program, Name: m.name}, true)
}

// run is the main function of a host whose process has loaded the program.
func (m *mainPackage) run() error {
	if m.installed {
		m.runInstalled()
	}
	m.program.Main()
	return nil
}

// start loads the program into a new child process, and runs it. It is called in kernel context.
func (m *mainPackage) start(w *World, child *process, inherited []string) {
	m.load(w, child, inherited)
	child.Go(func() {
		_ = m.run() // it returns nil
		os.Exit(0)
	})
}

// runChild runs the program as a child of the calling process, and waits for it.
func (m *mainPackage) runChild() error {
	if !sched.OnHost() {
		panic(fmt.Sprintf("dst: the function that runs %q was called outside of a host; pass it to World.Host, or call it in Host.Do", m.name))
	}
	if m.program == nil && !m.installed {
		panic(fmt.Sprintf("dst: Main(%q): the program is not in this test binary; call dst.Main directly, not through a function value", m.name))
	}
	var (
		w         = current()
		args, env = os.Args, os.Environ()
		result    error
	)
	sched.Enter()
	h, parent := hostOf(sched.CurrentProcess()), currentProcess()
	ended := h.newWait()
	var child *process
	child = parent.StartChild(path.Base(m.command()), env, func(code int, sig syscall.Signal) {
		if code != 0 {
			h.notePanic(child, code, sig)
			result = &ExitError{Code: code, Signal: sig}
		}
		ended.finish()
	})
	switch {
	case parent.Child(), parent.Replaced():
		parent.ForwardSignals(child)
	case slices.ContainsFunc(h.current.tasks, func(t *task) bool { return t.kind == taskMain && t.goroutine == sched.CurrentGoroutine() }):
		parent.ForwardSignals(child)
		args = h.args
	default:
		args = nil
	}
	m.start(w, child, args)
	sched.Leave()
	ended.park("the program " + m.name)
	return result
}

// processFor returns the process in which a task runs. The test's functions cannot run in that of a
// main package, which has not initialized the test's packages. It is called in kernel context.
func (h *Host) processFor(t *task) *process {
	b := h.current
	if t.kind == taskMain || b.pkg == nil {
		return h.m.Process()
	}
	if b.companion == nil {
		b.companion = h.m.Process().StartCompanion()
	}
	return b.companion
}

func Command(name string, args ...string) func() error {
	return (&mainPackage{name: name, installed: true, args: slices.Clone(args)}).runChild
}

// runInstalled replaces the calling process's program. It does not return.
func (m *mainPackage) runInstalled() {
	sched.Enter()
	w, p := current(), currentProcess()
	programs := w.sys.installed(w)
	sched.Leave()
	err := m.missing
	if err == nil {
		err = programs.Run(p, m.name, m.executable)
	}
	sched.Enter()
	h := hostOf(sched.CurrentProcess())
	w.status.fail(event.Failure{Kind: event.EarlyExit, Host: h.name, Name: m.name, Message: fmt.Sprintf("host %s cannot run %s: %v", h.name, m.name, err)}.CausedBy(err))
	w.status.stop()
	p.End(127)
	leave(true)
}

func Executable(pkg string, args ...string) func() error {
	m := &mainPackage{name: pkg, installed: true, executable: linked.LookupExecutable(pkg), args: slices.Clone(args)}
	if m.executable == nil {
		m.missing = unbuiltError("the program is not in this test binary; call dst.Executable directly, not through a function value")
	}
	return m.runChild
}

// An unbuiltError says why the test binary lacks a program of Executable.
type unbuiltError string

func (e unbuiltError) Error() string { return string(e) }

// MissingOnMachine marks the error for [event.Failure.CausedBy].
func (unbuiltError) MissingOnMachine() {}

// An execution is a process that runs a program of Executable.
type execution struct {
	*mainPackage
	process *process
	start   int64
}

// notePanic is called in kernel context when a process exits. If it runs a program of Executable and
// its output ends in a Go traceback, the exit counts as a panic.
func (h *Host) notePanic(p *process, code int, sig syscall.Signal) {
	w := h.w
	if code != 2 && sig != syscall.SIGABRT { // the latter with GOTRACEBACK=crash
		return
	}
	i := slices.IndexFunc(w.programs.executions, func(x execution) bool { return x.process == p })
	if i < 0 {
		return
	}
	var output []string
	w.out.Journal.Written(h.name, func(l journal.Line, text string) {
		if l.FD == 2 && l.At >= w.programs.executions[i].start {
			output = append(output, text)
		}
	})
	crash, ok := event.LastTraceback(output)
	if !ok {
		return
	}
	what, who := "panicked", "host "+h.name
	if crash.Fatal {
		what = "had a fatal error"
	}
	if p.Child() {
		who += ": program " + w.programs.executions[i].name
	}
	ending := life.Ending{Cause: life.Panicked, Code: code, Signal: sig, Text: what + ": " + crash.Message}
	aborted := strings.HasPrefix(crash.Message, "SIGABRT") // C's way to stop on purpose
	ending.RuntimeError = crash.Fatal && !aborted || panics.ClassOfText(crash.Message) != panics.Explicit
	ending.Failure = &event.Failure{
		Kind: event.Panic, Host: h.name, Text: crash.Message, Message: who + " " + ending.Text,
		Stack: crash.Stack, Place: event.Innermost(crash.Stack), Detail: crash.Text,
	}
	if !ending.RuntimeError {
		panics.OmitLogger(ending.Failure)
	}
	if h.failsByPanic(p, ending) {
		w.status.fail(*ending.Failure)
	}
	if !p.Child() {
		h.end(ending)
	}
}

// noteExecutables tells a report what the programs of Executable lack. It is called after the run.
func (ps *programs) noteExecutables() {
	for _, x := range ps.executions {
		ps.w.out.Note(fmt.Sprintf("%s ran as an ordinary executable (build %s), without dst's goroutine schedules, the race detector and probes", x.name, x.digest()))
	}
}

// A load records that a machine has run a program of Main.
type load struct {
	*mainPackage
	machine *machine
}

// noteCgo leads to Executable if a run, which ended with err, shows that a host needs it.
func (ps *programs) noteCgo(err error) {
	w := ps.w
	failed := w.status.failed || len(w.out.Failures) > 0
	if number, path := takeFileOfC(); path != "" && int(number) <= len(w.hosts) {
		h := w.hosts[number-1]
		used := "C code on host " + h.name + " used the real disk, which all seeds share, while Go used the simulated one"
		w.log(h, "C has used the real file "+strconv.Quote(path))
		w.out.Note(fmt.Sprintf("%s (file %q); %s", used, path, ps.adviseExecutable(h)))
		if !failed {
			w.warn(notice.RealDisk.With(notice.Host(h.name), ps.adviseExecutable(h)))
		}
	}
	if escape := callOfC(err); escape != nil {
		name, _, _ := strings.Cut(escape.Host, "/")                          // a child process follows its host
		if h := w.hosts.lookup(name); h != nil && w.request.CalledC == nil { // a hunt has its own advice
			w.out.Note("host " + name + " needs cgo; " + ps.adviseExecutable(h))
		}
	} else if failed && testbin.BuildSetting("CGO_ENABLED") == "0" {
		if h, found := ps.findStub(); found && w.request.LacksCgo != nil {
			w.request.LacksCgo()
		} else if found {
			w.out.Note("a package needs cgo, but the test was built with CGO_ENABLED=0; " + ps.adviseExecutable(h))
		}
	}
}

// callOfC returns the error with which a run has ended if that is a host's call of C, or else nil.
func callOfC(err error) *sched.EscapeError {
	if escape, ok := errors.AsType[*sched.EscapeError](err); ok && escape.What == sched.CallsC {
		return escape
	}
	return nil
}

// findStub looks for the error of a package that is only a stub without cgo. The host is nil if the
// error is in a failure's message.
func (ps *programs) findStub() (_ *Host, found bool) {
	complains := func(text string) bool {
		text = strings.ToLower(text)
		return slices.ContainsFunc([]string{"cgo_enabled", "requires cgo", "require cgo", "without cgo", "cgo is required"},
			func(phrase string) bool { return strings.Contains(text, phrase) })
	}
	for _, h := range ps.w.hosts {
		if ps.w.out.Journal.Written(h.name, func(_ journal.Line, text string) { found = found || complains(text) }); found {
			return h, true
		}
	}
	return nil, slices.ContainsFunc(ps.w.out.Failures, func(f event.Failure) bool { return complains(f.Message) })
}

// adviseExecutable returns advice with the call that replaces the last program of Main on a host,
// which may be nil.
func (ps *programs) adviseExecutable(h *Host) string {
	for _, l := range slices.Backward(ps.loads) {
		if h != nil && l.machine == h.m {
			args := []string{strconv.Quote(l.name)}
			for _, arg := range l.args {
				args = append(args, strconv.Quote(arg))
			}
			return "replace dst.Main with dst.Executable(" + strings.Join(args, ", ") + ")"
		}
	}
	return `run the program's main package with dst.Executable, as in w.Host("server", dst.Executable("./cmd/server"))`
}
