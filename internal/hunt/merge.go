package hunt

import (
	"errors"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/base/limit"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	results "github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/report/sarif"
)

// Merged holds the results of several hunts, usually the shards of one.
type Merged struct {
	shards    []*shard
	outcomes  []*report.Outcome
	findings  map[string][]*ci.Finding // by the ID of their kind
	rows      map[*ci.Occurrence]*report.Row
	outcomeOf map[*ci.Occurrence]*report.Outcome
}

// A shard is the output of one dst hunt -json.
type shard struct {
	Report
	seeds dialect.Seeds
	part  dialect.Shard
}

// Merge merges the hunts among some files.
func Merge(files []*results.File) (*Merged, error) {
	m := &Merged{findings: map[string][]*ci.Finding{}, rows: map[*ci.Occurrence]*report.Row{}, outcomeOf: map[*ci.Occurrence]*report.Outcome{}}
	for _, f := range files {
		for _, output := range f.Hunts {
			s, err := decodeShard(output)
			if err != nil {
				return nil, fmt.Errorf("%s: expected the whole output of dst hunt -json: %w", f.Path, err)
			}
			m.shards = append(m.shards, s)
			m.addTests(s)
		}
	}
	for _, s := range m.shards {
		for _, k := range s.kinds() {
			for _, f := range k.Findings {
				m.addFinding(s, k.ID, f)
			}
		}
	}
	for _, k := range m.kinds() {
		if k.Level == sarif.Error {
			m.addRows(k)
		}
	}
	return m, nil
}

func decodeShard(output []byte) (*shard, error) {
	s := new(shard)
	if _, err := limit.Report.Unmarshal(output, &s.Report); err != nil {
		return nil, err
	}
	if s.Version > reportVersion {
		return nil, fmt.Errorf("found format version %d, which needs a newer dst", s.Version)
	}
	if s.Seeds == "" && s.Shard == "" {
		return nil, errors.New("it does not record its seeds; run it again with this version of dst")
	}
	for _, k := range s.kinds() {
		if slices.ContainsFunc(k.Findings, isMalformed) {
			return nil, fmt.Errorf("a finding of the kind %q lacks its tests, failures or diagnosis", k.ID)
		}
	}
	var err error
	if s.Seeds != "" {
		if s.seeds, err = dialect.ParseSeeds(s.Seeds); err != nil {
			return nil, err
		}
	}
	noVariables := func(string) (string, bool) { return "", false }
	s.part, _, err = dialect.FindShard(dialect.Value{Text: s.Shard, Source: "shard"}, noVariables)
	return s, err
}

func isMalformed(f *ci.Finding) bool {
	return f == nil || len(f.Tests) == 0 || slices.ContainsFunc(f.Tests, func(o *ci.Occurrence) bool {
		return o == nil || len(o.Failures) == 0 || o.Fault != "" && (o.Diagnosis == nil || len(o.Diagnosis.Evidence) == 0)
	})
}

func (s *shard) mode() report.Hunt {
	switch {
	case s.Totals.Faults != nil:
		return report.HuntFaults
	case s.Totals.Requests != nil:
		return report.HuntRequests
	}
	return report.HuntSeeds
}

// idOf returns the ID under which a test's findings are listed.
func (s *shard) idOf(pkg, test string) report.TestID {
	if s.mode() != report.HuntSeeds {
		return report.TestID{Hunt: s.mode()}
	}
	return report.TestID{Package: pkg, Test: test, Settings: s.Subtests, Hunt: report.HuntSeeds}
}

// outcome returns the outcome of a test, which it adds if needed.
func (m *Merged) outcome(id report.TestID) *report.Outcome {
	i := slices.IndexFunc(m.outcomes, func(o *report.Outcome) bool { return o.TestID == id })
	if i < 0 {
		i = len(m.outcomes)
		m.outcomes = append(m.outcomes, &report.Outcome{TestID: id})
	}
	return m.outcomes[i]
}

// addTests counts the seeds of a shard's tests, unless another shard has had some of them.
func (m *Merged) addTests(s *shard) {
	if s.mode() != report.HuntSeeds {
		m.outcome(report.TestID{Hunt: s.mode()})
		return
	}
	for _, t := range s.Tests {
		o := m.outcome(s.idOf(t.Package, t.Test))
		o.Shards = max(o.Shards, s.part.Of)
		seeds := s.seeds.Slice(0, t.Ran)
		if seeds.Without(o.Seeds).Len() < seeds.Len() {
			continue
		}
		o.Seeds = o.Seeds.With(seeds)
		o.Count.Ran += t.Ran
		if t.Verdict == Skipped {
			o.Count.Skipped += t.Ran
		} else {
			o.Count.Failed += t.Ran - min(t.Passed, t.Ran)
		}
	}
}

// hasPassed reports whether a test has passed under a seed of any shard.
func (m *Merged) hasPassed(pkg, test string) bool {
	return slices.ContainsFunc(m.outcomes, func(o *report.Outcome) bool {
		return o.Package == pkg && o.Test == test && o.Count.CountPassed(0) > 0
	})
}

// addFinding adds the occurrences of a shard's finding. A test that fails under all seeds of that
// shard, and passes in another, is flaky.
func (m *Merged) addFinding(s *shard, kind string, f *ci.Finding) {
	for _, o := range f.Tests {
		m.outcomeOf[o] = m.outcome(s.idOf(o.Package, o.Test))
		kind := kind
		if kind == simulatedRule && m.hasPassed(o.Package, o.Test) {
			kind = flakyRule
		}
		i := slices.IndexFunc(m.findings[kind], func(old *ci.Finding) bool { return symptomOf(old) == symptomOf(f) })
		if i < 0 {
			empty := *f
			empty.Tests = nil
			i = len(m.findings[kind])
			m.findings[kind] = append(m.findings[kind], &empty)
		}
		addOccurrence(m.findings[kind][i], o)
	}
}

// symptomOf identifies a finding as a baseline does, by its line of source.
func symptomOf(f *ci.Finding) cause.Symptom {
	return cause.Symptom{Place: event.Frame{File: f.File, Line: f.Line}, Wording: f.ID}
}

// addOccurrence adds an occurrence to a finding, or its seeds to the one for the same test.
func addOccurrence(f *ci.Finding, o *ci.Occurrence) {
	i := slices.IndexFunc(f.Tests, func(old *ci.Occurrence) bool { return old.Package == o.Package && old.Name() == o.Name() })
	if i < 0 {
		f.Tests = append(f.Tests, o)
		return
	}
	old := f.Tests[i]
	old.Known = old.Known && o.Known
	seeds := slices.Compact(slices.Sorted(slices.Values(slices.Concat(old.Seeds, o.Seeds))))
	if len(seeds) > len(old.Seeds) {
		old.Seeds = seeds
		old.Failed = len(seeds)
		old.Ran += o.Ran
	}
}

func (m *Merged) kinds() []ci.Kind {
	kinds := new(Report).kinds()
	for i := range kinds {
		kinds[i].Findings = m.findings[kinds[i].ID]
	}
	return kinds
}

// addRows adds a row for each finding of a kind, and under seeds, for each of its tests and subtests.
func (m *Merged) addRows(k ci.Kind) {
	for _, f := range k.Findings {
		var row *report.Row
		for _, o := range f.Tests {
			outcome := m.outcomeOf[o]
			if row == nil || outcome.Test != "" {
				o.Ran = max(o.Ran, outcome.Count.Ran) // also in the shards without the finding
				row = newRow(outcome.TestID, k, f, o)
				outcome.Rows = append(outcome.Rows, row)
			}
			row.Known = row.Known && o.Known
			m.rows[o] = row
		}
	}
}

func newRow(id report.TestID, k ci.Kind, f *ci.Finding, o *ci.Occurrence) *report.Row {
	symptom := symptomOf(f)
	if k.ID == raceRule {
		symptom.Kind = event.Race
	}
	row := &report.Row{TestID: id, Checks: []cause.Example{{Symptom: symptom, Message: f.Cause}}, Needs: k.ID, Reports: []*report.Report{&o.Report}, Detail: o.Summary()}
	row.Group = report.Group{Message: k.Prefix + f.Cause, Known: true, Mildest: o.Seed}
	if id.Test != "" {
		row.Checks[0].Subject = o.Subtest
		row.Message = k.Prefix + o.Failures[0].Message
		row.Seeds = uint64(max(o.Failed, 1)) //nolint:gosec // it is positive
		row.Ran = max(o.Ran, row.Seeds)
	}
	return row
}
