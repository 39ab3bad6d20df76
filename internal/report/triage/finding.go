package triage

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// admits reports whether a seed has the faults that the finding's cause is known to require.
func admits(f *report.Finding, m *report.Sample) bool {
	return f.Failure.IsLocated() || f.Cause.Unproven || f.Cause.FitsFaults(m.Families)
}

// PutFinding adds a finding, in place of an earlier one for the same run and failure.
func (s *Sorter) PutFinding(f *report.Finding) {
	s.findings = slices.DeleteFunc(s.findings, func(old *report.Finding) bool { return old.Run == f.Run && old.Failure == f.Failure })
	s.findings = append(s.findings, f)
}

// findingsByGroup returns the findings under the names of their groups.
func (s *Sorter) findingsByGroup() map[cause.Symptom][]*report.Finding {
	all := map[cause.Symptom][]*report.Finding{}
	for _, f := range s.findings {
		name := s.nameOf(f.Failure)
		all[name] = append(all[name], f)
	}
	return all
}

// findingFor returns the first of some findings that fits a seed best, or nil if it has the faults of none.
func findingFor(m *report.Sample, findings []*report.Finding) *report.Finding {
	criteria := []func(*report.Finding) bool{
		func(f *report.Finding) bool { return f.Run == report.Run{Seed: m.Seed} },
		func(f *report.Finding) bool { return f.Explains(m) && f.Matches(m.Families) },
		func(f *report.Finding) bool { return f.Explains(m) },
		func(f *report.Finding) bool { return admits(f, m) },
	}
	for _, fits := range criteria {
		if i := slices.IndexFunc(findings, fits); i >= 0 {
			return findings[i]
		}
	}
	return nil
}

// withError returns a finding whose cause is specific, ends in an error, and requires only some of the
// given faults. It returns nil if there is none.
func (s *Sorter) withError(lastError string, faults point.Family) *report.Finding {
	for _, f := range s.findings {
		specific := f.Cause != nil && f.Cause.IsSpecific()
		if specific && f.Cause.HasError(lastError) && faults.Covers(f.Cause.Faults.Families()) {
			return f
		}
	}
	return nil
}

// FaultFreeSeed returns a seed that has the failure of a report without any fault, if the report's cause
// requires some.
func (s *Sorter) FaultFreeSeed(rep *report.Report) (seed uint64, ok bool) {
	if rep.Diagnosis == nil || rep.Diagnosis.Cause == nil || len(rep.Diagnosis.Cause.Faults) == 0 {
		return 0, false
	}
	symptom := rep.Symptom()
	diagnosed := map[uint64]*cause.Requirements{}
	for _, f := range s.findingsByGroup()[s.nameOf(symptom)] {
		if f.Saved == "" {
			diagnosed[f.Seed] = f.Cause
		}
	}
	for _, m := range s.groupOf(symptom).members {
		isFree := m.Families == 0
		if c := diagnosed[m.Seed]; c != nil { // it may need a lost packet, which Chaos does not count
			isFree = c.IsFaultFree()
		}
		if isFree && m.Symptom.PlainWords() == symptom.PlainWords() {
			return m.Seed, true
		}
	}
	return 0, false
}
