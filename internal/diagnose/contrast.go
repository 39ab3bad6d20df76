package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// These bound the departures of one host.
const (
	maxLogLines = 10
	maxChanges  = 5 // of files, and exits
)

// A behavior identifies the log lines, exits or changes of files that differ only in values.
type behavior struct {
	kind event.Kind
	text string
}

// behaviorOf returns the behavior of an event, and reports whether a contrast is about such events.
func behaviorOf(e *event.Event, hosts []string) (behavior, bool) {
	const leadingWords, callers = 10, 4
	b := behavior{kind: e.Kind}
	switch {
	case e.Kind == event.Log && e.Host != "":
		words := strings.Fields(event.Shape(errlog.Message(e.Text)))
		words = slices.DeleteFunc(words, func(word string) bool { return slices.Contains(hosts, word) })
		b.text = strings.Join(words[:min(len(words), leadingWords)], " ")
	case e.Kind == event.Exit:
		b.text = string(e.Fate)
	case e.Kind == event.Name, e.Kind == event.Loss, e.Kind == event.Damage:
		b.text = string(e.Fate) + point.Mask(e.File)
	case e.Fate == event.Done && e.Op == event.Truncate:
		b.text = e.Line
	case e.Fate == event.Done && e.Op == event.Remove:
		b.text = fmt.Sprint(e.Stack[:min(len(e.Stack), callers)])
	}
	return b, b.text != ""
}

// A repertoire says when the hosts of a passing run showed each behavior.
type repertoire struct {
	events map[behavior][]*event.Event // in chronological order

	firstFault time.Duration
	restarts   bool // a host has booted since then
}

func repertoireOf(run *event.Run, firstFault time.Duration) repertoire {
	r := repertoire{events: map[behavior][]*event.Event{}, firstFault: firstFault}
	for _, e := range run.Events {
		if b, ok := behaviorOf(e, run.Hosts); ok {
			r.events[b] = append(r.events[b], e)
		}
		r.restarts = r.restarts || e.Kind == event.Boot && e.At > firstFault
	}
	return r
}

// shows reports whether a host shows a behavior from some time on.
func (r repertoire) shows(b behavior, host string, since time.Duration) bool {
	return slices.ContainsFunc(r.events[b], func(e *event.Event) bool { return e.Host == host && e.At >= since })
}

// recurs reports whether any host shows a behavior after the first fault.
func (r repertoire) recurs(b behavior) bool {
	latest := lastOf(r.events[b])
	return latest != nil && latest.At >= r.firstFault
}

// isStartup reports whether a behavior is a part of every start, as far as the run shows. An election
// happens on one host, and a start with an empty disk does not recur.
func (r repertoire) isStartup(b behavior) bool {
	list := r.events[b]
	onSeveral := slices.ContainsFunc(list, func(e *event.Event) bool { return e.At < r.firstFault && e.Host != list[0].Host })
	return onSeveral && (!r.restarts || r.recurs(b))
}

// contrast returns what each host did in the minimized run and not in a passing one, from the time at
// which the two part. The most telling departures come first.
func (q *inquiry) contrast(passing *event.Run, since time.Duration) []report.Departure {
	firstFault := since
	if f := firstOf(filter(q.past, func(e *event.Event) bool { return e.Fault != "" })); f != nil {
		firstFault = min(since, f.At)
	}
	usual := repertoireOf(passing, firstFault)
	type occurrence struct {
		behavior
		host string
	}
	var list []report.Departure
	index := map[occurrence]int{}
	for _, e := range q.past {
		b, ok := behaviorOf(e, q.run.Hosts)
		if !ok || e.At < since {
			continue
		}
		if i, seen := index[occurrence{b, e.Host}]; seen {
			list[i].Repeats++
		} else if !usual.shows(b, e.Host, since) {
			index[occurrence{b, e.Host}] = len(list)
			list = append(list, report.DepartureOf(e))
		}
	}

	// Any restart causes departures. A run that survives the same faults shows which.
	harmless := usual
	if len(list) > 1 && q.search.ChaosFaults() > 0 {
		harmless = repertoireOf(cmp.Or(q.survivor(), passing), firstFault)
	}
	rest := filter(list, func(d report.Departure) bool {
		b, _ := behaviorOf(d.Event, q.run.Hosts)
		return !harmless.isStartup(b)
	})
	if harmless.restarts || len(list) > report.FewDepartures { // otherwise there is room for doubtful ones
		list = rest
	}
	q.sortDepartures(list, usual, harmless)
	return q.selectDepartures(list)
}

// sortDepartures orders chronological departures by how telling they are. Hosts take turns, and a burst
// of lines yields to the first lines of later ones.
func (q *inquiry) sortDepartures(list []report.Departure, usual, harmless repertoire) {
	ranks := map[*event.Event][]int{}
	var removal *event.Event // the next one that no passing run has
	for _, d := range slices.Backward(list) {
		b, _ := behaviorOf(d.Event, q.run.Hosts)
		rank := 1 + unless(!harmless.recurs(b)) + unless(!usual.recurs(b))
		switch {
		case rank == 1 && d.Event.Op == event.Remove:
			removal = d.Event
			rank = 0
		case b.kind == event.Log && removal != nil && removal.At-d.At < prompt: // it may say why
			rank = 0
		}
		ranks[d.Event] = []int{rank}
	}
	type queue struct {
		host string
		rank int
	}
	latest := map[queue]*event.Event{}
	bursts, lines := map[queue]int{}, map[queue]int{}
	for _, d := range list {
		k := queue{d.Host, ranks[d.Event][0]}
		previous := latest[k]
		if previous == nil || d.Event.Kind != event.Log || d.At-previous.At > instant {
			bursts[k]++
			lines[k] = 0
		}
		lines[k]++
		latest[k] = d.Event
		ranks[d.Event] = append(ranks[d.Event], bursts[k]+2*lines[k])
	}
	slices.SortStableFunc(list, func(a, b report.Departure) int { return slices.Compare(ranks[a.Event], ranks[b.Event]) })
}

// selectDepartures keeps the first departures of each host, and moves those that another host had first to
// the end.
func (q *inquiry) selectDepartures(list []report.Departure) []report.Departure {
	var firsts, echoes []report.Departure
	index := map[behavior]int{}
	logLines, changes := map[string]int{}, map[string]int{}
	for _, d := range list {
		b, _ := behaviorOf(d.Event, q.run.Hosts)
		shown, most := changes, maxChanges
		if b.kind == event.Log {
			shown, most = logLines, maxLogLines
		}
		shown[d.Host]++
		switch i, seen := index[b]; {
		case shown[d.Host] > most:
		case seen:
			firsts[i].Followers = append(firsts[i].Followers, d.Host)
			d.Echo = true
			echoes = append(echoes, d)
		default:
			index[b] = len(firsts)
			firsts = append(firsts, d)
		}
	}
	return append(firsts, echoes...)
}

// survivor returns a run that passes with the same faults and other timing, or nil.
func (q *inquiry) survivor() *event.Run {
	const attempts = 2
	for salt := range uint64(attempts) {
		p := q.search.Plan()
		p.Salt += salt + 1
		req := trial.Input{Plan: &p}
		if q.clears(q.search.Run(req)) {
			return q.record(req)
		}
	}
	return nil
}
