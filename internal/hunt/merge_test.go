package hunt

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	results "github.com/dstkit/dst/internal/report/merge"
)

func released(t *testing.T, name string) *Report {
	t.Helper()
	r := new(Report)
	if err := json.Unmarshal([]byte(contents(t, "testdata/json/"+name)), r); err != nil {
		t.Fatal(err)
	}
	return r
}

func merged(t *testing.T, shards ...*Report) *report.Overview {
	t.Helper()
	var files []*results.File
	for _, r := range shards {
		data, err := json.Marshal(r)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, &results.File{Hunts: [][]byte{data}})
	}
	m, err := Merge(files)
	if err != nil {
		t.Fatal(err)
	}
	return m.AddTo(new(report.Overview))
}

func TestReleasedHuntsAreMerged(t *testing.T) {
	for name, want := range map[string]int{"v1-tests.json": 3, "v1-faults.json": 3, "v1-requests.json": 2} {
		read, err := results.Read([]string{"testdata/json/" + name})
		if err != nil {
			t.Fatal(err)
		}
		m, err := Merge(read.Files)
		if err != nil {
			t.Fatal(err)
		}
		if o := m.AddTo(read.Overview()); len(o.Causes()) != want {
			t.Errorf("%s: want %d causes, got\n%s", name, want, o.Text())
		}
	}
}

func TestFailureOfAllSeedsOfOneShardIsFlaky(t *testing.T) {
	for passed, causes := range map[uint64]int{0: 3, 1: 4} {
		second := released(t, "v1-tests.json")
		second.Seeds = "51-100"
		second.Shard = "2/2"
		second.Tests[2].Passed = passed
		o := merged(t, released(t, "v1-tests.json"), second)
		if alwaysFails := len(o.Incomplete) > 0; len(o.Causes()) != causes || alwaysFails != (passed == 0) {
			t.Errorf("with %d passing seeds: got\n%s", passed, o.Text())
		}
	}
}

func TestFindingOfFaultsIsGoneOnlyAfterAllPoints(t *testing.T) {
	for tried, want := range map[int]report.Trend{4: report.Gone, 3: report.Unseen} {
		tonight := released(t, "v1-faults.json")
		tonight.Faults = tonight.Faults[1:]
		tonight.Faults[0].Tests[0].Test = "TestAnother"
		tonight.Totals.Faults.Tried = tried
		o := merged(t, tonight)
		results.Compare(o, merged(t, released(t, "v1-faults.json")))
		if slices.ContainsFunc(o.Causes(), (*report.Row).IsNew) || len(o.Absent) != 1 || o.Absent[0].Trend != want {
			t.Errorf("with %d of 4 points: want nothing new, and one finding that is %s; got\n%s", tried, want, o.Text())
		}
	}
}

func TestNightsOfSubtests(t *testing.T) {
	hunt := func(subtest, message, flags string) *Report {
		r := released(t, "v1-tests.json")
		r.Shard = ""
		r.Incomplete = nil
		r.Subtests = flags
		r.Flaky[0].Tests[0].Subtest = subtest
		r.Flaky[0].Tests[0].Failures[0].Text = message
		r.Flaky[0].Tests[0].Failures[0].Message = message
		return r
	}
	for name, c := range map[string]struct {
		tonight *Report
		want    string
	}{
		"another subtest": {hunt("B", "timeout", ""), "(new) timeout"},
		"another message": {hunt("A", "corrupt", ""), "(new) corrupt"},
		"the same":        {hunt("A", "timeout", ""), "(ongoing) timeout"},
		"a filter":        {hunt("B", "timeout", " -run=/B"), "\nunseen: "},
	} {
		o := merged(t, c.tonight)
		results.Compare(o, merged(t, hunt("A", "timeout", "")))
		if !strings.Contains(o.Text(), c.want) {
			t.Errorf("%s: want %q, got\n%s", name, c.want, o.Text())
		}
	}
}

func TestRowsOfReleasedReport(t *testing.T) {
	edit := func(f *ci.Finding, line int, words string) {
		failure := &f.Tests[0].Failures[0]
		failure.Place.Line = line
		failure.Message = failure.Place.String() + ": " + words
	}
	for name, c := range map[string]struct {
		change      func(tests, requests *Report)
		fresh, gone int
	}{
		"nothing":         {func(_, _ *Report) {}, 0, 0},
		"a moved line":    {func(r, _ *Report) { edit(r.Flaky[0], 13, "unlucky") }, 0, 0},
		"other words":     {func(r, _ *Report) { edit(r.Flaky[0], 11, "order 7 is lost") }, 1, 0},
		"another subtest": {func(r, _ *Report) { r.Flaky[0].Tests[0].Subtest = "A" }, 1, 0},
		"another request": {func(_, r *Report) { r.Requests[0].ID += " 2" }, 1, 0},
		"a fix":           {func(r, _ *Report) { r.Flaky = r.Flaky[1:] }, 0, 1},
	} {
		earlier, err := results.ReadOverview("testdata/json/74d43e0e-report.json", text.Normalize)
		if err != nil {
			t.Fatal(err)
		}
		tests, requests := released(t, "v1-tests.json"), released(t, "v1-requests.json")
		c.change(tests, requests)
		o := merged(t, tests, requests, released(t, "v1-faults.json"))
		results.Compare(o, earlier)
		fresh := slices.DeleteFunc(o.Causes(), func(r *report.Row) bool { return !r.IsNew() })
		if len(fresh) != c.fresh || len(o.Absent) != c.gone {
			t.Errorf("after %s: want %d new causes and %d absent ones, got\n%s", name, c.fresh, c.gone, o.Text())
		}
	}
}

func TestNoticeOfShardIsLeftOut(t *testing.T) {
	r := released(t, "v1-faults.json")
	r.ShardNotice = "its own"
	r.Notices = []string{r.ShardNotice, "another"}
	if got := merged(t, r).Notices; len(got) != 1 || got[0].Message != "another" {
		t.Errorf("got the notices %v, want only the other one", got)
	}
}
