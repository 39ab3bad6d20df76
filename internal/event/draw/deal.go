package draw

import (
	"slices"

	"github.com/dstkit/dst/sched"
)

// A deck holds the draws that a site has made in an earlier run.
type deck struct {
	draws []Draw
	dealt []bool
	first int // all before this one are dealt

	// own holds the indexes of each owner's draws. Those that it has made in a row, as to fill a buffer,
	// form a series. The first series is the current one.
	own map[uint64][][]int
}

// A Table holds the draws of a run, to be dealt in another.
type Table struct {
	decks  map[Site]*deck
	owners map[uint64]bool
	latest map[uint64]Site // at which each owner has drawn in the new run
	keys   map[uint64]bool // of the draws that have been dealt
}

// NewTable returns a table for one run.
func NewTable(draws []Draw) *Table {
	t := &Table{decks: map[Site]*deck{}, owners: map[uint64]bool{}, latest: map[uint64]Site{}, keys: map[uint64]bool{}}
	latest := map[uint64]Site{}
	for _, d := range draws {
		k := t.decks[d.Site]
		if k == nil {
			k = &deck{own: map[uint64][][]int{}}
			t.decks[d.Site] = k
		}
		series := k.own[d.Owner]
		if series == nil {
			series = [][]int{nil} // the current one, before the owner has come to the site
		}
		if len(series) == 1 || latest[d.Owner] != d.Site {
			series = append(series, nil)
		}
		series[len(series)-1] = append(series[len(series)-1], len(k.draws))
		k.own[d.Owner] = series
		k.draws = append(k.draws, d)
		k.dealt = append(k.dealt, false)
		latest[d.Owner] = d.Site
		t.owners[d.Owner] = true
	}
	return t
}

// Held returns the earlier value of a draw, if it has one. A goroutine gets its own draws at each site
// again, and a longer or shorter series does not move the next. A goroutine that the earlier run did not
// have takes the draws that are left, since a fault may have given it another ancestry.
func (t *Table) Held(d Draw) (value uint64, ok bool) {
	previous, hasDrawn := t.latest[d.Owner]
	t.latest[d.Owner] = d.Site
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
	series := k.own[d.Owner]
	continues := hasDrawn && previous == d.Site
	if !continues && len(series) > 0 {
		series = series[1:]
		k.own[d.Owner] = series
	}
	if len(series) == 0 || len(series[0]) == 0 {
		return 0, false
	}
	i := series[0][0]
	series[0] = series[0][1:]
	return t.deal(k, i, d)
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
