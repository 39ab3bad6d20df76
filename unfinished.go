package dst

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
)

// A task is a function that the test gave a host to run. If the process ends by itself first,
// checks in the function are skipped, and the seed must not pass as if they had run.
type task struct {
	kind      taskKind
	method    string     // that started it, if not Do or Go
	caller    [1]uintptr // of Do or Go
	goroutine uint32     // 0 until the function starts
	index     int        // in Host.tasks
}

type taskKind int

const (
	taskMain taskKind = iota
	taskDo
	taskGo
)

// newTask is called directly by Do and Go, to record their caller.
func newTask(kind taskKind) *task {
	t := &task{kind: kind}
	runtime.Callers(3, t.caller[:])
	return t
}

func (t *task) String() string {
	if t.kind == taskMain {
		return "main"
	}
	f, _ := runtime.CallersFrames(t.caller[:]).Next()
	method := cmp.Or(t.method, [...]string{taskDo: "Do", taskGo: "Go"}[t.kind])
	return fmt.Sprintf("%s:%d: the function passed to Host.%s", filepath.Base(f.File), f.Line, method)
}

// spawn runs f in the host's process. It is called in kernel context.
func (h *Host) spawn(t *task, f func()) {
	t.index = len(h.tasks)
	h.tasks = append(h.tasks, t)
	h.processFor(t).Go(func() {
		sched.EnterCall() // bookkeeping must not hide races between tasks
		t.goroutine = sched.CurrentGoroutine()
		h.initialized = h.initialized || t.kind == taskMain || h.pkg == nil
		if t.kind == taskGo && h.w.out.Returned {
			h.startedLate = true
		}
		if t.kind == taskMain { // a restart has made up for earlier boots
			h.w.unfinished = slices.DeleteFunc(h.w.unfinished, func(u unfinished) bool { return u.host == h && u.retried })
		}
		sched.LeaveCall()
		defer h.finished(t)
		f()
	})
}

func (h *Host) finished(t *task) {
	sched.EnterCall()
	defer sched.LeaveCall()
	if last := len(h.tasks) - 1; t.index <= last && h.tasks[t.index] == t {
		h.tasks[t.index], h.tasks[last].index = h.tasks[last], t.index
		h.tasks = h.tasks[:last]
	}
}

// An unfinished records a task that its process abandoned. It fails the seed at the end of the
// run, unless the test has examined the end of that process.
type unfinished struct {
	host         *Host
	boot         int
	retried      bool // a later boot that reaches main makes up for it
	text, output string
}

// abandon is called in kernel context when the process is about to end by itself, for the given
// reason. Its err field is already set.
func (h *Host) abandon(reason string) {
	if h.stopping || h.excused || len(h.w.out.Failures) > 0 {
		return
	}
	if h.pkg != nil && h.err != nil && !h.signaled && h.w.chaos.Running() {
		h.w.warn(fmt.Sprintf("program %s failed under Chaos (%s), which does not fail the seed; -dst.v=2 shows its output", h.pkg.name, reason))
	}
	var t *task
	for _, other := range h.tasks {
		if (t == nil || t.kind == taskMain) && h.misses(other) {
			t = other
		}
	}
	if t == nil {
		return
	}
	u := unfinished{host: h, retried: t.kind == taskMain && !h.initialized, boot: h.m.Boots()}
	what, when := "never ran", ""
	if t.goroutine != 0 {
		what = "did not finish"
	} else if !h.initialized {
		when = " during package initialization"
	}
	u.text = fmt.Sprintf("%v %s: host %s ended%s (%s)", t, what, h.name, when, reason)
	if t.kind == taskMain && h.initialized {
		u.text = fmt.Sprintf("program %s on host %s failed (%s)", h.pkg.name, h.name, reason)
	}
	h.w.unfinished = append(h.w.unfinished, u)
}

// misses reports whether ending the process now skips work that the test relies on.
func (h *Host) misses(t *task) bool {
	switch {
	case t.kind == taskMain:
		// For a main package, the exit status takes the place of the error that a function returns.
		failed := h.pkg != nil && h.err != nil && !h.signaled && !h.w.chaos.Running()
		return (failed || !h.initialized) && !h.w.out.Returned
	case t.goroutine == 0 && !h.initialized:
		return true
	case h.err == nil: // a task that has started may have asked for the shutdown
		return t.goroutine == 0
	case h.w.out.Returned && !h.startedLate:
		return false
	case t.goroutine == sched.CurrentGoroutine() || h.main == nil:
		return true
	}
	// The host's program failed. That is expected after a signal or a fault, and it takes
	// background goroutines with it.
	return t.kind == taskDo && !h.signaled && !h.w.chaos.Running()
}

// lastOutput adds the end of the host's output to the record of the process that has just ended.
func (h *Host) lastOutput() {
	i := slices.IndexFunc(h.w.unfinished, h.ofThisBoot)
	if i < 0 {
		return
	}
	last, tail := h.outputTail()
	u := &h.w.unfinished[i]
	u.text += last
	if !h.initialized && h.pkg == nil {
		u.output = "Every host initializes all packages of the test binary, with its own environment (Host.Env) and disk.\n" +
			"With dst.Main, a host initializes only those of its program.\n"
	}
	u.output += "If the process is meant to end here, check Host.Err afterwards.\n" + tail
}

// outputTail returns a clause that quotes the host's last line of output, for a failure's message,
// and its last few lines if there are several. It is called in kernel context.
func (h *Host) outputTail() (last, tail string) {
	var lines []string
	h.w.out.Journal.Written(h.name, func(_ journal.Line, text string) { lines = append(lines, text) })
	n := len(lines)
	if n > 0 {
		last = fmt.Sprintf("; last output: %.200q", lines[n-1])
	}
	if n > 1 {
		tail = strings.Join(lines[max(0, n-10):], "\n")
	}
	return last, tail
}

func (h *Host) ofThisBoot(u unfinished) bool { return u.host == h && u.boot == h.m.Boots() }

// examined notes that the test knows how the host's last process ended.
func (h *Host) examined() { h.w.unfinished = slices.DeleteFunc(h.w.unfinished, h.ofThisBoot) }

// failUnfinished fails the seed for each abandoned task, when the run has ended.
func (w *World) failUnfinished() {
	for _, u := range w.unfinished {
		w.out.Fail(event.Failure{Kind: event.EarlyExit, Host: u.host.name, Message: u.text, Detail: u.output})
	}
}
