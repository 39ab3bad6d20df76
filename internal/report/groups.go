package report

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/cause"
	"github.com/dstkit/dst/internal/event/trial"
)

// A Group counts the seeds of a sweep that have failed for the same cause.
//
// Faults and Free leave out the seeds of a message that diagnoses have split among several groups, so
// both may be absent.
type Group struct {
	Message string            `json:"message"`         // see [cause.Summary]; for Mildest
	Known   bool              `json:"known,omitempty"` // KnownFailure or -dst.known allows the failure
	Later   bool              `json:"-"`               // another failure of each seed came first
	Seeds   uint64            `json:"seeds"`
	Mildest uint64            `json:"mildest"`                 // the seed that was diagnosed, or else the cheapest
	Faults  map[string]uint64 `json:"faults,omitempty"`        // the seeds with each kind of fault
	Free    uint64            `json:"faultFree,omitempty"`     // the seeds without a fault of Chaos
	Others  []string          `json:"otherMessages,omitempty"` // that differ in more than words that vary
	Apart   bool              `json:"-"`                       // its seeds lack the faults that the other rows with its message require

	Uncounted bool  `json:"-"`               // the faults of its seeds were not recorded
	Trend     Trend `json:"trend,omitempty"` // if there is an earlier report

	Cause     *cause.Requirements `json:"cause,omitempty"`     // or nil, if no seed has been minimized far enough
	Minimized []uint64            `json:"minimized,omitempty"` // the seeds with that cause; the others only have such a message

	Alternatives []*cause.Requirements `json:"-"` // of the minimized seeds that need other faults than those of Cause
	Saved        string                `json:"-"` // the saved failure whose diagnosis the row shows, or ""
	Failure      cause.Symptom         `json:"-"` // that has the message
	Reports      []*Report             `json:"-"` // the best first

	omitted []*Report // those of Reports that get no block
}

// IsNew reports whether the cause is neither set aside nor in an earlier report, if there is one.
func (g Group) IsNew() bool { return g.Trend == New && !g.Known }

// mark returns what precedes the message, such as "(new) ".
func (g Group) mark() string {
	switch {
	case g.Known:
		return "(known) "
	case g.Trend != "":
		return fmt.Sprintf("(%s) ", g.Trend)
	}
	return ""
}

// Add counts a seed.
func (g *Group) Add(f trial.Faults) { g.add(f.Total, maps.Keys(f.Kinds)) }

// AddSample counts the seed of a sample.
func (g *Group) AddSample(x *Sample) {
	g.add(x.Faults, strings.FieldsFuncSeq(x.Kinds, func(c rune) bool { return c == '\n' }))
}

func (g *Group) add(faults int, kinds iter.Seq[string]) {
	if g.Seeds++; faults <= 0 {
		g.Free++
		return
	}
	if g.Faults == nil {
		g.Faults = map[string]uint64{}
	}
	for kind := range kinds {
		g.Faults[kind]++
	}
}

// Merge adds the counts of another group.
func (g *Group) Merge(other Group) {
	g.Seeds, g.Free = g.Seeds+other.Seeds, g.Free+other.Free
	if g.Faults == nil && other.Faults != nil {
		g.Faults = map[string]uint64{}
	}
	for kind, n := range other.Faults {
		g.Faults[kind] += n
	}
}

// examples returns the saved failure or the minimized seeds, or else an example in parentheses.
func (g Group) examples() string {
	const most = 3
	if g.Saved != "" {
		return Run{Saved: g.Saved}.Subtest()
	}
	if len(g.Minimized) == 0 {
		return fmt.Sprintf("(%d)", g.Mildest)
	}
	seeds := g.Minimized
	if slices.Index(seeds, g.Mildest) >= most { // readers look for the row's report by this seed
		seeds = slices.Insert(slices.Clone(seeds), most-1, g.Mildest)
	}
	return ListSeeds(seeds, most)
}

// Requirement says which faults the failure requires, as far as that is known.
func (g Group) Requirement(passing Group) string {
	switch {
	case g.Cause != nil:
		requirement := g.Cause.String()
		for _, other := range g.Alternatives {
			requirement += ", or " + other.List()
		}
		return text.OneLine(requirement)
	case g.Uncounted:
		return "(not recorded)"
	case g.Apart:
		return "(not those of the other rows with this message)"
	case g.Later:
		return "(follows another failure)"
	}
	return g.shared(passing)
}

// Suspects returns the kinds of faults that at least three quarters of the seeds have, starting with
// those that are rarest among the passing seeds.
func (g Group) Suspects(passing Group) []string {
	excess := func(kind string) float64 {
		return float64(g.Faults[kind])/float64(g.Seeds) - float64(passing.Faults[kind])/float64(max(passing.Seeds, 1))
	}
	kinds := slices.SortedFunc(maps.Keys(g.Faults), func(a, b string) int {
		return cmp.Or(cmp.Compare(excess(b), excess(a)), cmp.Compare(a, b))
	})
	return slices.DeleteFunc(kinds, func(k string) bool { return 4*g.Faults[k] < 3*g.Seeds })
}

// shared lists the first suspects.
func (g Group) shared(passing Group) string {
	const mostKinds = 4
	kinds := g.Suspects(passing)
	var words []string
	for _, k := range kinds[:min(len(kinds), mostKinds)] {
		if g.Faults[k] < g.Seeds {
			k += fmt.Sprintf(" (%d)", g.Faults[k])
		}
		words = append(words, k)
	}
	if len(kinds) > mostKinds {
		words = append(words, "…")
	}
	list := cmp.Or(strings.Join(words, ", "), "no common kind")
	if g.Free == g.Seeds {
		return "none from Chaos"
	} else if g.Free > 0 {
		list += fmt.Sprintf("; %d with none from Chaos", g.Free)
	}
	return list
}
