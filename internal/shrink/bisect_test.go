package shrink

import (
	"slices"
	"testing"
)

func TestNeeded(t *testing.T) {
	all := []int{0, 1, 2, 3, 4, 5, 6}
	for _, want := range [][]int{{0}, {3}, {6}, {0, 6}, {2, 3, 5}, all} {
		got := Needed(all, func(list []int) bool {
			return !slices.ContainsFunc(want, func(n int) bool { return !slices.Contains(list, n) })
		})
		if !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
