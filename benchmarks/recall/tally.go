package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

// A tally is the outcome of a trial. Each failing seed is counted once.
type tally struct {
	Seeds  int            `json:"seeds"` // that finished
	CPU    time.Duration  `json:"cpu"`
	Bugs   map[string]int `json:"bugs,omitempty"`   // failing seeds, by the name of the bug
	Others map[string]int `json:"others,omitempty"` // the remaining ones, by the name of the symptom
}

func (t trial) has(b publishedBug) bool { return b.In.MatchString(t.key()) }

// symptoms returns those of the trial's bugs, followed by the others.
func (t trial) symptoms() []symptom {
	var symptoms []symptom
	for _, b := range t.system.Bugs {
		if t.has(b) {
			symptoms = append(symptoms, b.symptom)
		}
	}
	return append(symptoms, t.system.Others...)
}

// count gives each failing seed to the first bug, or else the first other symptom, that matches.
func (t trial) count(raw rawRuns) tally {
	result := tally{Seeds: len(raw.Seeds), CPU: raw.CPU, Bugs: map[string]int{}, Others: map[string]int{}}
	for _, r := range raw.Seeds {
		if len(r.Failures) == 0 {
			continue
		}
		bug := slices.IndexFunc(t.system.Bugs, func(b publishedBug) bool { return t.has(b) && b.matches(r) })
		other := slices.IndexFunc(t.system.Others, func(s symptom) bool { return s.matches(r) })
		switch {
		case bug >= 0:
			result.Bugs[t.system.Bugs[bug].Name]++
		case r.Verdict == report.Known:
			result.Others["set aside by the example"]++
		case other >= 0:
			result.Others[t.system.Others[other].Name]++
		default:
			result.Others["unclassified"]++
		}
	}
	return result
}

// clusterTables renders the tables of each system.
func clusterTables(systems []*system) (tables string) {
	for _, s := range systems {
		tables += "\n### " + s.Name + "\n\n" + s.bugTable()
		if len(s.results) > 0 {
			tables += "\n" + s.otherTable()
		}
	}
	return tables
}

func minutes(d time.Duration) string { return fmt.Sprintf("%.1f", d.Minutes()) }

// bugTable has a row for each bug, with a line for each trial that has it.
func (s *system) bugTable() string {
	table := lab.Header("bug", "cause", "fixed in", "run", "failing seeds", "CPU minutes", "per CPU minute", "evidence, or reason for the miss")
	for _, b := range s.Bugs {
		var keys, seeds, cpu, rates []string
		for _, t := range s.trials() {
			result, measured := s.results[t.key()]
			if !measured || !t.has(b) {
				continue
			}
			failing := result.Bugs[b.Name]
			keys = append(keys, t.key())
			seeds = append(seeds, fmt.Sprintf("%d of %d", failing, result.Seeds))
			cpu = append(cpu, minutes(result.CPU))
			rates = append(rates, fmt.Sprintf("%.1f", float64(failing)/result.CPU.Minutes()))
		}
		link := fmt.Sprintf("[%s](%s)", b.Name, b.Link)
		table += lab.Row(link, b.Cause, b.Fixed, cmp.Or(cell(keys), "not run"), cell(seeds), cell(cpu), cell(rates), b.Note)
	}
	return table
}

func cell(lines []string) string { return strings.Join(lines, "<br>") }

func (s *system) otherTable() string {
	table := lab.Header("run", "other failure", "seeds")
	for _, t := range s.trials() {
		others := s.results[t.key()].Others
		for _, name := range slices.Sorted(maps.Keys(others)) {
			table += lab.Row(t.key(), name, fmt.Sprint(others[name]))
		}
	}
	return table
}
