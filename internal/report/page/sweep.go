package page

import (
	"cmp"
	_ "embed"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

//go:embed sweep.html
var sweepLayout string

// WriteSweep writes the front page of some sweeps. Its links are relative to its directory, dir.
func WriteSweep(w io.Writer, o *report.Overview, dir string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "<h1>%s</h1>\n", escape(o.Headline()))
	for _, t := range o.Listed() {
		fmt.Fprintf(&b, "<p><b>%s</b> <span class=note>%s</span></p>\n", escape(t.Label()), escape(t.Summary()))
	}
	writeCauses(&b, o, dir)
	for _, s := range o.Sections() {
		fmt.Fprintf(&b, "<h2>%s</h2>\n", s.Heading)
		for _, r := range s.Remarks {
			fmt.Fprintf(&b, "<pre class=remark>%s</pre>\n", escape(r.String()))
		}
	}
	writeDiscovery(&b, o)
	for _, t := range o.Tests {
		writeReach(&b, t)
	}
	_, err := strings.NewReplacer("{{title}}", escape(o.Headline()), "{{body}}", b.String()).WriteString(w, head+sweepLayout)
	return err
}

func writeCauses(b *strings.Builder, o *report.Overview, dir string) {
	rows := o.AllRows()
	if len(rows) == 0 {
		return
	}
	b.WriteString("<h2>Causes</h2>\n<table class=causes><thead><tr><th>failure<th>faults<th>seeds<tbody>\n")
	for _, r := range rows {
		best := new(report.Report)
		if len(r.Reports) > 0 {
			best = r.Reports[0]
		}
		message := escape(text.Shorten(r.Message, 400))
		if target, err := filepath.Rel(dir, cmp.Or(best.Page, best.File)); err == nil {
			message = link(filepath.ToSlash(target), message)
		}
		fmt.Fprintf(b, "<tr><td><code>%s</code>", message)
		for _, other := range r.Others {
			fmt.Fprintf(b, "<p class=note>also %s</p>", escape(text.Shorten(other, 400)))
		}
		for _, line := range best.Gist() {
			fmt.Fprintf(b, "<p>%s</p>", escape(line))
		}
		if len(o.Tests) > 1 || best.Rerun == "" {
			fmt.Fprintf(b, "<p class=note>%s</p>", escape(r.Label()))
		}
		state := escape(r.State())
		if r.IsNew() {
			state = "<em>" + state + "</em>"
		}
		if len(best.SetAside) > 0 {
			fmt.Fprintf(b, "<p class=note>set aside: <code>%s</code></p>", escape(strings.Join(best.SetAside, " or ")))
		}
		fmt.Fprintf(b, "<pre class=command>%s</pre><td>%s<td>%s<br>%s\n", escape(best.Rerun), escape(r.Needs), r.Rate(), state)
	}
	b.WriteString("</table>\n")
}

// writeReach writes what the seeds of a test have and have not done.
func writeReach(b *strings.Builder, t *report.Outcome) {
	e := t.Count.Effects
	if t.Points == nil && len(e.Profiles)+len(e.Kinds)+len(e.Operations) == 0 {
		return
	}
	fmt.Fprintf(b, "<h2>Profiles and blind spots of %s</h2>\n", escape(t.Test))
	if len(e.Profiles) > 0 {
		beginTable(b, "Profiles of Chaos", "", true, "profile", "seeds", "with its faults", "failed")
		seeds, failed := t.Count.Ran, t.Count.Failed // of no profile so far
		for _, x := range e.Profiles {
			fmt.Fprintf(b, "<tr><th scope=row>%s<td>%d<td>%d<td>%d\n", escape(x.Name), x.Of, x.Seeds, t.FailedByProfile[x.Name])
			seeds -= min(x.Of, seeds)
			failed -= min(t.FailedByProfile[x.Name], failed)
		}
		fmt.Fprintf(b, "<tr><th scope=row>mixed or none<td>%d<td><td>%d\n", seeds, failed)
		b.WriteString("</table></details>\n")
	}
	writeEffects(b, "Kinds of faults", "began in", e.Kinds)
	writeEffects(b, "Operations", "succeeded in", e.Operations)
	if t.Points == nil {
		b.WriteString("<p class=note>With <code>-dst.points</code>, this page also lists the points that no fault hit.</p>\n")
		return
	}
	fmt.Fprintf(b, "<p>%s</p>\n", escape(t.Points.Line()))
	writeBlindSpots(b, t.Points)
}

func writeEffects(b *strings.Builder, title, column string, list []report.Effect) {
	if len(list) == 0 {
		return
	}
	beginTable(b, title, strconv.Itoa(len(list)), false, "", "seeds", column)
	for _, x := range list {
		fmt.Fprintf(b, "<tr><th scope=row>%s<td>%d<td>%d\n", escape(x.Name), x.Of, x.Seeds)
	}
	b.WriteString("</table></details>\n")
}
