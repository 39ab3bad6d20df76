package triage_test

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

// failing returns a sweep whose seeds have failed at one line, with a report for each new cause.
func failing(messages ...string) sweep {
	s := newSweep()
	for i, message := range messages {
		f := event.Failure{Kind: event.FailedCheck, Place: event.Frame{Function: "m.check", File: "x_test.go", Line: 1}, Message: message}
		end(s, report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{f}}, trial.Faults{})
		if s.IsNew(cause.Of(&f)) {
			s.Reports = append(s.Reports, &report.Report{Seed: uint64(i + 1), Failures: []event.Failure{f}})
		}
	}
	s.Summarize()
	return s
}

func TestRareWordingAmongManyKeys(t *testing.T) {
	var common []string
	for i := range 100 {
		common = append(common, fmt.Sprintf("key %c%c was put but is absent", 'a'+i/10, 'a'+i%10))
	}
	for _, c := range []struct {
		last         string
		rows, others int
	}{
		{"key zz was put but is absent", 1, 0},
		{"key zz was put but is garbled", 1, 1},
		{"key zz was deleted but is present", 1, 1},
		{"key zz has come back after its deletion", 2, 0},
	} {
		s := failing(append(slices.Clone(common), c.last)...)
		table := s.Table()
		if len(firstGroups(s)) != c.rows || strings.Count(table, " also ") != c.others || strings.Contains(table, c.last) != (c.rows+c.others > 1) {
			t.Errorf("want %d rows and %d other wordings with %q, got:\n%s", c.rows, c.others, c.last, table)
		}
	}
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
		{"names", []string{"ann paid in euros", "bob paid in yen", "eve paid in euros"}, "[[1 2 3]]"},
		{"free text", free, "[[1 2 3 4 5 6 7 8 9 10 11 12]]"},
	} {
		s := failing(c.messages...)
		var seeds [][]uint64
		for _, r := range s.Reports {
			seeds = append(seeds, r.Seeds)
		}
		counts := slices.EqualFunc(firstGroups(s), seeds, func(g report.Group, list []uint64) bool { return g.Seeds == uint64(len(list)) })
		if got := fmt.Sprint(seeds); got != c.want || !counts {
			t.Errorf("%s: got reports for %s and the groups %v, want %s", c.name, got, firstGroups(s), c.want)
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

func firstGroups(s sweep) []report.Group {
	first, _ := s.Groups()
	return first
}

func TestKnownPatternSetsOnlyItsRowAside(t *testing.T) {
	messages := []string{
		"cannot open the index", `the user saw "cannot open the index" and left`, `the user saw "no such page" and left`,
		"Foo.example.com.: rcode REFUSED with 0 answers", "FOO.example.com.: rcode REFUSED with 1 answers",
		"bar.example.com.: no response within the timeout",
	}
	s := failing(messages...)
	for _, rep := range s.Reports {
		pattern := regexp.MustCompile(s.KnownPattern(rep))
		for i, message := range messages {
			if want := slices.Contains(rep.Seeds, uint64(i+1)); pattern.MatchString("m.check: "+message) != want {
				t.Errorf("%q matches %q: want %t", pattern, message, want)
			}
		}
	}
}

// A row that a diagnosis has split or joined lists its messages too, however many they are.
func TestNoMessageDisappears(t *testing.T) {
	var messages []string
	for _, status := range []int{400, 404, 409, 500, 502, 503} {
		messages = append(messages, fmt.Sprint("unexpected status ", status))
	}
	s := failing(slices.Repeat(messages, 15)...)
	s.PutFinding(&report.Finding{Run: report.Run{Seed: 1}, Failure: s.Reports[0].Symptom(), Cause: crash})
	for _, message := range messages {
		if !strings.Contains(s.Table(), message) {
			t.Errorf("the table lacks %q:\n%s", message, s.Table())
		}
	}
}

func TestSeedWithSimilarFailuresCountsOnce(t *testing.T) {
	s := newSweep()
	failures := []event.Failure{
		{Kind: event.FailedCheck, Message: "the thumbnail was not written"},
		{Kind: event.FailedCheck, Message: "the payment was not written"},
	}
	for seed := range uint64(3) {
		end(s, report.Seed{Seed: seed, Verdict: report.Failed, Failures: failures}, trial.Faults{})
	}
	if rows := s.Rows(report.TestID{}); len(rows) != 1 || len(rows[0].Others) != 1 || rows[0].Seeds != 3 || rows[0].Free != 3 {
		t.Errorf("want a row of 3 seeds with both messages, got\n%s", s.Table())
	}
}
