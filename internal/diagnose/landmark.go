package diagnose

import (
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/shrink"
)

// A route is a line of code from which one host sends messages to another.
type route struct{ line, from, to string }

// findChatter returns the routes that carry many messages in both directions, as those between replicas
// do. Any fault is next to one of these messages.
func (q *inquiry) findChatter() map[route]bool {
	const many = 20
	counts := map[route]int{}
	chatter := map[route]bool{}
	for _, e := range q.past {
		if !e.IsMessage() || e.Line == "" || e.Host == e.To {
			continue
		}
		there, back := route{e.Line, e.Host, e.To}, route{e.Line, e.To, e.Host}
		counts[there]++
		if counts[there] >= many && counts[back] >= many {
			chatter[there] = true
			chatter[back] = true
			chatter[route{from: e.Host, to: e.To}] = true // for what they send through the standard library
			chatter[route{from: e.To, to: e.Host}] = true
		}
	}
	return chatter
}

// isChatter reports whether e is a message on such a route, and has no value from the failure.
func (q *inquiry) isChatter(e *event.Event) bool {
	return e.IsMessage() && q.chatter[route{e.Line, e.Host, e.To}] && !q.hasValue(e)
}

// tangled reports whether replicas have had many faults. Any change then lets the run pass by luck.
func (q *inquiry) tangled() bool { return len(q.chatter) > 0 && q.search.ChaosFaults() > shrink.Few }

// landmark returns e if it can mark the place of a fault that no rerun has located, and otherwise nil.
func (q *inquiry) landmark(e *event.Event) *event.Event {
	const rare = 2
	if e == nil || !e.IsMessage() || q.hasValue(e) {
		return e
	}
	if q.isChatter(e) || q.tangled() {
		return nil
	}
	shape := event.Shape(name(e))
	alike := func(m *event.Event) bool { return m.IsMessage() && m.Host == e.Host && event.Shape(name(m)) == shape }
	if q.search.Expired() && len(filter(q.past, alike)) > rare {
		return nil
	}
	return e
}
