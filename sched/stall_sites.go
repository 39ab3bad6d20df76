package sched

// A siteTable maps the hash of a site to its counters. Most scheduling points look one up, which
// costs a third of what it does with a map. The zero value is an empty table.
type siteTable[V any] struct {
	slots []siteSlot[V] // a power of two of them, at most half in use
	used  int
}

type siteSlot[V any] struct {
	key   uint64
	used  bool
	value V
}

// at returns the value for key, which starts as zero. The pointer is valid until the next call.
func (t *siteTable[V]) at(key uint64) *V {
	if 2*t.used >= len(t.slots) {
		t.grow()
	}
	mask := uint64(len(t.slots)) - 1
	for i := key; ; i++ {
		slot := &t.slots[i&mask]
		if !slot.used {
			slot.key = key
			slot.used = true
			t.used++
		}
		if slot.key == key {
			return &slot.value
		}
	}
}

func (t *siteTable[V]) grow() {
	old := t.slots
	*t = siteTable[V]{slots: make([]siteSlot[V], max(16, 4*len(old)))}
	for _, slot := range old {
		if slot.used {
			*t.at(slot.key) = slot.value
		}
	}
}
