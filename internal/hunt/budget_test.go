package hunt

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/report"
)

// TestTurns plays a hunt of one minute on one core, with an endless and a slow test in front of
// 300 fast ones.
func TestTurns(t *testing.T) {
	r := &Result{settings: Settings{Seeds: 1000, Time: time.Minute}}
	costs := append([]time.Duration{time.Hour, 3 * time.Second}, slices.Repeat([]time.Duration{5 * time.Millisecond}, 300)...)
	for range costs {
		r.tests = append(r.tests, new(Test))
	}
	for left := r.settings.Time; left > 0; {
		turn, _ := r.nextTurn(left)
		if turn.to > 1 && slices.ContainsFunc(r.tests[1:], func(t *Test) bool { return t.ran == 0 }) {
			t.Fatal("a test gets its second seed before another has had its first")
		}
		perSeed := costs[slices.Index(r.tests, turn.test)]
		b := batch{cpu: perSeed * time.Duration(turn.to-turn.test.ran)}
		if limit := min(turn.limit, left); b.cpu > limit {
			b.cpu, b.err = limit, context.DeadlineExceeded
		}
		b.seeds = slices.Repeat([]*seed{{verdict: report.Passed}}, int(b.cpu/perSeed))
		r.finishTurn(turn, b, b.cpu)
		left -= b.cpu
	}
	if spent := r.tests[0].spent; spent > r.settings.Time/3 {
		t.Errorf("the endless test used %v, want at most a third of the time", spent)
	}
	for i, test := range r.tests[2:] {
		if test.ran < first {
			t.Fatalf("fast test %d had %d seeds, want at least %d", i, test.ran, first)
		}
	}
}
