package triage

import (
	"cmp"
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// Rows returns the causes, the most frequent first. Those of saved failures may have no seeds.
func (s *Sorter) Rows(id report.TestID) []*report.Row {
	var list []*report.Row
	for _, r := range s.rows() {
		out := &report.Row{TestID: id, Ran: s.count.Ran, Reports: r.reports, Families: point.AllFamilies}
		switch {
		case r.hasSeeds():
			out.Group = s.summary(r)
		case len(r.reports) > 0:
			out.Group = savedSummary(r.reports[0])
		default:
			continue
		}
		if len(r.seeds) > 0 {
			out.First = r.seeds[0]
			out.Families = r.faults
			out.Common = ^r.lacking
		}
		out.Exposed = out.CountEvidence(s.count) + s.count.Ran - s.count.CountPassed(0)
		out.Consequences = r.consequences().Examples
		out.Avoided = s.count.Avoided
		out.Needs = out.Requirement(s.count.Passing)
		out.Checks = s.messagesOf(r).Examples
		list = append(list, out)
	}
	slices.SortStableFunc(list, func(a, b *report.Row) int { return cmp.Compare(b.Seeds, a.Seeds) })
	return list
}

// savedSummary returns the group of a saved failure whose cause no seed has had.
func savedSummary(rep *report.Report) report.Group {
	g := report.Group{Message: rep.Summary(), Failure: rep.DescribedSymptom(), Mildest: rep.Seed, Uncounted: true, Reports: []*report.Report{rep}}
	if rep.Diagnosis != nil {
		g.Cause = rep.Diagnosis.Cause
	}
	return g
}

// Adopt adds the findings and reports of other processes, after all samples. Each of many shards may have
// diagnosed a cause, so it keeps only the first few with the same result.
func (s *Sorter) Adopt(findings []*report.Finding, reports []*report.Report) {
	const mostAlike = 6
	type subject struct {
		report.Run
		failure cause.Symptom
	}
	type result struct {
		name               cause.Symptom
		faults, line, last string // of its cause
		topic              report.Topic
		saved              string
	}
	counts := map[result]int{}
	kept := map[subject]bool{}
	for _, f := range findings {
		about := subject{f.Run, f.Failure}
		if _, seen := kept[about]; seen || f.Cause == nil {
			continue
		}
		r := result{name: s.nameOf(f.Failure), faults: f.Cause.String(), line: f.Cause.Line, last: f.Cause.Error, saved: f.Saved}
		counts[r]++
		kept[about] = counts[r] <= mostAlike
		if kept[about] {
			s.findings = append(s.findings, f)
		}
	}
	diagnosed := slices.DeleteFunc(slices.Clone(reports), func(rep *report.Report) bool { return rep.Diagnosis == nil })
	others := slices.DeleteFunc(slices.Clone(reports), func(rep *report.Report) bool { return rep.Diagnosis != nil })
	for _, rep := range slices.Concat(diagnosed, others) {
		about := subject{report.Run{Seed: rep.Seed, Saved: rep.Saved}, rep.Symptom()}
		keep, hasCause := kept[about]
		if !hasCause {
			r := result{name: s.nameOf(about.failure), saved: rep.Saved}
			if rep.Diagnosis != nil {
				r.topic = rep.Diagnosis.Topic()
			}
			counts[r]++
			keep = counts[r] == 1
		}
		if keep {
			s.Reports = append(s.Reports, rep)
		}
		kept[about] = false // another shard may have had the same run
	}
}
