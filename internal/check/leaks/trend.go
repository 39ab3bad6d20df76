package leaks

import "slices"

// Only size tells a leak from a pool that has yet to fill, so these bound the pools that pass.
const (
	minGrowths  = 8    // repetitions with growth that make a leak, if they had enoughCalls together
	enoughCalls = 2500 // of operations
	maxGrowths  = 32   // that make a leak in any case
	largestPool = 2048 // members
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

// grew reports whether the last repetition has set a new peak, at half of the earlier pace or
// more. A cache of random keys fills ever more slowly, while a leak keeps its pace.
func (t Trend) grew() bool {
	earlier := t[:len(t)-1]
	gain := t[len(t)-1] - earlier.Peak()
	return gain > 0 && 2*gain*(len(earlier)-1) >= earlier.Peak()-t[0]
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
	if n := t.growths(); n >= minGrowths && calls >= enoughCalls || n >= maxGrowths || t.Peak() > largestPool {
		return KeepsGrowing
	}
	return Undecided
}

// Exhausts reports whether the trend explains why the service has stopped working.
// A pool often grows once, by a few members.
func (t Trend) Exhausts() bool {
	return t.growths() > 1 || t.growths() == 1 && t.Peak()-t[0] >= minGrowths
}

func (t Trend) growths() (count int) {
	for n := 2; n <= len(t); n++ {
		if t[:n].grew() {
			count++
		}
	}
	return count
}
