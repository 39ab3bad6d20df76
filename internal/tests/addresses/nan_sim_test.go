//go:build dst

package addresses

import (
	"math"
	"testing"

	"github.com/dstkit/dst"
)

// Keys with one hash would split a full table without end.
func TestManyNaNKeys(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		m := map[float64]int{}
		for i := range 3000 {
			m[math.NaN()] = i
		}
		if len(m) != 3000 {
			w.Failf("the map has %d entries, want 3000", len(m))
		}
	}, dst.Seeds(1))
}
