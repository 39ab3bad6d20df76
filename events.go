package dst

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/hook"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/sched"
)

// record makes a world that has yet to run record its events.
func (w *World) record() {
	w.recorder = record.New(w.sw, w.net)
	w.out.Events = w.recorder.Run
	w.sys.observeFiles()
	hook.Of(w.net).Told = func(format string, args ...any) { w.event(nil, format, args...) }
	w.out.Journal.Seen = func(l journal.Line, s string) {
		w.recorder.Add(event.Event{Kind: event.Log, Host: l.Host, FD: l.FD, Text: text.WithoutColors(s)})
	}
}

// event logs a note from the simulator about h, or about the world if h is nil. It is called in
// kernel context.
func (w *World) event(h *Host, format string, args ...any) {
	if h != nil {
		format, args = "%s "+format, append([]any{h.name}, args...)
	}
	w.out.Journal.AddLate(w.sw.Now(), format, args)
	if w.recorder != nil {
		w.recorder.Add(event.Event{Kind: event.Fault, Host: h.label(), Text: fmt.Sprintf(format, args...)})
	}
}

// noteBlocked records the goroutines that are blocked when the run fails, and returns the stack
// of the one that looks most stuck.
func (w *World) noteBlocked(waits []sched.Wait) []event.Frame {
	tasks := map[uint32]bool{}
	for _, h := range w.hosts {
		for _, t := range h.current.tasks {
			tasks[t.goroutine] = t.kind != taskMain
		}
	}
	if w.recorder != nil {
		w.recorder.Failing(waits)
	}
	list := []*event.Goroutine{{}}
	for i := range waits {
		g := event.GoroutineOf(&waits[i], tasks[waits[i].Number])
		if list = append(list, g); w.recorder != nil {
			w.recorder.Blocked(&waits[i], g)
		}
	}
	return slices.MaxFunc(list, func(a, b *event.Goroutine) int { return cmp.Compare(a.Suspicion(), b.Suspicion()) }).Stack
}
