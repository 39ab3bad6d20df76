package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/dstkit/dst/benchmarks/internal/lab"
)

var lost = regexp.MustCompile("lost")

func writeFile(t *testing.T, file, content string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o666); err != nil {
		t.Fatal(err)
	}
}

func TestPageIsCurrent(t *testing.T) {
	bugs, err := loadBugs("testdata")
	if err != nil {
		t.Fatal(err)
	}
	totals, details := tables(bugs)
	checkPages(t, tableCommand, map[string]string{totalsPage: totals, detailsPage: details})

	systems, err := loadSystems("testdata")
	if err != nil {
		t.Fatal(err)
	}
	checkPages(t, clusterCommand, map[string]string{clusterPage: clusterTables(systems)})
}

func checkPages(t *testing.T, command string, tables map[string]string) {
	t.Helper()
	for file, table := range tables {
		page, err := os.ReadFile("../../" + file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), lab.Marked(command, table)) {
			t.Errorf("%s differs from the recorded results; run go run ./benchmarks/recall -table", file)
		}
	}
}

func TestHuntVerdicts(t *testing.T) {
	for _, tt := range []struct {
		fields  string
		version version
		want    string
	}{
		{`"flaky":null`, buggy, "missed in 20 seeds, 0.0 s"},
		{`"flaky":null`, fixed, "gone in 20 seeds, 0.0 s"},
		{`"flaky":[{"cause":"late","tests":[{"seed":3}]}]`, buggy, "missed in 20 seeds, 0.0 s †"},
		{`"flaky":[{"cause":"lost","tests":[{"seed":3}]}]`, fixed, "still fails: seed 3, 0.0 s"},
		{`"flaky":[{"cause":"lost","tests":[{"seed":9},{"seed":12,"seeds":[3,12],"stall":2000000}]}]`, buggy, "seed 3, 0.0 s, stall 2ms"},
		{`"timingSensitive":[{"cause":"lost","tests":[{"seed":3}]}]`, buggy, "seed 3, 0.0 s, timing-sensitive"},
		{`"timingSensitive":[{"cause":"lost","tests":[{"seed":3}]}],"flaky":[{"cause":"lost","tests":[{"seed":9}]}]`, buggy, "seed 9, 0.0 s"},
		{`"undecided":[{"cause":"lost","tests":[{"seed":3}]}]`, fixed, "no verdict in 20 seeds, 0.0 s †"},
		{`"simulated":[{"cause":"lost","tests":[{"seed":1}]}]`, buggy, "no verdict in 20 seeds, 0.0 s †"},
		{`"totals":{"skipped":1}`, fixed, "no verdict in 20 seeds, 0.0 s"},
		{`"totals":{"seeds":0}`, fixed, "no verdict in 0 seeds, 0.0 s"},
		{`"unbuilt":["syntax error"]`, fixed, "syntax error"},
		{`"incomplete":[{"reason":"error","message":"no go.mod"}]`, fixed, "no go.mod"},
	} {
		var r *result
		report, err := lab.ParseHunt([]byte(`{"totals":{"seeds":20},` + tt.fields + `}`))
		if err == nil {
			r, err = judgeHunt(report, lost)
		}
		got := r.summary(tt.version)
		if err != nil {
			got = err.Error()
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.fields, got, tt.want)
		}
	}
}

func TestSweepVerdicts(t *testing.T) {
	stream := filepath.Join(t.TempDir(), "stream")
	writeFile(t, stream, `{"ended":{"seed":1,"verdict":"passed"}}
{"ended":{"seed":2,"verdict":"failed","failures":[{"message":"late"}]}}
{"ended":{"seed":3,"verdict":"failed","failures":[{"message":"lost"}]}}
{"started":4}
`)
	seeds, err := lab.ReadSeeds(stream)
	r := &result{Unusable: true}
	r.addSeeds(lost, seeds)
	if err != nil || r.Seed != 3 || r.Seeds != 3 || r.Unusable || fmt.Sprint(r.Others) != "[late]" {
		t.Errorf("got %+v, %v; want seed 3 of 3 and one other failure", r, err)
	}
}

const validCase = `{"kind":"hunt","module":"m","buggy":"v1","fixed":"v2","package":".","test":"T",
	"link":"l","cause":"c","failure":"lost"}`

func TestInvalidCases(t *testing.T) {
	for _, tt := range []struct{ old, replacement, want string }{
		{`"hunt"`, `"fuzz"`, "expected kind"},
		{`"v2"`, `""`, "required"},
		{`"link"`, `"url"`, "unknown field"},
		{`"lost"`, `"("`, "missing closing )"},
		{`"lost"`, `"lost|"`, "empty message"},
	} {
		root := t.TempDir()
		writeFile(t, filepath.Join(root, "a", "case.json"), strings.Replace(validCase, tt.old, tt.replacement, 1))
		if _, err := loadBugs(root); !strings.Contains(fmt.Sprint(err), tt.want) {
			t.Errorf("%s: got error %v, want %q", tt.replacement, err, tt.want)
		}
	}
}

func TestTotals(t *testing.T) {
	root := t.TempDir()
	for name, fix := range map[string]*result{"a": {}, "b": {Seed: 7}, "c": {Unusable: true}, "d": nil, "heldout/e": {}} {
		b := &bug{Case: lab.Case{Path: filepath.Join(root, name)}}
		writeFile(t, filepath.Join(b.Path, "case.json"), validCase)
		for v, r := range map[version]*result{buggy: {Seed: 1}, fixed: fix} {
			if err := b.record(after, v, r); err != nil {
				t.Fatal(err)
			}
		}
	}
	bugs, err := loadBugs(root)
	if err != nil {
		t.Fatal(err)
	}
	want := "| Flaky tests | 4 of 4 | 1 of 4 (1 not run) |\n| Held-out cases | 1 of 1 | 1 of 1 |\n"
	if got, details := tables(bugs); !strings.Contains(got, want) || strings.Contains(details, "baseline") {
		t.Errorf("got\n%s%s\nwant no baseline, and the totals\n%s", got, details, want)
	}
	bugs[0].results[before] = map[version]*result{buggy: {Seed: 99}}
	if _, details := tables(bugs); strings.Count(details, "baseline") != 1 || !strings.Contains(details, "| seed 99") {
		t.Errorf("got\n%s\nwant a baseline for the first set", details)
	}
}
