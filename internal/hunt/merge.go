package hunt

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/dialect"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	results "github.com/dstkit/dst/internal/report/merge"
	"github.com/dstkit/dst/internal/report/sarif"
)

// Merged holds the results of several hunts, usually the shards of one.
type Merged struct {
	shards   []*shard
	outcomes []*report.Outcome
	kinds    []ci.Kind // with the findings of all shards
	rows     map[*ci.Occurrence]*report.Row
}

// A shard is the output of one dst hunt -json.
type shard struct {
	Report
	seeds dialect.Seeds
	part  dialect.Shard
}

// Merge merges the hunts among some files.
func Merge(files []*results.File) (*Merged, error) {
	m := &Merged{kinds: new(Report).kinds(), rows: map[*ci.Occurrence]*report.Row{}}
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
	return m, nil
}

func decodeShard(output []byte) (*shard, error) {
	s := new(shard)
	if err := json.Unmarshal(output, &s.Report); err != nil {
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
		id := kind
		if kind == simulatedRule && m.hasPassed(o.Package, o.Test) {
			id = flakyRule
		}
		k := &m.kinds[slices.IndexFunc(m.kinds, func(k ci.Kind) bool { return k.ID == id })]
		isSame := func(old *ci.Finding) bool {
			return old.ID == f.ID && old.Tests[0].Symptom().Check() == o.Symptom().Check()
		}
		i := slices.IndexFunc(k.Findings, isSame)
		if i < 0 {
			i = len(k.Findings)
			k.Findings = append(k.Findings, new(*f))
			k.Findings[i].Tests = nil
		}
		m.addOccurrence(s, k, k.Findings[i], o)
	}
}

// addOccurrence adds an occurrence to a finding, or its seeds to the one for the same test. A finding that
// fails a hunt has a row, and under seeds, one for each of its tests and subtests.
func (m *Merged) addOccurrence(s *shard, k *ci.Kind, f *ci.Finding, o *ci.Occurrence) {
	outcome := m.outcome(s.idOf(o.Package, o.Test))
	i := slices.IndexFunc(f.Tests, func(old *ci.Occurrence) bool { return old.Package == o.Package && old.Name() == o.Name() })
	if i < 0 {
		i = len(f.Tests)
		f.Tests = append(f.Tests, o)
	}
	sum := f.Tests[i]
	isRepeated := sum != o && slices.Contains(sum.Seeds, o.Seed)
	sum.Known = sum.Known && o.Known
	sum.Seeds = merge(sum.Seeds, o.Seeds)
	sum.Failed = max(sum.Failed, len(sum.Seeds))
	sum.Ran = max(sum.Ran, outcome.Count.Ran, uint64(len(sum.Seeds))) // also in the shards without the finding
	if k.Level != sarif.Error {
		return
	}
	lead := sum
	if outcome.Test == "" {
		lead = f.Tests[0]
	}
	row := m.rows[lead]
	if row == nil {
		row = &report.Row{TestID: outcome.TestID, Needs: k.ID, Reports: []*report.Report{&o.Report}}
		row.Group = report.Group{Message: k.Prefix + o.Failures[0].Message, Known: true, Mildest: o.Seed}
		outcome.Rows = append(outcome.Rows, row)
	}
	m.rows[sum] = row
	row.Known = row.Known && o.Known
	if outcome.Test != "" {
		row.Seeds, row.Ran = uint64(max(len(sum.Seeds), 1)), sum.Ran
	}
	var messages cause.Messages
	messages.AddAll(row.Checks)
	if !isRepeated {
		messages.AddAll(s.examples(f, o))
	}
	row.Checks = messages.Examples
	row.Others = messages.Others(row.Checks[0].Symptom)
	row.Detail = strings.Join(append([]string{lead.Summary()}, row.Others...), "\nalso: ")
}

// examples returns the messages of an occurrence, starting with the one that it describes.
func (s *shard) examples(f *ci.Finding, o *ci.Occurrence) []cause.Example {
	shown := o.Failures[0]
	if s.mode() != report.HuntSeeds {
		shown.Name, shown.Text = f.ID, ""
	} else if shown.Text == "" && shown.Name == "" && shown.NamesPlace() { // release 74d43e0e has written it
		shown.Text = strings.TrimPrefix(shown.Message, shown.Place.String()+": ")
	}
	list := append([]cause.Example{cause.ExampleOf(&shown)}, s.Messages[messagesKey(o)]...)
	for i := range list { // the cases of a table share their function
		list[i].Function += strings.TrimPrefix(o.Name(), o.Test)
	}
	return list
}
