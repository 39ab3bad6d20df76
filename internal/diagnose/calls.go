package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"syscall"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// failedCall describes a Call event, as in "api's send to db failed with EPIPE (store.go:31)".
func failedCall(c *event.Event) string {
	peer := cmp.Or(c.To, c.Dst)
	what := map[event.Op]string{event.Send: "send to ", event.Receive: "read from ", event.Connect: "dial to "}[c.Op] + peer
	if peer == "" {
		what = string(c.Op)
	}
	return fmt.Sprintf("%s's %s failed with %s%s", c.Host, what, c.Text, at(c))
}

// explainFailedCalls adds the calls on sockets that a fault or their peer has made fail. It needs no rerun.
func (q *inquiry) explainFailedCalls() {
	const perFault, alone = 2, 2
	causes := filter(q.past, func(e *event.Event) bool {
		if e.Kind == event.Packet {
			return e.Dropped() || endsConnection(e)
		}
		return e.Kind == event.Exit || e.Kind == event.Cut || isNetworkFault(e)
	})
	calls := filter(q.run.Calls, func(c *event.Event) bool { return c.At <= q.failure.At && c.Line != "" })
	// A dial is usually retried. The other calls leave a request in doubt, or a connection unusable.
	slices.SortStableFunc(calls, func(a, b *event.Event) int { return unless(a.Op != event.Connect) - unless(b.Op != event.Connect) })
	shown, lines := map[*event.Event]int{}, map[string]bool{}
	// The failure may quote the error of one.
	quoted := lastOf(filter(calls, func(c *event.Event) bool {
		return c.Op != event.Connect && strings.Contains(q.failure.Message, c.Error) && q.failure.At-c.At < longWait
	}))
	if cause := q.causeOf(quoted, causes); cause != nil && !q.isolated() {
		lines[failedCall(quoted)] = true
		q.add(afterFault(q.insert(quoted), cause, false))
	}
	var others []report.Evidence
	for _, c := range calls {
		cause, line := q.causeOf(c, causes), failedCall(c)
		if cause == nil || lines[line] || shown[cause] == perFault || c.Op == event.Connect && shown[cause] > 0 {
			continue
		}
		shown[cause]++
		if i := slices.IndexFunc(q.evidence, func(v report.Evidence) bool { return slices.Contains(v.Events, cause) }); i >= 0 {
			v := &q.evidence[i]
			lines[line], v.Details, v.Events = true, append(v.Details, line), slices.Insert(v.Events, min(2, len(v.Events)), q.insert(c))
			v.Vague = v.Vague && v.Topic != report.Network
		} else if c.Op != event.Connect && !q.isolated() {
			others = append(others, afterFault(c, cause, true))
		}
	}
	slices.SortStableFunc(others, func(a, b report.Evidence) int { return cmp.Compare(a.Events[0].At, b.Events[0].At) })
	for _, v := range last(others, alone) {
		q.insert(v.Events[0])
		q.add(v)
	}
}

func afterFault(call, cause *event.Event, vague bool) report.Evidence {
	what := cause.Text
	switch cause.Kind {
	case event.Exit:
		what = cause.Host + " " + what
	case event.Packet:
		verb := "closed"
		if strings.HasPrefix(cause.Flags, "RST") && cause.Line == "" { // Close too sends RST if data is unread
			verb = "reset"
		}
		what = fmt.Sprintf("%s %s the connection %s after it was opened%s", cause.Host, verb, text.Span(cause.At-call.Since), at(cause))
	}
	return report.Evidence{Topic: report.FailedCall, Proof: report.Observed, Vague: vague, Clause: failedCall(call) + ", because " + what, Events: []*event.Event{call, cause}}
}

// isolated reports whether reruns have found what the failure needs, so that other faults are noise.
func (q *inquiry) isolated() bool {
	return !q.fragile() && slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
		return v.Proof == report.Required && v.Topic != report.Workload && !v.Vague
	})
}

// causeOf returns the event that explains a failed call, or nil: a fault that has dropped its packets,
// the peer's exit, or the segment with which the peer has ended the connection. The call may be nil.
// Causes holds the candidates, ordered by time.
func (q *inquiry) causeOf(c *event.Event, causes []*event.Event) *event.Event {
	if c == nil {
		return nil
	} else if len(c.HitBy) > 0 {
		return c.HitBy[0]
	}
	causes = causes[:sort.Search(len(causes), func(i int) bool { return causes[i].At > c.At })]
	during := causes[sort.Search(len(causes), func(i int) bool { return causes[i].At >= c.Since }):]
	exit := firstOf(filter(during, func(e *event.Event) bool { return e.Kind == event.Exit && e.Host == c.To && c.To != c.Host }))
	switch c.Errno {
	case syscall.ENETUNREACH, syscall.ENETDOWN: // no packet has left the host
		return lastOf(filter(causes, func(f *event.Event) bool {
			return f.Class == sched.ClassNetwork && slices.Equal(f.Hosts, []string{c.Host}) && (f.End == 0 || c.At <= f.End)
		}))
	case syscall.ETIMEDOUT, syscall.EHOSTUNREACH:
		fault := q.lastDropper(c, causes)
		silenced := exit != nil && exit.Fate == event.PowerLost
		if silenced && (fault == nil || fault.At < exit.At) {
			return exit
		}
		return fault
	}
	end := firstOf(filter(during, func(p *event.Event) bool {
		return c.Op != event.Connect && endsConnection(p) && p.Src == c.Dst && p.Dst == c.Src
	}))
	if end != nil && (exit == nil || end.At < exit.At) {
		return end
	}
	return exit
}

// lastDropper returns the fault that has dropped the last lost packet between a call's host and its
// destination, or nil.
func (q *inquiry) lastDropper(c *event.Event, causes []*event.Event) *event.Event {
	lost := lastOf(filter(causes, func(p *event.Event) bool {
		isOutgoing := p.Host == c.Host && p.Dst == c.Dst
		isIncoming := p.To == c.Host && p.Src == c.Dst
		return p.Dropped() && (isOutgoing || isIncoming)
	}))
	if lost == nil {
		return nil
	}
	involved := append(filter(causes, func(e *event.Event) bool { return e.Kind == event.Cut }), lost)
	return lastOf(filter(causes, func(f *event.Event) bool {
		inEffect := f.At <= lost.End && (f.End == 0 || lost.At <= f.End)
		return isNetworkFault(f) && inEffect && len(q.affected(f, involved)) > 0
	}))
}

func isNetworkFault(e *event.Event) bool {
	return e.Class == sched.ClassNetwork || e.Class == sched.ClassLink
}

// endsConnection reports whether an event is a FIN or RST that no fault has hit.
func endsConnection(e *event.Event) bool {
	return e.HitBy == nil && (strings.HasPrefix(e.Flags, "FIN") || strings.HasPrefix(e.Flags, "RST"))
}

// quotes reports whether the failure's message contains the text of a response.
func (q *inquiry) quotes(response *event.Event) bool {
	const shortest = 12
	return len(response.Text) >= shortest && strings.Contains(q.failure.Message, response.Text)
}

// explainQuotedResponse adds the server whose response the failure quotes. If a proxy has passed that
// on, it is the one behind the proxy. Databases have evidence of their own.
func (q *inquiry) explainQuotedResponse() {
	quoted := filter(q.past, func(e *event.Event) bool {
		return e.Request != nil && e.Request.Role != event.Command && e.Fate == event.Delivered && q.quotes(e)
	})
	final := lastOf(quoted)
	if final == nil || q.isolated() {
		return
	}
	r := firstOf(filter(quoted, func(e *event.Event) bool { return e == final || e.To == final.Host && e.Request.At >= final.Request.At }))
	q.add(report.Evidence{
		Topic: report.FailedCall, Proof: report.Observed, Vague: !q.faultFree(), Events: []*event.Event{r, r.Request},
		Clause: fmt.Sprintf("%s responded %q to %s from %s", r.Host, text.Shorten(r.Text, 60), name(r.Request), r.To),
	})
}
