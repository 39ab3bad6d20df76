package triage

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// A row holds the seeds with one cause. It is a group until diagnoses split it or join it with others.
type row struct {
	findings []*report.Finding // that have shown its cause
	groups   []*group          // from which it has seeds
	split    bool              // another row has seeds from one of them too
	members  []*report.Sample
	seeds    []uint64
	faults   point.Family     // that any of its seeds has had
	lacking  point.Family     // that some of them have not had
	counts   report.Group     // of the groups that it has whole
	reports  []*report.Report // the best first
}

// sameCause reports whether two findings with causes belong in one row.
func (s *Sorter) sameCause(f, g *report.Finding) bool {
	causeOf := func(f *report.Finding) cause.Cause {
		return cause.Cause{Symptom: f.Failure, Requires: f.Cause, Follows: f.Follows}
	}
	return cause.IsOneBug(causeOf(f), causeOf(g), s.nameOf(f.Failure) == s.nameOf(g.Failure))
}

// rows divides the failures by their causes, in the order in which they first occurred.
func (s *Sorter) rows() []*row {
	rowOf := s.joinFindings()
	findings := s.findingsByGroup()
	var list []*row
	first := map[uint64]*row{}            // of each seed
	partsOf := map[cause.Symptom][]*row{} // of each group
	for _, g := range s.groups {
		own := slices.DeleteFunc(slices.Clone(findings[g.symptom]), func(f *report.Finding) bool { return g.Known || rowOf[f] == nil })
		if f := s.presumed(g); f != nil && len(own) == 0 {
			own = []*report.Finding{f}
		}
		parts := s.divide(g, own, rowOf, first)
		for _, r := range parts {
			list = appendRow(list, r)
			r.groups = append(r.groups, g)
			r.split = r.split || len(parts) > 1
		}
		if len(parts) == 1 {
			parts[0].counts.Merge(g.Group)
		}
		if !g.Known {
			partsOf[g.symptom] = parts
		}
	}
	for _, rep := range s.Reports {
		name := s.nameOf(rep.Symptom())
		r := rowOf[s.findingOf(rep)]
		if partsOf[name] == nil { // a saved failure may have no group
			partsOf[name] = []*row{cmp.Or(r, new(row))}
		}
		if r == nil {
			r = partFor(rep, partsOf[name])
		}
		list = appendRow(list, r)
		r.reports = append(r.reports, rep)
	}
	for _, r := range list {
		slices.Sort(r.seeds)
		r.seeds = slices.Compact(r.seeds)
		slices.SortStableFunc(r.reports, func(a, b *report.Report) int { return slices.Compare(s.rank(a), s.rank(b)) })
	}
	return list
}

// partFor returns the row with a report's seed, or else the first one.
func partFor(rep *report.Report, parts []*row) *row {
	i := slices.IndexFunc(parts, func(r *row) bool { return rep.Saved == "" && slices.Contains(r.seeds, rep.Seed) })
	return parts[max(i, 0)]
}

// presumed returns the finding that a group probably shares with another, or nil. Either its cause is
// specific and its run ends in the group's error, or the group's failure occurs only after its own.
func (s *Sorter) presumed(g *group) *report.Finding {
	x := g.samples[0]
	if f := s.withError(x.Error, x.Families); f != nil && !g.Known {
		return f
	}
	for _, f := range s.findings {
		needsFault := f.Cause != nil && len(f.Cause.Faults) > 0 // or the two may only share a setting
		if g.Later && needsFault && s.alwaysFollows(g, s.groupOf(f.Failure)) {
			return f
		}
	}
	return nil
}

// alwaysFollows reports whether all seeds of a group also have another failure, and not by chance.
func (s *Sorter) alwaysFollows(g, first *group) bool {
	const significant = 0.01
	if first.Later || g.Seeds < 2 || !g.symptom.Kind.Repeats() {
		return false
	}
	seeds := map[uint64]bool{}
	for _, m := range first.members {
		seeds[m.Seed] = true
	}
	always := !slices.ContainsFunc(g.members, func(m *report.Sample) bool { return !seeds[m.Seed] })
	rate := float64(len(seeds)) / float64(s.count.Ran)
	return always && math.Pow(rate, float64(g.Seeds)) < significant
}

// joinFindings returns a row for each finding with a cause.
func (s *Sorter) joinFindings() map[*report.Finding]*row {
	rowOf := map[*report.Finding]*row{}
	for i, f := range s.findings {
		if f.Cause == nil {
			continue
		}
		r := new(row)
		same := func(earlier *report.Finding) bool {
			return earlier.Cause != nil && s.sameCause(f, earlier) && !s.contradicts(f, rowOf[earlier])
		}
		if j := slices.IndexFunc(s.findings[:i], same); j >= 0 {
			r = rowOf[s.findings[j]]
		}
		r.findings = append(r.findings, f)
		rowOf[f] = r
	}
	return rowOf
}

// contradicts reports whether a row has a finding with the same message and another cause. A vague
// finding of the row may resemble both.
func (s *Sorter) contradicts(f *report.Finding, r *row) bool {
	return slices.ContainsFunc(r.findings, func(g *report.Finding) bool {
		return s.nameOf(f.Failure) == s.nameOf(g.Failure) && !s.sameCause(f, g)
	})
}

// divide adds a group's seeds to the rows of its findings, and returns those rows. A seed that was not
// minimized goes to the most specific cause whose faults it has. Those without one get a further row,
// unless the failure may be a consequence. Then they stay in the row that first has their seed.
func (s *Sorter) divide(g *group, findings []*report.Finding, rowOf map[*report.Finding]*row, first map[uint64]*row) []*row {
	var parts []*row
	for _, f := range findings {
		parts = appendRow(parts, rowOf[f])
	}
	specificity := func(f *report.Finding) int { return bits.Len16(uint16(f.Cause.Faults.Families())) }
	slices.SortStableFunc(findings, func(a, b *report.Finding) int { return specificity(b) - specificity(a) })
	rest := new(row)
	for _, m := range g.members {
		f := findingFor(m, findings)
		if f == nil {
			f = s.withError(g.samples[0].Error, m.Families)
		}
		r := rowOf[f]
		if r == nil && g.Later && len(findings) > 0 {
			r = first[m.Seed]
		}
		r = cmp.Or(r, rest)
		first[m.Seed] = cmp.Or(first[m.Seed], r)
		r.members = append(r.members, m)
		r.seeds = append(r.seeds, m.Seed)
		r.faults |= m.Families
		r.lacking |= ^m.Families
		parts = appendRow(parts, r)
	}
	if len(parts) == 0 { // the failures are known
		return []*row{rest}
	}
	return parts
}

// appendRow adds a row to a list that lacks it.
func appendRow(list []*row, r *row) []*row {
	if slices.Contains(list, r) {
		return list
	}
	return append(list, r)
}

// cheapest returns the best sample among the row's seeds, if its first group has kept one.
func (r *row) cheapest() (sample, bool) {
	for _, x := range r.groups[0].samples {
		if _, found := slices.BinarySearch(r.seeds, x.Seed); found {
			return x, true
		}
	}
	return sample{}, false
}

// Unreported returns a sample for each row that has no report, and whose failure a rerun can show.
func (s *Sorter) Unreported() []report.Sample {
	var list []report.Sample
	for _, r := range s.rows() {
		if len(r.reports) > 0 {
			continue
		}
		if x, ok := r.cheapest(); ok && x.IsDiagnosable() {
			list = append(list, *x.Sample)
		}
	}
	return list
}

// findingOf returns the finding of a report, or nil.
func (s *Sorter) findingOf(r *report.Report) *report.Finding {
	for _, f := range s.findings {
		if f.IsAbout(r) {
			return f
		}
	}
	return nil
}

// rank orders the reports of a row. A saved failure comes first, since its subtest has failed. Then
// come the clearest diagnoses, with those that name inputs before their equals.
func (s *Sorter) rank(r *report.Report) []int {
	f := s.findingOf(r)
	switch {
	case r.Saved != "" && r.Diagnosis != nil:
		return []int{0}
	case r.Saved != "": // as from a shard that has left diagnoses out
		return []int{3}
	case f == nil || r.Diagnosis == nil:
		return []int{4}
	case f.Cause == nil:
		return []int{2, f.Size}
	}
	if len(f.Cause.Inputs) > 0 {
		return []int{1, len(f.Follows), f.Size, 0}
	}
	return []int{1, len(f.Follows), f.Size, 1}
}

func (s *Sorter) rowOf(rep *report.Report) *row {
	for _, r := range s.rows() {
		if slices.Contains(r.reports, rep) {
			return r
		}
	}
	return new(row)
}

// ReportsLike returns those of s.Reports that have the cause of one of them, the best first.
func (s *Sorter) ReportsLike(rep *report.Report) []*report.Report { return s.rowOf(rep).reports }

// SeedsOf returns the seeds that have failed for the cause of one of s.Reports.
func (s *Sorter) SeedsOf(rep *report.Report) []uint64 { return s.rowOf(rep).seeds }

// minimized returns the seeds whose minimized runs have shown the row's cause.
func (r *row) minimized() []uint64 {
	var seeds []uint64
	for _, f := range r.findings {
		if f.Saved == "" {
			seeds = append(seeds, f.Seed)
		}
	}
	slices.Sort(seeds)
	return slices.Compact(seeds)
}

// alternativesTo returns the row's proven causes that do without the faults of one, which may be nil.
func (r *row) alternativesTo(shown *cause.Requirements) []*cause.Requirements {
	if shown == nil {
		return nil
	}
	listed := []*cause.Requirements{shown}
	for _, f := range r.findings {
		covers := func(c *cause.Requirements) bool {
			if len(c.Faults) == 0 && !c.IsFaultFree() { // its disturbances do not stand in for a fault
				return c.List() == f.Cause.List()
			}
			return c.FitsFaults(f.Cause.Faults.Families())
		}
		sameBug := f.Failure.IsLocated() || f.Cause.SharesTrigger(shown) || f.Cause.SharesLock(shown)
		if sameBug && !f.Cause.Unproven && !slices.ContainsFunc(listed, covers) {
			listed = append(listed, f.Cause)
		}
	}
	return listed[1:]
}

// Summarize keeps the best report of each cause, and adds its seeds. Those of saved failures all stay.
func (s *Sorter) Summarize() {
	var kept []*report.Report
	for _, r := range s.rows() {
		for i, rep := range r.reports {
			rep.Seeds = nil
			rep.Ran = s.count.Ran
			if i == 0 {
				rep.Seeds = r.seeds
				rep.Minimized = r.minimized()
			}
			if i == 0 || rep.Saved != "" {
				kept = append(kept, rep)
			}
		}
	}
	s.Reports = slices.DeleteFunc(s.Reports, func(r *report.Report) bool { return !slices.Contains(kept, r) })
	s.PruneHints(s.Reports...)
}

// PruneHints leaves each hint to the first of some reports that has it, unless it is harmless.
func (s *Sorter) PruneHints(reports ...*report.Report) {
	var shown []*notice.Tally
	for _, r := range reports {
		r.Hints = slices.DeleteFunc(slices.Clone(r.Hints), func(n notice.Notice) bool {
			t := s.count.Notices.Add(n)
			repeated := slices.Contains(shown, t)
			shown = append(shown, t)
			return repeated || t.Harmless
		})
	}
}

// hasSeeds reports whether the row has more than a saved failure.
func (r *row) hasSeeds() bool {
	return len(r.seeds) > 0 || slices.ContainsFunc(r.groups, func(g *group) bool { return g.Known })
}

// summary returns the row as a part of the results. The row must have seeds.
func (s *Sorter) summary(r *row) report.Group {
	lead := r.groups[0]
	sum := r.counts
	sum.Known, sum.Mildest, sum.Message, sum.Failure = lead.Known, lead.Mildest, lead.Message, lead.samples[0].Symptom
	sum.Later = !slices.ContainsFunc(r.groups, func(g *group) bool { return !g.Later })
	if lead.symptom.Kind == event.Race { // races are added when their run has ended
		sum.Later = false
	}
	sum.Minimized = r.minimized()
	if !sum.Known {
		sum.Seeds = uint64(len(r.seeds))
	}
	if !sum.Known && !slices.Contains(r.seeds, sum.Mildest) { // the group is split
		sum.Mildest = r.seeds[0]
		if x, ok := r.cheapest(); ok {
			sum.Mildest, sum.Message, sum.Failure = x.Seed, x.Message, x.Symptom
		}
	}
	sum.Reports = r.reports
	sum.Apart = r.split && len(r.findings) == 0
	if i := slices.IndexFunc(r.reports, func(rep *report.Report) bool { return rep.Diagnosis != nil }); i >= 0 {
		rep := r.reports[i]
		sum.Message, sum.Failure = rep.Summary(), rep.DescribedSymptom()
		sum.Cause = rep.Diagnosis.Cause
		sum.Alternatives = r.alternativesTo(sum.Cause)
		sum.Saved = rep.Saved
		if rep.Saved == "" {
			sum.Mildest = rep.Seed
		}
	}
	sum.Others = slices.Concat(s.messagesOf(r).Others(sum.Failure), r.consequences().Others(sum.Failure))
	return sum
}

// Groups returns the causes of the seeds' failures, in the order in which they first occurred. The later
// ones have only ever followed another failure.
func (s *Sorter) Groups() (first, later []report.Group) {
	for _, r := range s.rows() {
		if !r.hasSeeds() {
			continue
		}
		if sum := s.summary(r); sum.Later {
			later = append(later, sum)
		} else {
			first = append(first, sum)
		}
	}
	return first, later
}

// Table returns the table of distinct failures.
func (s *Sorter) Table() string {
	first, later := s.Groups()
	return report.Table(append(first, later...), s.count.Passing)
}

// Results formats the reports, with the table.
func (s *Sorter) Results() string {
	first, later := s.Groups()
	return report.Results(s.Reports, append(first, later...), s.count.Passing)
}
