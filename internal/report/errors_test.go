package report

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/dstkit/dst/internal/event/errlog"
)

// logged returns the points of a passing seed in which a host has logged some lines.
func logged(seed uint64, lines ...string) *Points {
	set := errlog.NewSet()
	for _, line := range lines {
		set.Logged("kv", strings.Contains(line, "server"), line)
	}
	return &Points{Seeds: [][2]uint64{{seed, seed}}, Passed: 1, Errors: ErrorsOf(seed, set.List)}
}

func mergeAll(t *testing.T, all []*Points) *Points {
	t.Helper()
	sum := new(Points)
	for _, p := range all {
		if err := sum.Merge(p); err != nil {
			t.Fatal(err)
		}
	}
	return sum
}

func TestErrorsFoldInAnyOrder(t *testing.T) {
	var runs []*Points
	for seed := range uint64(100) {
		name := string([]rune{'g' + rune(seed%10), 'g' + rune(seed/10)})
		runs = append(runs, logged(seed+1, "user "+name+" is unknown", "cannot open 7.log", "cannot sync 7.log"))
	}
	want := mergeAll(t, runs)
	var got []string
	for _, e := range want.Errors {
		got = append(got, want.SeedsWith(e)+": "+e.Pattern+": "+e.Example)
	}
	if want := []string{
		"100 seeds: cannot open *.log: cannot open 7.log", "100 seeds: cannot sync *.log: cannot sync 7.log",
		"≤ 100 seeds: user {any} is unknown: user gg is unknown",
	}; !slices.Equal(got, want) {
		t.Errorf("got %q\nwant %q", got, want)
	}
	slices.Reverse(runs)
	if got := mergeAll(t, []*Points{mergeAll(t, runs[:10]), mergeAll(t, runs[10:])}); !reflect.DeepEqual(got, want) {
		t.Errorf("in another order, got %+v\nwant %+v", got, want)
	}
}

func TestErrorLines(t *testing.T) {
	// The last line is in one seed, the one before in two, and so on.
	lines := []string{"WARN usual", "WARN dropped its files: EOF", "WARN fourth", "WARN third", "WARN second", "WARN first", "WARN put: i/o timeout", "WARN server"}
	var runs []*Points
	for i := range lines {
		runs = append(runs, logged(uint64(i+1), lines[:i+1]...))
	}
	const want = `hosts logged 8 distinct errors in 8 passing seeds:
    3 seeds (-dst.seed=6) kv: first
    4 seeds (-dst.seed=5) kv: second
    5 seeds (-dst.seed=4) kv: third
    7 seeds (-dst.seed=2) kv: dropped its files: EOF`
	if got := strings.Join(mergeAll(t, runs).errorLines(errlog.Logged, "hosts"), "\n"); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}

func TestNamesDoNotLookRare(t *testing.T) {
	var runs []*Points
	for seed, line := range []string{
		"WARN user alice is busy", "WARN user bob is busy", "WARN user carol is busy", "WARN user dave is busy",
		"WARN segment was opened", "WARN segment was closed", "WARN segment was moved", "WARN segment was dropped",
		"WARN ledger is unbalanced", "WARN ledger is unbalanced",
	} {
		runs = append(runs, logged(uint64(seed+1), line))
	}
	const want = `hosts logged 9 distinct errors in 10 passing seeds:
    1 seed (-dst.seed=8) kv: segment was dropped
    2 seeds (-dst.seed=9) kv: ledger is unbalanced
    ≤ 3 seeds (-dst.seed=6) kv: segment was {any}`
	if got := strings.Join(mergeAll(t, runs).errorLines(errlog.Logged, "hosts"), "\n"); got != want {
		t.Errorf("got %s\nwant %s", got, want)
	}
}
