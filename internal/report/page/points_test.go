package page

import (
	"regexp"
	"strings"
	"testing"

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
	}}})
	_, got, _ := strings.Cut(page, "<section>")
	got = strings.NewReplacer("<tr>", "\n", "<td>", "|", "<th>", "|").Replace(got)
	got = regexp.MustCompile(`\n+`).ReplaceAllString(regexp.MustCompile(`<small>.*?</small>|<[^>]*>`).ReplaceAllString(got, ""), "\n")
	const want = `
TestX m · seeds 1-9, 19
4 fault points on 2 hosts in 10 seeds; no fault hit 2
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
		return strings.Count(renderPoints(t, report.Entry{Package: s, Test: s, Points: &report.Points{List: []report.Point{p}}}), "<")
	}
	if got, want := brackets(markup+"{{tests}}"), brackets("x"); got != want {
		t.Errorf("the page has %d angle brackets, want %d as with plain names", got, want)
	}
}
