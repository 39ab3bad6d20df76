package hunt

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

func TestRead(t *testing.T) {
	const stream = `{"Tests":["TestA"]}
{"started":2}
{"Facts":{"Cases":[{"Name":"TestA/b","Failure":{}}]}}
{"ended":{"seed":2,"verdict":"failed","failures":[{"message":"got \u001b\nwant 8"}],"notSimulated":["socket"]}}
{"Facts":{}}
{"started":3}
{"ended":{"se`
	var proc process
	if running := proc.read(strings.NewReader(stream)); len(proc.seeds) != 1 || running == nil || running.number != 3 {
		t.Fatalf("got %d seeds and %+v running, want 1 and seed 3", len(proc.seeds), running)
	}
	if s := proc.seeds[0]; s.number != 2 || s.failure.Message != `got \x1b` || len(s.gaps) != 1 || len(s.failedTests()) != 1 {
		t.Errorf("seed 2 is %+v", s)
	}
}

// tested returns a finished test of testdata/baseline with a seed for each letter of verdicts:
// p passed, s was skipped, f failed, F failed reproducibly, and L did so under a long stall. Line 0
// is no place.
func tested(name, verdicts string, line int, message string) *Test {
	dir := filepath.Join("testdata", "baseline")
	t := &Test{pkg: &pkg{ImportPath: "example.com/m", Dir: dir, Module: &struct{ Dir string }{dir}}, name: name, over: true}
	failure := &event.Failure{Text: message, Message: message}
	if line > 0 {
		failure.Place = event.Frame{File: filepath.Join(dir, "m_test.go"), Line: line}
		failure.Message = failure.Place.String() + ": " + message
	}
	for _, v := range verdicts {
		s := &seed{number: t.ran + 1, verdict: map[rune]report.Verdict{'p': report.Passed, 's': report.Skipped}[v]}
		if s.verdict == "" {
			s.verdict, s.failure = report.Failed, failure
		}
		if v == 'L' {
			s.LongStalls, s.stall = true, time.Second/5
		}
		t.add(s)
	}
	if t.classify(); strings.ContainsAny(verdicts, "FL") {
		t.failures[0].reproduced = true
	}
	return t
}

// TestJudge has tests that fail at one line under some seeds, under others there but not again,
// and under all.
func TestJudge(t *testing.T) {
	unfinished := tested("TestE", "ppp", 0, "")
	unfinished.over = false
	r := judged(tested("TestA", "ppFFpppppp", 9, "got xxx"), tested("TestB", "pF", 9, "got y"), tested("TestC", "pf", 9, "got z"),
		tested("TestD", "ff", 9, "got z"), unfinished, tested("TestF", "ss", 0, ""))
	if len(r.Flaky) != 1 || len(r.Flaky[0].Tests) != 2 || r.Flaky[0].Cause != "m_test.go:9: got xxx" {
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
	want := []TestResult{
		{"example.com/m", "TestA", "flaky", 10, 8}, {"example.com/m", "TestB", "flaky", 2, 1}, {"example.com/m", "TestC", "undecided", 2, 1},
		{"example.com/m", "TestD", "simulated", 2, 0}, {"example.com/m", "TestE", Unfinished, 3, 3}, {"example.com/m", "TestF", Skipped, 2, 0},
	}
	if !slices.Equal(r.Tests, want) {
		t.Errorf("the tests are %v, want %v", r.Tests, want)
	}
}

func TestTimingSensitive(t *testing.T) {
	const ms = time.Millisecond
	for _, tt := range []struct {
		name      string
		verdicts  string
		needs     *time.Duration // by the diagnosis
		sensitive bool
	}{
		{"only long stalls", "ppL", nil, true},
		{"needs a long one", "ppL", new(100 * ms), true},
		{"a short one will do", "ppL", new(20 * ms), false},
		{"an ordinary seed fails too", "pLF", new(100 * ms), false},
	} {
		test := tested("TestA", tt.verdicts, 9, "timed out")
		test.failures[0].Stall = tt.needs
		if r := judged(test); (len(r.TimingSensitive) == 1) != tt.sensitive || (len(r.Flaky) == 0) != tt.sensitive || (r.Totals.Clean == 1) != tt.sensitive ||
			(r.Tests[0].Verdict == Passed) != tt.sensitive {
			t.Errorf("%s: %d timing-sensitive, %d flaky, totals %+v", tt.name, len(r.TimingSensitive), len(r.Flaky), r.Totals)
		}
	}
}
