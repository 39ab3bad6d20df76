package shrink

import "slices"

// Needed returns a sublist for which holds is true, and from which no single element can be left
// out if holds is monotonic. It must be true for the whole list. The sublist is not empty.
func Needed[T any](list []T, holds func([]T) bool) []T {
	needed, _ := bisect(list, len(list), 1, slices.Clone, func(sublist []T, _ ...[]T) bool { return len(sublist) > 0 && holds(sublist) })
	return needed
}

// bisect returns the elements of a list that are needed for holds to be true of their variant, or false
// if those are more than most. The last element of the shortest prefix for which it holds is needed, and
// the search repeats on the elements before that one. See [Boundary] for width.
func bisect[T, V any](list []T, most, width int, variant func([]T) V, holds func(V, ...V) bool) (needed []T, ok bool) {
	prefix := func(n int) V { return variant(slices.Concat(list[:n], needed)) }
	for len(list) > 0 {
		n := len(list)
		if holds(prefix(0), prefix(n-1), prefix((n-1)/2)) {
			break
		}
		if len(needed) == most {
			return nil, false
		}
		// A failure tends to follow the fault that triggers it, so the last element is tested first.
		if n > 1 && holds(prefix(n-1)) {
			n = Boundary(n-1, 0, width, prefix, holds)
		}
		needed = slices.Insert(needed, 0, list[n-1])
		list = list[:n-1]
	}
	return needed, true
}

// Boundary bisects between variant good, for which holds is true, and variant bad. It returns a good
// variant that is next to a bad one. Holds gets up to width variants: the one to test, and those that
// may come next.
func Boundary[V any](good, bad, width int, variant func(int) V, holds func(V, ...V) bool) int {
	for max(good-bad, bad-good) > 1 {
		var list []V
		for _, n := range midpoints(min(good, bad), max(good, bad), width) {
			list = append(list, variant(n))
		}
		middle := (good + bad) / 2
		if holds(list[0], list[1:]...) {
			good = middle
		} else {
			bad = middle
		}
	}
	return good
}

// midpoints returns the first n points that a bisection of (lo, hi) may visit, breadth first.
func midpoints(lo, hi, n int) (points []int) {
	for queue := [][2]int{{lo, hi}}; len(queue) > 0 && len(points) < n; queue = queue[1:] {
		if lo, hi := queue[0][0], queue[0][1]; hi-lo > 1 {
			middle := (lo + hi) / 2
			points, queue = append(points, middle), append(queue, [2]int{middle, hi}, [2]int{lo, middle})
		}
	}
	return points
}
