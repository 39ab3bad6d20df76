// Package hashtable is a table for keys that are hashes already. The simulator looks one up at most
// scheduling points, which costs a third of what it does with a map.
package hashtable

// A Table maps hashes to values. The zero value is an empty table.
type Table[V any] struct {
	slots []slot[V] // a power of two of them, at most half in use
	used  int
	zero  V // for the key 0, which marks a free slot
}

type slot[V any] struct {
	key   uint64
	value V
}

// At returns the value for key, which starts as zero. The pointer is valid until the next call.
func (t *Table[V]) At(key uint64) *V {
	if key == 0 {
		return &t.zero
	}
	if 2*t.used >= len(t.slots) {
		t.grow()
	}
	mask := uint64(len(t.slots)) - 1
	for i := key; ; i++ {
		s := &t.slots[i&mask]
		if s.key == 0 {
			s.key = key
			t.used++
		}
		if s.key == key {
			return &s.value
		}
	}
}

// Len returns the number of keys other than 0.
func (t *Table[V]) Len() int { return t.used }

func (t *Table[V]) grow() {
	old := t.slots
	t.slots = make([]slot[V], max(16, 4*len(old)))
	t.used = 0
	for _, s := range old {
		if s.key != 0 {
			*t.At(s.key) = s.value
		}
	}
}
