// Package journal keeps what a run has to tell afterwards.
package journal

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/sched"
)

// A Journal is what a run has to tell afterwards, in order: what hosts wrote,
// what the test logged, and which faults it made. It is bounded; the oldest
// lines go first. Writing to it draws nothing and changes nothing. It is
// touched in kernel context only, or when the world has ended.
type Journal struct {
	Live func(l Line, text string) // if not nil, shows each line as it comes
	Seen func(l Line, text string) // if not nil, is told of what hosts and the test say

	lines   []Line
	buf     []byte // the texts, one after the other
	dropped int    // lines
	digest  digest // of the dropped lines
	failure int    // the number of lines before MarkFailure
}

// maxJournal bounds the texts in a journal, in bytes.
const maxJournal = 1 << 20

// A Line is one entry.
type Line struct {
	At   int64  // virtual time
	Host string // that wrote it; "" is the test itself
	FD   int    // that a process wrote it to, or 0

	end  int   // of its text in buf
	late *late // if not nil, the text is made when it is needed
}

type late struct {
	format string
	args   []any
}

// Add adds what the test logged, for itself or for a host.
func (j *Journal) Add(at int64, host, text string) { j.Output(at, host, 0, text) }

// Output is Add for what a process wrote.
func (j *Journal) Output(at int64, host string, fd int, text string) {
	text = strings.TrimSuffix(text, "\n")
	j.buf = append(j.buf, text...)
	j.push(Line{At: at, Host: host, FD: fd, end: len(j.buf)})
	if len(j.buf) > maxJournal+maxJournal/4 {
		j.shrink()
	}
}

// AddLate is Add for a text that need not be made unless the seed fails.
func (j *Journal) AddLate(at int64, format string, args []any) {
	j.push(Line{At: at, end: len(j.buf), late: &late{format, args}})
}

func (j *Journal) push(l Line) {
	j.lines = append(j.lines, l)
	if j.Live != nil {
		j.Live(l, j.text(len(j.lines)-1))
	}
	if j.Seen != nil && l.late == nil {
		j.Seen(l, j.text(len(j.lines)-1))
	}
	if len(j.lines) > maxJournal/8 {
		j.drop(len(j.lines) / 2)
	}
}

// shrink drops lines until the texts are within the bound.
func (j *Journal) shrink() {
	i := 0
	for i < len(j.lines)-1 && len(j.buf)-j.lines[i].end > maxJournal {
		i++
	}
	j.drop(i + 1)
}

// drop forgets the first n lines, apart from their digest.
func (j *Journal) drop(n int) {
	for i := range n {
		e := j.entry(i)
		j.digest.add(e, j.precedesFailure(e))
	}
	cut := j.lines[n-1].end
	j.buf = j.buf[:copy(j.buf, j.buf[cut:])]
	kept := copy(j.lines, j.lines[n:])
	clear(j.lines[kept:])
	j.lines = j.lines[:kept]
	for i := range j.lines {
		j.lines[i].end -= cut
	}
	j.dropped += n
}

func (j *Journal) text(i int) string {
	l := j.lines[i]
	if l.late != nil {
		return fmt.Sprintf(l.late.format, l.late.args...)
	}
	start := 0
	if i > 0 {
		start = j.lines[i-1].end
	}
	return string(j.buf[start:l.end])
}

// Written calls f with the lines that a host's processes wrote.
func (j *Journal) Written(host string, f func(l Line, text string)) {
	for i, l := range j.lines {
		if l.FD != 0 && l.Host == host {
			f(l, j.text(i))
		}
	}
}

// Write renders a line: virtual time since the start, host, text.
func (l Line) Write(b *strings.Builder, s string) {
	fmt.Fprintf(b, "%13s %-8s ", Since(l.At), cmp.Or(l.Host, "-"))
	b.WriteString(strings.ReplaceAll(text.WithoutColors(s), "\n", "\n"+strings.Repeat(" ", 23)))
	b.WriteByte('\n')
}

// Since renders a virtual time as seconds since the world began.
func Since(at int64) string {
	return fmt.Sprintf("%.6fs", time.Duration(at-sched.Epoch).Seconds())
}
