package sweep

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

const (
	// MaxSamples bounds the runs that are diagnosed for one cause.
	MaxSamples = 3

	maxCauses   = 8  // of one check; more mean that its messages vary freely
	maxWordings = 32 // that a group keeps for comparison
)

// A Sample is a seed that has failed.
type Sample struct {
	Seed    uint64
	Cause   event.Cause
	Message string
	Verdict report.Verdict
	Faults  trial.Faults
	Took    time.Duration
}

// A group holds the seeds that have failed for one cause.
type group struct {
	report.Group
	causes  []event.Cause // with the same key; the first names the group
	varied  bool          // any wording belongs to it
	seeds   []uint64
	samples []Sample // the mildest first
}

func (g *group) covers(c event.Cause) bool {
	return g.causes[0].Key == c.Key && (g.varied || slices.Contains(g.causes, c) || slices.ContainsFunc(g.causes, c.Like))
}

// absorb adds the seeds of another group.
func (g *group) absorb(other *group) {
	g.Merge(other.Group)
	for _, c := range other.causes {
		if len(g.causes) < maxWordings && !slices.Contains(g.causes, c) {
			g.causes = append(g.causes, c)
		}
	}
	g.seeds, g.samples = append(g.seeds, other.seeds...), append(g.samples, other.samples...)
	slices.SortStableFunc(g.samples, compareSamples)
	g.samples = g.samples[:min(len(g.samples), MaxSamples)]
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
}

func sampleOf(r *Result) *Sample {
	f := r.Run.Failures[0]
	return &Sample{r.Run.Seed, f.Cause(), text.FirstLine(f.Message), r.Run.Verdict, r.Faults, r.Took}
}

func (s *Sweep) addSample(x Sample) {
	known := x.Verdict == report.Known
	added := &group{
		Group:  report.Group{Known: known, Mildest: x.Seed, Message: x.Message},
		causes: []event.Cause{x.Cause}, samples: []Sample{x},
	}
	if added.Add(x.Faults); !known {
		s.failed, added.seeds = append(s.failed, x.Seed), []uint64{x.Seed}
	}
	s.groups = append(s.groups, added)
	sameCheck := func(g *group) bool { return g.Known == known && g.causes[0].Key == x.Cause.Key }
	// A wording that is like those of two groups shows that they differ only in values.
	s.merge(func(g *group) bool { return sameCheck(g) && g.covers(x.Cause) })
	causes := 0
	for _, g := range s.groups {
		if sameCheck(g) {
			causes++
		}
	}
	if causes > maxCauses {
		s.merge(sameCheck).varied = true
	}
}

// merge replaces the selected groups by one, in the place of the first, and returns it.
func (s *Sweep) merge(selected func(*group) bool) (first *group) {
	rest := s.groups[:0]
	for _, g := range s.groups {
		switch {
		case !selected(g):
			rest = append(rest, g)
		case first == nil:
			first, rest = g, append(rest, g)
		default:
			first.absorb(g)
		}
	}
	s.groups = rest
	return first
}

func compareSamples(a, b Sample) int { return a.Faults.Compare(b.Faults) }

// groupOf returns the group of failed seeds that has a cause, or a group without seeds.
func (s *Sweep) groupOf(c event.Cause) *group {
	if i := slices.IndexFunc(s.groups, func(g *group) bool { return !g.Known && g.covers(c) }); i >= 0 {
		return s.groups[i]
	}
	return &group{causes: []event.Cause{c}}
}

// CauseOf returns a value that is equal for the reports that share a row of the table. It may change
// when another seed fails.
func (s *Sweep) CauseOf(r *report.Report) event.Cause {
	return s.groupOf(r.Failures[0].Cause()).causes[0]
}

// ReportOf returns the index in s.Reports of the first report of a cause, or -1.
func (s *Sweep) ReportOf(c event.Cause) int {
	c = s.groupOf(c).causes[0]
	return slices.IndexFunc(s.Reports, func(r *report.Report) bool { return s.CauseOf(r) == c })
}

// SeedsOf returns the seeds that have failed for the cause of a report.
func (s *Sweep) SeedsOf(r *report.Report) []uint64 {
	return slices.Sorted(slices.Values(s.groupOf(r.Failures[0].Cause()).seeds))
}

// Causes returns the number of causes for which seeds have failed.
func (s *Sweep) Causes() (n int) {
	for _, g := range s.groups {
		if !g.Known {
			n++
		}
	}
	return n
}

// Summarize adds the failed seeds to the first report of each cause. It removes the reports that only
// announced a wording, before later seeds showed it to be no cause of its own.
func (s *Sweep) Summarize() {
	seen := map[event.Cause]bool{}
	s.Reports = slices.DeleteFunc(s.Reports, func(r *report.Report) bool {
		cause := s.CauseOf(r)
		if r.Seeds, r.Ran = nil, s.Count.Ran; seen[cause] {
			return r.Diagnosis == nil && r.Saved == ""
		}
		r.Seeds, seen[cause] = s.SeedsOf(r), true
		return false
	})
}

// Groups returns the distinct failures, in the order in which they first occurred.
func (s *Sweep) Groups() (list []report.Group) {
	for _, g := range s.groups {
		list = append(list, g.Group)
	}
	return list
}

// Table returns the table of distinct failures, or "" if a report says as much.
func (s *Sweep) Table() string {
	if s.Count.Failed < 2 && s.Count.Known == 0 {
		return ""
	}
	return report.Table(s.Groups(), s.Passing)
}

// Samples returns the seeds to diagnose, in order: the mildest of each cause, the mildest cause first,
// and then the next ones of each. A check's further causes follow the first of every other check.
func (s *Sweep) Samples() (list []Sample) {
	for rank := range MaxSamples {
		var round, further []Sample
		for _, g := range s.groups {
			if rank < len(g.samples) && g.samples[rank].Verdict == report.Failed {
				x := g.samples[rank]
				x.Cause = g.causes[0]
				round = append(round, x)
			}
		}
		slices.SortStableFunc(round, compareSamples)
		for i, x := range round {
			if slices.ContainsFunc(round[:i], func(y Sample) bool { return y.Cause.Key == x.Cause.Key }) {
				further = append(further, x)
			} else {
				list = append(list, x)
			}
		}
		list = append(list, further...)
	}
	return list
}
