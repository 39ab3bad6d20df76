package dst

import (
	"cmp"
	"fmt"

	"github.com/dstkit/dst/internal/chaos"
	"github.com/dstkit/dst/internal/journal"
	"github.com/dstkit/dst/internal/story"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// record makes the world keep what happens in it as events. That changes nothing else. It is
// called before the world runs.
func (w *World) record() {
	r := story.NewRecorder()
	w.out.Events = r
	w.sw.NoteUses()
	w.net.Observe = w.seesPacket
	w.net.Severed = func(from, to string, closed bool) { r.Way(w.since(), from, to, closed) }
	told := w.net.Told
	w.net.Told = func(format string, args ...any) {
		told(format, args...)
		r.Faults(w.since(), "", fmt.Sprintf(format, args...))
	}
	w.out.Journal.Seen = func(l journal.Line, text string) { r.Says(l.At-sched.Epoch, l.Host, l.FD, text) }
}

// since returns the virtual time since the world began.
func (w *World) since() int64 { return w.sw.Now() - sched.Epoch }

// seesPacket is told of everything that happens to packets.
func (w *World) seesPacket(p simnet.PacketEvent) {
	fate, final := p.Verb.String(), true
	switch p.Verb {
	case simnet.Sent, simnet.Duplicated, simnet.Mangled, simnet.RuleDelayed, simnet.RuleDuplicated, simnet.RuleCorrupted:
		fate, final = "", false
	case simnet.HeldBack:
		final = false
	case simnet.Local:
		fate = simnet.Delivered.String()
	}
	w.out.Events.Packet(p.Number, p.Time-sched.Epoch, fate, final, func() story.Event {
		return story.Event{Host: p.From, To: p.To, Proto: p.Proto, Flags: p.Flags, Src: p.Src.String(), Dst: p.Dst.String(),
			Nth: p.Nth, Size: p.Size, Text: cmp.Or(p.Text, story.Payload(p.Payload))}
	})
}

// seen is told of a host that was declared.
func (h *Host) seen() {
	r := h.w.out.Events
	if r == nil {
		return
	}
	r.Names = append(r.Names, h.name)
	h.m.Disk().Observe(func(e simfs.DiskEvent) {
		now := h.w.since()
		switch e.What {
		case simfs.Wrote:
			r.Wrote(now, h.name, e.File, e.Off, e.Data)
		case simfs.SyncBegins:
			r.SyncBegins(now, h.name, e.File)
		case simfs.Synced:
			r.Synced(now, h.name, e.File, "done")
		case simfs.SyncLied:
			r.Synced(now, h.name, e.File, "lied")
		case simfs.SyncFailed:
			r.Synced(now, h.name, e.File, "failed")
		case simfs.NameGone:
			r.LostName(now, h.name, e.File, "gone")
		case simfs.NameBack:
			r.LostName(now, h.name, e.File, "back")
		case simfs.NameOld:
			r.LostName(now, h.name, e.File, "old")
		case simfs.PowerLost:
			r.LostPower(now, h.name, e.File, e.Off, e.Size, e.Kept)
		}
	})
}

// seen is told of what [World.event] is.
func (w *World) seen(h *Host, format string, args ...any) {
	if w.out.Events == nil {
		return
	}
	text, name := fmt.Sprintf(format, args...), ""
	if h != nil {
		text, name = h.name+" "+text, h.name
	}
	w.out.Events.Faults(w.since(), name, text)
}

func (w *World) boots(h *Host) {
	if w.out.Events != nil {
		w.out.Events.Boots(w.since(), h.name)
	}
}

func (w *World) exits(h *Host) {
	if w.out.Events != nil {
		w.out.Events.Exits(w.since(), h.name)
	}
}

// begins and ends are told of a fault of chaos.
func (w *World) begins(f chaos.Fault) {
	if w.out.Events != nil {
		w.out.Events.FaultLasts(f.Kind, f.Hosts, f.Number)
	}
}

func (w *World) ends(number int) {
	if w.out.Events != nil {
		w.out.Events.FaultEnds(w.since(), number)
	}
}
