package main

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

const tableCommand = "go run ./benchmarks/suites -table"

// tables renders the recorded results.
func tables(suites []*suite) string {
	var listed, heldOut []*suite
	for _, s := range suites {
		if s.HeldOut() {
			heldOut = append(heldOut, s)
		} else {
			listed = append(listed, s)
		}
	}
	return table(listed) + "\nHeld out:\n\n" + table(heldOut)
}

func table(suites []*suite) string {
	out := lab.Header("suite", "kind", "servers", "baseline", "first run", "pass", "seeds", "CPU s a seed", "flaky", "timing-sensitive")
	var total counts
	for _, s := range suites {
		kind := "library"
		if s.Service {
			kind = "service"
		}
		c := s.results.counts()
		name := fmt.Sprintf("[%s](testdata/%s/suite.json)", path.Base(s.Name), s.Name)
		out += c.row(name, kind, cmp.Or(s.Docker, "`-with "+strings.Join(s.with(), ",")+"`"))
		total = counts{
			total.baseline + c.baseline, total.first + c.first, total.last + c.last,
			total.seeds + c.seeds, total.flaky + c.flaky, total.timing + c.timing, total.cpu + c.cpu,
		}
	}
	return out + total.row("**total**", "", "")
}

// counts are the figures of a row.
type counts struct {
	baseline, first, last, seeds, flaky, timing int
	cpu                                         time.Duration
}

func (r *results) counts() counts {
	n := len(r.Baseline)
	if r.First == nil {
		return counts{baseline: n}
	}
	last := cmp.Or(r.Last, r.First)
	return counts{n, n - len(r.First.Misses), n - len(last.Misses), last.Seeds, len(last.Flaky), len(last.Timing), last.CPU}
}

func (c counts) row(cells ...string) string {
	cells = append(cells, strconv.Itoa(c.baseline))
	if c.cpu == 0 {
		return lab.Row(append(cells, "not run", "", "", "", "", "")...)
	}
	return lab.Row(append(cells, strconv.Itoa(c.first), fmt.Sprintf("%d (%d%%)", c.last, 100*c.last/c.baseline), strconv.Itoa(c.seeds),
		fmt.Sprintf("%.2f", c.cpu.Seconds()/float64(max(c.seeds, 1))), strconv.Itoa(c.flaky), strconv.Itoa(c.timing))...)
}
