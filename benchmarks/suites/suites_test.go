package main

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

func TestPageIsCurrent(t *testing.T) {
	suites, err := loadSuites("testdata")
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
	finding := func(list string, seeds ...string) string {
		var tests []string
		for _, s := range seeds {
			tests = append(tests, `{"package":"m/p","test":"T","ran":3,"seeds":[`+s+`]}`)
		}
		return fmt.Sprintf(`{%q:[{"tests":[%s]}]}`, list, strings.Join(tests, ","))
	}
	testcase := func(body string) string { return `<testcase classname="m/p" name="T">` + body + `</testcase>` }
	for _, tt := range []struct{ name, report, junit, want string }{
		{"clean", "{}", testcase(""), "[] [] []"},
		{"not built", "{}", "", "[p.T] [] []"},
		{"skipped", "{}", testcase("<skipped/>"), "[p.T] [] []"},
		{"no seed", "{}", testcase(`<error type="unfinished" message="out of time, after 0 seeds"/>`), "[p.T] [] []"},
		{"cut short", "{}", testcase(`<error type="unfinished" message="out of time, after 10 seeds"/>`), "[] [] []"},
		{"unsupported", "{}", testcase(`<error type="unsupported"/>`), "[p.T] [] []"},
		{"fails or skips", finding("simulated", "1"), testcase("<error/>"), "[p.T] [] []"},
		{"flaky", finding("flaky", "1,2", "2"), testcase("<failure/>"), "[] [p.T] []"},
		{"a failing subtest in each seed", finding("flaky", "1,2", "3"), testcase("<failure/>"), "[p.T] [p.T] []"},
		{"timing-sensitive", finding("timingSensitive", "2"), testcase(""), "[] [] [p.T]"},
	} {
		s := &suite{Module: "m@v1.0.0", results: results{Baseline: []test{"p.T"}}}
		o, err := s.judge([]byte(tt.report), []byte("<testsuites><testsuite>"+tt.junit+"</testsuite></testsuites>"))
		if err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(o.Misses, o.Flaky, o.Timing); got != tt.want {
			t.Errorf("%s: misses, flaky and timing-sensitive tests are %s, want %s", tt.name, got, tt.want)
		}
	}
}
