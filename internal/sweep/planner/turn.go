package planner

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/triage"
	"github.com/dstkit/dst/internal/shrink"
)

// Nothing tells in advance which seed is hard to minimize. So the diagnoses of a sweep take turns: one
// that keeps many faults is postponed, and continues if no other is more promising.

const (
	// The postponed diagnoses of one message end after maxFruitless reruns without a gain, or after a
	// share of the budget.
	maxFruitless = 400
	maxShare     = 3

	// A message loses one level of urgency for each such share of the budget that it wastes.
	levelShare = 60

	// halfLife is the number of reruns without a gain that halves the promise of a seed.
	halfLife = 60
)

// A Task is the diagnosis of a sample, over all its turns.
type Task struct {
	report.Sample
	Reason     Reason
	Spare      bool               // another seed can follow the first of its message
	Screen     bool               // it is diagnosed only if it needs its faults
	Checkpoint *shrink.Checkpoint // nil until it is postponed
	CPU        time.Duration      // of its turns
	Closed     bool               // its run has been explained as it is
}

// Postpone returns the postponed tasks after a job, which has taken some CPU time. The checkpoint is nil
// unless the job was postponed.
func Postpone(tasks []Task, job Job, checkpoint *shrink.Checkpoint, cpu time.Duration) []Task {
	t := job.Task
	t.CPU += cpu
	t.Screen = false
	t.Reason = max(t.Reason, Retry)
	t.Closed = job.Limit.Turn == diagnose.Closing
	if !t.Closed {
		t.Checkpoint = checkpoint
	}
	tasks = slices.Clone(tasks)
	if i := slices.IndexFunc(tasks, func(old Task) bool { return old.Seed == t.Seed && old.Symptom == t.Symptom }); i >= 0 {
		tasks[i] = t // its place decides a tie
	} else {
		tasks = append(tasks, t)
	}
	return slices.DeleteFunc(tasks, func(t Task) bool { return t.Checkpoint == nil })
}

// urgency is the task's reason, or a later one for a runaway, whose reruns are slowest.
func (t Task) urgency() Reason {
	if t.Symptom.Kind == event.Runaway {
		return max(t.Reason, Unexplained)
	}
	return t.Reason
}

func compareTasks(a, b Task) int {
	return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), report.CompareSamples(&a.Sample, &b.Sample))
}

// faults returns the number of faults in the task's smallest run.
func (t Task) faults() int {
	if t.Checkpoint == nil {
		return t.Faults
	}
	return t.Checkpoint.Faults
}

// difficulty estimates the work that the task still needs.
func (t Task) difficulty() float64 {
	cost := t.Cost(t.faults())
	if t.Checkpoint == nil { // the first turn usually removes half of the faults
		return cost / 2
	}
	return cost * (1 + float64(t.Checkpoint.Fruitless)/halfLife)
}

// A backlog holds the postponed tasks of one message.
type backlog []Task

// backlogOf returns those of some tasks that belong to a row, unless another diagnosis has explained them.
func backlogOf(row triage.Subject, postponed []Task) backlog {
	return slices.DeleteFunc(slices.Clone(postponed), func(t Task) bool {
		isOwn := func(f *report.Finding) bool { return f.Run == report.Run{Seed: t.Seed} && f.Failure == t.Symptom }
		explainsIt := func(f *report.Finding) bool { return isClear(f) && explains(f, t.Sample) }
		explained := row.Presumed && t.Reason != Unexplained || slices.ContainsFunc(row.Findings, explainsIt)
		return explained || !slices.ContainsFunc(row.Findings, isOwn)
	})
}

// waste returns the CPU time of the tasks, each in proportion to the faults that it has left.
func (b backlog) waste() (sum time.Duration) {
	for _, t := range b {
		sum += t.CPU * time.Duration(t.faults()) / time.Duration(max(t.Faults, t.faults()))
	}
	return sum
}

// smallest returns the task with the fewest faults. The backlog must not be empty.
func (b backlog) smallest() Task {
	return slices.MinFunc(b, func(t, u Task) int { return cmp.Compare(t.faults(), u.faults()) })
}

// isExhausted reports whether the tasks have had their part of a budget.
func (b backlog) isExhausted(budget time.Duration) bool {
	var fruitless int
	var cpu time.Duration
	for _, t := range b {
		fruitless += t.Checkpoint.Fruitless
		cpu += t.CPU
	}
	return fruitless >= maxFruitless || cpu > budget/maxShare
}

// next returns the most promising among the tasks and a new one of their row, if any is worth a turn.
func (b backlog) next(row triage.Subject, budget time.Duration) (Task, bool) {
	fresh, ok := candidate(row)
	if len(b) == 0 {
		return fresh, ok
	}
	if b.smallest().Closed || b.isExhausted(budget) {
		return fresh, ok && fresh.faults() < b.smallest().faults()
	}
	best := slices.MinFunc(b, func(t, u Task) int { return cmp.Compare(t.difficulty(), u.difficulty()) })
	if ok && fresh.Reason != Confirm && fresh.difficulty() < best.difficulty() {
		return fresh, true
	}
	return best, true
}
