package page

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/report"
)

// The area of the plot, in the units of its view box.
const (
	plotLeft, plotRight = 40.0, 720.0
	plotTop, plotBottom = 12.0, 170.0
)

// writeDiscovery plots the number of distinct causes against CPU time. Shards and tests run at once, so a
// cause is placed by the position of its first seed among those of its test.
func writeDiscovery(b *strings.Builder, o *report.Overview) {
	var total time.Duration
	var found []float64 // fractions of the total
	single := 0         // causes with one seed
	for _, t := range o.Tests {
		total += t.SeedCPU()
		for _, r := range t.Rows {
			if r.Known || r.Seeds == 0 {
				continue
			}
			found = append(found, float64(t.Seeds.Upto(r.First))/float64(max(t.Seeds.Len(), 1)))
			if r.Seeds == 1 {
				single++
			}
		}
	}
	if len(found) == 0 || total == 0 {
		return
	}
	slices.Sort(found)
	at := func(fraction float64) string { return text.Span(time.Duration(fraction * float64(total))) }
	fmt.Fprintf(b, "<h2>Causes by CPU time</h2>\n<p>The last cause appeared after %s of the seeds' %s. ", at(found[len(found)-1]), at(1))
	// The causes that were seen once estimate how many the next seeds have (Good and Turing).
	if single > 0 {
		fmt.Fprintf(b, "%s had only one seed, so more machines will probably find more.</p>\n", text.Count(single, "cause"))
	} else {
		b.WriteString("Each cause had several seeds, so twice the machines will probably find no other; vary the test instead.</p>\n")
	}
	x := func(fraction float64) float64 { return plotLeft + fraction*(plotRight-plotLeft) }
	y := func(causes int) float64 { return plotBottom - float64(causes)/float64(len(found))*(plotBottom-plotTop) }
	b.WriteString(`<svg viewBox="0 0 760 200" role="img" aria-label="distinct causes against CPU time">`)
	const ticks = 4
	for i := range ticks + 1 {
		fraction := float64(i) / ticks
		fmt.Fprintf(b, `<text x="%.1f" y="%.1f" text-anchor="middle">%s</text>`, x(fraction), plotBottom+20, at(fraction))
	}
	for causes := 0; causes <= len(found); causes += 1 + len(found)/(2*ticks) {
		fmt.Fprintf(b, `<path class="grid" d="M%.1f %.1fH%.1f"/>`, x(0), y(causes), x(1))
		fmt.Fprintf(b, `<text x="%.1f" y="%.1f" text-anchor="end">%d</text>`, x(0)-8, y(causes)+4, causes)
	}
	fmt.Fprintf(b, `<path class="curve" d="M%.1f %.1f`, x(0), y(0))
	for i, fraction := range found {
		fmt.Fprintf(b, "H%.1fV%.1f", x(fraction), y(i+1))
	}
	fmt.Fprintf(b, "H%.1f\"/></svg>\n", x(1))
}
