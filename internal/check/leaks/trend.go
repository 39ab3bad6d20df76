package leaks

import "slices"

// Only size tells a leak from a pool that has yet to fill, so these bound the pools that pass.
const (
	minGrowths  = 8    // repetitions with growth that make a leak, if they had enoughCalls together
	enoughCalls = 2500 // of operations
	maxGrowths  = 32   // that make a leak with fewer calls
	largestPool = 2048 // members
)

// A leak keeps its pace, while a cache of random keys fills ever more slowly. These are the shares of
// its earlier pace that a trend must keep.
const (
	steadyPace = 0.9  // from its first half to its second
	finalPace  = 0.75 // from its second third to its last, after maxGrowths
)

// A Trend holds the level of a class before the first repetition of the load, and after each one.
type Trend []int

// A Course is the verdict on a trend.
type Course uint8

// The courses.
const (
	Undecided Course = iota
	LevelsOff
	KeepsGrowing
)

// Peak returns the highest level so far.
func (t Trend) Peak() int { return slices.Max(t) }

// grew reports whether the last repetition has set a new peak.
func (t Trend) grew() bool { return t[len(t)-1] > t[:len(t)-1].Peak() }

// keepsPace reports whether the last n repetitions have gained a share of what the n before them did.
func (t Trend) keepsPace(n int, share float64) bool {
	middle := t[:len(t)-n].Peak()
	earlier := middle - t[:len(t)-2*n].Peak()
	return float64(t.Peak()-middle) >= share*float64(earlier)
}

// Judge judges a trend after a repetition. Calls is the number of operations in all repetitions.
func (t Trend) Judge(calls int) Course {
	if !t.grew() {
		// A repeated fault can miss its window, so growth may pause once.
		if len(t) > 2 && t[:len(t)-1].grew() {
			return Undecided
		}
		return LevelsOff
	}
	repetitions := len(t) - 1
	enough := t.growths() >= minGrowths && calls >= enoughCalls
	switch {
	case t.Peak() > largestPool, enough && t.keepsPace(repetitions/2, steadyPace):
		return KeepsGrowing
	case t.growths() < maxGrowths:
		return Undecided
	case t.keepsPace(repetitions/3, finalPace): // a pool that filled at first has hidden the leak's pace
		return KeepsGrowing
	}
	return Undecided // a cache is still filling, which may hide a leak
}

// Exhausts reports whether the trend explains why the service has stopped working.
// A pool often grows by a few members, most of them in the first repetition.
func (t Trend) Exhausts() bool {
	if t.growths() == 0 {
		return false
	}
	gain := t.Peak() - t[0]
	return gain >= minGrowths || t.growths() > 1 && 2*gain >= 3*(t[1]-t[0])
}

func (t Trend) growths() (count int) {
	for n := 2; n <= len(t); n++ {
		if t[:n].grew() {
			count++
		}
	}
	return count
}
