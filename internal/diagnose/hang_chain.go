package diagnose

import (
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// waitChain follows a blocked goroutine to the one that it waits for, and so on. The last one is stuck
// for a reason of its own, or needs a lock.
func (q *inquiry) waitChain(e *event.Event) []*event.Event {
	chain := []*event.Event{e}
	for !e.Blocked.Locking() {
		candidates := filter(q.awaited(e), func(w *event.Event) bool { return !slices.Contains(chain, w) })
		if len(candidates) == 0 {
			break
		}
		e = slices.MaxFunc(candidates, func(a, b *event.Event) int { return a.Blocked.Suspicion() - b.Blocked.Suspicion() })
		chain = append(chain, e)
	}
	return chain
}

// awaited returns the stuck goroutines that may owe e a result: those that have blocked since its request
// reached their host, those that it has just started, or the other users of its channel.
func (q *inquiry) awaited(e *event.Event) []*event.Event {
	g := e.Blocked
	stuck := filter(q.past, func(w *event.Event) bool { return w.Kind == event.Wait && q.looksStuck(w) })
	blockedSince := func(w *event.Event, t time.Duration) bool {
		return t <= w.Blocked.Since && w.Blocked.Since <= (t+e.At)/2
	}
	if request := q.openRequest(e); request != nil {
		return filter(stuck, func(w *event.Event) bool { return w.Host == request.To && blockedSince(w, request.End) })
	}
	if g.Socket != nil {
		return nil
	}
	return filter(stuck, func(w *event.Event) bool {
		if w.Host != e.Host || w.Line == e.Line {
			return false
		}
		isChild := w.Blocked.Parent == e.Go && blockedSince(w, g.Since-instant)
		isWorker := isChild && !g.Sending() && !awaitsSignal(w.Blocked) // that may be its parent's
		// One that waits for the same channel cannot be at its other end.
		isPartner := hasUser(e, w.Go) && !hasUser(w, e.Go)
		return isWorker || isPartner
	})
}

func awaitsSignal(g *event.Goroutine) bool {
	return g.Call == "" && g.Receiving()
}

func hasUser(wait *event.Event, goroutine uint32) bool {
	return slices.ContainsFunc(wait.For, func(u event.User) bool { return u.Go == goroutine })
}

// looksStuck reports whether a blocked goroutine shows no sign of waiting for work.
func (q *inquiry) looksStuck(e *event.Event) bool {
	g := e.Blocked
	if g.Suspicion() == 0 || isServing(g) {
		return false
	}
	return !q.keepsWorking(e)
}

// openRequest returns the message whose response a goroutine waits for, or nil. A client library may
// send it on another goroutine.
func (q *inquiry) openRequest(e *event.Event) *event.Event {
	g := e.Blocked
	if g.Sending() || g.Socket != nil && g.Socket.Fault != nil {
		return nil
	}
	inLibrary := g.Call != "" || !event.Innermost(g.Stack).InMainModule()
	sent := filter(q.past, func(m *event.Event) bool {
		if !m.IsMessage() || m.Host != e.Host || m.Fate != event.Delivered {
			return false
		}
		if g.Socket != nil {
			return m.To == g.Socket.Peer && m.Go == e.Go
		}
		mayBeOwn := m.Go == e.Go || inLibrary && m.IsRequest
		return mayBeOwn && (m.At-g.Since).Abs() < instant
	})
	for _, m := range slices.Backward(sent) {
		if !q.isAnswered(m) {
			return m
		}
		if m.Go == e.Go { // its own last message
			break
		}
	}
	return nil
}

// isAnswered reports whether a message has a response. In an unknown protocol, that is any later message
// in the other direction.
func (q *inquiry) isAnswered(request *event.Event) bool {
	return slices.ContainsFunc(q.past, func(m *event.Event) bool {
		if request.IsRequest {
			return m.Request == request
		}
		returns := m.Src == request.Dst && m.Dst == request.Src
		return returns && m.IsMessage() && m.At >= request.End
	})
}

// abandonedHandler returns a goroutine that has been stuck since a request arrived, although the client
// has given up, or nil. A long poll differs in that its client still waits.
func (q *inquiry) abandonedHandler(waits []*event.Event) *event.Event {
	closed := map[string]bool{}
	for _, e := range q.past {
		if strings.Contains(e.Flags, "FIN") {
			closed[e.Src] = true
		}
	}
	requests := filter(q.past, func(m *event.Event) bool {
		return m.Kind == event.Message && m.Request == nil && m.Fate == event.Delivered
	})
	handlers := filter(waits, func(w *event.Event) bool {
		g := w.Blocked
		if g.Task || w.At-g.Since < longWait || !q.looksStuck(w) {
			return false
		}
		m := lastOf(filter(requests, func(m *event.Event) bool { return m.To == w.Host && m.End <= g.Since }))
		if m == nil || g.Since-m.End > prompt {
			return false
		}
		return closed[m.Src] && !q.isAnswered(m)
	})
	return firstOf(handlers)
}

// mayBeLongPoll reports whether a goroutine waits for a server that has kept answering others while a
// check was false.
func (q *inquiry) mayBeLongPoll(e *event.Event) bool {
	request := q.openRequest(e)
	if request == nil || q.failure.Waited == 0 {
		return false
	}
	return slices.ContainsFunc(q.past, func(m *event.Event) bool {
		recent := m.At > request.End && q.failure.At-m.At < q.failure.Waited/4
		return recent && m.Request != nil && m.Host == request.To
	})
}
