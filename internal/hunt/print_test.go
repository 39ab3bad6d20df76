package hunt

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/gocmd"
	"github.com/dstkit/dst/internal/report"
)

// printed writes the pages of a result, and returns its text.
func printed(t *testing.T, r *Result) string {
	t.Helper()
	t.Setenv("TMPDIR", t.TempDir())
	var out strings.Builder
	if err := r.writePages(); err != nil {
		t.Fatal(err)
	} else if err := r.Print(&out); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

// diagnosed returns a flaky test whose diagnosis blames a line.
func diagnosed(name string, line int, kind report.Flakiness, stall time.Duration, blamed string) *Test {
	t := flaky(name, line, "failed")
	c := t.failures[0]
	c.Stall = &stall
	c.Diagnosis = &report.Diagnosis{Kind: kind, Complete: true, Leads: true, Evidence: []report.Evidence{{Places: []string{blamed}}}}
	return t
}

func TestOneEntryForEachCause(t *testing.T) {
	const refusal = "dial tcp 127.0.0.1:5432: connect: connection refused"
	out := printed(t, judged(
		tested("TestA", "ff", 1, refusal), tested("TestB", "ff", 2, refusal), tested("TestC", "ff", 3, "Not equal"), tested("TestD", "ff", 4, "Not equal"),
		diagnosed("TestE", 5, report.ByMapOrder, 0, "m.go:1"), diagnosed("TestF", 6, report.ByMapOrder, 0, "m.go:1")))
	want := regexp.MustCompile(`(?s)^flaky by map order:.*TestE:.*also in: TestF\n.*fails in simulation.*TestA:.*also in: TestB\n.*TestC:.*TestD:`)
	if !want.MatchString(out) || strings.Contains(out, "incomplete:") {
		t.Errorf("got:\n%s", out)
	}
}

func TestLikeliestComesFirst(t *testing.T) {
	out := printed(t, judged(diagnosed("TestStall", 1, report.BySchedule, 20*time.Millisecond, "a"), diagnosed("TestRace", 2, report.BySchedule, 0, "b"),
		diagnosed("TestMap", 3, report.ByMapOrder, 0, "c"), tested("TestWarning", "pL", 4, "late")))
	if !regexp.MustCompile(`(?s)TestMap.*TestRace.*TestStall.*TestWarning`).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
}

func TestReportFitsScreenAndPageHasTheRest(t *testing.T) {
	var all []*Test
	for i := range 60 {
		all = append(all, flaky(fmt.Sprint("Test", i), i+1, fmt.Sprintf("<b>%d</b>", i)))
	}
	r := judged(all...)
	if out := printed(t, r); strings.Count(out, "\n") > 40 || !strings.Contains(out, "more causes") || !strings.Contains(out, "page: "+r.Page) {
		t.Errorf("got:\n%s", out)
	}
	index := contents(t, r.Page)
	links := regexp.MustCompile(`href="([^"]+)"`).FindAllStringSubmatch(index, -1)
	if len(links) != len(all) || !strings.Contains(index, "&lt;b>59&lt;/b>") || strings.Contains(index, "<b>59") {
		t.Errorf("the page has %d links, want %d, and the messages as text:\n%s", len(links), len(all), index)
	}
	for _, link := range links {
		if _, err := os.Stat(filepath.Join(filepath.Dir(r.Page), link[1])); err != nil {
			t.Error(err)
		}
	}
	r = judged(all...)
	r.settings.Flags = gocmd.Flags{{Name: "v", Value: "true"}}
	if out := printed(t, r); strings.Count(out, "rerun: ") != len(all) {
		t.Errorf("with -v, got:\n%s", out)
	}
}
