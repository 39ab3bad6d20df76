package draw

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// A deck holds the draws that a site has made in an earlier run.
type deck struct {
	draws []Draw
	own   map[uint64][]int // the indexes of those that each owner has yet to draw
	dealt []bool
	first int // all before this one are dealt
}

// A Table holds the draws of a run, to be dealt in another.
type Table struct {
	decks  map[Site]*deck
	owners map[uint64]bool
	keys   map[uint64]bool // of the draws that have been dealt
}

// NewTable returns a table for one run.
func NewTable(draws []Draw) *Table {
	t := &Table{decks: map[Site]*deck{}, owners: map[uint64]bool{}, keys: map[uint64]bool{}}
	for _, d := range draws {
		k := t.decks[d.Site]
		if k == nil {
			k = &deck{own: map[uint64][]int{}}
			t.decks[d.Site] = k
		}
		k.own[d.Owner] = append(k.own[d.Owner], len(k.draws))
		k.draws = append(k.draws, d)
		k.dealt = append(k.dealt, false)
		t.owners[d.Owner] = true
	}
	return t
}

// Held returns the earlier value of a draw, if it has one. A goroutine gets its own draws at each site
// again. One that the earlier run did not have takes those that are left, since a fault may have
// given it another ancestry.
func (t *Table) Held(d Draw) (value uint64, ok bool) {
	k := t.decks[d.Site]
	if k == nil {
		return 0, false
	}
	if !t.owners[d.Owner] {
		for k.first < len(k.draws) && k.dealt[k.first] {
			k.first++
		}
		return t.deal(k, k.first, d)
	}
	own := k.own[d.Owner]
	if len(own) == 0 {
		return 0, false
	}
	k.own[d.Owner] = own[1:]
	return t.deal(k, own[0], d)
}

// Latest is like Held, but deals the draws of each site from the last to the first. A first attempt
// then gets the numbers that only a retry had.
func (t *Table) Latest(d Draw) (value uint64, ok bool) {
	k := t.decks[d.Site]
	if k == nil {
		return 0, false
	}
	k.first++
	return t.deal(k, len(k.draws)-k.first, d)
}

func (t *Table) deal(k *deck, i int, d Draw) (value uint64, ok bool) {
	if i < 0 || i >= len(k.draws) || k.dealt[i] || k.draws[i].Bound != d.Bound {
		return 0, false
	}
	k.dealt[i] = true
	t.keys[k.draws[i].Key] = true
	return k.draws[i].Value, true
}

// Fresh returns the value of a draw that has no earlier one. If its own has been dealt to another
// draw, it gets a new one, since a test may rely on random numbers being unique.
func (t *Table) Fresh(d Draw) uint64 {
	if !t.keys[d.Key] {
		return d.Value
	}
	bits := sched.NewStream(d.Key).Uint64()
	if d.Bound == 0 {
		return bits
	}
	return bits % d.Bound
}

// Lacks reports whether a run has left out some draws of an earlier one.
func Lacks(run, earlier []Draw) bool {
	keys := map[uint64]bool{}
	for _, d := range run {
		keys[d.Key] = true
	}
	return slices.ContainsFunc(earlier, func(d Draw) bool { return !keys[d.Key] })
}
