package main

import (
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/report"
)

// A verdict says how the test ended in a step.
type verdict string

const (
	fails          verdict = "fails"
	failsOtherwise verdict = "fails otherwise"
	passes         verdict = "passes"
	skipped        verdict = "skipped"
	noRun          verdict = "no run"
)

// An outcome is the result of a step.
type outcome struct {
	verdict verdict
	replay  report.Replay
	cpu     time.Duration
}

// judge summarizes the runs of a step. A search may have added runs to that of the saved failure.
func judge(s lab.Subject, runs []report.Seed, cpu time.Duration) outcome {
	o := outcome{cpu: cpu}
	for _, run := range runs {
		if run.Replay != "" {
			o.replay = run.Replay
		}
	}
	switch {
	case len(runs) == 0:
		o.verdict = noRun
	case slices.ContainsFunc(runs, s.Shows):
		o.verdict = fails
	case slices.ContainsFunc(runs, func(r report.Seed) bool { return len(r.Failures) > 0 }):
		o.verdict = failsOtherwise
	case slices.ContainsFunc(runs, func(r report.Seed) bool { return r.Verdict == report.Skipped }):
		o.verdict = skipped
	default:
		o.verdict = passes
	}
	return o
}

func (s step) wanted() verdict {
	if s.fixed {
		return passes
	}
	return fails
}

// A row is the result of a case.
type row struct {
	name, seed string
	scenario   bool
	outcomes   []outcome // one for each step
}

type table struct {
	steps []step
	rows  []row
}

func (t *table) header() string {
	titles := []string{"failure", "seed", "scenario"}
	for _, s := range t.steps {
		titles = append(titles, s.title)
	}
	return lab.Header(append(titles, "CPU s")...)
}

// add adds a row and returns its line. Unwanted verdicts are bold.
func (t *table) add(r row) string {
	t.rows = append(t.rows, r)
	cells := []string{r.name, r.seed, map[bool]string{true: "yes", false: "no"}[r.scenario]}
	var cpu time.Duration
	for i, o := range r.outcomes {
		cell := string(o.verdict)
		if o.verdict != t.steps[i].wanted() {
			cell = "**" + cell + "**"
		}
		if o.replay != "" {
			cell += ", " + string(o.replay)
		}
		cells, cpu = append(cells, cell), cpu+o.cpu
	}
	return lab.Row(append(cells, fmt.Sprintf("%.1f", cpu.Seconds()))...)
}

// totals returns the table's last line and a summary.
func (t *table) totals() string {
	var scenarios, alwaysRight, alwaysApplied int
	right, applied := make([]int, len(t.steps)), make([]int, len(t.steps))
	for _, r := range t.rows {
		allRight, allApplied := true, true
		for i, o := range r.outcomes {
			isRight := o.verdict == t.steps[i].wanted()
			isApplied := isRight && o.replay == report.Applied
			right[i] += one(isRight)
			applied[i] += one(isApplied)
			allRight, allApplied = allRight && isRight, allApplied && isApplied
		}
		scenarios += one(r.scenario)
		alwaysRight += one(allRight)
		alwaysApplied += one(allApplied)
	}
	cells := []string{fmt.Sprint("total of ", len(t.rows)), "", fmt.Sprint(scenarios)}
	for i := range t.steps {
		cells = append(cells, fmt.Sprintf("%d right, %d applied", right[i], applied[i]))
	}
	return lab.Row(append(cells, "")...) +
		fmt.Sprintf("\n%d of %d have the right verdict in every step, %d without a search.\n", alwaysRight, len(t.rows), alwaysApplied)
}

func one(b bool) int {
	if b {
		return 1
	}
	return 0
}
