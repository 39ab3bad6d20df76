package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/report"
)

// valueFacts returns the ways of the values that the failure is about. The error of an outage may quote a
// value, but any other would have met the same.
func (s *scene) valueFacts() (list []report.Fact) {
	const most = 2
	byOracle := len(s.trails) > 0 && s.trails[0].mention != nil
	trails := s.trails
	if byOracle {
		trails = last(trails, most)
	} else if cause.ShowsOutage(&s.failure) || s.failure.Kind == event.Leak || s.failure.Goroutine != 0 {
		return nil
	}
	if f, ok := s.staleRead(trails); ok {
		return []report.Fact{f}
	}
	for _, t := range trails {
		list = append(list, s.wayOf(t))
	}
	if linked := filter(list, func(f report.Fact) bool { return f.Linked }); len(linked) > 0 {
		list = linked
	}
	return list[:min(len(list), most)]
}

// wayOf says where a value went, and where its way differs from that of others.
func (s *scene) wayOf(t *trail) report.Fact {
	f := report.Fact{Subject: report.ValueWay}
	value := t.subject()
	if len(t.carriers) == 0 {
		f.Text = value + " could not be followed: it is too short to tell from other data."
		if len(t.text) >= shortValue {
			f.Text = value + " could not be followed: no message or file write has it as plain text."
		}
		return f
	}
	d, departs := s.departureOf(t)
	switch {
	case !departs:
		f.Text, f.Events = s.lastStep(t, lastOf(t.carriers), s.failure.At)
	case d.repeats != nil:
		f.Text = fmt.Sprintf("%s %s %s%s.", value, went(d.repeats[0]), times(len(d.repeats)), d.contrast())
		if fate, events := s.fateOf(d.repeats[0], t, d.repeats[1].At-d.repeats[0].At); fate != "" {
			f.Text += " The first time, " + fate + "."
			f.Events = events
		}
		f.Events = append(f.Events, d.repeats[:2]...)
	default:
		f.Text, f.Events = s.lastStep(t, d.from, 2*d.longest+prompt)
		f.Text += fmt.Sprintf(" %s then %s; this one was not seen to.", d.others(), went(d.example))
		f.Missed = d.example
	}
	if hosts := s.unreached(t); hosts != nil && f.Missed == nil {
		f.Text += fmt.Sprintf(" It was not seen to reach %s.", text.List(hosts))
	}
	f.Linked = departs || t.mention != nil
	s.addWay(&f, t)
	return f
}

// unreached returns the hosts that the failure names, and that have never had a value which has passed between others.
func (s *scene) unreached(t *trail) []string {
	if !slices.ContainsFunc(t.carriers, (*event.Event).IsMessage) {
		return nil
	}
	words := event.Words(text.FirstLine(s.failure.Text))
	return filter(s.run.Hosts, func(host string) bool {
		had := func(e *event.Event) bool { return e.Host == host || e.To == host && s.hasArrived(e) }
		return slices.Contains(words, host) && !slices.ContainsFunc(t.carriers, had)
	})
}

// lastStep returns a sentence about a carrier and what became of it, and the events that show that.
func (s *scene) lastStep(t *trail, e *event.Event, within time.Duration) (string, []*event.Event) {
	sentence := t.subject() + " " + went(e)
	fate, events := s.fateOf(e, t, within)
	if fate != "" {
		sentence += "; " + fate
	}
	return sentence + ".", slices.Concat([]*event.Event{e}, events, s.sequelOf(e))
}

// sequelOf returns the first things that a host has sent or logged when a value had reached it.
func (s *scene) sequelOf(carrier *event.Event) []*event.Event {
	const most = 2
	if !carrier.IsMessage() || !s.hasArrived(carrier) {
		return nil
	}
	list := filter(s.past, func(e *event.Event) bool {
		isSoon := carrier.End <= e.At && e.At < carrier.End+prompt
		return isSoon && e.Host == carrier.To && (e.FD != 0 || e.IsMessage())
	})
	return list[:min(len(list), most)]
}

// subject returns the value for the start of a sentence.
func (t *trail) subject() string {
	if isNumber(t.text) {
		return "The value " + t.text
	}
	return text.Shorten(t.text, 60)
}

func times(n int) string {
	if n == 2 {
		return "twice"
	}
	return text.Count(n, "time")
}

// addWay adds the first carrier of each step to a fact, and what has destroyed the copies on disks.
func (s *scene) addWay(f *report.Fact, t *trail) {
	order, carriers := t.steps()
	var echoes []*event.Event // steps that it has taken before, to another host
	for i, key := range order {
		if slices.ContainsFunc(order[:i], func(earlier step) bool { return earlier.how == key.how }) {
			echoes = append(echoes, carriers[key][0])
		} else {
			f.Events = append(f.Events, carriers[key][0])
		}
	}
	f.Events = slices.Concat(f.Events, last(t.carriers, 1), echoes)
	writes := filter(t.carriers, func(e *event.Event) bool { return e.Kind == event.Write && len(e.Stack) > 0 })
	if w := firstOf(writes); w != nil {
		f.Details = append(f.Details, fmt.Sprintf("%s first wrote it in %s", w.Host, report.CallChain(w.Stack, frames)))
	}
	for _, host := range s.run.Hosts {
		if end := s.lastDestroyer(filter(writes, func(w *event.Event) bool { return w.Host == host }), t); end != nil {
			f.Details = append(f.Details, fmt.Sprintf("%s lost its last copy on disk, at %s: %s", host, text.Seconds(end.At), undoing(end)))
			f.Events = append(f.Events, end)
		}
	}
	if s.run.Unsearchable || s.run.Truncated {
		f.Details = append(f.Details, "the run had too much data to search all of it")
	}
	f.Stacks = addStacks(nil, f.Events)
}

// lastDestroyer returns the event that has destroyed the last copy of some writes, or nil if a copy is left.
// A write that a power loss has undone stands for that itself.
func (s *scene) lastDestroyer(writes []*event.Event, t *trail) (final *event.Event) {
	for _, w := range slices.Backward(writes) {
		end := s.destroyerOf(w, t)
		if w.Fate == event.Lost || w.Fate == event.Failed {
			end = w
		}
		if end == nil {
			return nil
		}
		if final == nil || end.At > final.At {
			final = end
		}
	}
	return final
}

// undoing describes an event that has destroyed a copy.
func undoing(e *event.Event) string {
	if len(e.Stack) == 0 {
		return e.What()
	}
	return e.What() + ", in " + report.CallChain(e.Stack, frames)
}

// went describes a carrier as a predicate of its value.
func went(e *event.Event) string {
	switch e.Kind {
	case event.Write:
		return fmt.Sprintf("was written to %s on %s%s", e.Files(), e.Host, at(e))
	case event.Log:
		return fmt.Sprintf("was logged by %s in %q", e.Host, text.Shorten(errlog.Quote(e.Text), 80))
	}
	return fmt.Sprintf("went from %s to %s in %s", e.Host, cmp.Or(e.To, e.Dst), name(e))
}

// fateOf says what became of a carrier, or returns "", and the events that show it. The end of the
// process that has received it counts only within some time.
func (s *scene) fateOf(e *event.Event, t *trail, within time.Duration) (fate string, events []*event.Event) {
	var parts []string
	add := func(part string, shown *event.Event) {
		parts = append(parts, part)
		if shown != nil {
			events = append(events, shown)
		}
	}
	response := lastOf(filter(s.past, func(m *event.Event) bool { return m.Request == e }))
	transaction := s.transactionFate(e)
	switch end := s.destroyerOf(e, t); {
	case e.IsMessage() && !s.hasArrived(e):
		return "that was not delivered", nil
	case e.Error != "":
		return "that failed: " + e.Error, nil
	case e.Kind == event.Write && e.Outcome() != "":
		return "that write was " + e.Outcome(), nil
	case end != nil:
		return fmt.Sprintf("that copy ended at %s: %s", text.Seconds(end.At), end.What()+at(end)), []*event.Event{end}
	case response != nil && !s.hasArrived(response):
		add("the response was not delivered", response)
	case transaction != "":
		add(transaction, response)
	case response != nil:
		add(fmt.Sprintf("the response was %q", text.Shorten(response.Text, 60)), response)
	case e.IsRequest:
		add(e.To+" did not respond", nil)
	}
	// Only a copy in memory ends with its process.
	holder := holderOf(e)
	exit := firstOf(filter(s.past, func(x *event.Event) bool { return x.Kind == event.Exit && x.Host == holder && x.At >= e.At }))
	movedOn := exit != nil && slices.ContainsFunc(t.carriers, func(c *event.Event) bool { return c.Host == holder && c.At > exit.At })
	inMemory := e.Kind != event.Write && e.Query == nil
	if inMemory && exit != nil && !movedOn && exit.At-e.At <= within {
		add(fmt.Sprintf("%s later, that process of %s ended (%s)", text.Span(exit.At-e.At), holder, text.Shorten(exit.Text, 60)), exit)
	}
	return strings.Join(parts, ", and "), events
}

// transactionFate says whether an SQL statement that changes a table was committed, or returns "".
func (s *scene) transactionFate(e *event.Event) string {
	if e.Query == nil {
		return ""
	}
	ofConnection := filter(s.past, func(m *event.Event) bool { return m.Src == e.Src && m.Dst == e.Dst || m.Src == e.Dst && m.Dst == e.Src })
	for _, t := range transactionsOf(ofConnection) {
		switch {
		case !slices.ContainsFunc(t.writes(), func(w *statement) bool { return w.Event == e }):
		case t.committed() > 0:
			return "that was committed"
		case t.rollsBack:
			return "that was rolled back"
		default:
			return "no commit of that was confirmed"
		}
	}
	return ""
}

// destroyerOf returns the event that has removed, cut off or overwritten what a write had stored, or nil.
func (s *scene) destroyerOf(write *event.Event, t *trail) *event.Event {
	if write.Kind != event.Write {
		return nil
	}
	offset := write.Off + int64(max(indexOf(write.Payload, t.text), 0))
	return firstOf(filter(s.past[slices.Index(s.past, write)+1:], func(e *event.Event) bool {
		if e.Host != write.Host || e.Inode != write.Inode || e.Fate == event.Failed {
			return false
		}
		overwrites := e.Kind == event.Write && e.Off <= offset && offset < e.Off+int64(e.Size) && !slices.Contains(t.carriers, e)
		cuts := e.Op == event.Truncate && int64(e.Size) <= offset
		return overwrites || cuts || e.Op == event.Remove || e.Fate == event.Gone || e.Fate == event.Old
	}))
}

// staleRead says whether the host from which an old value has come back had seen the newer one.
func (s *scene) staleRead(trails []*trail) (report.Fact, bool) {
	if len(trails) != 2 || !trails[0].exists() || !trails[1].exists() {
		return report.Fact{}, false
	}
	stale, newer := trails[0], trails[1]
	if newer.carriers[0].At < stale.carriers[0].At {
		stale, newer = newer, stale
	}
	until := s.failure.At
	if stale.mention != nil {
		until = stale.mention.To
	}
	late := filter(stale.carriers, func(e *event.Event) bool { return e.IsMessage() && newer.carriers[0].At < e.At && e.At <= until })
	read := lastOf(late)
	if read == nil || stale.mention == nil && read.Request == nil { // without an oracle, only a response shows a read
		return report.Fact{}, false
	}
	for _, e := range slices.Backward(late) { // its sender may only have passed it on
		if e.To == read.Host && e.Request != nil && e.At < read.At && read.At-e.End < prompt {
			read = e
		}
	}
	f := report.Fact{Subject: report.ValueWay, Linked: true, Events: []*event.Event{read}}
	f.Text = fmt.Sprintf("%s %s at %s.", stale.subject(), went(read), text.Seconds(read.At))
	value := text.Shorten(newer.text, 60)
	seen := firstOf(filter(newer.carriers, func(e *event.Event) bool { return holderOf(e) == read.Host && !e.Dropped() }))
	if seen == nil || max(seen.At, seen.End) > read.At && seen.IsMessage() {
		f.Text += fmt.Sprintf(" By then, the newer %s was not seen to reach %s.", value, read.Host)
	} else {
		f.Text += fmt.Sprintf(" %s already had the newer %s, which %s at %s.", read.Host, value, went(seen), text.Seconds(seen.At))
	}
	s.addWay(&f, newer)
	return f, true
}
