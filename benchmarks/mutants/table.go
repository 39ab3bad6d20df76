package main

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

// columns names the revisions of dst whose results are recorded.
var columns = []string{"now"}

// A column holds one revision's results, by the names of the mutants.
type column map[string]result

// A record is the content of the benchmark's data files.
type record struct {
	mutants []mutant
	results map[string]column
}

func dataFile(dir, name string) string { return filepath.Join(dir, "testdata", name+".json") }

func readRecord(dir string) (record, error) {
	r := record{results: map[string]column{}}
	for _, name := range columns {
		c := column{}
		if err := lab.ReadResults(dataFile(dir, name), &c); err != nil {
			return r, err
		}
		r.results[name] = c
	}
	err := lab.ReadJSON(dataFile(dir, "mutants"), &r.mutants)
	return r, err
}

// tables returns the shares of caught mutants, followed by each mutant's results.
func (r record) tables() string {
	t := lab.Header(append([]string{"caught"}, columns...)...)
	t += r.shares("**harmful**", func(m mutant) bool { return m.Label == harmful })
	for _, k := range kinds {
		t += r.shares("harmful: "+string(k), func(m mutant) bool { return m.Label == harmful && m.Kind == k })
	}
	t += r.shares("harmless", func(m mutant) bool { return m.Label == harmless })
	t += r.shares("all", func(mutant) bool { return true })
	for _, l := range []label{harmful, harmless} {
		t += "\n" + lab.Header(slices.Concat([]string{string(l) + " mutant", "call"}, columns, []string{"effect"})...)
		for _, m := range r.mutants {
			if m.Label == l {
				t += r.row(m)
			}
		}
	}
	return t
}

func (r record) shares(title string, counts func(mutant) bool) string {
	cells := []string{title}
	for _, name := range columns {
		caught, ran := 0, 0
		for _, m := range r.mutants {
			if result, ok := r.results[name][m.name()]; ok && counts(m) {
				ran++
				if result.Caught {
					caught++
				}
			}
		}
		cell := "-"
		if ran > 0 {
			cell = fmt.Sprintf("%d of %d (%.0f%%)", caught, ran, 100*float64(caught)/float64(ran))
		}
		cells = append(cells, cell)
	}
	return lab.Row(cells...)
}

func (r record) row(m mutant) string {
	cells := []string{m.name(), "`" + m.Call + "`"}
	for _, name := range columns {
		cell := "not run"
		if result, ok := r.results[name][m.name()]; ok {
			cell = result.String()
		}
		cells = append(cells, cell)
	}
	return lab.Row(append(cells, m.Reason)...)
}
