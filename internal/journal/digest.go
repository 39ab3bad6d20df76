package journal

import (
	"fmt"
	"maps"
	"slices"
	"sort"
	"strings"
	"unicode"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// A digest holds the lines of a long log that a reader needs: the notes of the simulator, such as
// faults, the first lines of each form after each note, and those before the failure.
type digest struct {
	entries []entry
	size    int            // of their texts
	forms   map[uint64]int // how often each has occurred since the last note
	hosts   map[string]int // the lines of each that were kept since then
}

// An entry is a line with its position in the whole log.
type entry struct {
	Line
	text   string
	number int
}

const (
	perForm  = 3   // lines after a note
	perHost  = 100 // likewise
	verbatim = 100 // lines before the failure, and before the end
)

// add adds the next line of the log if it is pinned, or says something new.
func (d *digest) add(e entry, pinned bool) {
	isNote := e.late != nil
	if isNote || d.forms == nil {
		d.forms = map[uint64]int{}
		d.hosts = map[string]int{}
	}
	switch {
	case pinned:
	case isNote && d.size < 2*maxJournal:
	case d.size >= maxJournal || d.hosts[e.Host] == perHost:
		return
	default:
		form := formOf(e.Host + " " + e.text)
		d.forms[form]++
		if d.forms[form] > perForm {
			return
		}
		d.hosts[e.Host]++
	}
	const overhead = 16 // so that empty lines count too
	d.entries = append(d.entries, e)
	d.size += len(e.text) + overhead
}

func (d *digest) clone() *digest {
	return &digest{slices.Clip(d.entries), d.size, maps.Clone(d.forms), maps.Clone(d.hosts)}
}

// formOf returns a hash of a text that ignores its digits.
func formOf(text string) (hash uint64) {
	for _, c := range text {
		if !unicode.IsDigit(c) {
			hash = hash*31 + uint64(c) //nolint:gosec // any bits will do
		}
	}
	return hash
}

// MarkFailure makes the journal keep its latest lines, however many follow.
func (j *Journal) MarkFailure() { j.failure = j.dropped + len(j.lines) }

func (j *Journal) entry(i int) entry { return entry{j.lines[i], j.text(i), j.dropped + i} }

func (j *Journal) precedesFailure(e entry) bool {
	return j.failure-verbatim <= e.number && e.number < j.failure
}

// Text renders the whole log, or its digest if it has outgrown the journal.
func (j *Journal) Text() string {
	d := j.digest.clone()
	for i := range j.lines {
		e := j.entry(i)
		d.add(e, j.dropped == 0 || j.precedesFailure(e) || i >= len(j.lines)-verbatim)
	}
	return render(d.entries)
}

// Excerpt renders the last n lines up to a virtual time. It omits those of hosts' output for which
// isStack is true, given the line that follows.
func (j *Journal) Excerpt(until int64, n int, isStack func(line, next string) bool) string {
	end := sort.Search(len(j.lines), func(i int) bool { return j.lines[i].At > until })
	list := slices.DeleteFunc(slices.Clone(j.digest.entries), func(e entry) bool { return e.At > until })
	var recent []entry
	for i := end - 1; i >= 0 && len(recent) < n; i-- {
		next := j.text(min(i+1, len(j.lines)-1))
		if j.lines[i].FD == 0 || !isStack(j.text(i), next) {
			recent = append(recent, j.entry(i))
		}
	}
	slices.Reverse(recent)
	list = append(list, recent...)
	return render(list[max(0, len(list)-n):])
}

// Progress is like Excerpt, for a wait that has failed after the simulator's last note. It has only the
// lines of [News].
func (j *Journal) Progress(until int64, n int) string {
	all := slices.Clone(j.digest.entries)
	for i := range j.lines {
		all = append(all, j.entry(i))
	}
	all = slices.DeleteFunc(all, func(e entry) bool { return e.At > until || e.At == until && e.late != nil })
	start := sched.Epoch
	for _, e := range all {
		if e.late != nil {
			start = e.At
		}
	}
	form := func(e entry) uint64 { return formOf(e.Host + " " + e.text) }
	late := func(e entry) bool { return e.At > start+(until-start)/2 }
	all = News(all, form, late)
	return render(all[max(0, len(all)-n):])
}

// News returns the lines of a log without those of polls and retries, which recur late in a wait. It
// keeps the first line of each such form.
func News[Line any, Form comparable](log []Line, form func(Line) Form, late func(Line) bool) []Line {
	recurs := map[Form]bool{}
	for _, l := range log {
		if late(l) {
			recurs[form(l)] = true
		}
	}
	seen := map[Form]bool{}
	return slices.DeleteFunc(slices.Clone(log), func(l Line) bool {
		f := form(l)
		repeated := seen[f] && recurs[f]
		seen[f] = true
		return repeated
	})
}

func render(list []entry) string {
	var b strings.Builder
	next := 0
	for _, e := range list {
		switch gap := e.number - next; {
		case gap > 0 && next == 0:
			fmt.Fprintf(&b, "… %d lines before\n", gap)
		case gap > 0:
			fmt.Fprintf(&b, "… %s omitted\n", text.Count(gap, "line"))
		}
		e.Write(&b, e.text)
		next = e.number + 1
	}
	return b.String()
}
