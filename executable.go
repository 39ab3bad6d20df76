package dst

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/linked"
	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/journal"
)

// Executable returns a function that runs a main package as an ordinary executable, with cgo:
//
//	notes := w.Host("notes", dst.Executable("../cmd/notes", "-db=/data/notes.db"))
//
// Use it for a program that calls C, such as one with github.com/mattn/go-sqlite3. The package is
// named, and the function is used, as for [Main]. The unpatched Go toolchain builds the program when
// the test is linked, whatever CGO_ENABLED says, and the test binary contains it.
//
// The program runs as one of [Command] does: its Go and C code use the host's network, disk and
// clock, faults apply, and a seed replays. Unlike with Main, the seed does not choose among its
// goroutines, and the race detector, coverage and package probe do not see it.
//
// Executable needs linux/amd64 and a C compiler.
func Executable(pkg string, args ...string) func() error {
	m := &mainPackage{name: pkg, installed: true, executable: linked.LookupExecutable(pkg), args: slices.Clone(args)}
	if runtime.GOARCH != "amd64" {
		m.missing = unbuiltError("dst.Executable needs linux/amd64, found " + runtime.GOOS + "/" + runtime.GOARCH + "; skip the test here, or use dst.Main with a pure-Go driver")
	} else if m.executable == nil {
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
	i := slices.IndexFunc(w.executions, func(x execution) bool { return x.process == p })
	if i < 0 {
		return
	}
	var output []string
	w.out.Journal.Written(h.name, func(l journal.Line, text string) {
		if l.FD == 2 && l.At >= w.executions[i].start {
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
		who += ": program " + w.executions[i].name
	}
	ending := life.Ending{Cause: life.Panicked, Code: code, Signal: sig, Text: what + ": " + crash.Message}
	aborted := strings.HasPrefix(crash.Message, "SIGABRT") // C's way to stop on purpose
	ending.RuntimeError = crash.Fatal && !aborted || panics.ClassOfText(crash.Message) != panics.Explicit
	if life.Judge(ending, h.circumstances(ending)).Seed == life.Fails {
		h.suggestAllowPanics(ending)
		w.fail(event.Failure{
			Kind: event.Panic, Host: h.name, Name: event.Shape(crash.Message), Message: who + " " + ending.Text,
			Stack: crash.Stack, Place: event.Innermost(crash.Stack), Detail: crash.Text,
		})
	}
	if !p.Child() {
		h.end(ending)
	}
}

// noteExecutables tells a report what the programs of Executable lack. It is called after the run.
func (w *World) noteExecutables() {
	for _, x := range w.executions {
		w.note(fmt.Sprintf("%s ran as an ordinary executable (build %s), without dst's goroutine schedules, the race detector and probes", x.name, x.digest()))
	}
}

// note adds a line to the report of a failure, unless it has that line.
func (w *World) note(text string) {
	if !slices.Contains(w.out.Notes, text) {
		w.out.Notes = append(w.out.Notes, text)
	}
}
