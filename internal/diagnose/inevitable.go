package diagnose

import (
	"cmp"
	"fmt"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/fault/point"
)

// continuations is how many random futures must fail for a failure to count as inevitable.
const continuations = 20

// inevitable bisects for the time from which the original run fails however it continues. It
// returns "" if time runs out.
func (q *inquiry) inevitable() string {
	original := cmp.Or(q.Scenario, new(point.Scenario)) // not that of the search
	doomed := func(from time.Duration) bool {
		var list []trial.Input
		for n := range uint64(continuations) {
			list = append(list, trial.Input{Plan: q.Plan, Scenario: original, From: from, Future: n + 1})
		}
		for i := range list {
			if !q.search.Fails(q.search.Run(list[i], list[i+1:]...)) {
				return false
			}
		}
		return true
	}
	lo, hi := time.Duration(0), q.Failed.Failures[0].At
	if doomed(0) {
		hi = 0
	}
	for hi-lo > max(hi/100, time.Millisecond) {
		if middle := (lo + hi) / 2; doomed(middle) {
			hi = middle
		} else {
			lo = middle
		}
	}
	if hi == q.Failed.Failures[0].At || q.search.Expired() {
		return ""
	}
	return fmt.Sprintf("In the original run, failure was inevitable by %s (%d of %[2]d random continuations fail).", text.Span(hi), continuations)
}
