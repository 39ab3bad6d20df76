package main

import (
	"maps"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/report"
)

const validSystem = `{
	"releases": [{"version": "v1", "tests": ["T"]}, {"version": "v2", "tests": ["T"]}],
	"bugs": [
		{"name": "old", "failure": "lost", "in": "^v1/"},
		{"name": "both", "failure": "lost|stale", "in": ""},
		{"name": "missed", "in": ""}
	],
	"others": [{"name": "panics", "failure": "panic"}]
}`

func seedWith(verdict report.Verdict, messages ...string) seedRun {
	seed := seedRun{Seed: report.Seed{Verdict: verdict}}
	for _, message := range messages {
		seed.Failures = append(seed.Failures, event.Failure{Message: message})
	}
	return seed
}

func TestTally(t *testing.T) {
	root := t.TempDir()
	writeFile(t, filepath.Join(root, clusterGroup, "store", "system.json"), validSystem)
	systems, err := loadSystems(root)
	if err != nil {
		t.Fatal(err)
	}
	raw := rawRuns{CPU: 2 * time.Minute, Seeds: []seedRun{
		seedWith(report.Passed),
		seedWith(report.Failed, "lost"),
		seedWith(report.Expected, "stale"),
		seedWith(report.Failed, "leak", "stale"),
		seedWith(report.Known, "leak"),
		seedWith(report.Failed, "panic"),
		seedWith(report.Failed, "late"),
	}}
	wantBugs := map[string]map[string]int{"v1/T": {"old": 1, "both": 2}, "v2/T": {"both": 3}}
	wantOthers := map[string]int{"set aside by the example": 1, "panics": 1, "unclassified": 1}
	for _, trial := range systems[0].trials() {
		got := trial.count(raw)
		if !maps.Equal(got.Bugs, wantBugs[trial.key()]) || !maps.Equal(got.Others, wantOthers) {
			t.Errorf("%s: got %+v, want %v and %v", trial.key(), got, wantBugs[trial.key()], wantOthers)
		}
		systems[0].results[trial.key()] = got
	}

	tables := clusterTables(systems)
	for _, row := range []string{
		"| v1/T | 1 of 7 | 2.0 | 0.5 |",
		"| v1/T<br>v2/T | 2 of 7<br>3 of 7 | 2.0<br>2.0 | 1.0<br>1.5 |",
		"| v1/T<br>v2/T | 0 of 7<br>0 of 7 |",
		"| v2/T | panics | 1 |",
	} {
		if !strings.Contains(tables, row) {
			t.Errorf("got\n%s\nwant %q", tables, row)
		}
	}
}

func TestEventsTellCausesApart(t *testing.T) {
	s := symptom{Failure: lost, With: regexp.MustCompile("power-lost"), Without: regexp.MustCompile("EIO")}
	for events, want := range map[string]bool{"power-lost": true, "crashed": false, "power-lost\nEIO": false} {
		r := seedWith(report.Failed, "lost")
		r.Events = events
		if got := s.matches(r); got != want || !s.needsEvents(r) {
			t.Errorf("%q: matches = %v, needsEvents = %v; want %v and true", events, got, s.needsEvents(r), want)
		}
	}
	if s.needsEvents(seedWith(report.Failed, "late")) {
		t.Error("a seed with another message would be replayed")
	}
}
