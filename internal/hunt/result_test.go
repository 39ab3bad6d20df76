package hunt

import (
	"strings"
	"testing"
)

const binaryOutput = `=== RUN   InHost
=== RUN   InHost/seed=1
seed=1 fingerprint=0x01 steps=19 virtual=18.551µs ok

hunt: seed=2 started
=== RUN   InHost/seed=2
seed=2 fingerprint=0x02 steps=12 virtual=5.1s FAIL
    report.go:61: seed 2 failed at 5.100000s of virtual time: inhost.go:117: a_test_own.go:9: got 7, want 8
        not simulated: socket(AF_PACKET)
    inhost.go:97: seed=3 is next
seed=3 fingerprint=0x03 steps=12 virtual=5.1s skip
hunt: seed=4 started
`

func TestRead(t *testing.T) {
	list, running, _ := read(strings.NewReader(binaryOutput))
	if len(list) != 3 || running == nil || running.number != 4 {
		t.Fatalf("got %d seeds and %+v running, want 3 and seed 4", len(list), running)
	}
	if s := list[0]; s.number != 1 || s.failure != "" || s.skipped {
		t.Errorf("seed 1 is %+v", s)
	}
	if s := list[1]; s.failure != "a_test.go:9: got 7, want 8" || len(s.gaps) != 1 || s.gaps[0] != "socket(AF_PACKET)" {
		t.Errorf("seed 2 is %+v", s)
	}
	if s := list[2]; !s.skipped {
		t.Errorf("seed 3 is %+v", s)
	}
}

// TestJudge has tests that fail at one line under some seeds, under others there but not again,
// and under all.
func TestJudge(t *testing.T) {
	p := &pkg{ImportPath: "m"}
	failed := func(numbers ...uint64) (list []*seed) {
		for _, n := range numbers {
			list = append(list, &seed{number: n, failure: "a_test.go:9: got " + strings.Repeat("x", int(n))})
		}
		return list
	}
	again := map[string]bool{"a_test.go:9: ": true}
	r := &Result{tests: []*Test{
		{pkg: p, name: "TestA", passed: 8, failed: failed(3, 4), replayed: again, over: true},
		{pkg: p, name: "TestB", passed: 9, failed: failed(7), replayed: again, over: true},
		{pkg: p, name: "TestC", passed: 9, failed: failed(5), over: true},
		{pkg: p, name: "TestD", failed: failed(1, 2), over: true},
		{pkg: p, name: "TestE", passed: 3},
		{pkg: p, name: "TestF", skipped: 10, over: true},
	}}
	r.judge()
	if len(r.Flaky) != 1 || len(r.Flaky[0].Tests) != 2 || r.Flaky[0].Cause != "a_test.go:9: got xxx" {
		t.Fatalf("flaky: %+v, want one cause of two tests", r.Flaky)
	}
	if w := r.Flaky[0].Tests[0]; w.Test != "TestA" || w.Failed != 2 || w.Ran != 10 || w.Seed != 3 {
		t.Errorf("the first is %+v", w)
	}
	if len(r.Undecided) != 1 || r.Undecided[0].Tests[0].Test != "TestC" || len(r.Simulated) != 1 || r.Simulated[0].Tests[0].Test != "TestD" {
		t.Errorf("undecided: %+v; in simulation: %+v", r.Undecided, r.Simulated)
	}
	if len(r.Unended) != 1 || !strings.Contains(r.Unended[0], "TestE") || r.Totals.Clean != 0 || r.Totals.Unfinished != 1 || r.Totals.Skipped != 1 {
		t.Errorf("not ended: %q, totals %+v", r.Unended, r.Totals)
	}
}
