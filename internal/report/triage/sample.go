package triage

import (
	"cmp"
	"math"
	"slices"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

const (
	maxResolved = 3 // the seeds of one group whose causes are found, unless others lack their faults
	maxAttempts = 6 // the seeds of one group that are diagnosed

	clearSize = 3 // a run with more faults is worth the attempt to find a clearer one

	// seedsPerAttempt is the size of a group, for each of its diagnoses so far, from which a further
	// seed may show a second cause.
	seedsPerAttempt = 5
)

// A sample has its words, which are compared often.
type sample struct {
	report.Sample
	words string // see wordsOf
}

func (x sample) member() member { return member{x.Seed, x.Families, x.words, x.Message} }

// isDiagnosable reports whether reruns can explain the failure. Those of a runaway are worth their cost
// only if they can remove faults.
func (x sample) isDiagnosable() bool {
	if x.Cause.Kind == event.Runaway && x.Faults == 0 {
		return false
	}
	return x.Verdict == report.Failed && x.Cause.Kind.Repeats()
}

// cost estimates the work of a diagnosis. Each fault adds reruns to a fixed number, and lost data
// doubles them. Most reruns leave out the waits that make a seed long. It does not use times, so that
// each machine chooses the same seeds.
func (x sample) cost() float64 { return x.CostWith(x.Faults) }

// CostWith is like cost, for a run of the seed with another number of faults.
func (x sample) CostWith(faults int) float64 {
	const fixed = 4
	reruns := fixed + faults
	if x.Families&point.LostData != 0 {
		reruns *= 2
	}
	return math.Sqrt(float64(x.Steps)) * float64(reruns)
}

// compareSamples puts cheap samples first, and the first failures of their seeds before later ones.
func compareSamples(a, b sample) int {
	return cmp.Or(compareBool(a.Later(), b.Later()), cmp.Compare(a.cost(), b.cost()))
}

// compareBool puts false first.
func compareBool(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

const maxSamples = 100 // of a group; words may be values

// isOutdone reports whether selectSamples would leave x out of a list that it has returned.
func (x sample) isOutdone(list []sample) bool {
	alike := 0
	for i := range list {
		y := &list[i]
		if y.words == x.words && y.Families.Broad() == x.Families.Broad() && compareSamples(*y, x) <= 0 {
			alike++
		}
	}
	return alike >= maxResolved || len(list) == maxSamples && compareSamples(list[maxSamples-1], x) <= 0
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
		return counts[c] > maxResolved
	})
	return list[:min(len(list), maxSamples)]
}

// A Candidate is a sample that is worth a diagnosis.
type Candidate struct {
	sample
	Purpose Purpose
	Spare   bool // another seed can follow, if this one is hard to minimize
}

// A Purpose says what a diagnosis is for.
type Purpose int

// The purposes, from the most urgent.
const (
	FirstOfMessage Purpose = iota
	Retry                  // the earlier seeds were not minimized far enough
	Unexplained            // the causes of its message so far are unclear, or the seed lacks their faults or words
	Sequel                 // the failure has followed another, whose consequence it may be
	Confirm                // the seed differs from the earlier ones, but may well have their cause
)

// Candidates returns the next seed to diagnose for each group that needs one. They are in the order
// of their purposes, and then of their costs.
func (s *Sorter) Candidates() []Candidate {
	var list []Candidate
	findings := s.findingsByGroup()
	for _, g := range s.groups {
		c, ok := g.candidate(findings[g.causes[0]])
		switch {
		case c.Purpose <= Retry && s.presumed(g) != nil:
			c.Purpose = Confirm
			ok = ok && len(findings[g.causes[0]]) == 0
		case g.Later:
			c.Purpose = max(c.Purpose, Sequel)
		}
		if ok {
			list = append(list, c)
		}
	}
	slices.SortStableFunc(list, func(a, b Candidate) int {
		return cmp.Or(cmp.Compare(a.Urgency(), b.Urgency()), compareSamples(a.sample, b.sample))
	})
	return list
}

// Urgency is the candidate's purpose, or a later one for a runaway, whose reruns are slowest.
func (c Candidate) Urgency() Purpose {
	if c.Cause.Kind == event.Runaway {
		return max(c.Purpose, Unexplained)
	}
	return c.Purpose
}

// candidate returns the next sample to diagnose, given the group's findings.
func (g *group) candidate(findings []*report.Finding) (Candidate, bool) {
	tried := func(x sample) bool {
		return slices.ContainsFunc(findings, func(f *report.Finding) bool { return f.Run == report.Run{Seed: x.Seed} })
	}
	samples := slices.DeleteFunc(slices.Clone(g.samples), func(x sample) bool {
		return !x.isDiagnosable() || tried(x)
	})
	resolved := slices.DeleteFunc(slices.Clone(findings), func(f *report.Finding) bool { return f.Cause == nil })
	spare := len(samples) > 1 && samples[1].Later() == samples[0].Later() && len(findings)+1 < maxAttempts
	switch {
	case len(samples) == 0 || len(findings) >= maxAttempts:
		return Candidate{}, false
	case len(findings) == 0:
		return Candidate{samples[0], FirstOfMessage, spare}, true
	case len(resolved) == 0:
		return Candidate{samples[0], Retry, spare}, true
	}
	// lacking returns the index of the first sample that no cause fits, or -1.
	lacking := func(fits func(*report.Finding, member) bool) int {
		return slices.IndexFunc(samples, func(x sample) bool {
			return !slices.ContainsFunc(resolved, func(f *report.Finding) bool { return fits(f, x.member()) })
		})
	}
	enough := len(resolved) >= maxResolved
	if i := lacking(explains); i >= 0 && !enough {
		return Candidate{samples[i], Unexplained, spare}, true
	}
	isClear := slices.ContainsFunc(resolved, func(f *report.Finding) bool { return f.Size <= clearSize })
	if !isClear && !enough {
		return Candidate{samples[0], Unexplained, true}, true
	}
	if i := lacking(matches); i >= 0 {
		return Candidate{samples[i], Confirm, true}, true
	}
	dissimilar := func(x sample) bool {
		return !slices.ContainsFunc(findings, func(f *report.Finding) bool { return f.Faults.Broad() == x.Families.Broad() })
	}
	i := max(slices.IndexFunc(samples, dissimilar), 0)
	return Candidate{samples[i], Confirm, true}, !enough && len(g.members) >= seedsPerAttempt*len(findings)
}
