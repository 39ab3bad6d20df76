package triage

import (
	"slices"

	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/report"
)

// A group holds the seeds that have failed with the same symptom.
type group struct {
	report.Group
	symptom cause.Symptom // of its first failure, which names it
	anyText bool          // its check has reported so many wordings that they identify nothing
	last    uint64        // its latest seed

	messages, consequences cause.Messages

	members []*report.Sample // unless the failures are known; a seed may have several
	samples []sample         // see selectSamples
}

func (g *group) covers(c cause.Symptom) bool {
	return g.symptom.Same(c) || g.anyText && g.symptom.Check() == c.Check()
}

// add adds a failure. A seed counts once, even with several messages.
func (g *group) add(x *report.Sample) {
	g.messages.Add(x.Example())
	g.consequences.AddAll(x.Consequences)
	if !g.Known {
		g.members = append(g.members, x)
	}
	if g.Seeds > 0 && g.last == x.Seed {
		return
	}
	g.last = x.Seed
	g.AddSample(x)
	g.Later = g.Later && x.Later()
	if y := (sample{x, x.Symptom.PlainWords()}); !y.isOutdone(g.samples) {
		g.addSamples(y)
	}
}

func (g *group) addSamples(list ...sample) {
	g.samples = selectSamples(append(g.samples, list...))
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
}

// absorb adds the seeds of another group.
func (g *group) absorb(other *group) {
	g.messages.AddAll(other.messages.Examples)
	g.consequences.AddAll(other.consequences.Examples)
	g.Merge(other.Group)
	g.Later = g.Later && other.Later
	g.members = append(g.members, other.members...)
	g.addSamples(other.samples...)
}

// AddSample adds a failure, which must not change afterwards.
func (s *Sorter) AddSample(x *report.Sample) {
	known := x.Verdict == report.Known
	if !known && !x.Later() {
		s.Failed = append(s.Failed, x.Seed)
		s.FailedByProfile[x.Profile]++
	}
	if i := slices.IndexFunc(s.groups, func(g *group) bool { return g.Known == known && g.covers(x.Symptom) }); i >= 0 {
		s.groups[i].add(x)
		return
	}
	added := &group{Group: report.Group{Known: known, Later: true}, symptom: x.Symptom}
	added.add(x)
	s.groups = append(s.groups, added)
	isElsewhere := func(g *group) bool { return g.Known != known || g.symptom.Check() != x.Symptom.Check() }
	if wordings := slices.DeleteFunc(slices.Clone(s.groups), isElsewhere); len(wordings) > cause.ManyForms {
		first, others := wordings[0], wordings[1:]
		for _, other := range others {
			first.absorb(other)
		}
		first.anyText, first.last = true, x.Seed
		s.groups = slices.DeleteFunc(s.groups, func(g *group) bool { return slices.Contains(others, g) })
	}
}

// groupOf returns the group of failed seeds that has a symptom, or a group without seeds.
func (s *Sorter) groupOf(c cause.Symptom) *group {
	if i := slices.IndexFunc(s.groups, func(g *group) bool { return !g.Known && g.covers(c) }); i >= 0 {
		return s.groups[i]
	}
	if i := slices.IndexFunc(s.Reports, func(r *report.Report) bool { return r.Symptom().Same(c) }); i >= 0 {
		c = s.Reports[i].Symptom() // that of a saved failure
	}
	return &group{symptom: c}
}

// IsNew reports whether no report has a symptom.
func (s *Sorter) IsNew(c cause.Symptom) bool {
	name := s.nameOf(c)
	return !slices.ContainsFunc(s.Reports, func(r *report.Report) bool { return s.nameOf(r.Symptom()) == name })
}

// Listed returns the symptom of each group of failed seeds.
func (s *Sorter) Listed() (list []cause.Symptom) {
	for _, g := range s.groups {
		if !g.Known {
			list = append(list, g.symptom)
		}
	}
	return list
}

// nameOf returns a value that is equal for the symptoms of one group. It may change when another seed fails.
func (s *Sorter) nameOf(c cause.Symptom) cause.Symptom { return s.groupOf(c).symptom }

// Suspects returns the kinds of faults that set the seeds with a symptom apart.
func (s *Sorter) Suspects(c cause.Symptom) []string {
	const leastSeeds = 3 // fewer share many kinds by chance
	g := s.groupOf(c)
	if s.count.Passing.Seeds == 0 || g.Seeds < leastSeeds {
		return nil
	}
	return g.Suspects(s.count.Passing)
}
