package page

import (
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/report"
)

// renderSweep returns the page of a sweep with two causes, in which each of the user's texts is s.
func renderSweep(t *testing.T, s string) string {
	t.Helper()
	id := report.TestID{Package: s, Test: s}
	rep := &report.Report{Rerun: s, Page: "/out/" + s + ".html", Diagnosis: &report.Diagnosis{Headline: s}}
	effects := []report.Effect{{Name: s, Seeds: 1, Of: 2}}
	outcome := &report.Outcome{
		TestID: id, Code: report.Code{Digest: s}, Seeds: dialect.Count(100),
		Count: report.Sweep{Ran: 100, CPU: 100 * time.Second, Effects: report.Effects{Kinds: effects, Profiles: effects}},
		Rows: []*report.Row{
			{TestID: id, Group: report.Group{Message: s, Others: []string{s}, Seeds: 30}, Ran: 100, First: 2, Needs: s, Reports: []*report.Report{rep}},
			{TestID: id, Group: report.Group{Message: s, Seeds: 1}, Ran: 100, First: 50},
		},
	}
	o := &report.Overview{Status: report.StatusFailed, Tests: []*report.Outcome{outcome}, Notices: []report.Remark{{Message: s}}}
	var b strings.Builder
	if err := WriteSweep(&b, o, "/out"); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestSweepInBrowser(t *testing.T) {
	s := `"><img src=x onerror=alert(1)>&amp;{{title}}` + strings.Repeat("x", 300)
	const ready = `<script>setTimeout(() => { document.documentElement.dataset.ready = 1 }, 100)</script>`
	browse(t, renderSweep(t, s)+ready, []step{
		{`text('h1')`, "failed: 2 causes in 100 seeds of 1 test"},
		{`all('img').length`, "0"},
		{`text('.causes a')`, s},
		{`decodeURIComponent(all('.causes a')[0].getAttribute('href'))`, "./" + s + ".html"},
		{`text('.causes td:last-child')`, "30 of 100 (30%)|1 of 100 (1%)"},
		{`text('h2 + p').split('.')[0]`, "The last cause appeared after 50s of the seeds' 1m40s"},
		{`all('.curve')[0].getAttribute('d')`, "M40.0 170.0H53.6V91.0H380.0V12.0H720.0"},
		{`document.documentElement.scrollWidth <= innerWidth`, "true"},
	})
}
