package report

import (
	"fmt"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
)

// A Trial is an experiment of dst hunt -requests whose result differs from that of the clean runs.
type Trial struct {
	ID       string         `json:"id"`                 // the value of -trial
	Kind     string         `json:"kind"`               // as in a baseline
	Summary  string         `json:"summary"`            // what the trial did
	Requests []TrialRequest `json:"requests"`           // the request, and its rival or its retry
	Steps    []TrialStep    `json:"steps"`              // in the order in which they were sent
	Expected []string       `json:"expected,omitempty"` // the rows and other effects that only the clean runs have
	Found    []string       `json:"found,omitempty"`    // those that only the trial has
	Remedy   string         `json:"remedy,omitempty"`   // advice on how to fix the bug
	Output   []string       `json:"output,omitempty"`   // the last lines of the service

	Priority string   `json:"priority,omitempty"` // "high", "medium", "low" or "warning", as -fail-on accepts it
	Subjects []string `json:"subjects,omitempty"` // the tables, columns and calls that differ
	Rule     string   `json:"rule,omitempty"`     // that has lowered the finding to a warning
	Reason   string   `json:"reason,omitempty"`   // of that rule
	Variants []string `json:"variants,omitempty"` // the other rivals and lines with which the request shows it
}

// Differs returns the subjects as a short text.
func (t *Trial) Differs() string { return text.Shorten(strings.Join(t.Subjects, ", "), 60) }

// Excuse says why the trial is only a warning, or returns "".
func (t *Trial) Excuse() string {
	if t.Rule == "" {
		return ""
	}
	return fmt.Sprintf("%s (rule %s)", t.Reason, t.Rule)
}

// A TrialRequest is a request of a trial.
type TrialRequest struct {
	Title  string `json:"title"`
	Line   int    `json:"line"`   // in the file of requests
	Status int    `json:"status"` // 0 without a response
}

func (r TrialRequest) String() string { return r.Title + r.result() }

func (r TrialRequest) result() string {
	if r.Status == 0 {
		return ": no response"
	}
	return fmt.Sprint(": ", r.Status)
}

// A TrialStep is an SQL statement, or a message to another host.
type TrialStep struct {
	Request int           `json:"request"` // an index
	Label   string        `json:"label"`
	SQL     string        `json:"sql,omitempty"`
	Stack   []event.Frame `json:"stack,omitempty"`
	Note    string        `json:"note,omitempty"` // what the trial did here
	Matters bool          `json:"-"`              // a brief report shows it
}

// Lines describes the trial for a terminal, with the requests side by side. Unless whole is set,
// it leaves out some statements and rows.
func (t *Trial) Lines(whole bool) []string {
	const width, briefSteps, briefRows = 56, 10, 4
	lines := []string{t.Summary}
	cell := func(column int, s, note string) {
		if len(t.Requests) == 1 {
			lines = append(lines, "    "+text.Shorten(s, 2*width)+note)
		} else if s = text.Shorten(s, width-len(note)) + note; column == 0 {
			lines = append(lines, fmt.Sprintf("    %-*s |", width+1, s))
		} else {
			lines = append(lines, fmt.Sprintf("    %-*s | %s", width+1, "", s))
		}
	}
	if cell(0, t.Requests[0].Title, t.Requests[0].result()); len(t.Requests) > 1 {
		lines[1] += " " + text.Shorten(t.Requests[1].Title, width) + t.Requests[1].result()
	}
	skipped := 0
	for _, s := range t.Steps {
		if whole || s.Matters || len(t.Steps) <= briefSteps {
			cell(s.Request, strings.TrimSpace(event.Innermost(s.Stack).String()+" "+s.Label), strings.TrimSuffix(" "+s.Note, " "))
		} else {
			skipped++
		}
	}
	if skipped > 0 {
		lines = append(lines, "    ("+text.Count(skipped, "other statement")+" not shown)")
	}
	for i, rows := range [][]string{t.Expected, t.Found} {
		heading := []string{"expected:", "found:"}[i]
		if rows == nil && t.Expected != nil {
			rows = []string{"none of that"}
		}
		for n, row := range rows {
			if !whole && n == briefRows {
				lines = append(lines, fmt.Sprintf("%-9s and %d more", "", len(rows)-n))
				break
			} else if !whole {
				row = text.Shorten(row, 2*width)
			}
			lines, heading = append(lines, fmt.Sprintf("%-9s %s", heading, row)), ""
		}
	}
	if t.Variants != nil {
		lines = append(lines, "also:     "+text.Shorten(strings.Join(t.Variants, ", "), 4*width))
	}
	if t.Rule != "" {
		lines = append(lines, "excused:  "+t.Excuse())
	}
	if t.Remedy != "" {
		lines = append(lines, "remedy:   "+t.Remedy)
	}
	return lines
}
