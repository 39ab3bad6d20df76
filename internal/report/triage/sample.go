package triage

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

// A group keeps maxSamples samples, and maxAlike of them with the same words and similar faults.
const (
	maxSamples = 100
	maxAlike   = 3
)

// A sample has its words, which are compared often.
type sample struct {
	*report.Sample
	words string // see [cause.Symptom.PlainWords]
}

func compareSamples(a, b sample) int { return report.CompareSamples(a.Sample, b.Sample) }

// isOutdone reports whether selectSamples would leave x out of a list that it has returned.
func (x sample) isOutdone(list []sample) bool {
	alike := 0
	for i := range list {
		y := &list[i]
		if y.words == x.words && y.Families.Broad() == x.Families.Broad() && compareSamples(*y, x) <= 0 {
			alike++
		}
	}
	return alike >= maxAlike || len(list) == maxSamples && compareSamples(list[maxSamples-1], x) <= 0
}

// selectSamples sorts samples, and keeps the cheapest for each combination of faults and words.
func selectSamples(list []sample) []sample {
	type combination struct {
		faults point.Family
		words  string
	}
	slices.SortStableFunc(list, compareSamples)
	counts := map[combination]int{}
	list = slices.DeleteFunc(list, func(x sample) bool {
		c := combination{x.Families.Broad(), x.words}
		counts[c]++
		return counts[c] > maxAlike
	})
	return list[:min(len(list), maxSamples)]
}

// A Subject is a group of seeds with one symptom, and what their diagnoses have found so far.
type Subject struct {
	Samples  []report.Sample // the cheapest first
	Seeds    uint64
	Findings []*report.Finding
	Later    bool // another failure of each seed came first
	Presumed bool // it probably has the cause of another subject

	Reported  bool
	Explained bool // see [report.Report.ExplainsItself]
}

// Subjects returns the groups, in the order in which they first occurred.
func (s *Sorter) Subjects() []Subject {
	var list []Subject
	findings := s.findingsByGroup()
	explained := map[cause.Symptom]bool{}
	for _, r := range s.Reports {
		name := s.nameOf(r.Symptom())
		explained[name] = explained[name] || r.ExplainsItself()
	}
	for _, g := range s.groups {
		subject := Subject{Seeds: g.Seeds, Findings: findings[g.symptom], Later: g.Later, Presumed: s.presumed(g) != nil}
		subject.Explained, subject.Reported = explained[g.symptom]
		for _, x := range g.samples {
			subject.Samples = append(subject.Samples, *x.Sample)
		}
		list = append(list, subject)
	}
	return list
}
