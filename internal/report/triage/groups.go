package triage

import (
	"cmp"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/fault/point"
	"github.com/dstkit/dst/internal/report"
)

const (
	maxWordings = 32 // that a group keeps for comparison
	maxEarly    = 24 // failures of one check that show which of its words are values
	maxOthers   = 3  // further messages in a row
)

// A group holds the seeds that have failed with about the same message.
type group struct {
	report.Group
	check    check
	symptoms []cause.Symptom // the first names the group
	texts    []string        // a message for each of the symptoms
	phrasing string          // of all the symptoms, if they are alike
	breadth  breadth
	first    int      // the number of its first failure in the sweep
	members  []member // unless the failures are known
	samples  []sample // see selectSamples

	consequences []string // some of [report.Sample.Consequences], each with another gist
}

// A breadth says which wordings of its check belong to a group.
type breadth uint8

const (
	alike      breadth = iota
	startAlike         // their first lines are alike
	anyWording
)

// A member is a seed of a group.
type member struct {
	seed    uint64
	faults  point.Family
	wording string
	text    string // its message
}

// A check identifies the failures that may share a group.
type check struct {
	event.Key
	known   bool
	earlier *report.Row // see [Sorter.Earlier]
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

func (g *group) covers(c cause.Symptom, phrasing string) bool {
	switch g.breadth {
	case anyWording:
		return true
	case startAlike:
		return g.startsLike(c)
	default:
		return g.phrasing == phrasing && slices.ContainsFunc(g.symptoms, c.Like)
	}
}

func (g *group) startsLike(c cause.Symptom) bool {
	return slices.ContainsFunc(g.symptoms, c.StartsLike)
}

// outline returns the words of a cause that a third of the group's causes have, which keys rarely do.
func (g *group) outline(c cause.Symptom) string {
	const mostForms = 3
	return strings.Join(slices.DeleteFunc(strings.Fields(c.Wording), func(word string) bool {
		n := 0
		for _, d := range g.symptoms {
			if slices.Contains(strings.Fields(d.Wording), word) {
				n++
			}
		}
		return n*mostForms < len(g.symptoms) || len(word) == 1 // or the name of a node
	}), " ")
}

// others returns messages with other outlines than the group's own. They may be due to another bug.
func (g *group) others() (list []string) {
	seen := map[string]bool{g.outline(g.samples[0].Symptom): true}
	for i, c := range g.symptoms {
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
	if g.endsWith(x.Seed) {
		return
	}
	g.AddSample(&x.Sample)
	g.Later = g.Later && x.Later()
	if !g.Known {
		g.members = append(g.members, member{seed: x.Seed, faults: x.Families, wording: x.Symptom.Wording, text: x.Message})
	}
	g.addConsequences(x.Consequences)
	if !x.isOutdone(g.samples) {
		g.addSamples(x)
	}
}

// endsWith reports whether a seed is the group's latest. A seed counts once, even with several symptoms.
func (g *group) endsWith(seed uint64) bool {
	return len(g.members) > 0 && g.members[len(g.members)-1].seed == seed
}

func (g *group) addConsequences(messages []string) {
	for _, message := range messages {
		isListed := func(old string) bool { return cause.Gist(old) == cause.Gist(message) }
		if len(g.consequences) < maxWordings && !slices.ContainsFunc(g.consequences, isListed) {
			g.consequences = append(g.consequences, message)
		}
	}
}

func (g *group) addSamples(list ...sample) {
	g.samples = selectSamples(append(g.samples, list...))
	g.Mildest, g.Message = g.samples[0].Seed, g.samples[0].Message
}

// absorb adds the seeds of another group.
func (g *group) absorb(other *group) {
	for i, c := range other.symptoms {
		if slices.Contains(g.symptoms, c) || len(g.symptoms) >= maxWordings+maxOthers {
			continue
		}
		// The last places are kept for a rare message among many keys.
		if len(g.symptoms) < maxWordings || g.outline(c) != g.outline(g.symptoms[0]) {
			g.symptoms, g.texts = append(g.symptoms, c), append(g.texts, other.texts[i])
		}
	}
	if len(other.members) == 1 && g.endsWith(other.members[0].seed) {
		return
	}
	g.Merge(other.Group)
	g.Later = g.Later && other.Later
	g.members = append(g.members, other.members...)
	g.breadth = max(g.breadth, other.breadth)
	g.addConsequences(other.consequences)
	g.addSamples(other.samples...)
}

// AddSample adds a failure. The groups depend on the order of the first ones.
func (s *Sorter) AddSample(failure report.Sample) {
	x := sample{failure, failure.Symptom.Words()}
	k := s.checkOf(x.Symptom)
	k.known = x.Verdict == report.Known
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
	s.groups = slices.DeleteFunc(s.groups, func(g *group) bool { return g.check == k })
	for _, x := range s.early[k] {
		s.join(k, x)
	}
	slices.SortFunc(s.groups, func(a, b *group) int { return cmp.Compare(a.first, b.first) })
}

func (s *Sorter) checkOf(c cause.Symptom) check {
	k := check{Key: c.Key}
	if s.Earlier != nil {
		k.earlier = s.Earlier(c)
	}
	return k
}

// phrasing returns the phrasing of a cause among the early failures of its check.
func (s *Sorter) phrasing(k check, c cause.Symptom) string {
	key := wording{k, c.Wording}
	if phrasing, ok := s.phrasings[key]; ok {
		return phrasing
	}
	var early []cause.Symptom
	for _, x := range s.early[k] {
		early = append(early, x.Symptom)
	}
	s.phrasings[key] = c.Phrasing(early)
	return s.phrasings[key]
}

// join adds a failure to the group that covers it, or to a new one.
func (s *Sorter) join(k check, x numbered) {
	for _, g := range s.groups {
		if g.Known == k.known && slices.Contains(g.symptoms, x.Symptom) { // the usual case, which merges no groups
			g.add(x.sample)
			return
		}
	}
	added := &group{
		Group: report.Group{Known: k.known, Later: true}, check: k,
		symptoms: []cause.Symptom{x.Symptom}, texts: []string{x.Message},
		phrasing: s.phrasing(k, x.Symptom), first: x.number,
	}
	added.add(x.sample)
	s.groups = append(s.groups, added)
	sameCheck := func(g *group) bool { return g.check == k }
	// A wording that is like those of two groups shows that they differ only in values.
	s.merge(func(g *group) bool { return sameCheck(g) && g.covers(x.Symptom, added.phrasing) })
	sameStart := func(g *group) bool { return sameCheck(g) && g.startsLike(x.Symptom) }
	endings := s.countGroups(sameStart)
	endingsVary := endings > maxOthers && cause.IsValue(endings, uint64(len(s.early[k])))
	if endingsVary && strings.Contains(x.Symptom.Wording, "\n") {
		s.merge(sameStart).breadth = startAlike
	}
	if s.countStarts(k) > cause.MostMessages {
		s.merge(sameCheck).breadth = anyWording
	}
}

func (s *Sorter) countGroups(selected func(*group) bool) int {
	return len(slices.DeleteFunc(slices.Clone(s.groups), func(g *group) bool { return !selected(g) }))
}

// countStarts counts the groups of a check, without those whose messages start like an earlier one's.
func (s *Sorter) countStarts(k check) int {
	return s.countGroups(func(g *group) bool {
		precedes := func(other *group) bool {
			return other.check == k && other.first < g.first && other.startsLike(g.symptoms[0])
		}
		return g.check == k && !slices.ContainsFunc(s.groups, precedes)
	})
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
func (s *Sorter) groupOf(c cause.Symptom) *group {
	k := s.checkOf(c)
	i := slices.IndexFunc(s.groups, func(g *group) bool { return g.check == k && slices.Contains(g.symptoms, c) })
	if i < 0 {
		phrasing := s.phrasing(k, c)
		i = slices.IndexFunc(s.groups, func(g *group) bool { return g.check == k && g.covers(c, phrasing) })
	}
	if i >= 0 {
		return s.groups[i]
	}
	return &group{symptoms: []cause.Symptom{c}}
}

// IsNew reports whether no report has about the message of a cause.
func (s *Sorter) IsNew(c cause.Symptom) bool {
	name := s.nameOf(c)
	return !slices.ContainsFunc(s.Reports, func(r *report.Report) bool { return s.nameOf(r.Symptom()) == name })
}

// nameOf returns a value that is equal for the causes of one group. It may change when another seed fails.
func (s *Sorter) nameOf(c cause.Symptom) cause.Symptom { return s.groupOf(c).symptoms[0] }

// Suspects returns the kinds of faults that set the seeds with about the message of a cause apart.
func (s *Sorter) Suspects(c cause.Symptom) []string {
	const leastSeeds = 3 // fewer share many kinds by chance
	g := s.groupOf(c)
	if s.count.Passing.Seeds == 0 || g.Seeds < leastSeeds {
		return nil
	}
	return g.Suspects(s.count.Passing)
}
