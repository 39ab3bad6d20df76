package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

const (
	maxCauses   = 8  // of one check; more mean that its messages vary freely
	maxWordings = 32 // that a group keeps for comparison
	maxEarly    = 24 // failures of one check that show which of its words are values
	maxOthers   = 3  // further messages in a row
)

// A group holds the seeds that have failed with about the same message.
type group struct {
	report.Group
	causes   []event.Cause // with the same key; the first names the group
	texts    []string      // a message for each of the causes
	phrasing string        // of all the causes, unless varied
	first    int           // the number of its first failure in the sweep
	varied   bool          // any wording belongs to it
	members  []member      // unless the failures are known
	samples  []sample      // see selectSamples
}

// A member is a seed of a group.
type member struct {
	seed   uint64
	faults point.Family
	words  string // see wordsOf
	text   string // its message
}

// A check identifies the failures that may share a group.
type check struct {
	event.Key
	known bool
}

// A wording is that of a failure of a check.
type wording struct {
	check
	words string
}

// A numbered sample has its position among the failures of a sweep.
type numbered struct {
	sample
	number int
}

func (g *group) check() check { return check{g.causes[0].Key, g.Known} }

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
		return n*mostForms < len(g.causes) || len(word) == 1 // or the name of a node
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

// messages returns those of the group's causes, and of all its members.
func (g *group) messages() []string {
	list := slices.Clone(g.texts)
	for _, m := range g.members {
		list = append(list, m.text)
	}
	return list
}

// maskDifferences returns the first message, with "_" in place of each word that another one lacks.
func maskDifferences(messages []string) string {
	words := strings.Split(messages[0], " ")
	for i, word := range words {
		lacksWord := func(message string) bool { return !strings.Contains(" "+message+" ", " "+word+" ") }
		if slices.ContainsFunc(messages, lacksWord) {
			words[i] = "_"
		}
	}
	return strings.Join(words, " ")
}

// add adds a seed that has one of the group's causes.
func (g *group) add(x sample) {
	g.AddSample(&x.Sample)
	g.Later = g.Later && x.Later()
	if !g.Known {
		g.members = append(g.members, x.member())
	}
	if !x.isOutdone(g.samples) {
		g.addSamples(x)
	}
}

func (g *group) addSamples(list ...sample) {
	g.samples = selectSamples(append(g.samples, list...))
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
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
	g.Later = g.Later && other.Later
	g.members = append(g.members, other.members...)
	g.addSamples(other.samples...)
}

// AddSample adds a failure. The groups depend on the order of the first ones.
func (s *Sorter) AddSample(failure report.Sample) {
	x := sample{failure, wordsOf(failure.Cause)}
	k := check{x.Cause.Key, x.Verdict == report.Known}
	if s.grouped++; !k.known && !x.Later() {
		s.Failed = append(s.Failed, x.Seed)
		s.FailedByProfile[x.Profile]++
	}
	if len(s.early[k]) == maxEarly {
		s.join(k, numbered{x, s.grouped})
		return
	}
	// Each early failure may change the phrasings of the others, so they are grouped anew.
	clear(s.phrasings)
	s.early[k] = append(s.early[k], numbered{x, s.grouped})
	s.groups = slices.DeleteFunc(s.groups, func(g *group) bool { return g.check() == k })
	for _, x := range s.early[k] {
		s.join(k, x)
	}
	slices.SortFunc(s.groups, func(a, b *group) int { return cmp.Compare(a.first, b.first) })
}

// phrasing returns the phrasing of a cause among the early failures of its check.
func (s *Sorter) phrasing(k check, c event.Cause) string {
	key := wording{k, c.Wording}
	if phrasing, ok := s.phrasings[key]; ok {
		return phrasing
	}
	var early []event.Cause
	for _, x := range s.early[k] {
		early = append(early, x.Cause)
	}
	s.phrasings[key] = c.Phrasing(early)
	return s.phrasings[key]
}

// join adds a failure to the group that covers it, or to a new one.
func (s *Sorter) join(k check, x numbered) {
	for _, g := range s.groups {
		if g.Known == k.known && slices.Contains(g.causes, x.Cause) { // the usual case, which merges no groups
			g.add(x.sample)
			return
		}
	}
	added := &group{
		Group:  report.Group{Known: k.known, Later: true},
		causes: []event.Cause{x.Cause}, texts: []string{x.Message},
		phrasing: s.phrasing(k, x.Cause), first: x.number,
	}
	added.add(x.sample)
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
func (s *Sorter) merge(selected func(*group) bool) (first *group) {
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

// groupOf returns the group of failed seeds that has a cause, or a group without seeds.
func (s *Sorter) groupOf(c event.Cause) *group {
	k := check{Key: c.Key}
	phrasing := s.phrasing(k, c)
	if i := slices.IndexFunc(s.groups, func(g *group) bool { return g.check() == k && g.covers(c, phrasing) }); i >= 0 {
		return s.groups[i]
	}
	return &group{causes: []event.Cause{c}}
}

// IsNew reports whether no report has about the message of a cause.
func (s *Sorter) IsNew(c event.Cause) bool {
	name := s.nameOf(c)
	return !slices.ContainsFunc(s.Reports, func(r *report.Report) bool { return s.nameOf(r.Failures[0].Cause()) == name })
}

// SameMessage reports whether two causes belong to one group.
func (s *Sorter) SameMessage(c, d event.Cause) bool {
	return c.Key == d.Key && s.nameOf(c) == s.nameOf(d)
}

// nameOf returns a value that is equal for the causes of one group. It may change when another seed fails.
func (s *Sorter) nameOf(c event.Cause) event.Cause { return s.groupOf(c).causes[0] }

// Suspects returns the kinds of faults that set the seeds with about the message of a cause apart.
func (s *Sorter) Suspects(c event.Cause) []string {
	const leastSeeds = 3 // fewer share many kinds by chance
	g := s.groupOf(c)
	if s.count.Passing.Seeds == 0 || g.Seeds < leastSeeds {
		return nil
	}
	return g.Suspects(s.count.Passing)
}

// wordsOf returns the wording of a cause without single letters, which are the names of nodes.
func wordsOf(c event.Cause) string {
	return strings.Join(slices.DeleteFunc(strings.Fields(c.Wording), func(word string) bool { return len(word) == 1 }), " ")
}
