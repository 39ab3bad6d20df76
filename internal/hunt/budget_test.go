package hunt

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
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

func passing(n int) []*seed { return slices.Repeat([]*seed{{verdict: report.Passed}}, n) }

// budgeted returns a hunt of one minute for n tests of one package.
func budgeted(n int) *Result {
	p := new(pkg)
	r := &Result{settings: Settings{Seeds: 100, Time: time.Minute, Budget: true}, groups: []*group{{pkg: p, err: context.DeadlineExceeded}}}
	for range n {
		r.tests = append(r.tests, &Test{pkg: p})
	}
	return r
}

func TestEndlessSeedIsIncomplete(t *testing.T) {
	for overrun, want := range map[time.Duration]bool{3 * time.Second: true, 59 * time.Second: false} {
		r := budgeted(1)
		r.finishTurn(turn{test: r.tests[0]}, batch{seeds: passing(36), err: context.DeadlineExceeded, overrun: overrun}, time.Minute)
		if got := r.checkComplete(r.tests[0]); got != want || !got && !strings.Contains(r.Incomplete[0].Message, "-seed 37") {
			t.Errorf("seed 37 stopped after %v: complete is %v, want %v; omissions: %v", overrun, got, want, r.Incomplete)
		}
	}
}

func TestOnlyTestIsNotInterrupted(t *testing.T) {
	if turn, _ := budgeted(1).nextTurn(time.Minute); turn.limit < time.Minute {
		t.Errorf("the limit is %v, want the whole minute", turn.limit)
	}
}

func TestFirstFailureGetsMoreSeeds(t *testing.T) {
	r := budgeted(2)
	failed := []*seed{{verdict: report.Failed, failure: new(event.Failure)}}
	r.finishTurn(turn{test: r.tests[0]}, batch{seeds: passing(1)}, time.Millisecond)
	r.finishTurn(turn{test: r.tests[1]}, batch{seeds: failed}, 2*time.Millisecond)
	if turn, _ := r.nextTurn(time.Second); turn.test != r.tests[1] {
		t.Error("the passing test runs next, want the one whose only seed failed")
	}
}

func TestShuffleDoesNotWaitForSlowTest(t *testing.T) {
	r := budgeted(3)
	whole, slow := r.groups[0], r.tests[2]
	for _, test := range r.tests[:2] {
		r.finishTurn(turn{test: test}, batch{seeds: passing(first)}, time.Millisecond)
	}
	r.finishTurn(turn{test: slow, limit: time.Second}, batch{err: context.DeadlineExceeded}, time.Second)
	fast := whole.begin(r.tests)
	if fast == nil || len(fast.tests) != 2 || whole.begin(r.tests) != nil {
		t.Fatalf("group %+v begins, want the two fast tests, once", fast)
	}
	fast.failures = []orderFailure{{seed: &seed{failure: new(event.Failure)}}}
	if whole.attribute(); len(r.tests[0].inGroup) != 1 {
		t.Error("the failure among the fast tests is lost")
	}
	r.finishTurn(turn{test: slow}, batch{seeds: passing(first)}, time.Minute)
	if g := whole.begin(r.tests); g == nil || len(g.tests) != 3 {
		t.Errorf("group %+v begins after the slow test's first seeds, want all three tests", g)
	}
}

func TestFirstSeedsComeBeforeLaterOnes(t *testing.T) {
	const ms = time.Millisecond
	r := budgeted(2)
	r.finishTurn(turn{test: r.tests[0]}, batch{seeds: passing(first), cpu: 30 * ms}, 50*ms)
	r.finishTurn(turn{test: r.tests[1]}, batch{seeds: passing(1), cpu: 15 * ms}, 150*ms) // on a busy machine
	if turn, _ := r.nextTurn(time.Second); turn.test != r.tests[1] {
		t.Error("the test with ten seeds runs next, want the one with a single seed")
	}
}
