package hashtable

import (
	"math/rand/v2"
	"testing"
)

func TestTableAgreesWithMap(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2)) //nolint:gosec // the test must repeat
	var table Table[int]
	want := map[uint64]int{}
	for range 10_000 {
		key := r.Uint64N(64) << r.UintN(60) // many keys are 0, or start at the same slot
		if got := *table.At(key); got != want[key] {
			t.Fatalf("key %#x has the value %d, want %d", key, got, want[key])
		}
		*table.At(key)++
		want[key]++
	}
	delete(want, 0)
	if table.Len() != len(want) {
		t.Errorf("Len() = %d, want %d", table.Len(), len(want))
	}
}
