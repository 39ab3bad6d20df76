package diagnose

import (
	"cmp"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// An operation is a scheduler's operation with its place in the program.
type operation struct {
	sched.Operation
	host  string
	stack []event.Frame
}

func operationOf(run *trial.Outcome, o sched.Operation) operation {
	return operation{o, run.HostOf(&o), event.ProgramStack(o.Stack())}
}

func (o operation) who() string { return goroutineName(o.Go, o.host) }

func goroutineName(number uint32, host string) string {
	return fmt.Sprintf("goroutine %d of %s", number, cmp.Or(host, "the test"))
}

func (o operation) where() string { return place(o.Stack()) }

// place names the function and line, with the caller, since the function may be a mere wrapper.
func place(pcs []uintptr) string {
	stack := event.ProgramStack(pcs)
	if len(stack) == 0 {
		return library(pcs)
	}
	return placeOf(stack)
}

// placeOf names the innermost frame of a stack in the program, and its nearest caller in the user's
// own code, or else its direct caller.
func placeOf(stack []event.Frame) string {
	s := fmt.Sprintf("%s at %s", stack[0].Func(), stack[0].Path())
	if callers := stack[1:]; len(callers) > 0 {
		s += fmt.Sprintf(" (from %s)", callers[max(0, slices.IndexFunc(callers, event.Frame.InMainModule))].Path())
	}
	return s
}

// ownLine returns the path and line of a stack's innermost frame in the user's module, or "".
func ownLine(stack []event.Frame) string {
	if i := slices.IndexFunc(stack, event.Frame.InMainModule); i >= 0 {
		return fmt.Sprint(stack[i].File, ":", stack[i].Line)
	}
	return ""
}

// places returns the lines of the select that has chosen, or of the two operations that have raced.
func (r race) places() []string {
	if r.Case != 0 {
		return []string{ownLine(r.contested.stack)}
	}
	return []string{ownLine(r.contested.stack), ownLine(r.rival.stack)}
}

// library names the innermost function above the runtime and the system call layer, for a goroutine
// that has no frame in the program, such as one that dials for net/http.
func library(pcs []uintptr) string {
	for frames, more := runtime.CallersFrames(pcs), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		pkg, _, _ := strings.Cut(f.Function, ".")
		if root, _, _ := strings.Cut(pkg, "/"); !slices.Contains([]string{"", "runtime", "syscall", "sync", "internal", "github"}, root) {
			return event.FrameOf(f).Func()
		}
	}
	return "code outside the program"
}

// did is the predicate of a sentence about o, with a verb for a goroutine that is already running.
func (o operation) did(verb string) string {
	switch {
	case o.At.Wake != 0:
		return "resumed in " + o.where()
	case o.At.Op != 0:
		return verb + " " + o.where()
	case len(o.stack) == 0:
		return "started"
	}
	return "started " + o.where()
}

func (o operation) chose(taken, ready sched.Case) string {
	return fmt.Sprintf("%s chose %s of a select in %s, although %s was ready too", o.who(), taken, o.where(), ready)
}

// addRace adds the evidence that the failure needs a deviation.
func (q *inquiry) addRace(r race) {
	v, late := report.Evidence{Topic: report.Schedule, Proof: report.Required, Vague: r.lines() == 0, Select: r.Case != 0, Places: r.places()}, r.contested
	switch {
	case r.Case != 0:
		v.Clause = late.chose(r.Case, late.Case)
	case r.At.Resumes():
		v.Clause = fmt.Sprintf("%s %s before %s %s", r.rival.who(), r.rival.did("ran"), late.who(), late.did("reached"))
	default:
		v.Clause = fmt.Sprintf("%s was preempted in %s, and %s %s first", late.who(), late.where(), r.rival.who(), r.rival.did("ran"))
		v.Events = append(v.Events, q.addRow(late, "is preempted"))
	}
	if r.until != nil {
		v.Details = []string{fmt.Sprintf("%s continued right after %s %s", late.who(), r.until.who(), r.until.did("ran"))}
	}
	v.Events = append(v.Events, q.addRow(r.rival, "runs"))
	if r.Case == 0 {
		from, to := time.Duration(r.began-sched.Epoch), time.Duration(r.rival.When-sched.Epoch)
		q.addSides(&v, delay{host: late.host, late: late.Go, stack: late.stack, from: from, to: to + oneStep}, r.rival)
	}
	q.add(v)
}

// addDefaultRace adds the evidence that a deviation, along with some others, avoids the failure.
func (q *inquiry) addDefaultRace(r race, others int) {
	v, early := report.Evidence{Topic: report.Schedule, Proof: report.Required, Vague: r.lines() == 0, Select: r.Case != 0, Places: r.places()}, r.contested
	// The rival comes from the passing run, where its goroutine may have another number.
	v.Clause = fmt.Sprintf("%s %s before another goroutine %s", early.who(), early.did("ran"), r.rival.did("reached"))
	if r.Case != 0 {
		v.Clause = early.chose(early.Case, r.Case)
	}
	if others > 0 {
		v.Details = []string{"the passing run also needs " + text.Count(others, "later change") + " to the schedule"}
	}
	q.add(v)
}

// addRow inserts an event for an operation into the minimized run, before the failure.
func (q *inquiry) addRow(o operation, verb string) *event.Event {
	return q.insert(&event.Event{
		Kind: event.Switch, At: time.Duration(o.When - sched.Epoch), Host: o.host, Go: o.Go,
		Text: fmt.Sprintf("goroutine %d %s", o.Go, verb), Line: event.Innermost(o.stack).String(),
	})
}
