package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/shrink"
	"github.com/dstkit/dst/sched"
)

// prompt is a duration below the usual timeouts.
const prompt = 50 * time.Millisecond

// name returns a noun phrase for a message or packet.
func name(e *event.Event) string {
	switch {
	case e.Request != nil && e.Request.Text != "":
		return "the response to " + name(e.Request)
	case e.Text != "":
		return `"` + e.Shorten(e.Text, 60) + `"`
	case e.Kind == event.Message:
		return fmt.Sprintf("a %d-byte message", e.Size)
	case e.Size == 0 && e.Flags != "":
		return "a TCP " + e.Flags
	}
	return fmt.Sprintf("a %d-byte %s packet", e.Size, strings.ToUpper(e.Proto))
}

// message returns the first message in a packet, or else the packet.
func message(packet *event.Event) *event.Event { return cmp.Or(firstOf(packet.Carries), packet) }

// mishap says what the network did to a packet, in terms of the message in it.
func (q *inquiry) mishap(packet *event.Event) string {
	m := message(packet)
	subject := fmt.Sprintf("%s from %s to %s%s", name(m), m.Host, cmp.Or(m.To, m.Dst), at(m))
	switch {
	case packet.Dropped() && m.Fate == event.Delivered && m.End <= packet.At:
		return fmt.Sprintf("%s had arrived, but a retransmission of it was %s", subject, packet.Outcome())
	case packet.Dropped() && m.Fate == event.Delivered:
		return fmt.Sprintf("%s took %s to arrive after a segment was dropped", subject, text.Span(m.End-m.At))
	case packet.Dropped() && m.Partial:
		return subject + " was cut short: a part of it was " + packet.Outcome()
	case packet.Dropped():
		return subject + " was " + packet.Outcome()
	case m != packet && (packet.Size < m.Size || packet.At != m.At || packet.End != m.End || packet.Impaired == event.Duplicated):
		subject = "a segment of " + subject // what follows does not hold for the whole message
	}
	switch {
	case packet.Fate == "":
		return subject + " was still in flight after " + text.Span(q.failure.At-packet.At)
	case packet.Fate == event.Held || packet.Impaired == event.Duplicated || packet.Impaired == event.Corrupted:
		return subject + " was " + packet.Outcome()
	}
	return fmt.Sprintf("%s took %s to arrive", subject, text.Span(packet.End-packet.At))
}

// packet describes a random decision about one packet.
func (q *inquiry) packet(c sched.Choice, p *event.Event) report.Evidence {
	v := report.Evidence{Topic: report.Network, Clause: q.mishap(p), Events: []*event.Event{message(p)}}
	overtakers := filter(q.past, func(e *event.Event) bool {
		return e.IsMessage() && e.To == p.To && (p.Proto == "udp" || e.Src != p.Src) && e.Fate == event.Delivered && e.At > p.At && e.End < p.End
	})
	if p.Fate == event.Delivered && len(overtakers) > 0 {
		o := cmp.Or(lastOf(filter(overtakers, q.hasValue)), overtakers[0])
		v.Clause += fmt.Sprintf(" and was overtaken by %s from %s", name(o), o.Host)
		v.Events = append(v.Events, o)
	} else if shrink.Timing(c) || p.Proto == "tcp" && p.Impaired == event.Duplicated { // TCP hides duplicates
		v.Topic = report.Timing
	}
	v.Vague = !message(p).IsMessage()
	q.addExchange(&v, message(p))
	return v
}

// affected returns the packets that a fault dropped or impaired: through its rules, on the links
// that it cut or set, or at the interface that it took down.
func (q *inquiry) affected(f *event.Event, during []*event.Event) []*event.Event {
	random := q.random()
	cuts := filter(during, func(e *event.Event) bool { // another fault may have cut the same link first
		own := e.At >= f.At || slices.Contains(f.Hosts, e.Host) && slices.Contains(f.Hosts, e.To)
		return e.Kind == event.Cut && own && e.At <= max(f.At, f.End)
	})
	return filter(during, func(e *event.Event) bool {
		if e.Kind != event.Packet || random[e] || e.Copy || e.Fate == event.Refused {
			return false
		}
		switch {
		case f.ByRule:
			return slices.Contains(e.HitBy, f)
		case e.Fate == event.Unreachable:
			return (f.Kind == event.Script || f.Class == sched.ClassNetwork) && len(cuts) == 0 && slices.Equal(f.Hosts, []string{cmp.Or(e.To, e.Host)})
		case f.Class == sched.ClassLink:
			return e.At >= f.At && e.Fate != event.CutOff && e.HitBy == nil && (e.Dropped() || e.Impaired == event.Duplicated)
		}
		held := e.Impaired == event.Delayed && e.HitBy == nil
		return (e.Fate == event.CutOff || held) && len(f.Hosts) > 0 && slices.ContainsFunc(cuts, func(c *event.Event) bool {
			return c.Host == e.Host && c.To == e.To && max(e.At, e.End) >= c.At && (c.End == 0 || e.At <= c.End)
		})
	})
}

// addTraffic adds the most distinctive of the packets that a fault affected: those with a value
// from the failure message, then those whose message never arrived, then rare ones before periodic.
func (q *inquiry) addTraffic(v *report.Evidence, packets []*event.Event) {
	shape := func(e *event.Event) string {
		return cmp.Or(event.Shape(cmp.Or(e.Request, e).Text), e.Label())
	}
	frequency, score := map[string]int{}, map[*event.Event][]int{}
	for _, e := range filter(q.past, (*event.Event).IsMessage) {
		frequency[shape(e)]++
	}
	for _, p := range packets {
		m := message(p)
		score[p] = []int{unless(m.IsMessage()), unless(q.hasValue(m) || q.hasValue(cmp.Or(m.Request, m))), unless(m.Dropped()), frequency[shape(m)]}
	}
	slices.SortStableFunc(packets, func(a, b *event.Event) int { return slices.Compare(score[a], score[b]) })
	var shown []string
	for _, p := range packets {
		m := message(p)
		if len(shown) == 2 || len(shown) > 0 && !m.IsMessage() {
			break
		}
		if slices.Contains(shown, shape(m)) {
			continue
		}
		line := q.mishap(p)
		if len(shown) == 0 && len(packets) > 1 {
			line += ", among other packets"
		}
		shown, v.Details, v.Events = append(shown, shape(m)), append(v.Details, line), append(v.Events, m)
		q.addExchange(v, m)
	}
}

// unless returns a sort key that puts true first.
func unless(b bool) int {
	if b {
		return 0
	}
	return 1
}

// addUnanswered adds a request among some events that arrived, but whose response did not, or only
// after the client had sent the request again.
func (q *inquiry) addUnanswered(v *report.Evidence, events []*event.Event, pick func([]*event.Event) *event.Event) {
	answered := map[*event.Event]bool{}
	for _, e := range q.past {
		answered[e.Request] = answered[e.Request] || e.Request != nil && e.Fate == event.Delivered && e.End-e.Request.At < prompt
	}
	open := filter(events, func(e *event.Event) bool { return e.IsRequest && e.Fate == event.Delivered && !answered[e] })
	open = last(slices.DeleteFunc(open, q.isChatter), 100)
	repeated := filter(open, func(e *event.Event) bool { return q.repetition(e) != nil })
	if m := cmp.Or(pick(filter(open, q.hasValue)), pick(repeated), pick(open)); m != nil {
		q.addExchange(v, m)
	}
}

// repetition returns the next message that may be a retry of m, or nil.
func (q *inquiry) repetition(m *event.Event) *event.Event {
	alike := filter(q.past, func(e *event.Event) bool {
		return e.IsMessage() && e.Host == m.Host && (e.To == m.To || m.IsRequest) && m.Text != "" && e.Text == m.Text && e.Body == m.Body
	})
	return firstOf(filter(alike, func(e *event.Event) bool {
		// A database driver sends on its caller's goroutine, and many callers send BEGIN or PING.
		otherCaller := m.Role == event.Command && e.Go != m.Go && (alike[0] != m || e.At-m.At < prompt)
		parallel := e.At-m.At < prompt && (e.To != m.To || m.Fate == event.Delivered && e.At <= m.End)
		return e.At > m.At && !otherCaller && !parallel && !q.startsOperation(e, m.At)
	}))
}

// startsOperation reports whether a message is sent just as an operation of its host begins, after some time.
func (q *inquiry) startsOperation(m *event.Event, after time.Duration) bool {
	return slices.ContainsFunc(q.run.Operations, func(op *event.Event) bool {
		return op.Host == m.Host && after < op.At && op.At <= m.At && m.At-op.At < prompt
	}) && !slices.ContainsFunc(q.run.Operations, func(op *event.Event) bool { // an earlier one may still retry
		return op.Host == m.Host && op.At <= after && (op.End == 0 || m.At <= op.End)
	})
}

// isDelayed reports whether a fault holds a message back, without breaking its connection.
func (q *inquiry) isDelayed(m *event.Event) bool {
	return slices.ContainsFunc(q.past, func(f *event.Event) bool {
		d := f.Disruption
		return d != nil && d.Effect == event.StreamDelayed && d.Src == m.Src && d.Dst == m.Dst && m.At <= d.Until
	})
}

// received returns the messages that a host had received by some time.
func (q *inquiry) received(host string, by time.Duration) []*event.Event {
	return filter(q.past, func(e *event.Event) bool {
		return e.IsMessage() && e.To == host && e.Fate == event.Delivered && e.End <= by
	})
}

// addExchange adds the course of the exchange that a message belongs to, if it went wrong:
// "POST /charge → response lost → POST /charge".
func (q *inquiry) addExchange(v *report.Evidence, m *event.Event) {
	request := cmp.Or(m.Request, m)
	parts := filter(q.past, func(e *event.Event) bool { return e.Request == request })
	response := lastOf(parts)
	if !request.IsRequest { // in an unknown protocol, m may respond to what came from the same port
		request, response = lastOf(q.received(m.Host, m.At)), m
		if v.Events = append(v.Events, request); request == nil || request.IsRequest || request.Src != m.Dst || !m.IsMessage() {
			return
		}
	}
	again, label, outcome := q.repetition(request), request.Shorten(request.Label(), 60), ""
	switch {
	case request.Fate != event.Delivered || q.run.Truncated || !request.IsRequest && again == nil:
		return
	case response == nil:
		outcome = "no response"
	case len(parts) > 1 && parts[0].Fate == event.Delivered, response.Partial && response.Dropped():
		if outcome = "response interrupted"; !response.Dropped() {
			return
		}
	case request.IsRequest && again != nil && again.At < max(response.At, response.End):
		outcome = "no response within " + text.Span(again.At-request.At)
	case !response.Dropped():
		return
	case q.isDelayed(response):
		outcome = "no response in time"
	case request.IsRequest:
		outcome = "response lost"
	default:
		outcome = name(response) + " lost"
	}
	line := request.Host + " to " + request.To + ": " + label + " → " + outcome
	if again != nil {
		line, v.Vague = line+" → "+label, false
		if again.To != request.To {
			line += " to " + cmp.Or(again.To, again.Dst)
		}
	}
	if !slices.ContainsFunc(append(slices.Clip(q.evidence), *v), func(v report.Evidence) bool { return slices.Contains(v.Details, line) }) {
		v.Details, v.Events = append(v.Details, line), append(v.Events, request, again, response)
	}
}
