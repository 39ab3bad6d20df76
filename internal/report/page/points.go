package page

import (
	_ "embed"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

//go:embed points.html
var pointsLayout string

// WritePoints writes the page of the fault points and blind spots of some tests. Each entry must have Points.
func WritePoints(w io.Writer, tests []report.Entry) error {
	var b strings.Builder
	for _, e := range tests {
		var ranges []string
		for _, r := range e.Points.Seeds {
			ranges = append(ranges, strings.TrimPrefix(fmt.Sprintf("%d-%d", r[0], r[1]), fmt.Sprintf("%d-", r[1])))
		}
		fmt.Fprintf(&b, "<section>\n<p><b>%s</b> <span class=note>%s · seeds %s</span></p>\n<h1>%s</h1>\n",
			escape(e.Points.Title(e.Test)), escape(e.Package), text.Shorten(strings.Join(ranges, ", "), 200), e.Points.Counts())
		writeBlindSpots(&b, e.Points)
		ranked := e.Points.Ranked()
		for _, host := range e.Points.Hosts() {
			writeHost(&b, host, slices.DeleteFunc(slices.Clone(ranked), func(p report.Point) bool { return p.Host != host }), e.Points.Ran())
		}
		b.WriteString("</section>\n")
	}
	title := "Fault points"
	if len(tests) == 1 {
		title += " of " + tests[0].Test
	}
	_, err := strings.NewReplacer(
		"{{title}}", escape(title),
		"{{tests}}", b.String(),
		"{{lines}}", strconv.Itoa(report.MaxPointLines),
		"{{any}}", report.AnyWord,
	).WriteString(w, head+pointsLayout)
	return err
}

// writeHost writes the table of a host's points, with a column for each kind of fault that hit one.
func writeHost(b *strings.Builder, host string, points []report.Point, ran uint64) {
	seen, missed := map[point.Kind]uint64{}, 0
	for _, p := range points {
		if maps.Copy(seen, p.Hits); len(p.Hits) == 0 {
			missed++
		}
	}
	kinds := slices.Sorted(maps.Keys(seen))
	fmt.Fprintf(b, "<details open><summary><b>%s</b> %s, %d without a hit</summary>\n", escape(host), text.Count(len(points), "point"), missed)
	b.WriteString("<table><thead><tr><th>point<th>source<th>seeds<th>visits<th>hits")
	for _, kind := range kinds {
		fmt.Fprintf(b, "<th>%s", escape(string(kind)))
	}
	b.WriteString("<tbody>\n")
	// A narrow page has no columns, so each number carries its label.
	cell := func(label, number string) { fmt.Fprintf(b, "<td>%s<small> %s</small>", number, escape(label)) }
	for _, p := range points {
		fmt.Fprintf(b, "<tr><th scope=row>%s<td><code>%s</code>", escape(p.Predicate()+point.Within(p.Functions)), escape(strings.Join(p.Lines, "\n")))
		seeds := strconv.FormatUint(min(p.Seeds, ran), 10)
		if p.Folded() {
			seeds = "≤ " + seeds
		}
		cell("seeds", seeds)
		cell("visits", strconv.FormatUint(p.Visits, 10))
		var hits uint64
		for _, n := range p.Hits {
			hits += n
		}
		if hits == 0 {
			cell("hits", "<em>0</em>")
		} else {
			cell("hits", strconv.FormatUint(hits, 10))
		}
		for _, kind := range kinds {
			if n := p.Hits[kind]; n > 0 {
				cell(string(kind), strconv.FormatUint(n, 10))
			} else {
				b.WriteString("<td>")
			}
		}
	}
	b.WriteString("</table></details>\n")
}
