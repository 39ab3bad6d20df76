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
}

// Key makes a site the subject of random decisions.
func (s Site) Key() uint64    { return sched.Thing(s.String()).Key() }
func (s Site) String() string { return fmt.Sprintf("probe.%v %q", s.Kind, s.Name) }

// Compare orders sites.
func (s Site) Compare(other Site) int {
	return cmp.Or(cmp.Compare(s.Kind, other.Kind), strings.Compare(s.Name, other.Name))
}

// A Reached is a site that a run reached. A run's list starts with the zero Site, for the run itself.
type Reached struct {
	Site
	Good bool `json:",omitempty"` // the condition held, the Buggify fired or the Knob was changed
}

// A Tally counts the seeds that reached a site, and those in which it was good.
type Tally struct {
	Site
	Reached, Good uint64
	First         uint64 // the first seed that reached it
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
		}
		if n.Reached++; r.Good {
			n.Good++
		}
	}
}
