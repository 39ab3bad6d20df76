package shrink

import (
	"slices"
	"sort"
)

// Needed returns a sublist for which holds is true, and from which no single element can be left
// out if holds is monotonic. It must be true for the whole list. The last element of the shortest
// prefix for which it holds is needed, and the search repeats on the elements before that one.
func Needed[T any](list []T, holds func([]T) bool) (needed []T) {
	for len(list) > 0 {
		with := func(n int) bool { return holds(slices.Concat(list[:n], needed)) }
		if len(needed) > 0 && with(0) {
			break
		}
		last := sort.Search(len(list)-1, func(i int) bool { return with(i + 1) })
		list, needed = list[:last], slices.Insert(needed, 0, list[last])
	}
	return needed
}
