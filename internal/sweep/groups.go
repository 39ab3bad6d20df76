package sweep

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/notice"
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
	maxEarly    = 24 // failures of one check that show which of its words are values
	maxOthers   = 3  // further messages in a row
)

// A Sample is a seed that has failed.
type Sample struct {
	Seed    uint64
	Cause   event.Cause
	Message string
	Verdict report.Verdict
	Faults  trial.Faults
	Later   bool `json:",omitempty"` // another failure of the seed came first
}

// A group holds the seeds that have failed for one cause.
type group struct {
	report.Group
	causes   []event.Cause // with the same key; the first names the group
	texts    []string      // a message for each of the causes
	phrasing string        // of all the causes, unless varied
	first    int           // the number of its first failure in the sweep
	varied   bool          // any wording belongs to it
	seeds    []uint64
	samples  []Sample // the mildest first
}

// A check identifies the failures that may share a group.
type check struct {
	event.Key
	known bool
	later bool
}

// A numbered sample has its position among the failures of a sweep.
type numbered struct {
	Sample
	number int
}

func (g *group) check() check { return check{g.causes[0].Key, g.Known, g.Later} }

func (g *group) covers(c event.Cause, phrasing string) bool {
	return g.varied || g.phrasing == phrasing && slices.ContainsFunc(g.causes, c.Like)
}

// outline returns the words of a cause that a third of the group's causes have, which keys rarely do.
func (g *group) outline(c event.Cause) string {
	const mostForms = 3
	return strings.Join(slices.DeleteFunc(strings.Fields(c.Wording), func(word string) bool {
		n := 0
		for _, d := range g.causes {
			if strings.Contains(" "+d.Wording+" ", " "+word+" ") {
				n++
			}
		}
		return n*mostForms < len(g.causes)
	}), " ")
}

// others returns messages with other outlines than the group's own. They may be due to another bug.
func (g *group) others() (list []string) {
	seen := map[string]bool{g.outline(g.samples[0].Cause): true}
	for i, c := range g.causes {
		if outline := g.outline(c); !seen[outline] && len(list) < maxOthers {
			seen[outline], list = true, append(list, g.texts[i])
		}
	}
	return list
}

// absorb adds the seeds of another group.
func (g *group) absorb(other *group) {
	g.Merge(other.Group)
	for i, c := range other.causes {
		if slices.Contains(g.causes, c) || len(g.causes) >= maxWordings+maxOthers {
			continue
		}
		// The last places are kept for a rare message among many keys.
		if len(g.causes) < maxWordings || g.outline(c) != g.outline(g.causes[0]) {
			g.causes, g.texts = append(g.causes, c), append(g.texts, other.texts[i])
		}
	}
	g.seeds, g.samples = append(g.seeds, other.seeds...), append(g.samples, other.samples...)
	slices.SortStableFunc(g.samples, compareSamples)
	g.samples = g.samples[:min(len(g.samples), MaxSamples)]
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
}

func sampleOf(r *Result, f event.Failure) *Sample {
	return &Sample{Seed: r.Run.Seed, Cause: f.Cause(), Message: text.FirstLine(f.Message), Verdict: r.Run.Verdict, Faults: r.Faults}
}

// addLater adds a sample for each cause of a run but the first.
func (s *Sweep) addLater(r *Result) {
	var causes event.Causes
	for i, f := range r.Run.Failures {
		if causes.Add(f) && i > 0 {
			x := sampleOf(r, f)
			x.Later = true
			s.add(entry{Failed: x})
		}
	}
}

func (s *Sweep) addSample(x Sample) {
	k := check{x.Cause.Key, x.Verdict == report.Known, x.Later}
	if s.grouped++; !k.known && !k.later {
		s.failed = append(s.failed, x.Seed)
	}
	if len(s.early[k]) == maxEarly {
		s.join(k, numbered{x, s.grouped})
		return
	} else if s.early == nil {
		s.early = map[check][]numbered{}
	}
	// Each early failure may change the phrasings of the others, so they are grouped anew.
	s.early[k] = append(s.early[k], numbered{x, s.grouped})
	s.groups = slices.DeleteFunc(s.groups, func(g *group) bool { return g.check() == k })
	for _, x := range s.early[k] {
		s.join(k, x)
	}
	slices.SortFunc(s.groups, func(a, b *group) int { return cmp.Compare(a.first, b.first) })
}

// phrasing returns the phrasing of a cause among the early failures of its check.
func (s *Sweep) phrasing(k check, c event.Cause) string {
	var sample []event.Cause
	for _, x := range s.early[k] {
		sample = append(sample, x.Cause)
	}
	return c.Phrasing(sample)
}

// join adds a failure to the group that covers it, or to a new one.
func (s *Sweep) join(k check, x numbered) {
	added := &group{
		Group:  report.Group{Known: k.known, Later: k.later, Mildest: x.Seed, Message: x.Message},
		causes: []event.Cause{x.Cause}, texts: []string{x.Message}, samples: []Sample{x.Sample},
		phrasing: s.phrasing(k, x.Cause), first: x.number,
	}
	if added.Add(x.Faults); !k.known {
		added.seeds = []uint64{x.Seed}
	}
	s.groups = append(s.groups, added)
	sameCheck := func(g *group) bool { return g.check() == k }
	// A wording that is like those of two groups shows that they differ only in values.
	s.merge(func(g *group) bool { return sameCheck(g) && g.covers(x.Cause, added.phrasing) })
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
	k := check{Key: c.Key}
	phrasing := s.phrasing(k, c)
	if i := slices.IndexFunc(s.groups, func(g *group) bool { return g.check() == k && g.covers(c, phrasing) }); i >= 0 {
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
		if !g.Known && !g.Later {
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
	s.pruneHints()
}

// pruneHints leaves each hint to the first report that has it, unless it is harmless.
func (s *Sweep) pruneHints() {
	var shown []*notice.Tally
	for _, r := range s.Reports {
		r.Hints = slices.DeleteFunc(r.Hints, func(n notice.Notice) bool {
			t := s.Count.Notices.Add(n)
			repeated := slices.Contains(shown, t)
			shown = append(shown, t)
			return repeated || t.Harmless
		})
	}
}

// Groups returns the distinct first failures of the seeds, in the order in which they first occurred.
func (s *Sweep) Groups() (list []report.Group) {
	for _, g := range s.groups {
		if !g.Later {
			g.Others = g.others()
			list = append(list, g.Group)
		}
	}
	return list
}

// LaterGroups is like Groups, for the failures that have only ever followed another.
func (s *Sweep) LaterGroups() (list []report.Group) {
	neverFirst := func(c event.Cause) bool { return s.groupOf(c).Seeds == 0 }
	for _, g := range s.groups {
		if !g.Later || !slices.ContainsFunc(g.causes, neverFirst) {
			continue
		}
		seeds := slices.Compact(slices.Sorted(slices.Values(g.seeds))) // a seed may have several of the causes
		list = append(list, report.Group{Message: g.Message, Later: true, Seeds: uint64(len(seeds)), Mildest: g.Mildest, Others: g.others()})
	}
	return list
}

// Table returns the table of distinct failures, or "" if a report says as much.
func (s *Sweep) Table() string {
	if s.Count.Failed < 2 && s.Count.Known == 0 {
		return ""
	}
	return report.Table(append(s.Groups(), s.LaterGroups()...), s.Passing)
}

// Samples returns the seeds to diagnose, in order: the mildest of each cause, the mildest cause first,
// and then the next ones of each. A check's further causes follow the first of every other check.
func (s *Sweep) Samples() (list []Sample) {
	for rank := range MaxSamples {
		var round, further []Sample
		for _, g := range s.groups {
			if !g.Later && rank < len(g.samples) && g.samples[rank].Verdict == report.Failed {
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
