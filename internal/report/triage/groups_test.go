package triage_test

import (
	"fmt"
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
		f := event.Failure{Kind: event.FailedCheck, Place: event.Frame{File: "x_test.go", Line: 1}, Message: message}
		f.Name = event.Topic(message)
		end(s, report.Seed{Seed: uint64(i + 1), Verdict: report.Failed, Failures: []event.Failure{f}}, trial.Faults{})
		if s.IsNew(cause.Of(&f)) {
			s.Reports = append(s.Reports, &report.Report{Seed: uint64(i + 1), Failures: []event.Failure{f}})
		}
	}
	s.Summarize()
	return s
}

func keyed(messages ...string) []string {
	for i := range messages {
		messages[i] = "key " + messages[i]
	}
	return messages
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
		{"key zz was deleted but is present", 2, 0},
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
		{"a later seed joins two groups", []string{"lost Ann Lee", "lost Bob Ray", "lost Ann Ray"}, "[[1 2 3]]"},
		{"words that change together", keyed("a was put but is absent", "b was deleted but is present", "c was put but is absent",
			"d was put but is absent", "e was put but is absent", "f was deleted but is present"), "[[1 3 4 5] [2 6]]"},
		{"independent words", keyed("a paid ann in euros", "b paid bob in yen", "c paid ann in euros",
			"d paid ann in yen", "e paid bob in yen", "f paid ann in euros"), "[[1 2 3 4 5 6]]"},
		{"a repeated key", keyed("a has no a", "b has no b", "a has no a", "b has no b", "a has no a", "a has no a"), "[[1 2 3 4 5 6]]"},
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

func TestKnownPatternMatchesItsWholeRow(t *testing.T) {
	const other = "bar.example.com.: no response within the timeout"
	var keys []string
	for i := range 100 {
		keys = append(keys, fmt.Sprintf("key %c%c was put but is absent", 'a'+i/10, 'a'+i%10))
	}
	for want, row := range map[string][]string{
		"rcode REFUSED with .* answers": {
			"Foo.example.com.: rcode REFUSED with 0 answers",
			"fOo.example.com.: rcode REFUSED with 0 answers",
			"FOO.example.com.: rcode REFUSED with 1 answers",
		},
		"acknowledged .* is missing": {`acknowledged "ann" is missing`, `acknowledged "bob" is missing`},
		"was put but is absent":      keys,
	} {
		s := failing(append(row, other)...)
		if got := len(s.Reports[0].Seeds); got != len(row) {
			t.Fatalf("%q: the first row has %d seeds, want %d", row[0], got, len(row))
		}
		if got := report.KnownPattern(s.Messages(s.Reports[0])); got != want {
			t.Errorf("%q: got the pattern %q, want %q", row[0], got, want)
		}
	}
}

func TestKnownPatternMatchesNoSeedOfAnotherRow(t *testing.T) {
	s := failing(
		"cannot open the index",
		`the user saw "no such page" and left`,
		`the user saw "cannot open the index" and left`,
	)
	if got := report.KnownPattern(s.Messages(s.Reports[0])); got != "" {
		t.Errorf("got the pattern %q, which matches seed 3", got)
	}
}

func TestFurtherLines(t *testing.T) {
	var logs []string
	for _, line := range []string{"the leader has changed", "compaction is done", "no peer responds", "retrying the last request", "shutting down"} {
		logs = append(logs, "the audit failed\n"+line)
	}
	for name, c := range map[string]struct {
		messages []string
		rows     int
	}{
		"two errors":            {[]string{"the audit failed\nthe gauge is off", "the audit failed\na payment has been lost"}, 2},
		"five, again and again": {slices.Repeat(logs, 5), 5},
		"many different ones":   {logs, 1},
		"beside another reason": {append(slices.Clone(logs), "no quorum was reached in time"), 2},
	} {
		if s := failing(c.messages...); countRows(s) != c.rows {
			t.Errorf("%s: want %d rows, got\n%s", name, c.rows, s.Table())
		}
	}
}

// Only an earlier report can tell whether the second word is a key, so its row must have both.
func TestSimilarFailuresOfOneSeed(t *testing.T) {
	for _, recalls := range []bool{false, true} {
		s := newSweep()
		old := new(report.Row)
		s.Earlier = func(c cause.Symptom) *report.Row {
			if recalls && strings.Contains(c.Wording, "thumbnail") {
				return old
			}
			return nil
		}
		failures := []event.Failure{
			{Kind: event.FailedCheck, Name: "store", Message: "the thumbnail was not written"},
			{Kind: event.FailedCheck, Name: "store", Message: "the payment was not written"},
		}
		for seed := range uint64(3) {
			end(s, report.Seed{Seed: seed, Verdict: report.Failed, Failures: failures}, trial.Faults{})
		}
		rows := s.Rows(report.TestID{})
		separate := len(rows) == 2 && rows[1].Seeds == 3
		together := len(rows) == 1 && len(rows[0].Checks) == 2
		if recalls && !separate || !recalls && !together || rows[0].Seeds != 3 || rows[0].Free != 3 {
			t.Errorf("with an earlier row: %t; got\n%s", recalls, s.Table())
		}
	}
}
