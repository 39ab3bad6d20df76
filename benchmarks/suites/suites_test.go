package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

func TestPageIsCurrent(t *testing.T) {
	suites, err := lab.LoadCases("testdata", suiteFile, loadSuite)
	if err != nil {
		t.Fatal(err)
	}
	readme, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(string(readme), lab.Marked(tableCommand, tables(suites))) {
		t.Errorf("%s differs from the recorded results; run %s", page, tableCommand)
	}
}

func TestJudge(t *testing.T) {
	tested := func(verdict string, passed int) string {
		return fmt.Sprintf(`"tests":[{"package":"m/p","test":"T","verdict":%q,"passed":%d}]`, verdict, passed)
	}
	const finding = `:[{"tests":[{"package":"m/p","test":"T"}]}],`
	for _, tt := range []struct{ name, fields, want string }{
		{"clean", tested("clean", 3), "[] [] []"},
		{"not built", `"tests":[]`, "[p.T] [] []"},
		{"skipped", tested("skipped", 0), "[p.T] [] []"},
		{"no seed", tested("unfinished", 0), "[p.T] [] []"},
		{"cut short", tested("unfinished", 10), "[] [] []"},
		{"unsupported", tested("unsupported", 3), "[p.T] [] []"},
		{"fails or skips", `"simulated"` + finding + tested("simulated", 0), "[p.T] [] []"},
		{"flaky", `"flaky"` + finding + tested("flaky", 1), "[] [p.T] []"},
		{"a failing subtest in each seed", `"flaky"` + finding + tested("flaky", 0), "[p.T] [p.T] []"},
		{"timing-sensitive", `"timingSensitive"` + finding + tested("clean", 2), "[] [] [p.T]"},
	} {
		report, err := lab.ParseHunt([]byte("{" + tt.fields + "}"))
		if err != nil {
			t.Fatal(err)
		}
		s := &suite{Module: "m@v1.0.0", results: results{Baseline: []test{"p.T"}}}
		o := s.judge(report)
		if got := fmt.Sprint(o.Misses, o.Flaky, o.Timing); got != tt.want {
			t.Errorf("%s: misses, flaky and timing-sensitive tests are %s, want %s", tt.name, got, tt.want)
		}
	}
}
