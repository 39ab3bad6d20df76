package hunt

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/dstkit/dst/internal/report"
	"github.com/dstkit/dst/internal/report/ci"
	"github.com/dstkit/dst/internal/report/sarif"
)

// AddTo adds the hunts to the overview of some sweeps, and returns that.
func (m *Merged) AddTo(o *report.Overview) *report.Overview {
	gaps := slices.Concat(m.missingShards(), m.omissions())
	o.Incomplete = append(o.Incomplete, gaps...)
	for _, outcome := range m.outcomes {
		if outcome.Test == "" && len(gaps) == 0 && m.hasTriedAll() { // so a finding that has not recurred is gone
			outcome.Count.Ran = 1
		}
		o.Tests = append(o.Tests, outcome)
	}
	for _, message := range m.notices() {
		o.Notices = append(o.Notices, report.Remark{Message: message})
	}
	return o
}

// notices returns the warnings, and the notices of the shards apart from those about their own seeds.
func (m *Merged) notices() []string {
	var list []string
	for _, k := range m.kinds {
		for _, f := range k.Findings {
			if k.Level == sarif.Warning {
				list = append(list, k.Prefix+f.Cause+"\n"+f.Tests[0].Summary())
			}
		}
	}
	for _, s := range m.shards {
		list = extend(list, slices.DeleteFunc(s.Notices, func(n string) bool { return n == s.ShardNotice }))
	}
	return list
}

// hasTriedAll reports whether no hunt has left out some of its fault points.
func (m *Merged) hasTriedAll() bool {
	return !slices.ContainsFunc(m.shards, func(s *shard) bool { return s.Totals.Faults != nil && s.Totals.Faults.Tried < s.Totals.Faults.Points })
}

// omissions returns those of all shards, each once. It leaves out what only the seeds of one shard suggest.
func (m *Merged) omissions() []report.Remark {
	anyPassed := slices.ContainsFunc(m.outcomes, func(o *report.Outcome) bool { return o.Count.CountPassed(0) > 0 })
	var list []report.Remark
	seen := map[ci.Omission]bool{}
	for _, s := range m.shards {
		for _, o := range s.Incomplete {
			isFlaky := o.Reason == ci.AlwaysFails && m.hasPassed(o.Package, o.Test)
			if seen[o] || isFlaky || o.Reason == ci.NoTests && anyPassed && len(s.Tests) > 0 {
				continue
			}
			seen[o] = true
			list = append(list, report.Remark{TestID: report.TestID{Package: o.Package, Test: o.Test, Hunt: s.mode()}, Message: o.Message})
		}
	}
	return list
}

// missingShards returns a remark for each divided hunt that lacks some shards.
func (m *Merged) missingShards() []report.Remark {
	var list []report.Remark
	seen := map[string]bool{}
	for _, s := range m.shards {
		if !s.part.Divided() {
			continue
		}
		var missing []uint64
		for n := uint64(1); n <= s.part.Of && len(missing) <= listed; n++ {
			if !slices.ContainsFunc(m.shards, func(other *shard) bool { return other.part.N == n && other.isPartOf(s) }) {
				missing = append(missing, n)
			}
		}
		const format = "no results of shard %s of %d; run each with -part=N/%[2]d, and add its file"
		message := fmt.Sprintf(format, report.ListSeeds(missing, listed), s.part.Of)
		if len(missing) > 0 && !seen[message] {
			seen[message] = true
			list = append(list, report.Remark{TestID: report.TestID{Hunt: s.mode()}, Message: message})
		}
	}
	return list
}

// isPartOf reports whether s is a shard of the same hunt as another. A shard without seeds lists no tests.
func (s *shard) isPartOf(other *shard) bool {
	sharesPackage := slices.ContainsFunc(s.Tests, func(t TestResult) bool {
		return slices.ContainsFunc(other.Tests, func(u TestResult) bool { return u.Package == t.Package })
	})
	sameTests := sharesPackage || len(s.Tests) == 0 || len(other.Tests) == 0
	return s.mode() == other.mode() && s.part.Of == other.part.Of && sameTests
}

// AddFindings adds the findings of the hunts to a run, as dst hunt itself would. Their files are relative
// to the directory of a module. Fails reports whether a row fails the job.
func (m *Merged) AddFindings(run *ci.Run, module string, fails func(*report.Row) bool) {
	if len(m.shards) == 0 {
		return
	}
	for _, s := range m.shards {
		for _, t := range s.Tests {
			run.AddTest(ci.Test{Package: t.Package, Name: t.Test, Skipped: t.Verdict == Skipped})
		}
	}
	root := sarif.Repository(module)
	for _, k := range m.kinds {
		for _, f := range k.Findings {
			f.Artifact = root.Artifact(filepath.Join(module, f.File))
			f.Known = true
			for _, o := range f.Tests {
				run.AddTest(ci.Test{Package: o.Package, Name: o.Name()})
				row := m.rows[o]
				f.Known = f.Known && (o.Known || row != nil && row.Trend == report.Ongoing)
				o.Known = o.Known || row != nil && !fails(row)
			}
		}
		run.Kinds = append(run.Kinds, k)
	}
}
