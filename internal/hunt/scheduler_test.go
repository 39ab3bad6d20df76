package hunt

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

// TestTurns plays a hunt of one minute on one core, with an endless and a slow test in front of
// 300 fast ones.
func TestTurns(t *testing.T) {
	r := &scheduler{settings: Settings{Seeds: dialect.Count(1000), Time: time.Minute}}
	costs := append([]time.Duration{time.Hour, 3 * time.Second}, slices.Repeat([]time.Duration{5 * time.Millisecond}, 300)...)
	for range costs {
		r.tests = append(r.tests, &Test{pkg: new(pkg)})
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

// resultOf judges a hunt that took some time.
func resultOf(sc *scheduler, took time.Duration) *Result {
	rec := record{settings: sc.settings, took: took}
	rec.tests, rec.groups = sc.finish()
	return judge(rec, nil)
}

func passing(n int) []*seed { return slices.Repeat([]*seed{{verdict: report.Passed}}, n) }

// budgeted returns a hunt of one minute for n tests of one package.
func budgeted(n int) *scheduler {
	p := new(pkg)
	r := &scheduler{settings: Settings{Seeds: dialect.Count(100), Time: time.Minute, Budget: true}, groups: []*group{{pkg: p}}}
	for range n {
		r.tests = append(r.tests, &Test{pkg: p})
	}
	return r
}

func TestEndlessSeedIsIncomplete(t *testing.T) {
	for overrun, want := range map[time.Duration]bool{3 * time.Second: true, 59 * time.Second: false} {
		r := budgeted(1)
		r.finishTurn(turn{test: r.tests[0]}, batch{seeds: passing(36), err: context.DeadlineExceeded, overrun: overrun}, time.Minute)
		result := resultOf(r, time.Minute)
		if got := result.Totals.Unfinished == 0; got != want || !got && !strings.Contains(result.Incomplete[0].Message, "-seed 37") {
			t.Errorf("seed 37 stopped after %v: complete is %v, want %v; omissions: %v", overrun, got, want, result.Incomplete)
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
	fast, _ := whole.next(r.tests, r.settings, time.Minute)
	if fast == nil || len(fast.tests) != 2 {
		t.Fatalf("group %+v begins, want the two fast tests", fast)
	}
	fast.failures = []orderFailure{{seed: &seed{failure: new(event.Failure)}}}
	if whole.attribute(); len(r.tests[0].inGroup) != 1 {
		t.Error("the failure among the fast tests is lost")
	}
	r.finishTurn(turn{test: slow}, batch{seeds: passing(first)}, time.Minute)
	if g, _ := whole.next(r.tests, r.settings, time.Minute); g == nil || len(g.tests) != 3 {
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

// play runs a hunt on two cores, in which each process spends 0.2 s on a cached directory. It
// returns the real time that the hunt takes. A negative cost is that of a test that always fails.
func play(r *scheduler, costs []time.Duration) (took time.Duration) {
	const load, cores = 200 * time.Millisecond, 2
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(cores))
	for {
		left := r.settings.Time - took
		if g, to := r.groups[0].next(r.tests, r.settings, left); g != nil {
			for _, t := range g.tests {
				took += t.perSeed * time.Duration(to-g.ran) / cores
			}
			g.ran = to
			continue
		}
		turn, ok := r.nextTurn(left)
		if !ok {
			return took
		}
		if turn.test.ran >= turn.test.owed(r.settings) {
			turn.limit = min(turn.limit, cores*left)
		}
		cost := costs[slices.Index(r.tests, turn.test)]
		b := batch{cpu: cost.Abs() * time.Duration(turn.to-turn.test.ran), loading: load}
		if b.cpu > turn.limit {
			b.cpu, b.err, b.overrun = turn.limit, context.DeadlineExceeded, turn.limit%cost.Abs()
		}
		for range b.cpu / cost.Abs() {
			s := &seed{number: turn.test.ran + uint64(len(b.seeds)) + 1, verdict: report.Passed}
			if cost < 0 {
				s.verdict, s.failure = report.Failed, &event.Failure{Message: "broken"}
			}
			b.seeds = append(b.seeds, s)
		}
		b.cpu += load
		r.finishTurn(turn, b, b.cpu)
		took += b.cpu / cores
	}
}

// byDefault returns a hunt with the default flags for n tests of one package.
func byDefault(n int) *scheduler {
	r := budgeted(n)
	r.settings = Settings{Seeds: dialect.Count(100), Time: 5 * time.Minute, Default: true}
	return r
}

func TestSlowSuites(t *testing.T) {
	if testing.Short() {
		t.Skip("simulates long hunts")
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(2)) // the advice is for the cores of play
	const ms = time.Millisecond
	for _, tt := range []struct {
		costs   []time.Duration
		fewest  uint64
		longest time.Duration
	}{
		{slices.Repeat([]time.Duration{100 * ms}, 60), 60, 5*time.Minute + 5*time.Second},
		{slices.Repeat([]time.Duration{100 * ms, 400 * ms, 1500 * ms}, 20), 9, 5*time.Minute + 30*time.Second},
		{slices.Repeat([]time.Duration{100 * ms}, 300), 3, 5*time.Minute + 5*time.Second},
		{slices.Repeat([]time.Duration{1500 * ms}, 500), 3, 27 * time.Minute},
	} {
		sc := byDefault(len(tt.costs))
		took := play(sc, tt.costs)
		r := resultOf(sc, took)
		fewest, most := r.Totals.FewestSeeds, r.shortened.most
		if fewest < tt.fewest || most > 2*fewest+4 || took > tt.longest || r.Status != Clean || r.groups[0].ran == 0 {
			t.Errorf("%d tests from %v: %d to %d seeds and %d orders in %v, status %s; want from %d seeds in %v",
				len(tt.costs), tt.costs[0], fewest, most, r.groups[0].ran, took, r.Status, tt.fewest, tt.longest)
		}

		// The advice holds, and is not far too high.
		advised := byDefault(len(tt.costs))
		advised.settings.Time = r.timeForAll()
		if took := play(advised, tt.costs); advised.active() > 0 || took < advised.settings.Time/2 {
			t.Errorf("%d tests from %v: with -time=%v, %d are unfinished after %v", len(tt.costs), tt.costs[0], advised.settings.Time, advised.active(), took)
		}
	}
}

func TestBrokenTestsLeaveTheTime(t *testing.T) {
	costs := slices.Repeat([]time.Duration{-time.Second, time.Second}, 20)
	sc := byDefault(len(costs))
	r := resultOf(sc, play(sc, costs))
	if broken, good := r.tests[0], r.tests[1]; broken.ran > first || good.ran < 2*broken.ran || !r.checkComplete(broken) {
		t.Errorf("a broken test had %d seeds and a passing one %d; omissions: %v", broken.ran, good.ran, r.Incomplete)
	}
}

func TestEndlessTestGetsNoOvertime(t *testing.T) {
	sc := byDefault(2)
	if r := resultOf(sc, play(sc, []time.Duration{time.Hour, time.Millisecond})); r.took > r.settings.Time+time.Minute || r.checkComplete(r.tests[0]) {
		t.Errorf("the hunt took %v; omissions: %v", r.took, r.Incomplete)
	}
}

func TestShortenedTestsAreSummarized(t *testing.T) {
	costs := slices.Repeat([]time.Duration{time.Second}, 60)
	sc := byDefault(len(costs))
	sc.settings.Default = false // as with -seeds=100
	for i, test := range sc.tests {
		test.name = fmt.Sprint("Test", i)
	}
	r := resultOf(sc, play(sc, costs))
	var b strings.Builder
	if err := r.Print(&b); err != nil || r.Status != Incomplete || len(r.Incomplete) < 60 || strings.Contains(b.String(), "Test7") ||
		!regexp.MustCompile(`60 tests had \d+( to \d+)? of 100 seeds; -time=\w+ would`).MatchString(b.String()) {
		t.Errorf("status %s, %d omissions, error %v:\n%s", r.Status, len(r.Incomplete), err, &b)
	}
}

// A process may hang before it announces a seed.
func TestOvertimeEnds(t *testing.T) {
	r := byDefault(2)
	for range 20 {
		turn, ok := r.nextTurn(-time.Second)
		if !ok {
			return
		}
		r.finishTurn(turn, batch{err: context.DeadlineExceeded}, turn.limit)
	}
	t.Error("tests that never start a seed get turns for ever")
}

func TestOrderOfBuildsDoesNotMatter(t *testing.T) {
	sc := &scheduler{pending: 3}
	for _, index := range []int{2, 0, 1} {
		p := &pkg{index: index}
		sc.admit([]*Test{{pkg: p, name: fmt.Sprint(index, "a")}, {pkg: p, name: fmt.Sprint(index, "b")}})
	}
	var got []string
	for _, test := range sc.tests {
		got = append(got, test.name)
	}
	for _, g := range sc.groups {
		got = append(got, fmt.Sprint(g.pkg.index))
	}
	if got, want := strings.Join(got, " "), "0a 0b 1a 1b 2a 2b 0 1 2"; got != want {
		t.Errorf("the tests and groups are %s, want %s", got, want)
	}
}

func TestOnlyFirstSeedsRunDuringBuilds(t *testing.T) {
	sc := budgeted(1)
	sc.pending = 1
	for turn, ok := sc.nextTurn(time.Minute); ok; turn, ok = sc.nextTurn(time.Minute) {
		sc.finishTurn(turn, batch{seeds: passing(int(turn.to - turn.test.ran))}, time.Millisecond)
	}
	if ran := sc.tests[0].ran; ran != first {
		t.Errorf("the test had %d seeds while a package was being built, want %d", ran, first)
	}
	sc.admit(nil)
	if _, ok := sc.nextTurn(time.Minute); !ok {
		t.Error("the test gets no turn after the builds")
	}
}

func TestNoMoreOrdersThanSeeds(t *testing.T) {
	for seeds, want := range map[uint64]uint64{1: 1, 4: 4, 100: orders} {
		sc := budgeted(2)
		sc.settings.Seeds, sc.settings.Budget = dialect.Count(seeds), false
		r := resultOf(sc, play(sc, []time.Duration{time.Millisecond, time.Millisecond}))
		if got := r.groups[0].ran; got != want || r.Status != Clean {
			t.Errorf("%d seeds: %d orders and status %s, want %d and clean", seeds, got, r.Status, want)
		}
	}
}

// Each run waits for the other, so one of them needs the idle core.
func TestSpreadUsesIdleCore(t *testing.T) {
	sc := &scheduler{offers: make(chan job)}
	go func() { (<-sc.offers)() }()
	meeting := make(chan bool)
	all := join(sc.spread([]func() batch{
		func() batch {
			meeting <- true
			return batch{seeds: []*seed{{number: 1}}, err: errInterrupted}
		},
		func() batch {
			<-meeting
			return batch{seeds: []*seed{{number: 2}}}
		},
	}))
	if len(all.seeds) != 1 || all.seeds[0].number != 1 || all.err == nil {
		t.Errorf("got %d seeds and error %v; want only seed 1, and its error", len(all.seeds), all.err)
	}
}
