package main

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// A row is the result of one case. Without a base, that count is zero.
type row struct {
	bug
	base, this count
}

func (r row) seedsGain() float64 { return r.base.expectedSeeds() / r.this.expectedSeeds() }
func (r row) cpuGain() float64   { return r.base.expectedCPU() / r.this.expectedCPU() }

// A table collects rows. A gain is the base's cost divided by this checkout's.
type table struct {
	bySeeds bool // the CPU times are from different runs, so they cannot be compared
	rows    []row
}

// gain returns the gain by which cases are judged.
func (t *table) gain(r row) float64 {
	if t.bySeeds {
		return r.seedsGain()
	}
	return r.cpuGain()
}

func (t *table) gainTitle() string {
	if t.bySeeds {
		return "gain in seeds"
	}
	return "gain in CPU"
}

func (t *table) header(compared bool) string {
	titles := []string{"case", "half", "seeds", "hits", "first hit", "ms a seed", "expected seeds", "expected CPU s"}
	if compared {
		titles = append(titles, t.gainTitle())
	}
	return lab.Header(titles...)
}

func (c count) cells() []string {
	first := "none"
	if c.Hits > 0 {
		first = fmt.Sprint(c.First)
	}
	return []string{
		fmt.Sprint(c.Seeds), fmt.Sprint(c.Hits), first, fmt.Sprintf("%.1f", 1000*c.CPU.Seconds()/float64(c.Seeds)),
		fmt.Sprintf("%.1f", c.expectedSeeds()), fmt.Sprintf("%.3f", c.expectedCPU()),
	}
}

// add adds a row and returns its line.
func (t *table) add(r row) string {
	t.rows = append(t.rows, r)
	name, cells := r.name, r.this.cells()
	if r.noChaos {
		name += " (no Chaos)"
	}
	if r.base.Seeds > 0 {
		for i, base := range r.base.cells() {
			cells[i] = base + " → " + cells[i]
		}
		cells = append(cells, fmt.Sprintf("%.2f", t.gain(r)))
	}
	return lab.Row(append([]string{name, string(r.half())}, cells...)...)
}

// means returns a table of the geometric mean and the worst case of each set of cases.
func (t *table) means() string {
	out := lab.Header("cases", "number", "mean "+t.gainTitle(), "worst case")
	for _, h := range []half{development, heldOut, ""} {
		rows := slices.DeleteFunc(slices.Clone(t.rows), func(r row) bool { return h != "" && r.half() != h })
		title := cmp.Or(string(h), "all")
		out += t.mean(title, rows)
		out += t.mean(title+", with Chaos", slices.DeleteFunc(rows, func(r row) bool { return r.noChaos }))
	}
	return out + t.mean("UDP", slices.DeleteFunc(slices.Clone(t.rows), func(r row) bool { return !r.usesUDP() }))
}

func (t *table) mean(title string, rows []row) string {
	if len(rows) == 0 {
		return ""
	}
	var logs float64
	for _, r := range rows {
		logs += math.Log(t.gain(r))
	}
	worst := slices.MinFunc(rows, func(a, b row) int { return cmp.Compare(t.gain(a), t.gain(b)) })
	return lab.Row(title, fmt.Sprint(len(rows)), fmt.Sprintf("%.2f", math.Exp(logs/float64(len(rows)))),
		fmt.Sprintf("%s, %.2f", worst.name, t.gain(worst)))
}
