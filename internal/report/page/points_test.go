package page

import (
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event/errlog"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

func renderPoints(t *testing.T, e report.Entry) string {
	t.Helper()
	var b strings.Builder
	if err := WritePoints(&b, []report.Entry{e}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPointsTable(t *testing.T) {
	page := renderPoints(t, report.Entry{Package: "m", Test: "TestX", Points: &report.Points{Seeds: [][2]uint64{{1, 9}, {19, 19}}, List: []report.Point{
		{Name: point.Name{Host: "api", Op: point.Send, Subject: "PUT /{any}", Peer: "kv"}, Seeds: 25, Visits: 30, Hits: map[point.Kind]uint64{point.Reset: 1}},
		{Name: point.Name{Host: "kv", Op: point.Write, Subject: "/a"}, Seeds: 3, Visits: 4, Hits: map[point.Kind]uint64{point.Crash: 5, point.Fail: 2}},
		{Name: point.Name{Host: "kv", Op: point.Read, Subject: "/b"}, Seeds: 1, Visits: 1},
		{Name: point.Name{Host: "kv", Op: point.Sync, Subject: "/c"}, Seeds: 7, Visits: 8, Lines: []string{"kv.go:9"}},
	}, Covered: 9, Code: []report.Site{
		{Kind: report.Function, File: "m/kv.go", Line: 10, Function: "kv.Store.Put", Reached: true},
		{Kind: report.ErrorBranch, File: "m/kv.go", Line: 12, Function: "kv.Store.Put", Text: "f.Sync", Statements: 1},
		{Kind: report.Function, File: "m/kv.go", Line: 20, Function: "kv.Store.Archive", Statements: 3},
	}, Passed: 8, Errors: []report.Error{
		{Error: errlog.Error{Kind: errlog.Logged, Pattern: "dropped * files", Example: "dropped 3 files", Sources: []string{"kv"}}, Seeds: 5, Seed: 2},
		{Error: errlog.Error{Kind: errlog.Logged, Pattern: "slow disk", Example: "WARN slow disk", Sources: []string{"kv"}}, Seeds: 1, Seed: 7},
	}}})
	_, got, _ := strings.Cut(page, "<section>")
	got = strings.NewReplacer("<tr>", "\n", "<td>", "|", "<th>", "|").Replace(got)
	got = regexp.MustCompile(`\n+`).ReplaceAllString(regexp.MustCompile(`<small>.*?</small>|<[^>]*>`).ReplaceAllString(got, ""), "\n")
	const want = `
TestX m · seeds 1-9, 19
4 fault points on 2 hosts in 10 seeds; no fault hit 2
only 9 of the seeds ran with coverage; the others may have reached more code
Exported functions and handlers 1 of 2 never reached
|function|source|statements
kv.Store.Archive|m/kv.go:20|3
Error branches of functions that ran 1 of 1 never reached
|failing call or condition|source|statements
f.Sync in kv.Store.Put no seed got to the condition|m/kv.go:12|1
Errors that hosts logged 2 in 8 passing seeds, rarest first
|message|example|in|rerun with
kv: slow disk|WARN slow disk|1 seed|-dst.seed=7
kv: dropped * files|dropped 3 files|5 seeds|-dst.seed=2
api 1 point, 0 without a hit
|point|source|seeds|visits|hits|reset
sends PUT /{any} to kv||≤ 10|30|1|1
kv 3 points, 2 without a hit
|point|source|seeds|visits|hits|crash|fail
syncs /c|kv.go:9|7|8|0||
reads /b||1|1|0||
writes /a||3|4|7|5|2
`
	if got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestPointsAddNoMarkup(t *testing.T) {
	brackets := func(s string) int {
		p := report.Point{Name: point.Name{Host: s, Op: point.Send, Subject: s, Peer: s}, Lines: []string{s}, Hits: map[point.Kind]uint64{point.Kind(s): 1}}
		points := &report.Points{
			List:   []report.Point{p},
			Code:   []report.Site{{Kind: report.Handler, File: s, Function: s, Text: s}},
			Errors: []report.Error{{Error: errlog.Error{Kind: errlog.Logged, Pattern: s, Example: s, Sources: []string{s}}}},
		}
		return strings.Count(renderPoints(t, report.Entry{Package: s, Test: s, Points: points}), "<")
	}
	if got, want := brackets(markup+"{{tests}}"), brackets("x"); got != want {
		t.Errorf("the page has %d angle brackets, want %d as with plain names", got, want)
	}
}
