package sweep

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// failing returns a sweep whose seeds have failed at one line, with a report for each new cause.
func failing(messages ...string) *Sweep {
	s := New(Plan{})
	for i, message := range messages {
		f := event.Failure{Kind: event.FailedCheck, Place: event.Frame{File: "x_test.go", Line: 1}, Message: message}
		f.Name = event.Topic(message)
		s.End(&Result{Run: report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{f}}})
		if s.ReportOf(f.Cause()) < 0 {
			s.SetReport(len(s.Reports), &report.Report{Failures: []event.Failure{f}})
		}
	}
	s.Summarize()
	return s
}

func TestGroups(t *testing.T) {
	var free []string
	for c := 'a'; c <= 'l'; c++ {
		free = append(free, fmt.Sprintf("lost the text %c %c", c, c))
	}
	for _, c := range []struct {
		name     string
		messages []string
		want     string // the seeds of each report
	}{
		{"two errors", []string{"job a: unexpected EOF", "job b: no such step", "job c: unexpected EOF"}, "[[1 3] [2]]"},
		{"a later seed joins two groups", []string{"lost Ann Lee", "lost Bob Ray", "lost Ann Ray"}, "[[1 2 3]]"},
		{"free text", free, "[[1 2 3 4 5 6 7 8 9 10 11 12]]"},
	} {
		s := failing(c.messages...)
		var seeds [][]uint64
		for _, r := range s.Reports {
			seeds = append(seeds, r.Seeds)
		}
		counts := slices.EqualFunc(s.Groups(), seeds, func(g report.Group, list []uint64) bool { return g.Seeds == uint64(len(list)) })
		if got := fmt.Sprint(seeds); got != c.want || !counts {
			t.Errorf("%s: got reports for %s and the groups %v, want %s", c.name, got, s.Groups(), c.want)
		}
	}
}

func TestTableShowsWhereLongMessagesDiffer(t *testing.T) {
	start := strings.Repeat("it was wrapped: ", 6)
	table := failing(start+"unexpected EOF", start+"no such step").Table()
	if !strings.Contains(table, "unexpected EOF") || !strings.Contains(table, "no such step") {
		t.Errorf("the table lacks an error:\n%s", table)
	}
}
