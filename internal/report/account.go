package report

import (
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// An Account is what one recorded run shows of its failure. It rests on no rerun.
type Account struct {
	Facts []Fact `json:"facts,omitempty"` // those that are linked come first

	Run      *event.Run     `json:"-"`
	Timeline []*event.Event `json:"-"` // the events of Run that matter: the failure, and then the most important
	Values   []string       `json:"-"` // that the failure names
}

// A Fact is a part of the state at a failure, or the way of a value that the failure names.
type Fact struct {
	Subject Subject  `json:"subject"`
	Text    string   `json:"text"`              // whole sentences
	Details []string `json:"details,omitempty"` // a line each
	Stacks  []Stack  `json:"stacks,omitempty"`

	// Linked reports that something leads from the failure to the fact. Otherwise it may be a bystander.
	Linked bool `json:"linked"`

	Events []*event.Event `json:"-"` // that show it, most important first
	Missed *event.Event   `json:"-"` // the step of another value that the text names, or nil
}

// A Subject classifies facts.
type Subject string

// The subjects.
const (
	HostState       Subject = "host"
	FileState       Subject = "file"
	StuckGoroutines Subject = "goroutines"
	ValueWay        Subject = "value"
)

// IsAside reports whether the fact may have nothing to do with the failure. A value's way has, even if it
// explains nothing.
func (f *Fact) IsAside() bool { return !f.Linked && f.Subject != ValueWay }

// Hosts returns the hosts that a fact names.
func (f *Fact) Hosts() (hosts []string) {
	if f.Missed != nil {
		hosts = append(hosts, f.Missed.To)
	}
	for _, e := range f.Events {
		hosts = append(hosts, e.Host, e.To)
	}
	slices.Sort(hosts)
	return slices.DeleteFunc(slices.Compact(hosts), func(host string) bool { return host == "" })
}

// Show adds events to the timeline, unless it has them.
func (a *Account) Show(events ...*event.Event) {
	for _, e := range events {
		if !slices.Contains(a.Timeline, e) {
			a.Timeline = append(a.Timeline, e)
		}
	}
}

// Best returns the text of the first fact if that is linked to the failure, or else "".
func (a *Account) Best() string {
	if a == nil || len(a.Facts) == 0 || !a.Facts[0].Linked {
		return ""
	}
	return a.Facts[0].Text
}

// factLines formats the facts that are no asides. Only the first ones have their details.
func (a *Account) factLines() (lines []string) {
	for _, f := range a.Facts {
		if !f.IsAside() {
			lines = f.appendTo(lines, "")
		}
	}
	return lines
}

// asideLines formats the other facts. They have details only if nothing is linked to the failure.
func (a *Account) asideLines() (lines []string) {
	for _, f := range a.Facts {
		if a.Best() != "" {
			f.Details = nil
		}
		if f.IsAside() {
			lines = f.appendTo(lines, "possibly unrelated: ")
		}
	}
	return lines
}

func (f *Fact) appendTo(lines []string, prefix string) []string {
	const roomForDetails = 6
	lines = append(lines, prefix+text.OneLine(f.Text))
	if len(lines) <= roomForDetails {
		for _, detail := range f.Details {
			lines = append(lines, "    "+text.OneLine(detail))
		}
	}
	return lines
}

// Lines formats the facts, with at most so many rows of the timeline.
func (a *Account) Lines(rows int) []string {
	lines := a.factLines()
	if a.followsValue() {
		lines = append(lines, a.rows(rows)...)
	}
	return append(lines, a.asideLines()...)
}

func (a *Account) followsValue() bool {
	return slices.ContainsFunc(a.Facts, func(f Fact) bool { return f.Subject == ValueWay && len(f.Events) > 0 })
}
