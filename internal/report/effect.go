package report

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/dstkit/dst/internal/base/text"
	"github.com/dstkit/dst/internal/event/trial"
	"github.com/dstkit/dst/internal/probing"
)

// EnoughForProbes is how many seeds must have run before a probe that was never true fails the test.
const EnoughForProbes = 100

// Probes is the result of checking that the probes of a test have been true.
type Probes struct {
	Seeds       uint64   `json:"seeds"`
	Missed      []string `json:"missed,omitempty"`      // the kind and the quoted name of each
	OnlyFailure bool     `json:"onlyFailure,omitempty"` // the test would otherwise have passed
}

// MissedProbes returns the failure for some probes, each of which follows a newline.
func MissedProbes(seeds uint64, lines string) string {
	const advice = "Add faults, load or time to the test, or use dst.AllowMissed() if other tests cover them"
	return fmt.Sprintf("probes that were never true in %d seeds:%s\n%s", seeds, lines, advice)
}

// Effects says how often the parts of a search have taken effect in a sweep.
type Effects struct {
	Kinds      []Effect `json:"kinds,omitempty"`      // a fault began; a disk error must also fail a call
	Profiles   []Effect `json:"profiles,omitempty"`   // likewise, for one of its main kinds
	Operations []Effect `json:"operations,omitempty"` // a call succeeded
}

// An Effect counts the seeds in which something took effect, and those in which it could have.
type Effect struct {
	Name  string `json:"name"`  // of the kind of fault, the profile or the operation
	Seeds uint64 `json:"seeds"` // in which it took effect
	Of    uint64 `json:"of"`    // the seeds in which it could have
}

// EffectsOf returns the effects among the tallies of a sweep.
func EffectsOf(all trial.Tallies) Effects {
	sorted := slices.SortedFunc(slices.Values(all), func(a, b *trial.Tally) int { return a.Compare(b.Site) })
	of := func(kind probing.Kind) (list []Effect) {
		for _, n := range sorted {
			if n.Kind == kind {
				list = append(list, Effect{Name: n.Name, Seeds: n.Good, Of: n.Reached})
			}
		}
		return list
	}
	return Effects{Kinds: of(probing.Fault), Profiles: of(probing.Profile), Operations: of(probing.Turn)}
}

// Merge adds the effects of other seeds.
func (e *Effects) Merge(other Effects) {
	e.Kinds = mergeEffects(e.Kinds, other.Kinds)
	e.Profiles = mergeEffects(e.Profiles, other.Profiles)
	e.Operations = mergeEffects(e.Operations, other.Operations)
}

func mergeEffects(list, other []Effect) []Effect {
	for _, x := range other {
		i, found := slices.BinarySearchFunc(list, x.Name, func(e Effect, name string) int { return cmp.Compare(e.Name, name) })
		if !found {
			list = slices.Insert(list, i, Effect{Name: x.Name})
		}
		list[i].Seeds += x.Seeds
		list[i].Of += x.Of
	}
	return list
}

// Worth says what the passes of some seeds are worth.
func Worth(seeds uint64, w trial.Work) string {
	faults, operations, compared := "no fault", "no operation of Clients ran", "no oracle compared anything"
	if w.Faults > 0 {
		faults = text.Count(w.Faults, "fault")
	}
	if w.Operations > 0 {
		operations = fmt.Sprintf("%d of %s succeeded", w.Succeeded, text.Count(w.Operations, "operation"))
	}
	if w.Compared > 0 {
		compared = "oracles compared " + text.Count(w.Compared, "operation")
	}
	return fmt.Sprintf("%s passed: %s took effect, %s, %s", text.Count(seeds, "seed"), faults, operations, compared)
}

// Starved returns a line, after a newline, for each part that took effect in few seeds. The bounds are
// so far below the usual rates that chance rarely explains a line.
func (e Effects) Starved() string {
	const leastExpected = 5
	lines := ""
	add := func(list []Effect, oneIn uint64, format string) {
		for _, x := range list {
			if x.Of >= leastExpected*oneIn && x.Seeds*oneIn < x.Of {
				lines += fmt.Sprintf("\n%d of %d seeds: "+format, x.Seeds, x.Of, x.Name)
			}
		}
	}
	add(e.Kinds, 20, "%s")
	add(e.Profiles, 4, "the profile %s")
	add(e.Operations, 8, "the operation %q")
	return lines
}
