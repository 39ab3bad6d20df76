package diagnose

import (
	"slices"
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
		isWorker := w.Blocked.Parent == e.Go && blockedSince(w, g.Since-instant) && !g.Sending()
		// One that waits for the same channel cannot be at its other end.
		isPartner := hasUser(e, w.Go) && !hasUser(w, e.Go)
		return w.Host == e.Host && w.Line != e.Line && (isWorker || isPartner)
	})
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
	request := lastOf(filter(q.past, func(m *event.Event) bool {
		if !m.IsMessage() || m.Host != e.Host || m.Fate != event.Delivered {
			return false
		}
		if g.Socket != nil {
			return m.To == g.Socket.Peer && m.Go == e.Go
		}
		return inLibrary && m.IsRequest && (m.At-g.Since).Abs() < instant
	}))
	isResponse := func(m *event.Event) bool { return m.Request == request }
	if request == nil || slices.ContainsFunc(q.past, isResponse) {
		return nil
	}
	return request
}
