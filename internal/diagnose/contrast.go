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
	maxLogLines = 8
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
	case e.Fate == event.Done && (e.Op == event.Remove || e.Op == event.Truncate):
		b.text = fmt.Sprint(e.Op, e.Stack[:min(len(e.Stack), callers)])
	}
	return b, b.text != ""
}

// A repertoire says when each host of a run showed each behavior.
type repertoire map[behavior]map[string][]time.Duration

func repertoireOf(run *event.Run) repertoire {
	r := repertoire{}
	for _, e := range run.Events {
		b, ok := behaviorOf(e, run.Hosts)
		if !ok {
			continue
		}
		if r[b] == nil {
			r[b] = map[string][]time.Duration{}
		}
		r[b][e.Host] = append(r[b][e.Host], e.At)
	}
	return r
}

// shows reports whether a host shows a behavior from some time on.
func (r repertoire) shows(b behavior, host string, since time.Duration) bool {
	return slices.ContainsFunc(r[b][host], func(at time.Duration) bool { return at >= since })
}

// isStartup reports whether several hosts show a behavior before some time, unlike the election of one.
func (r repertoire) isStartup(b behavior, until time.Duration) bool {
	hosts := 0
	for _, times := range r[b] { //dst:ignore maporder it only counts
		if times[0] < until {
			hosts++
		}
	}
	return hosts > 1
}

// contrast returns what each host did in the minimized run and not in a passing one, from the time at
// which the two part. The most telling departures come first.
func (q *inquiry) contrast(passing *event.Run, since time.Duration) []report.Departure {
	usual := repertoireOf(passing)
	firstFault := since
	if f := firstOf(filter(q.past, func(e *event.Event) bool { return e.Fault != "" })); f != nil {
		firstFault = min(since, f.At)
	}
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
		if usual.shows(b, e.Host, since) || usual.isStartup(b, firstFault) {
			continue
		}
		if i, seen := index[occurrence{b, e.Host}]; seen {
			list[i].Repeats++
			continue
		}
		index[occurrence{b, e.Host}] = len(list)
		list = append(list, report.DepartureOf(e))
	}
	return q.selectDepartures(list, usual)
}

// selectDepartures orders chronological departures by how telling they are, and leaves out the least.
func (q *inquiry) selectDepartures(list []report.Departure, usual repertoire) []report.Departure {
	var harmless repertoire // any restart causes many departures
	if len(list) > report.FewDepartures {
		harmless = q.survivor()
	}
	ranks := map[*event.Event]int{}
	var change *event.Event // the next one that no passing run has
	for _, d := range slices.Backward(list) {
		b, _ := behaviorOf(d.Event, q.run.Hosts)
		rank := 1 + unless(harmless[b] == nil) + unless(usual[b] == nil)
		switch {
		case rank == 1 && d.Event.Op == event.Remove:
			change = d.Event
			rank = 0
		case b.kind == event.Log && change != nil && change.At-d.At < prompt: // it may say why
			rank = 0
		}
		ranks[d.Event] = rank
	}
	slices.SortStableFunc(list, func(a, b report.Departure) int { return cmp.Compare(ranks[a.Event], ranks[b.Event]) })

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

// survivor returns the repertoire of a run that passes with the same faults and other timing, or nil.
func (q *inquiry) survivor() repertoire {
	const attempts = 2
	for salt := range uint64(attempts) {
		p := q.search.Plan
		p.Salt += salt + 1
		req := trial.Request{Plan: &p}
		if !q.search.Run(req).Passed {
			continue
		}
		if run := q.record(req); run != nil {
			return repertoireOf(run)
		}
	}
	return nil
}
