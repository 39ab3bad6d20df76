package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

const (
	tableWidth  = 116 // package testing indents it
	longestText = 500 // bytes of a message
)

// Table formats the distinct failures of a sweep, the new and the most frequent first.
// Passing describes the seeds without a failure.
func Table(groups []Group, passing Group) string {
	groups = slices.Clone(groups)
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(falseFirst(!a.IsNew(), !b.IsNew()), cmp.Compare(b.Seeds, a.Seeds))
	})
	t := table{labelWidth: len("minimized")}
	for _, g := range groups {
		t.labelWidth = max(t.labelWidth, utf8.RuneCountInString(g.examples()))
	}
	header := "failure"
	for _, g := range groups {
		if utf8.RuneCountInString(g.title()+"  "+g.Requirement(passing)) <= t.room() {
			t.failureWidth = max(t.failureWidth, utf8.RuneCountInString(g.title()), len("failure"))
			header = t.beside("failure", "faults")
		}
	}
	t.add("seeds", "minimized", header)
	for _, g := range groups {
		t.addRow(g, g.Requirement(passing))
	}
	if slices.ContainsFunc(groups, func(g Group) bool { return g.Cause != nil && g.Seeds > uint64(len(g.Minimized)) }) {
		t.WriteString("the other seeds of a row were assigned to it by their message, and may have other causes\n")
	}
	return t.String()
}

// title returns the message of the group's row.
func (g Group) title() string { return g.mark() + cell(g.Message) }

// cell returns a message on one line. It cuts only the end of a very long one.
func cell(message string) string {
	return text.Shorten(strings.Join(strings.Fields(text.OneLine(message)), " "), longestText)
}

// A table has a column for the count of seeds, one for their examples or a label, and one for text.
type table struct {
	strings.Builder
	labelWidth   int
	failureWidth int // of the messages that have their faults beside them
}

// addRow adds the lines of a cause. Its faults get a line of their own, unless they fit beside the message.
func (t *table) addRow(g Group, faults string) {
	title := g.title()
	line := t.beside(title, faults)
	fits := utf8.RuneCountInString(title) <= t.failureWidth && utf8.RuneCountInString(line) <= t.room()
	if !fits {
		line = cmp.Or(title, "(no message)")
	}
	t.add(fmt.Sprint(g.Seeds), g.examples(), line)
	if f := g.Failure; (f.Kind == event.Panic || f.Kind == event.Hang) && f.Place.File != "" {
		t.add("", "in", fmt.Sprintf("%s  %v", cmp.Or(f.Function, f.Place.Func()), f.Place))
	}
	if !fits {
		t.add("", "faults", faults)
	}
	for _, r := range g.omitted {
		t.add("", "seen", cell(strings.Join(r.Gist(), " ")))
	}
	for _, other := range g.Others {
		t.add("", "also", cell(other))
	}
	for _, r := range g.omitted {
		if r.Diagnose != nil { // a command must not be wrapped
			t.addLine("", "diagnose", r.Diagnose.String())
		}
	}
}

func (t *table) beside(failure, faults string) string {
	return fmt.Sprintf("%-*s  %s", t.failureWidth, failure, faults)
}

// room returns the width of the last column.
func (t *table) room() int { return tableWidth - len("seeds    ") - t.labelWidth }

// add adds a line, and more if s has to be wrapped.
func (t *table) add(seeds, label, s string) {
	for s != "" {
		var line string
		line, s = cutLine(s, t.room())
		t.addLine(seeds, label, line)
		seeds, label = "", ""
	}
}

func (t *table) addLine(seeds, label, line string) {
	fmt.Fprintf(t, "%5s  %*s  %s\n", seeds, t.labelWidth, label, line)
}

// cutLine returns the start of s that fits a width. It prefers the end of a clause, and breaks no word.
func cutLine(s string, width int) (line, rest string) {
	if utf8.RuneCountInString(s) <= width {
		return s, ""
	}
	start := s[:max(width, 0)+1]
	end := max(strings.LastIndex(start, ": "), strings.LastIndex(start, "; ")) + 1
	if end <= width*2/3 {
		end = strings.LastIndex(start, " ")
	}
	if end <= 0 {
		line, rest, _ = strings.Cut(s, " ")
		return line, rest
	}
	return s[:end], s[end+1:]
}
