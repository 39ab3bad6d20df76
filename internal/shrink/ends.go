package shrink

import (
	"cmp"

	"github.com/dstkit/dst/internal/event/draw"
)

// A draw with fewer than fewChoices selects a case. One with more may turn on an option with some probability.
const fewChoices = 5

// An end is a side of the range of a draw.
type end uint8

const (
	firstChoice end = iota
	lastChoice
)

// ends gives values at an end of their ranges to the draws of a run, in their order.
type ends struct {
	end   end
	turns map[draw.Site]uint64 // the number of a site, plus that of its draws so far
}

func newEnds(e end) *ends {
	return &ends{end: e, turns: map[draw.Site]uint64{}}
}

// next returns the value for a draw.
func (e *ends) next(d draw.Draw) uint64 {
	e.turns[d.Site] = cmp.Or(e.turns[d.Site], uint64(len(e.turns))) + 1
	switch {
	case e.end == firstChoice:
		return 0
	case d.Bound > 2:
		return d.Bound - 1 - e.alternatingDistance(d)
	}
	return d.Bound - 1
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
