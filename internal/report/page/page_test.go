package page

import (
	"math"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/sched"
)

// retry is the report of a request that is repeated because its response was lost.
func retry() *report.Report {
	events := []*event.Event{
		{Kind: event.Message, At: 1e9, End: 11e8, Host: "a", To: "b", Text: "POST /charge", Body: "amount=12", Fate: event.Delivered},
		{Kind: event.Packet, At: 1e9, End: 11e8, Host: "a", To: "b", Proto: "tcp", Size: 90, Fate: event.Delivered},
		{Kind: event.File, At: 12e8, Host: "b", Op: event.Create, File: "/data/ledger", Line: "b.go:3"},
		{Kind: "future", At: 13e8, Host: "b", Text: "teleports", Error: "no route"},
		{Kind: event.Message, At: 2e9, Host: "b", To: "a", Text: "200 OK", Body: "order-1", Fate: event.Lost},
		{Kind: event.Check, At: 3e9, Text: "order-1 was charged twice"},
	}
	events[1].Carries = events[:1]
	return &report.Report{
		Test: "TestX", Seed: 7, Seeds: []uint64{7, math.MaxUint64}, Ran: 20,
		Failures: []event.Failure{{At: 77e9, Message: "order-9 was charged twice"}},
		Rerun:    "dst test -a", RerunMinimized: "dst test -b", Continue: "dst test -c", Debug: "dst debug",
		Diagnosis: &report.Diagnosis{
			Headline: "It fails because a response was lost.", Minimized: true, Runs: 3, Inevitable: "It was inevitable.",
			Evidence: []report.Evidence{
				{Proof: report.Required, Clause: "a response was lost", Details: []string{"a retried"}, Events: events[4:5]},
				{Proof: report.Observed, Clause: "b created a file", Events: []*event.Event{{Text: "not in the run"}, events[2]}},
			},
			Failure: event.Failure{At: 3e9, Message: events[5].Text, Stack: []event.Frame{{Function: "x/pay.Charge", File: "/x/b.go", Line: 9}}},
			Account: report.Account{
				Facts:    []report.Fact{{Linked: true, Text: "order-1 went twice.", Details: []string{"a sent it"}, Events: events[:1]}},
				Run:      &event.Run{Hosts: []string{"a", "b"}, Events: events, Truncated: true},
				Timeline: []*event.Event{events[5], events[4], events[0]},
				Values:   []string{"order-1"},
			},
			Difference: &event.Difference{Here: events[4], There: &event.Event{Kind: event.Message, At: 77e9, Host: "b", To: "a", Text: "200 OK", Fate: event.Delivered}},
		},
	}
}

func render(t *testing.T, r *report.Report) string {
	t.Helper()
	var b strings.Builder
	if err := Write(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestLevels(t *testing.T) {
	cases := []struct {
		event.Event
		want level
	}{
		{event.Event{Kind: event.Script, At: 1, Hosts: []string{"a"}}, levelFaults},
		{event.Event{Kind: event.Fault, At: 1, Host: "a"}, levelAll},
		{event.Event{Kind: event.Fault, At: 1, Host: "b"}, levelFaults},
		{event.Event{Kind: event.Fault, At: 2}, levelAll},
		{event.Event{Kind: event.Fault, At: 2, Fault: "partition"}, levelFaults},
		{event.Event{Kind: event.Fault, At: 3}, levelFaults},
		{event.Event{Kind: event.Fault, At: 4, Fault: "crash", Class: sched.ClassKill}, levelAll},
		{event.Event{Kind: event.Fault, At: 5}, levelAll},
		{event.Event{Kind: event.Exit, At: 5, Host: "a"}, levelFaults},
		{event.Event{Kind: event.Write, Injected: true}, levelFaults},
		{event.Event{Kind: event.Write}, levelMessages},
		{event.Event{Kind: event.Packet, Proto: "udp"}, levelMessages},
		{event.Event{Kind: event.Packet, Proto: "tcp"}, levelAll},
	}
	run := new(event.Run)
	for _, c := range cases {
		run.Events = append(run.Events, &c.Event)
	}
	for i, r := range newTimeline(&report.Diagnosis{Account: report.Account{Run: run}}).Rows {
		if r.Level != cases[i].want {
			t.Errorf("event %d (%s) has level %d, want %d", i, r.Kind, r.Level, cases[i].want)
		}
	}
}

const markup = `"'></title></noscript></script><img src=x><!-- &amp; {{script}} $& ${1}`

// hostile returns a report with markup and control characters wherever a user's text can appear.
func hostile() *report.Report {
	const s = markup + "\x1b\u202e\xff"
	f := event.Failure{Message: s, Detail: s, Stack: []event.Frame{{Function: s, File: s}}}
	e := &event.Event{Kind: s, Host: s, To: "__proto__", Text: s, Body: s, Line: s, File: s, Error: s, For: []event.User{{Host: s, Line: s}}}
	events := []*event.Event{e}
	return &report.Report{
		Package: s, Test: s, Failures: []event.Failure{f, f}, Gaps: []string{s}, Notes: []string{s}, Saved: s,
		Rerun: s, RerunMinimized: s, Continue: s, Debug: s,
		Diagnosis: &report.Diagnosis{
			Headline: s, Failure: f, Inevitable: s, Minimized: true,
			Evidence:   []report.Evidence{{Topic: report.Network, Clause: s, Details: []string{s}, Events: events}},
			Difference: &event.Difference{There: e},
			Account: report.Account{
				Facts: []report.Fact{{Linked: true, Text: s, Details: []string{s}, Events: events}},
				Run:   &event.Run{Hosts: []string{s}, Events: events}, Timeline: events, Values: []string{"amp", "34", "("},
			},
		},
	}
}

func TestTextAddsNoMarkup(t *testing.T) {
	page, empty := render(t, hostile()), render(t, new(report.Report))
	if got, want := strings.Count(page, "<"), strings.Count(empty, "<"); got != want {
		t.Errorf("the page has %d angle brackets, want %d as without text", got, want)
	}
}
