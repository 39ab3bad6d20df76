package page

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// A level is an amount of detail. Each includes the levels before it.
type level int

const (
	levelWhy level = iota
	levelFaults
	levelMessages
	levelAll
)

// A timeline holds the parts of a diagnosis that its JSON form omits.
type timeline struct {
	Subject   string        `json:"subject"`
	Hosts     []string      `json:"hosts,omitempty"`
	End       time.Duration `json:"end"`
	Truncated bool          `json:"truncated"`
	Values    []string      `json:"values,omitempty"`
	Rows      []row         `json:"rows"`
	Named     []string      `json:"named,omitempty"` // the hosts of the facts
	Facts     [][]int       `json:"facts"`           // the rows of each Fact
	Evidence  [][]int       `json:"evidence"`        // likewise

	Departures [][]int `json:"departures,omitempty"` // the row of each Departure

	// The first difference from a passing run. Either side may be missing.
	Here  *int `json:"here,omitempty"`
	There *row `json:"there,omitempty"`
}

// A row is an event with its description.
type row struct {
	*event.Event
	Level   level  `json:"level"`
	Label   string `json:"label,omitempty"` // if it is not the event's Text
	Place   string `json:"place,omitempty"` // if it is not the event's Line
	Outcome string `json:"outcome,omitempty"`
	Dropped bool   `json:"dropped,omitempty"`
}

func newRow(e *event.Event, l level) row {
	r := row{Event: e, Level: l, Outcome: e.Outcome(), Dropped: e.Dropped()}
	if place := e.Place(); place != e.Line {
		r.Place = place
	}
	if len(e.Carries) > 0 {
		r.Label = "segment of " + e.Carries[0].Caption()
	} else if label := e.Caption(); label != e.Text {
		r.Label = label
	}
	return r
}

// armsKill reports whether e is the decision of Chaos to kill a host. The kill is a later Exit.
func armsKill(e *event.Event) bool { return e.Fault != "" && e.Class == sched.ClassKill }

func newTimeline(d *report.Diagnosis) *timeline {
	run := d.Run
	t := &timeline{
		Subject: d.Subject(), Hosts: run.Hosts, End: run.Head.End, Truncated: run.Truncated, Values: d.Values,
		Rows: make([]row, len(run.Events)), Evidence: make([][]int, len(d.Evidence)),
	}
	index, announced := map[*event.Event]int{}, announcements(run)
	for i, e := range run.Events {
		index[e], t.Rows[i] = i, newRow(e, levelOf(e, announced))
	}
	find := func(events ...*event.Event) (rows []int) {
		for _, e := range events {
			if i, ok := index[e]; ok && !slices.Contains(rows, i) { // a truncated run may lack it
				rows = append(rows, i)
			}
		}
		return rows
	}
	for _, i := range find(d.Timeline...) {
		t.Rows[i].Level = levelWhy
	}
	for _, f := range d.Facts {
		t.Facts = append(t.Facts, find(f.Events...))
		t.Named = append(t.Named, f.Hosts()...)
	}
	for i, v := range d.Evidence {
		t.Evidence[i] = find(v.Events...)
	}
	for _, x := range d.Departures {
		rows := find(x.Event)
		t.Departures = append(t.Departures, rows)
		for _, i := range rows {
			t.Rows[i].Level = levelWhy
			t.Rows[i].Label = x.Text
			t.Rows[i].Outcome = ""
		}
	}
	if diff := d.Difference; diff != nil {
		if rows := find(diff.Here); rows != nil {
			t.Here = &rows[0]
		}
		if diff.There != nil {
			t.There = new(newRow(diff.There, levelAll))
		}
	}
	return t
}

// An instant is a point in time on a host, or in the world if host is empty.
type instant struct {
	at   time.Duration
	host string
}

// announcements returns the instants at which a note from the simulator repeats another event.
func announcements(run *event.Run) map[instant]bool {
	set := map[instant]bool{}
	for _, e := range run.Events {
		if e.Fault != "" || e.Kind == event.Script || e.Kind == event.Boot || e.Kind == event.Exit {
			set[instant{e.At, e.Host}] = true
			for _, host := range e.Hosts {
				set[instant{e.At, host}] = true
			}
		}
		if e.Kind == event.Exit { // the notes of Chaos have no host
			set[instant{at: e.At}] = true
		}
	}
	return set
}

// levelOf returns the level of an event that the diagnosis did not select.
func levelOf(e *event.Event, announced map[instant]bool) level {
	switch {
	case e.Injected, e.Fate == event.Lied:
		return levelFaults
	case e.IsMessage(), e.Kind == event.Write, e.Kind == event.Sync, e.Kind == event.File:
		return levelMessages
	case e.Kind == event.Packet, e.Kind == event.Message, e.Kind == event.Cut, e.Kind == event.Wait, armsKill(e),
		e.Kind == event.Fault && e.Fault == "" && announced[instant{e.At, e.Host}]:
		return levelAll
	}
	return levelFaults
}
