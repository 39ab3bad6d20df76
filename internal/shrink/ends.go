package shrink

import (
	"cmp"

	"github.com/dstkit/dst/internal/event/draw"
)

// A draw with fewer than fewChoices selects a case. One with more than manyChoices may be an ID. Those
// in between also turn on an option with some probability.
const fewChoices, manyChoices = 5, 256

// isWide reports whether a test may rely on a draw being unique.
func isWide(d draw.Draw) bool { return d.Bound == 0 || d.Bound > manyChoices }

// An end is a side of the range of a draw.
type end uint8

const (
	firstChoice end = iota
	lastChoice
)

// ends gives values at an end of their ranges to the draws of a run, in their order.
type ends struct {
	end   end
	wide  map[uint64]uint64    // the number of wide draws so far, by their bound
	turns map[draw.Site]uint64 // the number of a site, plus that of its draws so far
}

func newEnds(e end) *ends {
	return &ends{end: e, wide: map[uint64]uint64{}, turns: map[draw.Site]uint64{}}
}

// next returns the value for a draw.
func (e *ends) next(d draw.Draw) uint64 {
	e.turns[d.Site] = cmp.Or(e.turns[d.Site], uint64(len(e.turns))) + 1
	var distance uint64 // from the end
	if isWide(d) {
		distance = e.uniqueDistance(d)
	} else if e.end == lastChoice && d.Bound > 2 {
		distance = e.alternatingDistance(d)
	}
	if e.end == lastChoice {
		return d.Bound - 1 - distance
	}
	return distance
}

// uniqueDistance returns another distance for each wide draw. At the last choice they spread over half of
// the range, since a bug may need two draws to be close.
func (e *ends) uniqueDistance(d draw.Draw) uint64 {
	const sections = 8
	n := e.wide[d.Bound]
	e.wide[d.Bound]++
	switch {
	case d.Bound == 0:
		return n | n<<32 // some methods use only one half
	case e.end == firstChoice:
		return n % d.Bound
	}
	width := d.Bound / 2 / sections
	section := n % sections
	offset := n / sections % width
	return section*width + offset
}

// alternatingDistance lets adjacent sites, and the draws of each, take turns at the last two choices, since
// a bug may need two draws to be equal. It never leaves a draw as it is.
func (e *ends) alternatingDistance(d draw.Draw) uint64 {
	distance := e.turns[d.Site] % 2
	if d.Value == d.Bound-1-distance {
		return 1 - distance
	}
	return distance
}

// valuesAt returns the value at an end for each draw of a run.
func valuesAt(e end, run []draw.Draw) []uint64 {
	values := make([]uint64, len(run))
	all := newEnds(e)
	for i, d := range run {
		values[i] = all.next(d)
	}
	return values
}
