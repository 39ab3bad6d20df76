package sweep

import (
	"slices"
	"time"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/report"
)

// MaxSamples bounds the runs that are diagnosed for one check.
const MaxSamples = 3

// A Sample is a seed that has failed.
type Sample struct {
	Seed    uint64
	Check   event.Key
	Message string
	Verdict report.Verdict
	Faults  trial.Faults
	Took    time.Duration
}

// A group holds the seeds that have failed at one check.
type group struct {
	report.Group
	check   event.Key
	samples []Sample // the mildest first
}

func sampleOf(r *Result) *Sample {
	f := r.Run.Failures[0]
	return &Sample{r.Run.Seed, f.Key(), text.FirstLine(f.Message), r.Run.Verdict, r.Faults, r.Took}
}

func (s *Sweep) addSample(x Sample) {
	known := x.Verdict == report.Known
	if !known {
		s.failed, s.ByCheck[x.Check] = append(s.failed, x.Seed), append(s.ByCheck[x.Check], x.Seed)
	}
	i := slices.IndexFunc(s.groups, func(g *group) bool { return g.check == x.Check && g.Known == known })
	if i < 0 {
		i, s.groups = len(s.groups), append(s.groups, &group{Group: report.Group{Known: known}, check: x.Check})
	}
	g := s.groups[i]
	g.Add(x.Faults)
	g.samples = append(g.samples, x)
	slices.SortStableFunc(g.samples, compareSamples)
	g.samples = g.samples[:min(len(g.samples), MaxSamples)]
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
}

func compareSamples(a, b Sample) int { return a.Faults.Compare(b.Faults) }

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

// Samples returns the seeds to diagnose, in order: the mildest of each check, the mildest check first,
// and then the next ones of each.
func (s *Sweep) Samples() (list []Sample) {
	for rank := range MaxSamples {
		first := len(list)
		for _, g := range s.groups {
			if rank < len(g.samples) && g.samples[rank].Verdict == report.Failed {
				list = append(list, g.samples[rank])
			}
		}
		slices.SortStableFunc(list[first:], compareSamples)
	}
	return list
}
