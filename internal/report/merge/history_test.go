package merge

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

var testX = report.TestID{Package: "m", Test: "TestX"}

// row returns a cause with ten seeds. Its check has a wording for each message.
func row(line int, messages ...string) *report.Row {
	r := &report.Row{TestID: testX, Group: report.Group{Seeds: 10}, Families: point.Crashes}
	for _, message := range messages {
		f := failure(line, message)
		r.Checks = append(r.Checks, cause.ExampleOf(&f))
	}
	return r
}

func requiring(family point.Family, r *report.Row) *report.Row {
	r.Cause = &cause.Requirements{Faults: point.Needs{{Family: family}}}
	return r
}

// night returns the overview of some seeds, compared with an earlier one that has been through its file.
func night(t *testing.T, earlier *report.Overview, first, seeds uint64, rows ...*report.Row) *report.Overview {
	t.Helper()
	outcome := &report.Outcome{TestID: testX, Seeds: dialect.Seeds{{Lo: first, Hi: first + seeds - 1}}, Rows: rows}
	outcome.Count.Ran = seeds
	for _, r := range rows {
		r.Ran = seeds
		outcome.Count.Failed += r.Seeds
	}
	outcome.Count.AddPassed(point.Crashes|point.LostData|point.DiskErrors|point.CustomFaults, outcome.Count.CountPassed(0))
	now := &report.Overview{Tests: []*report.Outcome{outcome}}
	if earlier != nil {
		Compare(now, storedCopy(t, earlier))
	}
	return now
}

func storedCopy(t *testing.T, o *report.Overview) *report.Overview {
	t.Helper()
	var b bytes.Buffer
	path := filepath.Join(t.TempDir(), "report.json")
	if err := errors.Join(WriteOverview(&b, o), os.WriteFile(path, b.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	o, err := ReadOverview(path, text.Normalize)
	if err != nil {
		t.Fatal(err)
	}
	return o
}

func TestNewAndOngoing(t *testing.T) {
	type rows = []*report.Row
	type trends = []report.Trend
	const lost = "write 1 was lost"
	for name, c := range map[string]struct {
		earlier, now rows
		want         trends
	}{
		"a moved check":               {rows{row(10, lost, "write 3 was lost")}, rows{row(40, "write 2 was lost")}, trends{report.Ongoing}},
		"another status":              {rows{row(10, "status 404")}, rows{row(10, "status 500")}, trends{report.New}},
		"a further status":            {rows{row(10, "status 404")}, rows{row(10, "status 404", "status 500")}, trends{report.New}},
		"one status less":             {rows{row(10, "status 404", "status 500")}, rows{row(10, "status 500")}, trends{report.Ongoing}},
		"another message":             {rows{row(10, lost)}, rows{row(10, "the replicas disagree")}, trends{report.New}},
		"another key":                 {rows{row(10, "ann is absent", "bob is absent", "joe is absent")}, rows{row(40, "eve is absent")}, trends{report.Ongoing}},
		"another word":                {rows{row(10, "the thumbnail is absent")}, rows{row(10, "the payment is absent")}, trends{report.New}},
		"a further line":              {rows{row(10, lost)}, rows{row(10, lost+"\nthe replicas disagree")}, trends{report.New}},
		"a similar check elsewhere":   {rows{row(10, "the term went back")}, rows{row(40, "the index went back")}, trends{report.New}},
		"a second line":               {rows{row(10, lost)}, rows{row(40, lost), row(12, lost)}, trends{report.New, report.Ongoing}},
		"two moved lines":             {rows{row(10, lost), row(30, lost)}, rows{row(25, lost), row(45, lost)}, trends{report.Ongoing, report.Ongoing}},
		"neighbors that have moved":   {rows{row(10, "want 5"), row(11, "want ann")}, rows{row(13, "want 5"), row(14, "want ann")}, trends{report.Ongoing, report.Ongoing}},
		"a second wording":            {rows{row(10, "put but absent")}, rows{row(10, "deleted but present"), row(10, "put but absent")}, trends{report.New, report.Ongoing}},
		"other faults":                {rows{requiring(point.Crashes, row(10, lost))}, rows{requiring(point.DiskErrors, row(10, lost))}, trends{report.New}},
		"similar faults":              {rows{requiring(point.Pauses, row(10, lost))}, rows{requiring(point.Partitions, row(10, lost))}, trends{report.Ongoing}},
		"undiagnosed, with the fault": {rows{requiring(point.Crashes, row(10, lost))}, rows{row(10, lost)}, trends{report.Ongoing}},
		"undiagnosed, without it":     {rows{requiring(point.DiskErrors, row(10, lost))}, rows{row(10, lost)}, trends{report.New}},
	} {
		var got trends
		for _, r := range night(t, night(t, nil, 1, 1000, c.earlier...), 1001, 1000, c.now...).Tests[0].Rows {
			got = append(got, r.Trend)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}

func TestGoneNeedsEnoughSeeds(t *testing.T) {
	check := func(name string, o *report.Overview, want report.Trend) {
		t.Helper()
		if len(o.Absent) != 1 || o.Absent[0].Trend != want {
			t.Errorf("%s: want one cause that is %s, got\n%s", name, want, o.Text())
		}
	}
	first := night(t, nil, 1, 1000, row(10, "lost"))
	check("350 seeds", night(t, first, 1001, 350), report.Gone)
	second := night(t, first, 1001, 349)
	check("349 seeds", second, report.Unseen)
	check("the same seeds again", night(t, second, 1001, 349), report.Unseen)
	check("one further seed", night(t, second, 2001, 1), report.Gone)

	everywhere := row(5, "cannot start")
	everywhere.Seeds = 1000
	check("behind another failure", night(t, first, 1001, 1000, everywhere), report.Unseen)

	avoiding := night(t, nil, 1001, 1000)
	avoiding.Tests[0].Settings = " -dst.avoid=crash"
	Compare(avoiding, first)
	check("with other settings", avoiding, report.Unseen)

	crash := night(t, nil, 1, 1000, requiring(point.LostData, row(10, "lost")))
	for families, want := range map[point.Family]report.Trend{point.Crashes: report.Gone, point.Crashes | point.LostData: report.Unseen} {
		other := requiring(point.Crashes, row(10, "lost"))
		other.Families = families
		check("beside another cause with its message", night(t, crash, 1001, 1000, other), want)
	}

	if o := night(t, second, 2001, 1000, row(10, "lost")); o.Tests[0].Rows[0].Trend != report.Ongoing {
		t.Errorf("an unseen cause has recurred, got\n%s", o.Text())
	}
	if o := night(t, night(t, first, 1001, 1000), 2001, 1000, row(10, "lost")); !o.Tests[0].Rows[0].IsNew() {
		t.Errorf("a gone cause has recurred, got\n%s", o.Text())
	}
}

func TestGoneNeedsSeedsWithItsFaults(t *testing.T) {
	index := point.Need{Family: point.DiskErrors, Point: "/data/*.idx"}
	atIndex := row(10, "lost")
	atIndex.Cause = &cause.Requirements{Faults: point.Needs{index}}
	undiagnosed := row(10, "lost")
	undiagnosed.Common = point.Pauses
	despiteAvoiding := requiring(point.DiskErrors, row(10, "lost"))
	despiteAvoiding.Avoided = point.Needs{index}
	quota := row(10, "lost")
	quota.Cause = &cause.Requirements{Faults: point.Needs{{Family: point.CustomFaults, Point: "quota"}}}
	alwaysPaused := requiring(point.Crashes, row(10, "lost"))
	alwaysPaused.Common = point.Crashes | point.Pauses
	fullDisks := requiring(point.DiskErrors, row(10, "lost"))
	fullDisks.Faults = map[string]uint64{"full disks": fullDisks.Seeds}
	eitherKind := requiring(point.DiskErrors, row(10, "lost"))
	eitherKind.Faults = map[string]uint64{"full disks": eitherKind.Seeds / 2}
	for name, c := range map[string]struct {
		old     *report.Row
		avoided point.Needs
		want    report.Trend
	}{
		"with its fault":               {atIndex, nil, report.Gone},
		"without it":                   {requiring(point.Pauses, row(10, "lost")), nil, report.Unseen},
		"without that of its seeds":    {undiagnosed, nil, report.Unseen},
		"with another custom fault":    {quota, nil, report.Unseen},
		"without one of all its seeds": {alwaysPaused, nil, report.Unseen},
		"without their kind":           {fullDisks, nil, report.Unseen},
		"without the kind of some":     {eitherKind, nil, report.Gone},
		"avoiding its point":           {atIndex, point.Needs{index}, report.Unseen},
		"avoiding another point":       {atIndex, point.Needs{{Family: point.DiskErrors, Point: "/log"}}, report.Gone},
		"avoiding as much as before":   {despiteAvoiding, point.Needs{index}, report.Gone},
	} {
		now := night(t, nil, 1001, 1000)
		now.Tests[0].Count.Avoided = c.avoided
		Compare(now, storedCopy(t, night(t, nil, 1, 1000, c.old)))
		if got := now.Absent[0].Trend; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestKeysOfARareBugAreLearned(t *testing.T) {
	o := new(report.Overview)
	for i, name := range []string{"ann", "bob", "eve", "joe", "max"} {
		r := row(10, name+" is absent")
		r.Seeds = 1
		if o = night(t, o, 1, 1000, r); r.IsNew() != (i < 2) {
			t.Fatalf("%s: got\n%s", name, o.Text())
		}
	}
}

func TestNightWithOneSeedKeepsWhatIsAValue(t *testing.T) {
	o := night(t, nil, 1, 1000, row(10, "ann is absent", "bob is absent", "eve is absent"))
	for _, name := range []string{"joe", "max", "zoe"} {
		r := row(10, name+" is absent")
		r.Seeds = 1
		if o = night(t, o, 1, 1000, r); r.Trend != report.Ongoing || len(o.Notices) > 0 {
			t.Fatalf("%s: got\n%s", name, o.Text())
		}
	}
}

func TestCauseStaysNewUntilItsSweepIsComplete(t *testing.T) {
	for status, want := range map[report.Status]report.Trend{report.StatusIncomplete: report.New, report.StatusFailed: report.Ongoing} {
		first := night(t, new(report.Overview), 1, 500, row(10, "lost"))
		first.Status = status
		if got := night(t, first, 1, 1000, row(10, "lost")).Tests[0].Rows[0].Trend; got != want {
			t.Errorf("after a report that is %s: got %s, want %s", status, got, want)
		}
	}
}

func TestSavedFailureThatFailsAgainIsNew(t *testing.T) {
	for fixed, want := range map[uint64]report.Trend{7: report.New, 8: report.Ongoing} {
		first := night(t, nil, 1, 1000, row(10, "lost"))
		first.Tests[0].Fixed = []uint64{fixed}
		r := row(10, "lost")
		r.Reports = []*report.Report{{Seed: 7, Saved: "7"}}
		if night(t, first, 1001, 1000, r); r.Trend != want {
			t.Errorf("after the saved failure %d has passed: got %s, want %s", fixed, r.Trend, want)
		}
	}
}

func TestOngoingCauseThatHasChanged(t *testing.T) {
	followed := row(10, "lost")
	followed.Consequences = []cause.Example{{Message: "billing hangs"}}
	for want, r := range map[string]*report.Row{"was at line 10": row(11, "lost"), "had fewer messages": followed} {
		o := night(t, night(t, nil, 1, 1000, row(10, "lost")), 1001, 1000, r)
		if len(o.Notices) != 1 || !strings.Contains(o.Notices[0].Message, want) {
			t.Errorf("want a notice with %q, got %v", want, o.Notices)
		}
	}
}

func TestSurgeOfOngoingCause(t *testing.T) {
	for seeds, want := range map[uint64]int{20: 0, 500: 1} {
		r := row(10, "lost")
		r.Seeds = seeds
		if o := night(t, night(t, nil, 1, 1000, row(10, "lost")), 1001, 1000, r); len(o.Notices) != want {
			t.Errorf("with %d seeds: want %d notices, got %v", seeds, want, o.Notices)
		}
	}
}
