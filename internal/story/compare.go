package story

import (
	"fmt"
	"slices"
)

// A Difference is the first difference between two runs: what one of them did, and what the
// other did instead.
type Difference struct {
	Here, There string // in words; "" if that run had ended
	Same        int64  // the time up to which nothing differed

	event int   // of this run, or -1
	ghost int64 // when what was lost here arrives there, or 0
}

// content identifies an event in two runs, without its time.
type content struct {
	kind                                 Kind
	host, to, text, file, fate, flags, f string
	size, fd                             int
	copy                                 bool
}

func (e *Event) content() content {
	fate := e.Fate
	if fate == "kept" {
		fate = "synced" // either way it is there after a loss of power
	}
	// The conversions replace invalid UTF-8 as an event file does.
	return content{e.Kind, e.Host, e.To, string([]rune(e.Text)), string([]rune(e.File)), fate, e.Flags, e.Fault, e.Size, e.FD, e.Copy}
}

// histories are the events of each host, and of the test, by number.
func (r *Recorder) histories() map[string][]int {
	own := map[string][]int{}
	for i := range r.Events {
		if e := &r.Events[i]; e.Kind != Cut && e.Kind != Check {
			own[e.Host] = append(own[e.Host], i)
		}
	}
	return own
}

// Compare returns the first difference between two runs, or nil. It compares the history of each
// host, and of the test, with its own history in the other run. The times of events do not matter:
// they differ nearly always, and explain nothing.
func Compare(here, there *Recorder) *Difference {
	a, b := here.histories(), there.histories()
	first, at, other := -1, int64(0), -1
	found := false
	for _, host := range slices.Concat([]string{""}, here.Names, there.Names) {
		x, y := a[host], b[host]
		n := 0
		for n < len(x) && n < len(y) && here.Events[x[n]].content() == there.Events[y[n]].content() {
			n++
		}
		if n == len(x) && n == len(y) {
			continue
		}
		i, j, when := -1, -1, int64(0)
		if n < len(y) {
			j = y[n]
			when = there.Events[j].At
		}
		if n < len(x) {
			i = x[n]
			when = here.Events[i].At
		}
		if !found || when < at {
			found, first, other, at = true, i, j, when
		}
	}
	if !found {
		return nil
	}
	d := &Difference{Here: here.sentence(first), There: there.sentence(other), Same: at, event: first}
	if first >= 0 && other >= 0 {
		x, y := &here.Events[first], &there.Events[other]
		if x.Kind == Packet && y.Kind == Packet && x.Host == y.Host && x.To == y.To && x.Text == y.Text {
			switch {
			case gone(x.Fate) && y.Fate == "delivered":
				d.There = "It arrives after " + Span(y.End-y.At) + "."
				d.ghost = y.End
			case x.Fate == "delivered" && gone(y.Fate):
				d.There = "It is " + fates[y.Fate] + "."
			}
		}
	}
	return d
}

// Differs adds the first difference from a run that passes to the story.
func (s *Story) Differs(passing *Recorder) {
	s.Difference = Compare(s.Recorder, passing)
	if d := s.Difference; d != nil && d.event >= 0 {
		s.Levels[d.event] = Reason
	}
}

// sentence describes an event.
func (r *Recorder) sentence(i int) string {
	if i < 0 {
		return "Nothing more happens there."
	}
	s := &Story{Recorder: r, Notes: make([]string, i+1)}
	e := &r.Events[i]
	text, note := s.parts(i)
	if e.Kind == Packet {
		text = fmt.Sprintf("%s sends %s “%s”", e.Host, e.To, Shorten(text, 60))
	} else if e.Host != "" {
		text = e.Host + ": " + text
	}
	if note != "" {
		text += ": " + note
	}
	return "At " + Seconds(e.At) + ", " + text + "."
}
