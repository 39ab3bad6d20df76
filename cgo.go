package dst

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/sweep/testbin"
	"github.com/dstkit/dst/sched"
)

// A load records that a machine has run a program of Main.
type load struct {
	*mainPackage
	machine *machine
}

// noteCgo leads to Executable if a run, which ended with err, shows that a host needs it.
func (w *World) noteCgo(err error) {
	failed := w.failed || len(w.out.Failures) > 0
	if number, path := takeFileOfC(); path != "" && int(number) <= len(w.hosts) {
		h := w.hosts[number-1]
		used := "C code on host " + h.name + " used the real disk, which all seeds share, while Go used the simulated one"
		w.log(h, "C has used the real file "+strconv.Quote(path))
		w.note(fmt.Sprintf("%s (file %q); %s", used, path, w.adviseExecutable(h)))
		if !failed {
			w.warn(used + ", so faults did not reach its files; " + w.adviseExecutable(h))
		}
	}
	if escape, ok := errors.AsType[*sched.EscapeError](err); ok && escape.What == hook.CallsC {
		name, _, _ := strings.Cut(escape.Host, "/") // a child process follows its host
		if h := w.lookup(name); h != nil {
			w.note("host " + name + " needs cgo; " + w.adviseExecutable(h))
		}
	} else if failed && testbin.BuildSetting("CGO_ENABLED") == "0" {
		if h, found := w.findStub(); found {
			w.note("a package needs cgo, but the test was built with CGO_ENABLED=0; " + w.adviseExecutable(h))
		}
	}
}

// findStub looks for the error of a package that is only a stub without cgo. The host is nil if the
// error is in a failure's message.
func (w *World) findStub() (_ *Host, found bool) {
	complains := func(text string) bool {
		text = strings.ToLower(text)
		return slices.ContainsFunc([]string{"cgo_enabled", "requires cgo", "require cgo", "without cgo", "cgo is required"},
			func(phrase string) bool { return strings.Contains(text, phrase) })
	}
	for _, h := range w.hosts {
		if w.out.Journal.Written(h.name, func(_ journal.Line, text string) { found = found || complains(text) }); found {
			return h, true
		}
	}
	return nil, slices.ContainsFunc(w.out.Failures, func(f event.Failure) bool { return complains(f.Message) })
}

// adviseExecutable returns advice with the call that replaces the last program of Main on a host,
// which may be nil.
func (w *World) adviseExecutable(h *Host) string {
	for _, l := range slices.Backward(w.loads) {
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
