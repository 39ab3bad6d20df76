// Package planner decides how much effort the failures of a sweep get: which seed is diagnosed next,
// for how long, and when the seeds make way for that. Its functions read no clock and run nothing.
package planner

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/report/triage"
)

// A Job is a diagnosis with its limit.
type Job struct {
	Task
	Limit diagnose.Budget
}

// Next returns the job that comes next, given the rows so far. It is the first task for which there is
// time. The optional ones get only what the others leave.
func Next(rows []triage.Subject, b Budget) (job Job, ok bool) {
	tasks := b.tasks(rows)
	for i, t := range tasks {
		price := b.priceOf(t.Sample)
		limit := b.limit(t, price, b.costAfter(t, tasks[i+1:]))
		// Only a row's first report gains from a diagnosis that cannot finish.
		if price.fits(limit) || limit.Time > 0 && t.First {
			return Job{Task: t, Limit: limit}, true
		}
	}
	return Job{}, false
}

// Alone returns the limit for a diagnosis that waits for no sweep, as that of a saved failure does.
func Alone(price Price, b Budget) diagnose.Budget {
	var others time.Duration
	if b.SeedsLeft > 0 { // one of them may fail too
		others = price.Expected()
	}
	limit := b.limit(Task{First: true, Explained: true}, price, others)
	if limit.CPU == 0 { // the user has given it a time
		limit.Fruitless = 0
	}
	return limit
}

// AreDue reports whether the seeds should make way for reports and diagnoses. Nothing tells in advance
// what those cost. So under -dst.budget they may begin once the seeds have used half of what was left, and
// the seeds then get the rest.
func AreDue(subjects func() []triage.Subject, b Budget) bool {
	if b.CPU > 0 && b.Used >= b.CPU {
		return true
	}
	isHalfway := b.CPU > 0 && 2*b.Used >= b.RoundStart+b.CPU
	if !isHalfway && !b.isFarFromEnd() {
		return false
	}
	rows := subjects()
	job, ok := Next(rows, b)
	if isHalfway {
		lacksReport := func(row triage.Subject) bool { return !row.Reported && row.Samples[0].IsDiagnosable() }
		return ok || slices.ContainsFunc(rows, lacksReport)
	}
	// Meanwhile, a slow failure may recur in a cheaper seed.
	isCheap := b.priceOf(job.Sample).Expected() < optionalCPU
	isReady := isCheap || b.RoundTime > longSweep
	return ok && job.Reason == FirstOfMessage && isReady
}

// tasks returns the next task of each row that is worth its cost, the most urgent first.
func (b Budget) tasks(rows []triage.Subject) (list []Task) {
	if !b.Sweeping || b.Shrink == 0 {
		return nil
	}
	spare := optionalCPU + b.SeedTime - b.Optional
	for _, row := range rows {
		t, ok := candidate(row)
		tooCostly := t.Reason == Confirm && b.priceOf(t.Sample).Expected() > spare
		lacksFile := t.First || t.Reason == Retry
		needless := b.favorsSeeds() && t.Explained && !lacksFile
		if ok && !tooCostly && !needless {
			list = append(list, t)
		}
	}
	slices.SortStableFunc(list, compareTasks)
	return list
}

// costAfter returns the expected cost of those later tasks for which a task must leave time.
func (b Budget) costAfter(t Task, later []Task) time.Duration {
	var cost time.Duration
	for _, u := range later {
		if u.Reason <= max(t.Reason, Unexplained) && u.Reason != Confirm {
			cost += b.priceOf(u.Sample).Expected()
		}
	}
	return cost
}
