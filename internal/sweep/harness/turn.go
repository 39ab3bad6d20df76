package harness

import (
	"cmp"
	"slices"
	"time"

	"github.com/dstkit/dst/internal/diagnose"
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

// A task is the diagnosis of a candidate, over all its turns.
type task struct {
	triage.Candidate
	checkpoint *shrink.Checkpoint // nil until it is postponed
	cpu        time.Duration      // of its turns
	closed     bool               // its run has been explained as it is
}

// faults returns the number of faults in the task's smallest run.
func (t *task) faults() int {
	if t.checkpoint == nil {
		return t.Faults
	}
	return t.checkpoint.Faults
}

// difficulty estimates the work that the task still needs.
func (t *task) difficulty() float64 {
	cost := t.CostWith(t.faults())
	if t.checkpoint == nil { // the first turn usually removes half of the faults
		return cost / 2
	}
	return cost * (1 + float64(t.checkpoint.Fruitless)/halfLife)
}

// A backlog holds the postponed tasks of one message.
type backlog []*task

func (b backlog) cpu() (sum time.Duration) {
	for _, t := range b {
		sum += t.cpu
	}
	return sum
}

// waste is like cpu, but counts each task in proportion to the faults that it has left.
func (b backlog) waste() (sum time.Duration) {
	for _, t := range b {
		sum += t.cpu * time.Duration(t.faults()) / time.Duration(max(t.Faults, t.faults()))
	}
	return sum
}

// smallest returns the task with the fewest faults. The backlog must not be empty.
func (b backlog) smallest() *task {
	return slices.MinFunc(b, func(t, u *task) int { return cmp.Compare(t.faults(), u.faults()) })
}

// isExhausted reports whether the tasks have had their part of a budget.
func (b backlog) isExhausted(budget time.Duration) bool {
	fruitless := 0
	for _, t := range b {
		fruitless += t.checkpoint.Fruitless
	}
	return fruitless >= maxFruitless || b.cpu() > budget/maxShare
}

// next returns the most promising among the tasks and a new one, which may be nil. It returns nil if
// none is worth a turn.
func (b backlog) next(fresh *task, budget time.Duration) *task {
	if len(b) == 0 {
		return fresh
	}
	if b.smallest().closed || b.isExhausted(budget) {
		if fresh != nil && fresh.faults() < b.smallest().faults() {
			return fresh
		}
		return nil
	}
	best := slices.MinFunc(b, func(t, u *task) int { return cmp.Compare(t.difficulty(), u.difficulty()) })
	if fresh != nil && !isOptional(fresh.Purpose) && fresh.difficulty() < best.difficulty() {
		return fresh
	}
	return best
}

// backlogOf returns the backlog of a task's message.
func (h *harness) backlogOf(t *task) backlog {
	return slices.DeleteFunc(slices.Clone(h.postponed), func(u *task) bool { return !h.sweep.SameMessage(t.Cause, u.Cause) })
}

// backlogs returns all that are not empty.
func (h *harness) backlogs() (list []backlog) {
	for _, t := range h.postponed {
		if b := h.backlogOf(t); b[0] == t {
			list = append(list, b)
		}
	}
	return list
}

// tasks returns the next task of each message that has one, the most urgent first.
func (h *harness) tasks() []*task {
	budget := cmp.Or(h.sweep.Budget, maxDiagnoses)
	var list []*task
	backlogs := h.backlogs()
	for _, c := range h.sweep.Candidates() {
		fresh := &task{Candidate: c}
		own := h.backlogOf(fresh)
		list = append(list, own.next(fresh, budget))
		backlogs = slices.DeleteFunc(backlogs, func(b backlog) bool { return slices.Equal(b, own) })
	}
	for _, b := range backlogs {
		list = append(list, b.next(nil, budget))
	}
	list = slices.DeleteFunc(list, func(t *task) bool { return t == nil })

	level := func(t *task) int {
		spent := h.backlogOf(t).waste()
		if isOptional(t.Purpose) {
			spent += h.account.optional
		}
		return int(t.Urgency()) + int(levelShare*spent/budget)
	}
	slices.SortStableFunc(list, func(t, u *task) int { return cmp.Compare(level(t), level(u)) })
	return list
}

// takeTurn diagnoses a task, and keeps it if that is postponed.
func (h *harness) takeTurn(t *task, budget diagnose.Budget) {
	before := h.account.cpu
	var checkpoint *shrink.Checkpoint
	h.charged(t.Purpose, func() { checkpoint = h.diagnoseSample(t.Sample, budget, t.checkpoint) })
	t.cpu += h.account.cpu - before
	t.closed = budget.Turn == diagnose.Closing
	if !t.closed {
		t.checkpoint = checkpoint
	}
	if !slices.Contains(h.postponed, t) {
		h.postponed = append(h.postponed, t)
	}
	t.Purpose = max(t.Purpose, triage.Retry)
	h.postponed = slices.DeleteFunc(h.postponed, func(u *task) bool { return u.checkpoint == nil || h.sweep.Explains(u.Candidate) })
}

// unclosed returns the smallest task of each backlog, unless its run has been explained.
func (h *harness) unclosed() (list []*task) {
	for _, b := range h.backlogs() {
		if t := b.smallest(); !t.closed {
			list = append(list, t)
		}
	}
	return list
}

// closingCost returns the time that is reserved for closeBacklogs.
func (h *harness) closingCost() (sum time.Duration) {
	for _, t := range h.unclosed() {
		if p := h.priceOf(t.Took, t.Cause); !p.runaway { // the report of one costs as much as many turns
			sum += p.fixed() * 3 / 2
		}
	}
	return sum
}

// closeBacklogs gives a report and a saved failure to each message that has only postponed diagnoses.
func (h *harness) closeBacklogs() {
	for _, t := range h.unclosed() {
		t.closed = true // which releases its part of closingCost
		budget := h.budget(h.priceOf(t.Took, t.Cause), 0)
		budget.Turn = diagnose.Closing
		if budget.Time > 0 {
			h.takeTurn(t, budget)
		}
	}
}
