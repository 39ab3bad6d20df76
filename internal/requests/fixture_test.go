package requests

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/dstkit/dst/internal/requests/httpfile"
	"github.com/dstkit/dst/internal/requests/judge"
	"github.com/dstkit/dst/internal/requests/wire"
)

var update = flag.Bool("update", false, "rewrite testdata/ranking.txt")

// A label says whether a finding is worth fixing.
type label string

const (
	worthFixing label = "worth"
	access      label = "access" // such findings stay out of the fixtures
	unlabelled  label = "-"
)

// labels has the labels of a service's findings, each by one of its trials.
type labels map[Trial]label

func readLabels(t *testing.T, path string) labels {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	all := labels{}
	for line := range strings.Lines(string(data)) {
		columns := strings.Split(strings.TrimSpace(line), "\t")
		var trial Trial
		if err := trial.Set(columns[0]); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		all[trial] = label(columns[1])
	}
	return all
}

// of returns the most serious label among the trials of a finding.
func (all labels) of(f Finding) label {
	for _, l := range []label{access, worthFixing, "harmless", "false"} {
		if slices.ContainsFunc(f, func(s *Sighting) bool { return all[s.Trial] == l }) {
			return l
		}
	}
	return unlabelled
}

func readFixture(t *testing.T, path string) *Fixture {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	r, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		t.Fatal(err)
	}
	f := new(Fixture)
	if err := json.NewDecoder(r).Decode(f); err != nil {
		t.Fatal(err)
	}
	return f
}

// hunt judges the fixture as a live hunt judges its outcomes.
func (f *Fixture) hunt() *Hunt {
	h := &Hunt{surveyed: judge.Survey{Headers: f.Headers, JobTables: f.JobTables}}
	for i, recorded := range f.Requests {
		r := &Request{Request: new(httpfile.Request), Index: i, Title: recorded.Title, Clean: f.Outcomes[recorded.Clean], ok: true}
		r.Method, _, _ = strings.Cut(r.Title, " ")
		h.Requests = append(h.Requests, r)
		h.surveyed.Clean = append(h.surveyed.Clean, r.Clean)
	}
	for _, i := range f.Repeated {
		h.surveyed.Repeated = append(h.surveyed.Repeated, f.Outcomes[i])
	}
	h.policy.Learn(h.surveyed)
	for _, r := range h.Requests {
		r.summarize(h.policy, wire.Background{})
	}
	var sightings []*Sighting
	for _, t := range f.Trials {
		if s := f.sighting(t, h.policy); s.Kind != "" {
			s.Priority = h.priority(s)
			sightings = append(sightings, s)
		}
	}
	for _, finding := range group(sightings) {
		h.Findings = append(h.Findings, slices.Insert(finding, 0, finding.candidates()[0]))
	}
	h.Rank()
	return h
}

func (f *Fixture) sighting(t FixtureTrial, policy judge.Policy) *Sighting {
	varying := judge.Varying{}
	for _, p := range t.Varying {
		varying[p] = true
	}
	s := &Sighting{Trial: t.Trial, Outcome: f.Outcomes[t.Outcome], Retry: f.Outcomes[t.Retry], mask: policy.Mask(varying)}
	s.profiles = []*profile{{clean: f.Outcomes[t.Clean]}}
	for i, order := range t.Serial {
		s.serial[i] = judge.Order{First: f.Outcomes[order[0]], Both: f.Outcomes[order[1]]}
	}
	s.Kind = t.Kind
	if s.Kind == "" {
		s.judge()
	}
	s.blame()
	return s
}

// ranking has a line for each finding.
func (h *Hunt) ranking(labelled labels) string {
	var b strings.Builder
	for _, f := range h.Findings {
		s := f[0]
		fmt.Fprintf(&b, "%-7v %-8s %-16v %s", s.Priority, labelled.of(f), s.Trial, s.Kind)
		if s.Rule != nil {
			fmt.Fprintf(&b, " (%s)", s.Rule.Name)
		}
		fmt.Fprintf(&b, ": %s: %s\n", h.Requests[s.Blamed()-1].Title, s.Culprit.Label)
	}
	return b.String()
}

func TestFixtures(t *testing.T) {
	if testing.Short() {
		t.Skip("judges many recorded hunts")
	}
	if _, err := os.Stat("testdata"); os.IsNotExist(err) {
		t.Skip("the module's zip leaves out the fixtures")
	}
	paths, _ := filepath.Glob("testdata/*.json.gz")
	var rankings, got strings.Builder
	counts := map[Priority]map[label]int{High: {}, Medium: {}, Low: {}, Warning: {}}
	for _, path := range paths {
		name := strings.TrimSuffix(path, ".json.gz")
		h := readFixture(t, path).hunt()
		labelled := readLabels(t, name+".tsv")
		fmt.Fprintf(&rankings, "\n# %s\n%s", filepath.Base(name), h.ranking(labelled))
		for _, f := range h.Findings {
			counts[f[0].Priority][labelled.of(f)]++
		}
		for _, s := range slices.Concat(h.Findings...) {
			delete(labelled, s.Trial)
		}
		for trial, l := range labelled {
			if l == worthFixing {
				t.Errorf("%s: %v is worth fixing, but is not reported", name, trial)
			}
		}
	}
	for p := High; p >= Warning; p-- {
		c := counts[p]
		fmt.Fprintf(&got, "%v: %d worth fixing, %d harmless, %d false, %d without a label\n", p, c[worthFixing], c["harmless"], c["false"], c[unlabelled])
	}
	got.WriteString(rankings.String())

	const golden = "testdata/ranking.txt"
	if *update {
		writeFile(t, golden, []byte(got.String()))
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("the ranking has changed (-want +got); review it, and run with -update:\n%s", diff)
	}
}

func writeFile(t *testing.T, path string, data []byte) {
	t.Helper()
	if err := os.WriteFile(path, data, 0o600); err != nil {
		t.Fatal(err)
	}
}
