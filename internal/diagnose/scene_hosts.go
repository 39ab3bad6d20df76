package diagnose

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// hostFacts returns the hosts that are down or do not listen, and the exits by which processes have failed the run.
func (s *scene) hostFacts() (list []report.Fact, exits []*event.Event) {
	hosts := slices.SortedStableFunc(slices.Values(s.run.Hosts), func(a, b string) int {
		return unless(a == s.failure.Host) - unless(b == s.failure.Host)
	})
	for _, host := range hosts {
		changes := s.changesOf(host)
		exit := lastOf(filter(changes, isExit))
		f, isNews := s.stateOf(host, changes)
		isFailure := s.failure.Host == host && s.failure.EndsProcess()
		gaveUp := exit != nil && endedItself(exit)
		if gaveUp && (f.Linked || isFailure) {
			exits = append(exits, exit)
		}
		if gaveUp && isNews {
			f.Details = append(s.lastActs(exit), s.history(exit)...)
			f.Stacks = addStacks(nil, []*event.Event{exit})
		}
		if isNews {
			list = append(list, f)
		}
	}
	return list, exits
}

// changesOf returns the Boot and Exit events of a host up to the failure. That of a panic comes a little later.
func (s *scene) changesOf(host string) []*event.Event {
	all := filter(s.run.Events, func(e *event.Event) bool { return e.Host == host && (e.Kind == event.Boot || isExit(e)) })
	n := len(filter(all, func(e *event.Event) bool { return e.At <= s.failure.At }))
	isPanicking := s.failure.Host == host && s.failure.Kind == event.Panic && s.failure.EndsProcess()
	if isPanicking && n < len(all) && all[n].Fate == event.Panicked {
		n++
	}
	return all[:n]
}

func isExit(e *event.Event) bool { return e.Kind == event.Exit }

func hasFailed(exit *event.Event) bool {
	return exit.Fate == event.Aborted || exit.Fate == event.Panicked
}

func endedItself(exit *event.Event) bool { return exit.Fate == event.Exited || hasFailed(exit) }

// stateOf describes a host, given its Boot and Exit events. It reports false if there is nothing to say.
func (s *scene) stateOf(host string, changes []*event.Event) (report.Fact, bool) {
	latest, exit := lastOf(changes), lastOf(filter(changes, isExit))
	f := report.Fact{Subject: report.HostState}
	isFailing := s.failure.Host == host
	closed := s.closedPorts(host)
	isServer := slices.ContainsFunc(s.run.Listeners, func(l event.Listener) bool { return l.Host == host })
	isDown := latest == exit
	hasWorkLeft := isServer || isFailing
	switch {
	case latest == nil:
		return f, false
	case isDown && exit.Fate == event.Exited && !hasWorkLeft:
		return f, false
	case isDown && isFailing && !s.failure.EndsProcess(): // such as a test binary, which ends for having failed
		return f, false
	case isDown && isFailing && saysAll(changes):
		return f, false
	case isDown:
		f.Text = fmt.Sprintf("%s is not running: its last process %s.", host, s.ending(exit))
	case len(closed) > 0:
		f.Text = fmt.Sprintf("%s has run since %s, but does not listen on port %s.", host, text.Seconds(latest.At), strings.Join(closed, " or "))
		f.Details = s.lastFile(host, s.past)
	case exit != nil && hasFailed(exit) && s.failure.At-latest.At < max(s.failure.Waited, longWait):
		f.Text = fmt.Sprintf("%s has been restarted: its previous process %s.", host, s.ending(exit))
	default:
		return f, false
	}
	gaveUp := isDown && endedItself(exit)
	f.Linked = gaveUp || s.waitedInVain() && s.wasMissed(host)
	f.Events = []*event.Event{latest}
	return f, true
}

// saysAll reports whether the failure of a host leaves nothing to add about its last process: that was killed
// when it did not stop, or has panicked other than in a restart.
func saysAll(changes []*event.Event) bool {
	const startup = 10 * time.Second
	boot, exit := changes[max(len(changes)-2, 0)], lastOf(changes)
	inRestart := len(changes) > 2 && exit.At-boot.At < startup
	return !endedItself(exit) || exit.Fate == event.Panicked && !inRestart
}

// ending says when and how a process has ended, as a predicate.
func (s *scene) ending(exit *event.Event) string {
	how := text.Shorten(text.FirstLine(exit.Text), 100)
	if exit.Host == s.failure.Host && exit.At >= s.failure.At && hasFailed(exit) {
		how = "this failure"
	}
	return fmt.Sprintf("ended at %s, %s after it had started (%s)", text.Seconds(exit.At), text.Span(exit.At-life(s.run, exit)[0].At), how)
}

// closedPorts returns the ports on which a host has been dialed in vain during the failing attempt, although
// it has listened there before.
func (s *scene) closedPorts(host string) (ports []string) {
	const firstEphemeral = 32768 // such ports are meant to come and go
	for _, l := range s.run.Closed {
		port := strconv.Itoa(int(l.Addr.Port()))
		if l.Host != host || l.Addr.Port() >= firstEphemeral || slices.Contains(ports, port) {
			continue
		}
		if slices.ContainsFunc(s.misses(host), func(p *event.Event) bool { return p.Fate == event.Refused && portOf(p.Dst) == l.Addr.Port() }) {
			ports = append(ports, port)
		}
	}
	return ports
}

// misses returns the packets that have not reached a host during the failing attempt, or shortly before.
func (s *scene) misses(host string) []*event.Event {
	const backoff = 30 * longWait // a client may wait for that long between two dials
	since := s.failure.LastAttempt().Began - backoff
	return filter(s.past, func(p *event.Event) bool { return p.To == host && p.At >= since && p.Dropped() })
}

// wasMissed reports whether the last packet for a port of a host was lost.
func (s *scene) wasMissed(host string) bool {
	p := lastOf(s.misses(host))
	return p != nil && !slices.ContainsFunc(s.past, func(e *event.Event) bool {
		samePort := e.To == host && e.Dst == p.Dst
		return samePort && e.At > p.At && e.Fate == event.Delivered
	})
}

// lastActs says where a process has ended by itself, what it has said, and which file it had just used.
func (s *scene) lastActs(exit *event.Event) (lines []string) {
	isFailure := exit.Host == s.failure.Host // then that has the last words, or the stack of a panic
	if len(exit.Stack) > 0 && (!isFailure || exit.Fate != event.Panicked) {
		lines = append(lines, "it ended in "+report.CallChain(exit.Stack, frames))
	}
	if reason := s.lastWords(exit); !isFailure && !strings.Contains(s.failure.Message, reason) {
		lines = append(lines, "its last output: "+text.Shorten(reason, 200))
	}
	return append(lines, s.lastFile(exit.Host, life(s.run, exit))...)
}

// lastFile returns a line about the file that a host has used just before the end of some events, if any.
func (s *scene) lastFile(host string, events []*event.Event) []string {
	const recent = 5 * time.Second // a loop may sleep for that long
	op := lastOf(filter(events, s.dataOf(host)))
	if op == nil || lastOf(events).At-op.At > recent {
		return nil
	}
	return []string{"its last file operation: " + withOutcome(doing(op), op)}
}

// history returns a line about the latest kill or stop before an exit, if there was one.
func (s *scene) history(exit *event.Event) []string {
	earlier := filter(s.past, func(e *event.Event) bool { return isExit(e) && e.Host == exit.Host && e.At < exit.At })
	stop := lastOf(filter(earlier, func(e *event.Event) bool { return !endedItself(e) }))
	switch since := len(earlier) - slices.Index(earlier, stop); {
	case stop == nil:
		return nil
	case since == 1:
		return []string{"the process before it " + s.ending(stop)}
	default:
		return []string{fmt.Sprintf("%d have ended by themselves since one %s", since, s.ending(stop))}
	}
}

func withOutcome(description string, e *event.Event) string {
	if e.Outcome() == "" {
		return description
	}
	return description + ": " + e.Outcome()
}

// lastWords returns what the output of a process says about its exit.
func (s *scene) lastWords(exit *event.Event) string {
	var lines []string
	for _, e := range life(s.run, exit) {
		if e.Host == exit.Host && e.FD != 0 {
			lines = append(lines, e.Text)
		}
	}
	return errlog.Reason(lines)
}
