package report

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event"
	"github.com/dstkit/dst/internal/event/trial"
)

// A Group counts the seeds of a sweep that have failed for the same cause.
type Group struct {
	Message string            `json:"message"` // the first line, for Mildest
	Known   bool              `json:"known,omitempty"`
	Later   bool              `json:"-"` // another failure of each seed came first
	Seeds   uint64            `json:"seeds"`
	Mildest uint64            `json:"mildest"`          // the seed with the fewest and mildest faults
	Faults  map[string]uint64 `json:"faults,omitempty"` // the seeds with each kind of fault
	Free    uint64            `json:"faultFree,omitempty"`
	Others  []string          `json:"-"` // messages of its seeds that are worded differently
}

// Add counts a seed.
func (g *Group) Add(f trial.Faults) {
	if g.Seeds++; f.Total == 0 {
		g.Free++
	} else if g.Faults == nil {
		g.Faults = map[string]uint64{}
	}
	for kind := range f.Kinds {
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

// Table formats the distinct failures of a sweep, the most frequent first.
// Passing describes the seeds without a failure.
func Table(groups []Group, passing Group) string {
	const mostRows = 20
	groups = slices.Clone(groups)
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Compare(b.Seeds, a.Seeds) })
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "seeds\tmildest\tfailure\tfaults that they share")
	for _, g := range groups[:min(len(groups), mostRows)] {
		message := g.brief(groups)
		if g.Known {
			message = "(known) " + message
		}
		shared := "(follows another failure)"
		if !g.Later {
			shared = g.shared(passing)
		}
		fmt.Fprintf(w, "%5d\t%7d\t%s\t%s\n", g.Seeds, g.Mildest, message, shared)
		for _, other := range g.Others {
			fmt.Fprintf(w, "\t%7s\t%s\t\n", "also", Group{Message: other}.brief([]Group{g}))
		}
	}
	_ = w.Flush() // a Builder does not fail
	if more := len(groups) - mostRows; more > 0 {
		fmt.Fprintf(&b, "and %s\n", text.Count(more, "rarer failure"))
	}
	if slices.ContainsFunc(groups, func(g Group) bool { return g.Later }) {
		b.WriteString("to diagnose a failure that follows another, set the first aside with -dst.known=REGEXP\n")
	}
	return padding.ReplaceAllString(b.String(), "\n")
}

var padding = regexp.MustCompile(` +\n`)

// brief shortens the message for its column. If another row starts with the same words, it keeps the
// end too, which has the innermost error.
func (g Group) brief(all []Group) string {
	const width = 72
	start := func(g Group) string { return event.Shape(text.Shorten(g.Message, width)) }
	message := []rune(strings.ReplaceAll(text.OneLine(g.Message), "\t", " "))
	if len(message) > width && slices.ContainsFunc(all, func(o Group) bool { return o.Message != g.Message && start(o) == start(g) }) {
		return string(message[:width/2-1]) + "…" + string(message[len(message)-width/2:])
	}
	return text.Shorten(string(message), width)
}

// shared lists the kinds of faults that at least three quarters of the seeds have, starting with
// those that are rarest among the passing seeds.
func (g Group) shared(passing Group) string {
	const mostKinds = 4
	excess := func(kind string) float64 {
		return float64(g.Faults[kind])/float64(g.Seeds) - float64(passing.Faults[kind])/float64(max(passing.Seeds, 1))
	}
	kinds := slices.SortedFunc(maps.Keys(g.Faults), func(a, b string) int {
		return cmp.Or(cmp.Compare(excess(b), excess(a)), cmp.Compare(a, b))
	})
	kinds = slices.DeleteFunc(kinds, func(k string) bool { return 4*g.Faults[k] < 3*g.Seeds })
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
