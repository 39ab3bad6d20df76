package diagnose

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// longWait is how long a goroutine must have been blocked to be reported for a failed check.
const longWait = 900 * time.Millisecond

// suspicious is the suspicion from which a goroutine is more likely stuck than idle.
const suspicious = 3

// explainHang adds the goroutines that were blocked when the run failed: those in a deadlock if
// there is one, and otherwise those that look stuck rather than idle.
func (q *inquiry) explainHang() {
	waits := filter(q.past, func(e *event.Event) bool { return e.Kind == event.Wait })
	byNumber := map[uint32]*event.Event{}
	for _, e := range waits {
		byNumber[e.Go] = e
	}
	if q.explainBlamed(byNumber) || q.failure.Kind == event.Leak {
		return
	}
	rank := func(e *event.Event) int {
		if q.outOfWork(e.Blocked) {
			return 0
		}
		return e.Blocked.Suspicion()
	}
	slices.SortStableFunc(waits, func(a, b *event.Event) int { return cmp.Compare(rank(b), rank(a)) })
	hung := q.failure.Kind == event.Hang
	if q.hasWaitedInVain() {
		if handler := q.abandonedHandler(waits); handler != nil && !q.covered(handler) {
			q.waiter = handler
			q.addChain(q.waitChain(handler), byNumber)
			return
		}
	}
	var stuck []*event.Event
	for _, e := range waits {
		chain, deadlock := lockChain(e, byNumber)
		if deadlock && (hung || !chain[0].For[0].Ended) { // a lock may be released by another goroutine
			if self := chain[0]; len(chain) == 1 { // a second RLock blocks only behind a writer
				chain = append(chain, last(filter(waits, func(w *event.Event) bool {
					return w.Blocked.Reason != self.Blocked.Reason && w.Blocked.Locking() && slices.Contains(w.For, self.For[0])
				}), 1)...)
			}
			q.addBlocked(report.Deadlock, chain)
			return
		}
		if q.failure.Kind == event.Panic && e.Host != q.failure.Host && e.Blocked.Task && !e.Blocked.Locking() {
			continue // a client that waits for its response
		}
		if q.isBystander(e.Blocked) {
			continue
		}
		// A receive loop in the user's code is probably idle too. It is shown for want of anything else.
		threshold := suspicious
		inLibrary := !event.Innermost(e.Blocked.Stack).InMainModule() && e.At-e.Blocked.Since >= 10*longWait
		if hung || (len(q.evidence) == 0 || inLibrary) && q.failure.Kind != event.Panic {
			threshold--
		}
		joins := e.Left > 0 && event.Innermost(e.Blocked.Stack).InMainModule() // the test, waiting for its workers
		internal := len(q.evidence) > 0 && !e.Blocked.Locking() && !slices.ContainsFunc(e.Blocked.Stack, event.Frame.InMainModule)
		if e.Blocked.Suspicion() < threshold || q.covered(e) || q.keepsWorking(e) || !hung && (joins || internal || isServing(e.Blocked) || e.At-e.Blocked.Since < longWait) {
			continue
		}
		for _, e := range chain {
			if !slices.ContainsFunc(stuck, func(o *event.Event) bool { return o.Line == e.Line }) {
				stuck = append(stuck, e)
			}
		}
	}
	if exited := slices.ContainsFunc(q.evidence, func(v report.Evidence) bool { return v.Topic == report.Exit && !v.Vague }); len(stuck) > 0 && (hung || !exited) {
		if chain := q.waitChain(stuck[0]); len(chain) > 1 && !q.mayBeIdle(stuck[0]) {
			if stuck[0].Blocked.Task {
				q.waiter = stuck[0]
			}
			q.addChain(chain, byNumber)
			return
		}
		q.addBlocked(report.Blocked, stuck[:min(len(stuck), 4)])
	}
}

// explainBlamed adds the goroutine that the failure names, with the holders of the lock that it needs.
// It reports whether there is one.
func (q *inquiry) explainBlamed(byNumber map[uint32]*event.Event) bool {
	e := byNumber[q.failure.Goroutine]
	if e == nil || q.failure.Goroutine == 0 {
		return false
	}
	if chain := q.waitChain(e); len(chain) > 1 && q.failure.Kind != event.Leak {
		q.addChain(chain, byNumber)
		return true
	}
	if chain, deadlock := lockChain(e, byNumber); deadlock {
		q.addBlocked(report.Deadlock, chain)
	} else if len(chain) > 1 || !q.covered(e) {
		q.addBlocked(report.Blocked, chain)
	}
	return true
}

// addChain adds the goroutine at the end of a [inquiry.waitChain], and those that wait for it.
func (q *inquiry) addChain(waiters []*event.Event, byNumber map[uint32]*event.Event) {
	slices.Reverse(waiters)
	topic := report.Blocked
	chain, deadlock := lockChain(waiters[0], byNumber)
	if deadlock {
		topic = report.Deadlock
	}
	v := q.blockedEvidence(topic, chain)
	v.Vague = false
	for _, w := range waiters[1:] {
		if q.outOfWork(w.Blocked) {
			continue
		}
		v.Details = append(v.Details, "waiting for it: "+q.blocked(w, "blocked"))
		v.Events = append(v.Events, w)
	}
	q.add(v)
}

// lateness matches the messages of checks that have waited in vain.
var lateness = regexp.MustCompile(`(?i)time[ds]? ?out|deadline|\bhang|hung|stuck|blocked|wait|never|still|` +
	`(not|n't) (finish|return|complete|stop|exit|arrive|done)|no (reply|response|progress)|(within|after|in|for) [\d.]+ ?[mµ]?[smh]`)

// hasWaitedInVain reports whether the failure is about something that has not happened in time.
func (q *inquiry) hasWaitedInVain() bool {
	f := &q.failure
	if f.Kind != event.FailedCheck {
		return f.Kind == event.TimedOut
	}
	return lateness.MatchString(text.FirstLine(f.Text))
}

// isBystander reports whether the failure is a wrong answer, and either has a known cause, or a
// goroutine only waits for input.
func (q *inquiry) isBystander(g *event.Goroutine) bool {
	wrongAnswer := q.failure.Kind == event.FailedCheck && !q.hasWaitedInVain()
	awaitsInput := !g.Locking() && !g.Sending()
	return wrongAnswer && (q.isolated() || awaitsInput)
}

// isServing reports whether a goroutine waits for its next request or item of work: where one did
// before any fault, on a server's socket, or directly in a function that the test has started.
func isServing(g *event.Goroutine) bool {
	receives := g.Receiving()
	return g.Usual || g.Socket != nil && g.Socket.Serves || receives && g.Task && len(g.Stack) == 1 && g.Call == ""
}

// keepsWorking reports whether a goroutine waits for work as it has done before: at a place where waits
// about as long have ended, also while the failed check was false. One that has missed its wakeup has
// been waiting much longer.
func (q *inquiry) keepsWorking(e *event.Event) bool {
	g, waited := e.Blocked, q.failure.Waited
	deadlock := q.failure.Kind == event.Hang && waited == 0
	if deadlock || g.Locking() || g.Socket != nil || g.Sending() || g.Rhythm.Longest == 0 {
		return false
	}
	return e.At-g.Since <= 2*g.Rhythm.Longest && (waited == 0 || e.At-g.Rhythm.Latest <= waited/2)
}

// outOfWork reports whether a goroutine of the program is probably a worker that has had nothing to do
// for a while: earlier waits at its place have ended, and the failure needs no race, as a lost wakeup
// would.
func (q *inquiry) outOfWork(g *event.Goroutine) bool {
	awaitsWork := g.Receiving() || g.Reason == "sync.Cond.Wait"
	return awaitsWork && g.Rhythm.Longest > 0 && !g.Task && g.Call == "" && !slices.ContainsFunc(q.evidence, func(v report.Evidence) bool {
		return v.Proof == report.Required && (v.Topic == report.Schedule || v.Topic == report.Stall)
	})
}

func (q *inquiry) addBlocked(topic report.Topic, list []*event.Event) {
	q.add(q.blockedEvidence(topic, list))
}

// mayBeIdle reports whether nothing ties a blocked goroutine to the failure.
func (q *inquiry) mayBeIdle(e *event.Event) bool {
	g := e.Blocked
	switch {
	case q.failure.Kind == event.Hang, e.Go == q.failure.Goroutine, g.Locking():
		return false
	case g.Task:
		return q.mayBeLongPoll(e)
	}
	return q.failure.Kind != event.TimedOut || g.Suspicion() < suspicious || q.outOfWork(g)
}

func (q *inquiry) blockedEvidence(topic report.Topic, list []*event.Event) report.Evidence {
	v := report.Evidence{Topic: topic, Proof: report.Observed, Clause: q.blocked(list[0], "blocked"), Events: list}
	v.Vague = q.mayBeIdle(list[0])
	if topic == report.Deadlock {
		v.Clause = q.blocked(list[0], "deadlocked")
	}
	for _, e := range list[1:] {
		v.Details = append(v.Details, q.blocked(e, "blocked"))
	}
	return v
}

// lockChain follows a goroutine to the holder of the lock that it needs, and so on. It reports a
// deadlock if the chain closes, or ends at a holder that no longer exists.
func lockChain(e *event.Event, waits map[uint32]*event.Event) (chain []*event.Event, deadlock bool) {
	for ; e != nil; e = waits[e.For[0].Go] {
		if i := slices.Index(chain, e); i >= 0 {
			return chain[i:], true
		}
		if chain = append(chain, e); !e.Blocked.Locking() || len(e.For) == 0 {
			break
		}
		if e.For[0].Ended {
			return last(chain, 1), true
		}
	}
	return chain, false
}

// blocked says where a goroutine is blocked, on what, and who could wake it.
func (q *inquiry) blocked(e *event.Event, state string) string {
	g, b := e.Blocked, new(strings.Builder)
	fmt.Fprintf(b, "goroutine %d of %s is %s on %s", e.Go, cmp.Or(e.Host, "the test"), state, g.Reason)
	if g.Call != "" {
		b.WriteString(", calling " + g.Call)
	}
	b.WriteString(blockedIn(g))
	if d := e.At - g.Since; d >= longWait {
		b.WriteString(" for " + text.Span(d))
	}
	switch {
	case g.Locking() && len(e.For) > 0:
		u := e.For[0]
		holder := fmt.Sprintf("goroutine %d of %s", u.Go, cmp.Or(u.Host, "the test"))
		if u.Go == e.Go {
			holder = "the same goroutine"
		} else if op := q.operationOf(u.Go); op != nil {
			holder += fmt.Sprintf(", which ran the operation %q,", op.Text)
		}
		fmt.Fprintf(b, "; %s acquired the lock", holder)
		if u.Line != "" {
			b.WriteString(" at " + u.Line)
		}
		if u.Killed {
			b.WriteString(" and was killed with its process")
		} else if u.Ended {
			b.WriteString(" and exited")
		}
	case q.outOfWork(g):
		b.WriteString("; earlier waits there ended, so it may be idle")
	case e.Left > 0:
		fmt.Fprintf(b, "; the counter is %d", e.Left)
	case len(e.For) > 0 && strings.HasPrefix(g.Reason, "chan") && !slices.ContainsFunc(e.For, func(u event.User) bool { return !u.Ended }):
		b.WriteString("; the other goroutines that used the channel have exited")
	}
	return b.String()
}

// blockedIn names the innermost function of the program, and the user's call that led there.
func blockedIn(g *event.Goroutine) string {
	if len(g.Stack) == 0 {
		return ""
	}
	via := ""
	if i := event.OwnFrame(g.Stack); i == 1 {
		via = fmt.Sprintf(" via %s", g.Stack[i])
	} else if i > 1 {
		via = fmt.Sprintf(" via %s at %s", g.Stack[i-1].Func(), g.Stack[i])
	}
	return fmt.Sprintf(" in %s (%s%s)", g.Stack[0].Func(), g.Stack[0], via)
}
