package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

func TestInstrument(t *testing.T) {
	const source = `package p
func f() error {
	defer mu.RUnlock()
	s.dialCancel()
	close(done)
	_ = timer.Stop()
	return file.Close()
}`
	const want = `package p; import "m/dstmutant"
func f() error {
	if !dstmutant.Removed0() { defer mu.RUnlock() }
	if !dstmutant.Removed1() { s.dialCancel() }
	close(done)
	_ = timer.Stop()
	return dstmutant.Unless(dstmutant.Removed2(), file.Close)()
}`
	in := instrumenter{program: program{name: "p", module: "m"}}
	if got, err := in.file("p.go", []byte(source)); err != nil || string(got) != want {
		t.Fatalf("got error %v and\n%s\nwant\n%s", err, got, want)
	}
	if got, want := in.sites[1], (site{"p", "p.go:4:2", cancelCall, "s.dialCancel()"}); got != want {
		t.Errorf("got site %v, want %v", got, want)
	}
}

func TestSampleKeepsRareSites(t *testing.T) {
	sites := []site{{Program: "a", Kind: rollbackCall}, {Program: "b", Kind: unlockCall}}
	for i := range 100 {
		sites = append(sites, site{Program: "a", Place: fmt.Sprint(i), Kind: unlockCall})
	}
	if got := sample(sites, 4); len(got) != 4 || got[0].site != sites[0] || got[1].site != sites[1] {
		t.Errorf("got %v, want four mutants that begin with %v", got, sites[:2])
	}
}

func TestJudge(t *testing.T) {
	passed := report.Seed{Seed: 1, Verdict: report.Passed}
	failed := func(k event.FailureKind) report.Seed {
		return report.Seed{Seed: 2, Verdict: report.Failed, Failures: []event.Failure{{Kind: k}}}
	}
	for _, c := range []struct {
		runs []report.Seed
		want string // empty for an error
	}{
		{[]report.Seed{passed, passed}, "survived"},
		{[]report.Seed{passed, failed(event.Leak)}, "leak, seed 2"},
		{[]report.Seed{passed, failed(event.ToolError)}, ""},
		{[]report.Seed{passed, {Verdict: report.Skipped}}, ""},
		{[]report.Seed{passed}, ""},
	} {
		got, err := judge(c.runs, 2)
		if (err != nil) != (c.want == "") || err == nil && got.String() != c.want {
			t.Errorf("judge(%v) = %v, %v; want %q", c.runs, got, err, c.want)
		}
	}
}

func TestRecord(t *testing.T) {
	r, err := readRecord(".")
	if err != nil {
		t.Fatal(err)
	}
	for _, m := range r.mutants {
		if m.Label != harmful && m.Label != harmless || m.Reason == "" {
			t.Errorf("%s needs a label and a reason", m.name())
		}
	}
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(page), lab.Marked(command, r.tables())) {
		t.Errorf("README.md is out of date; run %s -table", command)
	}
}
