// Package planner decides how much effort the failures of a sweep get: which seed is diagnosed next,
// for how long, and when the seeds make way for that. Its functions read no clock and run nothing.
package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report/triage"
)

// A Job is one turn of a diagnosis.
type Job struct {
	Task
	Limit diagnose.Budget
}

// Next returns the job that comes next, given the rows so far. It is the first task for which there is
// time. The optional ones get only what the others leave. In the end, each message that has only postponed
// diagnoses gets a closing turn, and so a report and a saved failure.
func Next(rows []triage.Subject, b Budget) (job Job, ok bool) {
	p := newPlan(rows, b)
	tasks, _ := p.affordable()
	for i, t := range tasks {
		price := b.priceOf(t.Sample)
		limit := b.limit(price, p.costAfter(t, tasks[i+1:]), p.closingCost())
		if price.fits(limit) {
			limit.Turn = diagnose.Provisional
			return newJob(t, limit), true
		}
		// Only the first report of a message gains from a diagnosis that cannot finish.
		if limit.Time > 0 && t.Reason == FirstOfMessage {
			return newJob(t, limit), true
		}
	}
	unclosed := p.unclosed()
	for i, t := range unclosed {
		limit := b.limit(b.priceOf(t.Sample), 0, b.costOfClosing(unclosed[i+1:]))
		limit.Turn = diagnose.Closing
		if limit.Time > 0 {
			return newJob(t, limit), true
		}
	}
	return Job{}, false
}

// Alone returns the limit for a diagnosis that waits for no sweep, as that of a saved failure does.
func Alone(price Price, b Budget) diagnose.Budget {
	var others time.Duration
	if b.SeedsLeft > 0 { // one of them may fail too
		others = price.expected()
	}
	return newJob(Task{}, b.limit(price, others, 0)).Limit
}

// newJob adds how long the search of a slow run goes on without a gain.
func newJob(t Task, limit diagnose.Budget) Job {
	const reruns = 150
	provisional := limit.Turn == diagnose.Provisional
	switch {
	case limit.Turn == diagnose.Only && limit.CPU == 0: // the user has given it a time
		limit.Fruitless = 0
	case provisional && t.Checkpoint == nil:
		limit.Fruitless = reruns / 5
	case provisional || limit.Tight:
		limit.Fruitless = reruns / 2
	default:
		limit.Fruitless = reruns
	}
	limit.Screen = t.Screen
	return Job{Task: t, Limit: limit}
}

// Wanted returns the tasks that may find a new cause, whether or not there is time for them.
func Wanted(rows []triage.Subject, b Budget) []Task {
	p := newPlan(rows, b)
	var list []Task
	for i, row := range rows {
		if t, ok := candidate(row); ok {
			list = append(list, t)
		}
		list = append(list, p.backlogs[i]...)
	}
	return slices.DeleteFunc(list, func(t Task) bool { return t.Reason > Unexplained })
}

// AreDue reports whether the seeds should make way for diagnoses. Under -dst.budget, these get twice
// their expected cost, since each may lead to another, but at most two thirds of what was left when the
// seeds last began. In case one is hard, they get more, up to half of that.
func AreDue(rows []triage.Subject, b Budget) bool {
	tasks, cost := newPlan(rows, b).affordable()
	round := b.CPU - b.RoundStart
	reserved := min(2*cost, round/3*2)
	if slices.ContainsFunc(tasks, func(t Task) bool { return t.Reason != Confirm }) {
		reserved = max(reserved, min(round/2, hardFactor*cost))
	}
	if b.CPU > 0 && b.CPU-b.Used <= reserved {
		return true
	}
	// Meanwhile, a slow failure may recur in a cheaper seed.
	isReady := func(t Task) bool {
		cheap := b.priceOf(t.Sample).expected() < optionalCPU
		return t.Reason == FirstOfMessage && (cheap || b.RoundTime > longSweep)
	}
	return slices.ContainsFunc(tasks, isReady) && b.isFarFromEnd()
}

// A plan holds what the decisions are made from.
type plan struct {
	Budget
	rows     []triage.Subject
	backlogs []backlog // of each row
}

func newPlan(rows []triage.Subject, b Budget) plan {
	p := plan{Budget: b, rows: rows}
	for _, row := range rows {
		p.backlogs = append(p.backlogs, backlogOf(row, b.Postponed))
	}
	return p
}

// tasks returns the next task of each row that has one, the most urgent first.
func (p plan) tasks() []Task {
	type ranked struct {
		Task
		level int
	}
	total := cmp.Or(p.CPU, maxDiagnoses)
	var list []ranked
	for i, row := range p.rows {
		t, ok := p.backlogs[i].next(row, total)
		if !ok {
			continue
		}
		wasted := p.backlogs[i].waste()
		if t.Reason == Confirm {
			wasted += p.Optional
		}
		list = append(list, ranked{Task: t, level: int(t.urgency()) + int(levelShare*wasted/total)})
	}
	slices.SortStableFunc(list, func(a, b ranked) int { return cmp.Or(cmp.Compare(a.level, b.level), compareTasks(a.Task, b.Task)) })
	var tasks []Task
	for _, r := range list {
		tasks = append(tasks, r.Task)
	}
	return tasks
}

// affordable returns the tasks that are worth their cost, and the sum of that.
func (p plan) affordable() (list []Task, cost time.Duration) {
	if !p.Sweeping || p.Shrink == 0 {
		return nil, 0
	}
	spare := optionalCPU + p.SeedTime - p.Optional
	for _, t := range p.tasks() {
		price := p.priceOf(t.Sample)
		if t.Symptom.Kind == event.Runaway && p.CPU > 0 && price.fixed() > p.CPU/2 {
			continue // or the seeds would make way for it in vain
		}
		own := price.expected()
		if t.Reason == Confirm {
			if own > spare {
				continue
			}
			spare -= own
		}
		list = append(list, t)
		cost += own
		if t.Spare && t.Reason == FirstOfMessage { // the other seeds may have another cause
			cost += own
		}
	}
	return list, cost
}

// costAfter returns the expected cost of those later tasks for which a task must leave time.
func (p plan) costAfter(t Task, later []Task) time.Duration {
	var cost time.Duration
	for _, u := range later {
		if u.Reason <= max(t.Reason, Unexplained) && u.Reason != Confirm {
			cost += p.priceOf(u.Sample).expected()
		}
	}
	return cost
}

// unclosed returns the smallest task of each backlog, unless its run has been explained.
func (p plan) unclosed() []Task {
	var list []Task
	for _, b := range p.backlogs {
		if len(b) > 0 && !b.smallest().Closed {
			list = append(list, b.smallest())
		}
	}
	return list
}

// closingCost returns the time that is reserved for the closing turns.
func (p plan) closingCost() time.Duration { return p.costOfClosing(p.unclosed()) }
