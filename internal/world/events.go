package world

import (
	"fmt"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/record"
	"github.com/dstkit/dst/internal/journal"
)

// record makes a world that has yet to run record its events.
func (w *World) record() {
	w.recorder = record.New(w.sw, w.net, w.IsS3)
	w.out.Events = w.recorder.Run
	w.sys.observeFiles()
	w.net.Told = func(format string, args ...any) { w.event(nil, format, args...) }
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

// warn gives the test a notice, even if it passes. It is called in kernel context.
func (w *World) warn(n notice.Notice) { w.out.Notices.Add(n) }
