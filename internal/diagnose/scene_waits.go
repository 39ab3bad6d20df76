package diagnose

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
)

// A standstill holds the Wait events of one moment.
type standstill struct {
	*scene
	waits []*event.Event
}

// A chain is a blocked goroutine, the one that it waits for, and so on.
type chain struct {
	links []link
	cycle []link // its end, if that waits for itself
}

// A link is a goroutine in a chain.
type link struct {
	*event.Event
	tie     tie
	request *event.Event // whose response it waits for, or nil
	holder  *event.User  // of the lock that it needs, or nil
}

// A tie says why a goroutine may owe something to the one before it.
type tie int

const (
	first   tie = iota // it starts the chain
	holds              // the lock
	shares             // it has used the WaitGroup, or the other end of a channel
	child              // it was started shortly before the wait
	serves             // it has blocked since the request arrived
	reads              // it is the reader of the connection
	precede            // it waits to write, which blocks later readers of the lock
	queues             // it cannot finish, since the one that waits for a WaitGroup holds its lock
)

// follow returns the chain that starts at a goroutine.
func (m standstill) follow(e *event.Event) (c chain) {
	for how := first; e != nil; {
		if i := slices.IndexFunc(c.links, func(l link) bool { return l.Event == e }); i >= 0 {
			// Any other wait may also end by a timer, or by a goroutine that has yet to use the channel.
			isFirm := slices.ContainsFunc(c.links[i:], func(l link) bool { return l.Blocked.Locking() || l.Blocked.Sending() })
			isGuess := how == queues || c.links[len(c.links)-1].tie == queues
			if isFirm && !isGuess {
				c.cycle = c.links[i:]
			}
			break
		}
		l := link{Event: e, tie: how}
		e, how = m.next(&l)
		c.links = append(c.links, l)
	}
	return c
}

// next completes a link, and returns the goroutine that it waits for, or nil.
func (m standstill) next(l *link) (*event.Event, tie) {
	g := l.Blocked
	if g.Locking() {
		return m.holderOf(l)
	}
	if isIdle(g) && l.tie == holds { // it has forgotten the lock
		return nil, first
	}
	if l.request = m.sentInVain(g); l.request != nil {
		return nil, first
	}
	if sent := m.lastSent(l.Event); sent != nil {
		if !m.isAnswered(sent, l.At) {
			l.request = sent
		}
		if e := m.pick(func(w *event.Event) bool { return w != l.Event && isReader(w, sent) }); e != nil {
			return e, reads
		}
	}
	switch {
	case l.request != nil:
		return m.pick(func(w *event.Event) bool { return w.Host == l.request.To && blockedSoonAfter(w, l.request.End) }), serves
	case g.Socket != nil:
		return nil, first
	}
	if e := m.pick(func(w *event.Event) bool { return l.Left > 0 && w.Blocked.Locking() && hasUser(w, l.Go) }); e != nil {
		return e, queues
	}
	if e := m.pick(func(w *event.Event) bool { return hasUser(l.Event, w.Go) && w.Line != l.Line }); e != nil {
		return e, shares
	}
	if g.Sending() {
		return nil, first
	}
	return m.pick(func(w *event.Event) bool {
		awaitsSignal := w.Blocked.Receiving() && !inCall(w.Blocked) // which may be its parent's
		isAsOld := blockedFor(l.Event)/2 <= blockedFor(w) && blockedFor(w) <= 2*blockedFor(l.Event)+instant
		return w.Blocked.Parent == l.Go && isAsOld && !awaitsSignal
	}), child
}

// sentInVain returns the last message that has been sent on a broken connection for which a goroutine waits, or nil.
func (s *scene) sentInVain(g *event.Goroutine) *event.Event {
	if g.Socket == nil || g.Socket.Fault == nil || g.Socket.Serves {
		return nil
	}
	if packet := s.stillSent(g.Socket.Fault); packet != nil {
		return message(packet)
	}
	return nil
}

// inCall reports whether a goroutine is blocked in a library, and not in the user's own code.
func inCall(g *event.Goroutine) bool { return g.Call != "" || !event.Innermost(g.Stack).InMainModule() }

// holderOf is next for a goroutine that needs a lock.
func (m standstill) holderOf(l *link) (*event.Event, tie) {
	if len(l.For) == 0 {
		return nil, first
	}
	holder := cmp.Or(m.pick(func(w *event.Event) bool { return hasUser(l.Event, w.Go) }), m.find(l.For[0].Go))
	l.holder = &l.For[0]
	if holder != nil {
		l.holder = &l.For[slices.IndexFunc(l.For, func(u event.User) bool { return u.Go == holder.Go })]
	}
	if l.Blocked.Reason == "sync.RWMutex.RLock" {
		writer := m.pick(func(w *event.Event) bool {
			return w.Blocked.Reason == "sync.RWMutex.Lock" && slices.Contains(w.For, *l.holder)
		})
		if writer != nil {
			return writer, precede
		}
	}
	return holder, holds
}

func (m standstill) find(goroutine uint32) *event.Event {
	return firstOf(filter(m.waits, func(w *event.Event) bool { return w.Go == goroutine && goroutine != 0 }))
}

// pick returns the goroutine that looks most stuck among some that are not idle, or nil.
func (m standstill) pick(among func(*event.Event) bool) *event.Event {
	list := filter(m.waits, func(w *event.Event) bool { return !isIdle(w.Blocked) && among(w) })
	if len(list) == 0 {
		return nil
	}
	return slices.MinFunc(list, bySuspicion)
}

func bySuspicion(a, b *event.Event) int {
	return cmp.Or(cmp.Compare(b.Blocked.Suspicion(), a.Blocked.Suspicion()), cmp.Compare(a.Blocked.Since, b.Blocked.Since))
}

// isIdle reports whether a goroutine waits for work: it sleeps, listens, or receives at a place where others
// have rested before any fault, or to which goroutines keep returning.
func isIdle(g *event.Goroutine) bool {
	if g.Locking() || g.Sending() {
		return false
	}
	listens := g.Socket != nil && g.Socket.Serves
	retries := g.Socket != nil || g.Task && inCall(g) // a client comes back too
	inLoop := g.Usual || g.Rhythm.Longest > 0 && !retries
	return len(g.Stack) == 0 || g.Idle || listens || inLoop
}

func hasUser(wait *event.Event, goroutine uint32) bool {
	return slices.ContainsFunc(wait.For, func(u event.User) bool { return u.Go == goroutine })
}

// blockedSoonAfter reports whether a wait has lasted for most of the time since t, and not longer.
func blockedSoonAfter(w *event.Event, t time.Duration) bool {
	return t <= w.Blocked.Since && w.Blocked.Since <= (t+w.At)/2
}

// isReader reports whether a goroutine was the last to read at one end of a message's connection, and has
// been blocked elsewhere for long.
func isReader(w, m *event.Event) bool {
	g := w.Blocked
	there := w.Host == m.To && slices.Contains(g.Inlets, event.InletOf(m.Proto, m.Src, portOf(m.Dst)))
	here := w.Host == m.Host && slices.Contains(g.Inlets, event.InletOf(m.Proto, m.Dst, portOf(m.Src)))
	return (there || here) && g.Socket == nil && blockedFor(w) >= longWait/2
}

func portOf(address string) uint16 {
	parsed, _ := netip.ParseAddrPort(address) // the recorder has formatted it
	return parsed.Port()
}

func blockedFor(w *event.Event) time.Duration { return w.At - w.Blocked.Since }

// lastSent returns the message after which a goroutine has blocked, or nil. A client library may send it
// on another goroutine.
func (m standstill) lastSent(e *event.Event) *event.Event {
	g := e.Blocked
	if !g.Receiving() && g.Socket == nil {
		return nil
	}
	sent := filter(m.past, func(x *event.Event) bool {
		if !x.IsMessage() || x.Host != e.Host || x.At > e.At || x.Request != nil {
			return false
		}
		if g.Socket != nil {
			return g.Socket.Op == event.Receive && x.To == g.Socket.Peer && x.Go == e.Go
		}
		isHandedOver := hasUser(e, x.Go) || x.IsRequest && g.Call != ""
		return (x.Go == e.Go || isHandedOver) && (x.At-g.Since).Abs() < instant
	})
	own := lastOf(filter(sent, func(x *event.Event) bool { return x.Go == e.Go }))
	return cmp.Or(own, lastOf(filter(sent, func(x *event.Event) bool { return x.IsRequest && !m.isAnswered(x, e.At) })), lastOf(sent))
}

// isAnswered reports whether a message had a response by some time. In an unknown protocol, that is any
// later message in the other direction.
func (s *scene) isAnswered(request *event.Event, by time.Duration) bool {
	return slices.ContainsFunc(s.past, func(m *event.Event) bool {
		if m.At > by || m.Fate != event.Delivered {
			return false
		}
		if request.IsRequest {
			return m.Request == request
		}
		returns := m.Src == request.Dst && m.Dst == request.Src
		return returns && m.IsMessage() && m.At >= request.End
	})
}
