//go:build dst

package chaos

import (
	"testing"

	"github.com/dstkit/dst"
)

func TestMaxFaults(t *testing.T) {
	const kinds = dst.Pauses | dst.Crashes | dst.Partitions
	for limit, reached := range map[int]func(most int) bool{
		0: func(most int) bool { return most > 2 },
		2: func(most int) bool { return most == 2 },
	} {
		most := 0
		dst.Run(t, func(w *dst.World) {
			for _, name := range []string{"a", "b", "c"} {
				w.Host(name, func() error { select {} })
			}
			faults := w.Chaos(dst.Chaos{Kinds: kinds, MaxFaults: limit})
			faults.Wait()
			most = max(most, faults.Count(kinds))
		}, dst.Seeds(20))
		if !reached(most) {
			t.Errorf("with MaxFaults %d, a run had %d faults", limit, most)
		}
	}
}
