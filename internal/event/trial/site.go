package trial

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dstkit/dst/internal/probing"
	"github.com/dstkit/dst/sched"
)

// A Site identifies a probe by its kind and name.
type Site struct {
	Kind probing.Kind `json:",omitempty"`
	Name string       `json:",omitempty"`

	Detail string `json:",omitempty"` // of a warning, which then also has a site without it
}

// Key makes a site the subject of random decisions.
func (s Site) Key() uint64    { return sched.Thing(s.String()).Key() }
func (s Site) String() string { return fmt.Sprintf("probe.%v %q", s.Kind, s.Name) }

// Compare orders sites.
func (s Site) Compare(other Site) int {
	return cmp.Or(cmp.Compare(s.Kind, other.Kind), strings.Compare(s.Name, other.Name), strings.Compare(s.Detail, other.Detail))
}

// A Reached is a site that a run reached. A run's list starts with the zero Site, for the run itself.
type Reached struct {
	Site
	Good bool `json:",omitempty"` // the condition held, the Buggify fired or the Knob was changed

	Example string `json:",omitempty"` // the Detail with its numbers
}

// Warning returns the entry by which a run has its sweep print a notice.
func Warning(message string) Reached {
	return Reached{Site: Site{Kind: probing.Warning, Name: message}, Good: true}
}

// A Tally counts the seeds that reached a site, and those in which it was good.
type Tally struct {
	Site
	Reached, Good uint64
	First         uint64 // the first seed that reached it
	Example       string `json:",omitempty"` // of that seed
}

// Tallies are the tallies of a sweep.
type Tallies []*Tally

// Of returns the tally of a site, which it adds if needed.
func (t *Tallies) Of(site Site) *Tally {
	if i := slices.IndexFunc(*t, func(n *Tally) bool { return n.Site == site }); i >= 0 {
		return (*t)[i]
	}
	*t = append(*t, &Tally{Site: site})
	return (*t)[len(*t)-1]
}

// Add counts the sites of one seed.
func (t *Tallies) Add(seed uint64, sites []Reached) {
	for _, r := range sites {
		n := t.Of(r.Site)
		if n.Reached == 0 {
			n.First = seed
			n.Example = r.Example
		}
		if n.Reached++; r.Good {
			n.Good++
		}
	}
}

// Details returns the tallies of a warning's details, in the order of their first seeds.
func (t *Tallies) Details(warning string) (details Tallies) {
	for _, n := range *t {
		if n.Name == warning && n.Detail != "" {
			details = append(details, n)
		}
	}
	return details
}
