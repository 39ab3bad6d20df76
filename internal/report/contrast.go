package report

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/errlog"
)

// A Departure is something that a host did in the failing run, and not in the nearest passing one.
type Departure struct {
	Host    string        `json:"host"`
	At      time.Duration `json:"at"`
	Text    string        `json:"text"`
	Repeats int           `json:"repeats,omitempty"` // how often it happened again, with other values
	Stack   []event.Frame `json:"stack,omitempty"`
	Event   *event.Event  `json:"-"`

	Followers []string `json:"-"` // the other hosts that did the same
	Echo      bool     `json:"-"` // its host is among the followers of another departure
}

// FewDepartures is how many of them a terminal shows.
const FewDepartures = 6

// DepartureOf describes an event as a departure.
func DepartureOf(e *event.Event) Departure {
	d := Departure{Host: e.Host, At: e.At, Text: e.What(), Stack: e.Stack, Event: e}
	switch e.Kind {
	case event.Log:
		d.Text = "logs: " + errlog.Quote(e.Text)
	case event.File:
		d.Text = string(e.Op) + "s " + e.File
	}
	return d
}

// departureLines formats departures in chronological order, with texts of at most a width.
func departureLines(list []Departure, width int) (lines []string) {
	for _, d := range slices.SortedStableFunc(slices.Values(list), func(a, b Departure) int { return cmp.Compare(a.At, b.At) }) {
		line := fmt.Sprintf("%13s  %s %s", text.Seconds(d.At), d.Host, text.Shorten(d.Text, width))
		if d.Repeats > 0 {
			line += fmt.Sprintf(" (and %d similar)", d.Repeats)
		}
		if len(d.Stack) > 0 {
			line += ", in " + CallChain(d.Stack, width/50)
		}
		if len(d.Followers) > 0 {
			line += "; likewise " + text.List(d.Followers)
		}
		lines = append(lines, line)
	}
	return lines
}
