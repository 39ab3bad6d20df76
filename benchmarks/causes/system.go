package main

import (
	"cmp"
	"fmt"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
)

// A system is a cluster test of a public program.
type system struct {
	Dir    string  `json:"dir"` // of the test's module, if not the case's own
	Test   string  `json:"test"`
	Labels []label `json:"labels"`

	lab.Case
	results map[column]tally
}

// A label joins the messages of one cause.
type label struct {
	Name    string         `json:"name"`
	Failure *regexp.Regexp `json:"failure"`
}

// A column is one side of a comparison.
type column string

const (
	before column = "before"
	after  column = "after"
)

// A tally is the outcome of a sweep.
type tally struct {
	Seeds  int            `json:"seeds"`
	CPU    time.Duration  `json:"cpu"`
	Causes map[string]int `json:"causes"` // the seeds with each
}

func loadSystems(dir string) ([]*system, error) {
	return lab.LoadCases(filepath.Join(dir, "testdata"), "system.json", func(c lab.Case) (*system, error) {
		s := &system{Case: c, results: map[column]tally{}}
		if err := lab.ReadJSON(filepath.Join(c.Path, "system.json"), s); err != nil {
			return nil, err
		}
		if i := slices.IndexFunc(s.Labels, func(l label) bool { return l.Failure == nil }); i >= 0 {
			return nil, fmt.Errorf("label %q: expected a pattern in the field failure", s.Labels[i].Name)
		}
		return s, lab.ReadResults(s.ResultsFile(), &s.results)
	})
}

// count gives each seed to the cause of its first failure. Later ones are often its consequences.
func (s *system) count(last sweep) tally {
	t := tally{Seeds: len(last.Seeds), CPU: last.CPU, Causes: map[string]int{}}
	for _, seed := range last.Seeds {
		if len(seed.Failures) > 0 {
			t.Causes[s.causeOf(seed.Failures[0])]++
		}
	}
	return t
}

func (s *system) causeOf(f event.Failure) string {
	text := f.Message
	if f.Kind == event.Panic { // all nil dereferences have one message
		text += " at " + f.Place.String()
	}
	for _, l := range s.Labels {
		if l.Failure.MatchString(text) {
			return l.Name
		}
	}
	return "unlabelled: " + cause.Of(&f).PlainWords()
}

// tables returns the totals of the systems, and the rates of their causes with the rarest first.
func tables(systems []*system) string {
	totals := lab.Header("system", "CPU minutes a side", "seeds before", "after", "causes before", "after")
	rates := lab.Header("system", "cause", "seeds (per CPU minute) before", "after")
	for _, s := range systems {
		if len(s.results) == 0 {
			totals += lab.Row(s.Name, "not run", "", "", "", "")
			continue
		}
		old, now := s.results[before], s.results[after]
		totals += lab.Row(s.Name, fmt.Sprintf("%.0f", now.CPU.Minutes()), strconv.Itoa(old.Seeds), strconv.Itoa(now.Seeds),
			strconv.Itoa(len(old.Causes)), strconv.Itoa(len(now.Causes)))
		causes := slices.Concat(slices.Sorted(maps.Keys(old.Causes)), slices.Sorted(maps.Keys(now.Causes)))
		slices.SortFunc(causes, func(a, b string) int { return cmp.Or(now.Causes[a]-now.Causes[b], cmp.Compare(a, b)) })
		for _, cause := range slices.Compact(causes) {
			rates += lab.Row(s.Name, strings.ReplaceAll(cause, "|", `\|`), old.rate(cause), now.rate(cause))
		}
	}
	return totals + "\n" + rates
}

func (t tally) rate(cause string) string {
	n := t.Causes[cause]
	if n == 0 {
		return "none"
	}
	return fmt.Sprintf("%d (%.1f)", n, float64(n)/t.CPU.Minutes())
}
