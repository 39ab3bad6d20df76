package diagnose

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// suspicious is the suspicion from which a goroutine is more likely stuck than idle.
const suspicious = 3

// final returns the goroutines that were blocked at the failure. A run records them at its first one.
func (s *scene) final() standstill {
	isWait := func(e *event.Event) bool { return e.Kind == event.Wait && s.failure.At-e.At < prompt }
	return standstill{s, filter(s.past, isWait)}
}

// stuckFacts returns the chain from the failing call to the goroutine that holds it up, and a few other
// chains that have not moved for long.
func (s *scene) stuckFacts() (list []report.Fact) {
	const most = 2
	var shown []link
	add := func(m standstill, c chain, linked bool) {
		list = append(list, m.describe(c, linked))
		shown = append(shown, c.links...)
	}
	if m, start := s.failingCall(); start != nil {
		if c := m.follow(start); s.saysMore(c) {
			add(m, c, true)
		}
	}
	m := s.final()
	for _, start := range m.startups() {
		add(m, m.follow(start), s.waitedInVain())
	}
	if s.failure.Kind == event.Leak || s.failure.EndsProcess() {
		return list
	}
	for _, c := range m.chains() {
		isExplained := len(shown) > 1
		// Where a chain has been shown, another one to the same end is only a further waiter.
		own := c.links[0]
		if isExplained {
			own = c.links[len(c.links)-1]
		}
		isShown := slices.ContainsFunc(shown, func(l link) bool { return l.Line == own.Line })
		// Other waits are so common that they only serve for want of anything else.
		isWorthALine := isOdd(c.links[0].Blocked) || !isExplained
		if isWorthALine && !isShown && len(list) < most {
			add(m, c, false)
		}
	}
	return list
}

// saysMore reports whether the chain of the failing call adds to the failure. A wait that was over by then
// may have ended well.
func (s *scene) saysMore(c chain) bool {
	call, end, f := c.links[0], c.links[len(c.links)-1], &s.failure
	leadsOn := len(c.links) > 1 || call.holder != nil
	if f.Kind == event.Leak { // its message names the place
		return leadsOn
	}
	later := s.final().find(end.Go)
	isStillBlocked := later != nil && later.Blocked.Since == end.Blocked.Since
	if f.Goroutine != 0 || isStillBlocked {
		return true
	}
	longInLibrary := len(end.Stack) > 0 && !inTestFile(end.Stack[0]) && blockedFor(end.Event) >= longWait
	wasHeldUp := leadsOn || end.request != nil || longInLibrary
	canTimeOut := call.Left == 0 // a wait for a WaitGroup cannot
	return s.waitedInVain() && wasHeldUp && canTimeOut
}

func inTestFile(f event.Frame) bool { return strings.HasSuffix(f.File, "_test.go") }

// failingCall returns the goroutine whose wait has failed the run, or nil, and the moment of that wait.
func (s *scene) failingCall() (standstill, *event.Event) {
	m := s.final()
	switch {
	case m.find(s.failure.Goroutine) != nil:
		return m, m.find(s.failure.Goroutine)
	case s.failure.Kind == event.Hang:
		return m, m.hungTest()
	}
	m.waits = s.run.Attempt
	call := m.find(s.run.Attempter)
	if call == nil || s.failure.Goroutine != 0 { // its process has been killed since
		return m, call
	}
	hasTimedOut := blockedFor(call) >= longWait || s.waitedInVain() && blockedFor(call) >= prompt
	if !hasTimedOut || call.Blocked.Idle || len(call.Stack) == 0 {
		return m, nil
	}
	return m, call
}

// hungTest returns the goroutine of the test itself that is most likely to hold it up, or nil.
func (m standstill) hungTest() *event.Event {
	own := filter(m.waits, func(w *event.Event) bool {
		ofTest := w.Blocked.Task || slices.ContainsFunc(w.Stack, inTestFile)
		return ofTest && !w.Blocked.Idle && len(w.Stack) > 0
	})
	slices.SortStableFunc(own, bySuspicion)
	return firstOf(own)
}

// startups returns the first goroutine of each process that has restarted, and has never listened again.
func (m standstill) startups() (list []*event.Event) {
	for _, host := range m.run.Hosts {
		main := firstOf(filter(m.waits, func(w *event.Event) bool { return w.Host == host && len(w.Stack) > 0 && !w.Blocked.Task }))
		if main != nil && len(m.closedPorts(host)) > 0 {
			list = append(list, main)
		}
	}
	return list
}

// chains returns a chain for each place at which a goroutine has long been stuck, cycles and long ones first.
// Unless something is late, it must be an odd wait.
func (m standstill) chains() (list []chain) {
	seen := map[string]bool{}
	for _, w := range slices.SortedStableFunc(slices.Values(m.waits), bySuspicion) {
		g := w.Blocked
		isLate := m.waitedInVain() && g.Suspicion() >= suspicious-1
		isOld := blockedFor(w) >= longWait || m.failure.Kind == event.Hang
		isStuck := !isIdle(g) && (isOdd(g) || isLate) || m.waitedInVain() && m.sentInVain(g) != nil
		if isOld && isStuck && len(g.Stack) > 0 && !seen[w.Line] {
			seen[w.Line] = true
			list = append(list, m.follow(w))
		}
	}
	slices.SortStableFunc(list, func(a, b chain) int {
		return cmp.Or(unless(a.cycle != nil)-unless(b.cycle != nil), len(b.links)-len(a.links))
	})
	return list
}

// isOdd reports whether a long wait is out of the ordinary in any run: one for a lock or a receiver, or a call
// of a library by the test.
func isOdd(g *event.Goroutine) bool {
	return g.Locking() || g.Sending() || g.Task && inCall(g)
}

// deadlockedLine returns the first line that has acquired a lock of a deadlock, or "".
func (s *scene) deadlockedLine() string {
	var lines []string
	for _, c := range s.final().chains() {
		if end := c.links[len(c.links)-1]; end.holder != nil && end.holder.Ended {
			c.cycle = []link{end}
		}
		for _, l := range c.cycle {
			if l.holder != nil {
				lines = append(lines, l.holder.Line)
			}
		}
	}
	slices.Sort(lines)
	return cmp.Or(lines...)
}

// describe words a chain.
func (m standstill) describe(c chain, linked bool) report.Fact {
	f := report.Fact{Subject: report.StuckGoroutines, Linked: linked, Text: m.summary(c)}
	for i, l := range c.links {
		if len(c.links) > 1 {
			f.Details = append(f.Details, m.describeLink(l, c.links[max(i-1, 0)]))
		}
		isShown := l.Go == m.failure.Goroutine || len(c.links) == 1 && len(l.Stack) == 1
		if len(l.Stack) > 0 && !isShown {
			f.Details = append(f.Details, callers(l.Stack))
		}
		f.Events = append(f.Events, l.Event)
		if l.request != nil {
			f.Events = append(f.Events, l.request)
		}
	}
	if len(c.links) == 1 && len(f.Details) == 1 {
		f.Details[0] = strings.TrimSpace(f.Details[0])
	}
	if others := m.neighbors(c); linked && others != "" {
		f.Details = append(f.Details, others)
	}
	f.Stacks = addStacks(nil, filter(f.Events, func(e *event.Event) bool { return e.Kind == event.Wait }))
	return f
}

// neighbors lists where the other goroutines of a package are, if a chain ends there in a wait that nothing
// is known to end. One of them is probably meant to.
func (m standstill) neighbors(c chain) string {
	const most = 4
	end := c.links[len(c.links)-1]
	awaitsSignal := end.Blocked.Receiving() || end.Left > 0
	if !awaitsSignal || c.cycle != nil || end.request != nil || len(end.Stack) == 0 {
		return ""
	}
	var places []string
	for _, w := range m.waits {
		i := slices.IndexFunc(w.Stack, func(f event.Frame) bool { return path.Dir(f.File) == path.Dir(end.Stack[0].File) })
		inChain := slices.ContainsFunc(c.links, func(l link) bool { return l.Line == w.Line })
		if w.Host != end.Host || i < 0 || inChain {
			continue
		}
		_, function, _ := strings.Cut(w.Stack[i].Func(), ".")
		if place := fmt.Sprintf("%s (%v)", function, w.Stack[i]); !slices.Contains(places, place) {
			places = append(places, place)
		}
	}
	switch {
	case len(places) == 0:
		return "no goroutine is blocked elsewhere in that package"
	case len(places) > most:
		return ""
	}
	return "the package's other goroutines are blocked in " + text.List(places)
}

// summary says how a chain ends. A wait for a lock or a receiver says more than those which may follow it.
func (s *scene) summary(c chain) string {
	i := len(c.links) - 1
	holdsUp := func(l link) bool { return l.Blocked.Sending() || l.tie == holds }
	for j, l := range c.links {
		if holdsUp(l) && !c.links[len(c.links)-1].Blocked.Locking() {
			i = j
		}
	}
	end := c.links[i]
	host := cmp.Or(end.Host, "the test")
	switch {
	case len(c.cycle) == 1:
		end = c.cycle[0]
		return fmt.Sprintf("%s is deadlocked%s: that goroutine already holds the lock.", end.Host, in(end.Stack))
	case len(c.cycle) > 1:
		var places []string
		for _, l := range c.cycle {
			place := fmt.Sprintf("%s on %s", report.CallChain(l.Stack, 1), cmp.Or(l.Host, "the test"))
			if len(c.cycle) == 2 || l.Blocked.Locking() || l.Blocked.Sending() {
				places = append(places, place)
			}
		}
		if len(places) == 1 {
			return fmt.Sprintf("%s waits for goroutines that wait for it.", places[0])
		}
		return text.List(places) + " wait for each other."
	case end.holder != nil:
		return fmt.Sprintf("%s is stuck%s: it needs the lock that was taken at %s%s.", host, in(end.Stack), end.holder.Place(), s.holderFate(end.holder))
	case end.tie == holds:
		return fmt.Sprintf("%s holds a lock that it took at %s, and %s.", host, c.links[i-1].holder.Place(), end.state(in(end.Stack)))
	}
	return fmt.Sprintf("%s %s.", host, end.state(in(end.Stack)))
}

// holderFate says what is known about the holder of a lock that is not blocked.
func (s *scene) holderFate(holder *event.User) string {
	who := "a goroutine that"
	if op := s.operationOf(holder.Go); op != nil {
		who = fmt.Sprintf("the operation %q, whose goroutine", op.Text)
	}
	switch {
	case holder.Killed:
		return ", by " + who + " was killed with its process"
	case holder.Ended:
		return ", by " + who + " has exited"
	}
	return ""
}

// state says what a goroutine waits for at a place, as a predicate.
func (l link) state(place string) string {
	g := l.Blocked
	state := "is blocked on " + g.Reason
	if g.Socket != nil && g.Socket.Peer != "" {
		state = fmt.Sprintf("is blocked %s %s", socketVerbs[g.Socket.Op], g.Socket.Peer)
	} else if g.Call != "" {
		state = "is blocked in a call of " + g.Call
	}
	if d := blockedFor(l.Event); d >= prompt {
		state = strings.Replace(state, "is", "has been", 1) + " for " + text.Span(d)
	}
	state += place
	if g.Socket != nil && g.Socket.Fault != nil {
		state += fmt.Sprintf("; at %s, %s", text.Seconds(g.Socket.Fault.At), g.Socket.Fault.Text)
	}
	isGone := !slices.ContainsFunc(l.For, func(u event.User) bool { return !u.Ended })
	switch {
	case l.request != nil && l.request.Fate != event.Delivered:
		return fmt.Sprintf("%s; %s has not reached %s", state, name(l.request), cmp.Or(l.request.To, l.request.Dst))
	case l.request != nil:
		return fmt.Sprintf("%s; no response to %s has come from %s", state, name(l.request), l.request.To)
	case l.Left > 0:
		return fmt.Sprintf("%s; the counter is %d", state, l.Left)
	case len(l.For) > 0 && isGone && strings.HasPrefix(g.Reason, "chan"):
		return state + "; the goroutines at the other end have exited"
	}
	return state
}

var socketVerbs = map[event.Op]string{event.Receive: "reading from", event.Send: "writing to", event.Connect: "connecting to"}

// describeLink words a link, given the one before it.
func (m standstill) describeLink(l, previous link) string {
	line := fmt.Sprintf("goroutine %d of %s", l.Go, cmp.Or(l.Host, "the test"))
	switch l.tie {
	case holds:
		line += " took that lock at " + previous.holder.Place() + ", and"
	case shares:
		line += " is at the other end, and"
	case child:
		line += " was started by it, and"
	case serves:
		line += " stopped soon after that arrived, and"
	case reads:
		line += " was the last to read from that connection, and"
	case queues:
		line += fmt.Sprintf(" needs a lock that goroutine %d holds, and", previous.Go)
	case precede:
		line += " comes first, as a writer, and"
	case first:
	}
	line += " " + l.state("")
	if alike := filter(m.waits, func(w *event.Event) bool { return w.Host == l.Host && slices.Equal(w.Stack, l.Stack) }); len(alike) > 1 {
		line += fmt.Sprintf(" (one of %d there)", len(alike))
	}
	return line
}
