package harness

import (
	"bytes"
	"path"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/sched"
)

// A tap watches the log of a run and notes the messages of t.Error and t.Fatal, which the log itself
// does not distinguish from those of t.Log.
type tap struct {
	run    trial.Running
	known  func(*event.Failure) bool // or nil
	held   [][]byte                  // lines that have yet to be printed
	errors []loggedError
	open   bool // the last error may have more lines
	count  int  // the errors that are not known
}

type loggedError struct {
	message []byte // starts with the source line
	at      time.Duration
	earlier int // see [event.Failure.Logged]
	stack   []uintptr
	grade   event.Grade

	goroutine uint32
}

// indentation precedes each line of a log, and once more each continuation line of a message.
var indentation = []byte("    ")

// filter receives a line while package testing holds the test's lock, and returns what to print now.
func (t *tap) filter(line []byte) []byte {
	if w := sched.Current(); w != nil {
		t.note(line, w.Elapsed())
	}
	// Under -v a host would print to its simulated standard output, which would change the run.
	if t.held = append(t.held, bytes.Clone(line)); sched.CurrentProcess() != nil {
		return nil
	}
	line, t.held = bytes.Join(t.held, indentation), nil
	return line
}

// watch receives a line of a subtest, which prints it itself.
func (t *tap) watch(line []byte) {
	if w := sched.Current(); w != nil {
		t.note(line, w.Elapsed())
	}
}

// note keeps a line if it belongs to an error.
func (t *tap) note(line []byte, now time.Duration) {
	if t.open = t.open && bytes.HasPrefix(line, indentation); t.open {
		e := &t.errors[len(t.errors)-1]
		e.message = append(e.message, line[len(indentation):]...)
		return
	}
	stack := make([]uintptr, 64)
	if stack = stack[:runtime.Callers(3, stack)]; !callsError(stack) {
		return
	}
	t.errors = append(t.errors, loggedError{message: bytes.Clone(line), at: now, earlier: t.count, stack: stack, goroutine: sched.CurrentGoroutine()})
	t.open = true
	if !t.mayBeSetAside(t.errors[len(t.errors)-1]) {
		t.count++
		t.errors[len(t.errors)-1].grade = t.run.Failing()
	}
}

// mayBeSetAside judges an error by its first line. It takes a copy, since the race detector sees the kernel as another thread.
func (t *tap) mayBeSetAside(e loggedError) bool {
	sched.EnterCall()
	defer sched.LeaveCall()
	return t.run.IsKnown(e.failure())
}

// callsError reports whether a stack is logging the message of a failure.
func callsError(stack []uintptr) bool {
	for frames, more := runtime.CallersFrames(stack), true; more; {
		var f runtime.Frame
		switch f, more = frames.Next(); strings.TrimPrefix(f.Function, "testing.(*common).") {
		case "Error", "Errorf", "Fatal", "Fatalf":
			return true
		case "Log", "Logf", "flushPartial":
			return false
		}
	}
	return false
}

// fail adds the failures that a run reported through testing.T.
// Logged is the run's buffered log. Patterns match it as a whole, unless it has a known error that
// would then hide another.
func (t *tap) fail(o *trial.Outcome, logged string) {
	const unnamed = "t.Error, t.Fail or the like was called"
	whole := strings.TrimSpace(logged)
	if len(t.errors) == 0 { // t.Fail
		o.Fail(event.Failure{Kind: event.FailedCheck, Message: unnamed, Detail: logged, Log: whole})
	} else if len(t.errors) > 1 && t.known != nil && t.known(&event.Failure{Message: whole}) {
		whole = ""
	}
	for _, e := range t.errors {
		f := e.failure()
		f.Log = whole
		f.Logged = e.earlier
		o.FailAt(f)
	}
}

func (e loggedError) failure() event.Failure {
	place, rest, _ := strings.Cut(string(e.message), ": ")
	f := event.Failure{Kind: event.FailedCheck, At: e.at, Message: strings.TrimSpace(string(e.message)), Text: strings.TrimRight(rest, " \n")}
	f.Grade, f.Reporter = e.grade, e.goroutine
	for _, frame := range slices.Backward(event.ProgramStack(e.stack)) {
		if frame.String() == path.Base(place) { // package testing has skipped the helpers
			f.Place = frame
		}
	}
	return f
}
