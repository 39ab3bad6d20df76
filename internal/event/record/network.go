package record

import (
	"bytes"
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/protocol"
	"github.com/dstkit/dst/sched"
	"github.com/dstkit/dst/simnet"
)

func (r *Recorder) packet(p simnet.PacketEvent) {
	r.tap.Packet(p)
	e, now := r.packets[p.Number], r.world.Elapsed()
	if e == nil {
		e = r.Add(event.Event{
			Kind: event.Packet, Host: p.From, To: p.To, Proto: p.Proto, Flags: p.Flags,
			Src: p.Src.String(), Dst: p.Dst.String(), Nth: p.Nth, Size: p.Size, Text: p.Text,
		})
		if p.Proto == "udp" {
			e.Text = protocol.Datagram(p)
			r.keep(e, bytes.Clone(p.Payload))
		} else if e.Text == "" {
			e.Text = protocol.Printable(p.Payload)
		}
		// Timers and arriving packets send on the stack of whichever goroutine happens to run them.
		if h := sched.CurrentProcess(); h != nil && h.Machine().Name() == p.From && !r.world.Firing() {
			o := r.origin()
			e.Line, e.Via, e.Stack = o.line, o.via, o.stack
			if p.Size > 0 && p.Text == "" && protocol.IsOpaque(p.Payload) {
				e.Function = o.messenger
			}
		} else {
			e.Go = 0
		}
		if !r.Run.Truncated {
			r.packets[p.Number] = e
		}
	}
	if p.Rule != "" {
		e.HitBy = append(e.HitBy, r.rules[p.Rule])
	}
	fate := event.Fate(p.Verb.String())
	switch p.Verb {
	case simnet.Sent:
		r.sent = e
	case simnet.Duplicated, simnet.RuleDuplicated:
		e.Impaired = event.Duplicated
	case simnet.Mangled, simnet.RuleCorrupted:
		e.Impaired = event.Corrupted
	case simnet.RuleDelayed:
		e.Impaired = event.Delayed
	case simnet.HeldBack:
		e.Fate, e.Impaired = event.Held, event.Delayed
	case simnet.Local:
		fate = event.Delivered
		fallthrough
	default:
		if e.Fate == event.Delivered && (fate == event.Delivered || e.End < now) {
			duplicate := r.Add(*e)
			duplicate.At, duplicate.Go, duplicate.Copy = e.At, e.Go, true
			e = duplicate
		}
		e.Fate, e.End, e.Size = fate, now, p.Size // a truncation shortens segments
	}
}

// These methods implement [simnet.FaultObserver].

func (r *Recorder) RuleAdded(name string) { r.rules[name], r.fault.ByRule = r.fault, true }

func (r *Recorder) Diverted(rule string) {
	r.RuleAdded(rule)
	r.fault.Diverts = true
}

func (r *Recorder) Silenced(c *simnet.Connection) { r.silenced = append(r.silenced, c) }

func (r *Recorder) Severed(from, to string, closed bool) {
	link := [2]string{from, to}
	if closed {
		r.cuts[link] = r.Add(event.Event{Kind: event.Cut, Host: from, To: to})
	} else if e := r.cuts[link]; e != nil {
		e.End = r.world.Elapsed()
		delete(r.cuts, link)
	}
}

func (r *Recorder) Truncated(src, dst netip.AddrPort) {
	if !r.stopped {
		r.disrupt(event.StreamTruncated, src, dst, 0)
	}
}

func (r *Recorder) Delayed(src, dst netip.AddrPort, d time.Duration) {
	if !r.stopped {
		r.disrupt(event.StreamDelayed, src, dst, r.world.Elapsed()+d)
	}
}

// SessionEnded notes that the latest fault makes a server end the session of c.
func (r *Recorder) SessionEnded(c *simnet.Connection) {
	r.disrupt(event.SessionEnded, c.ClientAddr, c.ServerAddr, 0)
}

func (r *Recorder) disrupt(effect event.Effect, src, dst netip.AddrPort, until time.Duration) {
	r.fault.Disruption = &event.Disruption{Effect: effect, Src: src.String(), Dst: dst.String(), Until: until}
}

// Finish adds the messages that TCP connections carried. It is called after the run.
func (r *Recorder) Finish() {
	list := r.tap.Messages()
	events := make([]*event.Event, len(list))
	for i, m := range list {
		e := &event.Event{
			Kind: event.Message, At: time.Duration(m.Sent - sched.Epoch), Host: m.From, To: m.To, Proto: string(m.Protocol),
			Src: m.Src.String(), Dst: m.Dst.String(), Text: m.Text, Body: m.Body, Size: m.Size, IsRequest: m.IsRequest, Fate: event.Lost,
			Role: m.Role, Query: m.Query, Session: m.Session, Payload: m.Payload,
		}
		r.Run.Unsearchable = r.Run.Unsearchable || len(m.Payload) < m.Size
		for _, number := range m.Packets {
			if p := r.packets[number]; p != nil {
				if p.Carries = append(p.Carries, e); p.At == e.At {
					e.Line, e.Via, e.Go = p.Line, p.Via, p.Go
					e.Function, e.Stack = p.Function, p.Stack
				}
				if m.Protocol != protocol.TCP {
					e.Function, p.Function = "", ""
				}
				e.Partial = e.Partial || p.Fate == event.Delivered && 0 < p.Size && p.Size < m.Size
				if p.Fate == "" || p.Fate == event.Held {
					e.Fate = ""
				}
			}
		}
		if m.Arrived != 0 {
			e.Fate, e.End = event.Delivered, time.Duration(m.Arrived-sched.Epoch)
		}
		if m.Request >= 0 {
			e.Request = events[m.Request]
		}
		events[i] = e
	}
	r.Run.Events = append(events, r.Run.Events...)
	slices.SortStableFunc(r.Run.Events, func(a, b *event.Event) int { return cmp.Compare(a.At, b.At) })
	r.Run.Head.End = r.world.Elapsed()
	distinguishFiles(r.Run.Events)
}
