//go:build linux && (amd64 || arm64)

package world

import (
	"cmp"
	"fmt"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/check/life"
	"github.com/dstkit/dst/internal/check/panics"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/kernel"
	"github.com/dstkit/dst/sched"
)

// panicStage implements [kernel.OnPanicStage]. It changes nothing in the run.
func panicStage(stage kernel.PanicStage, value any) {
	w := current()
	if w == nil {
		return
	}
	text := panics.Describe(value) // the value belongs to the program, and not to the kernel
	sched.EnterCall()
	defer sched.LeaveCall()
	switch stage {
	case kernel.PanicBegins:
		w.panics.Begin(hostOf(sched.CurrentProcess()).processName(currentProcess()), value, text)
	case kernel.PanicRecovered:
		w.panics.Recover()
	case kernel.PanicEnds:
		w.panics.End()
	case kernel.GoroutineExits:
		w.panics.Abandon("a deferred function then ended the goroutine")
	}
}

// panicked is called on a goroutine of a world whose panic nothing recovers
// from, after its deferred calls, or that the runtime found in a state that it
// cannot go on from (fatal). It does not return for a goroutine of ours.
func panicked(v any, fatal bool) {
	w := current()
	if w == nil {
		return
	}
	what, says := "panicked", "panic"
	if fatal {
		what, says = "had a fatal error", "fatal error"
	} else {
		w.sw.FinishCriticalSections()
	}
	sched.EnterCall()
	if fatal {
		w.panics.Abandon("a deferred function then had a fatal error")
	}
	first, firstStack, nested := w.panics.First() // v may be the value of a later panic, in a deferred call
	sched.LeaveCall()
	last, whole := fmt.Sprint(v), string(debug.Stack())
	value := last
	if nested {
		value = fmt.Sprint(first)
	} else {
		first = v
	}
	message := cmp.Or(panics.RecordMessage(first), value)
	stack := cutStack(whole)
	sched.Enter()
	h, p := hostOf(sched.CurrentProcess()), kernel.Of(sched.CurrentProcess())
	detail := cutStack(string(debug.Stack())) // in kernel context, the paths are real
	failure := func(value string, frames []event.Frame) event.Failure {
		return event.Failure{
			Kind: event.Panic, Host: h.label(), Text: value, Message: h.processName(p) + " " + what + ": " + value,
			Stack: frames, Place: event.Innermost(frames), Detail: detail,
		}
	}
	f := failure(last, event.Callers())
	failures := []event.Failure{f}
	if value != last {
		f = failure(value, event.ProgramStack(firstStack))
		failures = slices.Insert(failures, 0, f)
	}
	ending := life.Ending{Cause: life.Panicked, Code: 2, Text: what + ": " + message}
	ending.RuntimeError = fatal || panics.ClassOfText(value) != panics.Explicit || panics.ClassOfText(last) != panics.Explicit
	// Only the copies in failures change, since baselines of hunts hold f.
	origin := f.Stack
	if firstStack != nil {
		origin = event.ProgramStack(firstStack)
	}
	failures[0] = failure(message, origin)
	if !ending.RuntimeError {
		panics.OmitLogger(&failures[0])
	}
	w.panics.Judge()
	if h == nil {
		w.panics.Fail(failures...)
		w.status.stop()
		leave(true)
	}
	ending.Failure = &failures[0]
	if h.failsByPanic(p, ending) {
		w.panics.Fail(failures...)
	}
	sched.Leave()
	if !fatal {
		w.panics.AwaitOwnProcess()
	}
	goroutine, _, _ := strings.Cut(whole, "\n")
	f.Message, f.Place = says+": "+value, event.Innermost(origin)
	write(2, says+": "+message+"\n\n"+goroutine+"\n"+withoutAddresses(stack))
	sched.Enter()
	w.panics.End()
	if p != nil {
		if !p.Child() {
			h.end(ending)
			if w.request.Panicked != nil {
				w.request.Panicked(f)
			}
		}
		p.End(2)
	}
	leave(true)
}

// recovered implements [kernel.OnRecovery]. It changes nothing in a run that passes.
func recovered(value any, entry uintptr, skip int) {
	w := current()
	if w == nil {
		return
	}
	v := panics.ValueOf(value) // it belongs to the program, and not to the kernel
	sched.EnterCall()
	stack, caught := w.catches(v, entry, skip)
	sched.LeaveCall()
	if !caught {
		return
	}
	v.Text = cmp.Or(panics.RecordMessage(value), fmt.Sprint(value))
	sched.EnterCall()
	defer sched.LeaveCall()
	w.status.failCaught(v, stack.Program(), "recovered by "+stack.Guard().Func(), ownDump())
}

// ownDump returns the stack of the calling goroutine from its panic outward. It is called in kernel context.
func ownDump() string { return cutStack(string(debug.Stack())) }

// catches reports whether a recovery of the calling goroutine counts, and returns its stack. It is called in
// kernel context.
func (w *World) catches(v panics.Value, entry uintptr, skip int) (panics.Stack, bool) {
	h := hostOf(sched.CurrentProcess())
	if w.allowsCaught(h, v) {
		return panics.Stack{}, false
	}
	stack, caught := w.panics.Caught(v, entry, skip)
	return stack, caught && (h != nil || !stack.InTest())
}

// allowsCaught reports whether even a catch-all may recover a panic. H is nil for the test.
func (w *World) allowsCaught(h *Host, v panics.Value) bool {
	isExplicit := v.Class == panics.Explicit
	if w.request.Recovered != nil {
		return isExplicit
	}
	return w.config.AllowPanics || isExplicit && h != nil && h.badDisk()
}

// noteLoggedPanic is called in kernel context with each line of the host's output.
func (h *Host) noteLoggedPanic(line []byte) {
	if p := currentProcess(); p == nil || !p.IsGuest() { // the runtime reports the recoveries of Go code
		return
	}
	logged, ok := h.native.Add(strings.TrimSuffix(string(line), "\n"))
	if !ok {
		return
	}
	if v := (panics.Value{Text: logged.Message, Class: panics.ClassOfText(logged.Message)}); !h.w.allowsCaught(h, v) {
		h.w.status.failCaught(v, logged.Stack, "recovered and logged", logged.Text)
	}
}

// failCaught fails the seed, once for each line, for a panic that the calling process has kept from
// ending it. It is called in kernel context.
func (s *status) failCaught(v panics.Value, stack []event.Frame, how, dump string) {
	w := s.w
	h := hostOf(sched.CurrentProcess())
	f := event.Failure{Kind: event.Panic, Host: h.label(), Text: v.Text, Stack: stack, Place: event.Innermost(stack)}
	if w.request.Recovered != nil {
		f.Message = v.Text
		w.request.Recovered(f)
		return
	}
	if v.Class == panics.Explicit {
		panics.OmitLogger(&f)
	}
	if slices.ContainsFunc(w.out.Failures, func(old event.Failure) bool { return old.Kind == f.Kind && old.Place == f.Place }) {
		return
	}
	f.Message = fmt.Sprintf("%s panicked: %s (%s)", h.processName(currentProcess()), v.Text, how)
	f.Detail = dump
	w.panics.FailCaught(f)
	if !w.out.IsKnown(f) {
		w.out.Note("if " + cmp.Or(h.label(), "the test") + " causes this panic on purpose, pass dst.KnownFailure or dst.AllowPanics() to dst.Run")
	}
}

// processName names p, which is a process of the host or nil, in a failure. H is nil for the test.
func (h *Host) processName(p *process) string {
	if h == nil {
		return "the test itself"
	}
	if p != nil && p.Child() {
		return "host " + h.name + ": program " + p.Program()
	}
	return "host " + h.name
}
