//go:build dst

// Package addresses tests that no run depends on where objects are in memory.
package addresses

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"reflect"
	"slices"
	"sync"
	"testing"
	"unsafe"

	"github.com/dstkit/dst"
)

// replay runs body twice under each seed and fails if the results differ. The second run has
// mirrored set, and must then put its objects at other addresses. It returns the number of
// distinct results.
func replay(t *testing.T, seeds int, body func(w *dst.World, mirrored bool) string) int {
	t.Helper()
	t.Setenv("DST_PART", "1/1")
	t.Setenv("DST_WORKERS", "0") // all seeds in this process
	t.Setenv("DST_SHRINK", "0")  // a minimized run differs from the first one anyway
	results := map[uint64]string{}
	for _, mirrored := range []bool{false, true} {
		dst.Run(t, func(w *dst.World) {
			got := body(w, mirrored)
			if !mirrored {
				results[w.Seed()] = got
			} else if want := results[w.Seed()]; got != want {
				w.Failf("result depends on addresses:\n%.300s\n%.300s", got, want)
			}
		}, dst.Seeds(seeds))
	}
	return len(slices.Compact(slices.Sorted(maps.Values(results))))
}

// A subject is a map under test.
type subject[K comparable] interface {
	Store(key K, value int)
	Remove(key K)
	Clear()
	Clone()
	All() iter.Seq2[K, int]
}

type builtin[K comparable] struct{ m map[K]int }

func (b *builtin[K]) Store(key K, value int) { b.m[key] = value }
func (b *builtin[K]) Remove(key K)           { delete(b.m, key) }
func (b *builtin[K]) Clear()                 { clear(b.m) }
func (b *builtin[K]) All() iter.Seq2[K, int] { return maps.All(b.m) }

func (b *builtin[K]) Clone() {
	original := b.m
	b.m = maps.Clone(original)
	clear(original) // must not affect the clone
}

// A large value is stored outside the map's groups.
type large [20]int

type reflected[K comparable] struct{ m reflect.Value }

func (r reflected[K]) Store(key K, value int) {
	r.m.SetMapIndex(reflect.ValueOf(key), reflect.ValueOf(large{value}))
}
func (r reflected[K]) Remove(key K) { r.m.SetMapIndex(reflect.ValueOf(key), reflect.Value{}) }
func (r reflected[K]) Clear()       { r.m.Clear() }
func (r reflected[K]) Clone()       {}

func (r reflected[K]) All() iter.Seq2[K, int] {
	return func(yield func(K, int) bool) {
		for it := r.m.MapRange(); it.Next(); {
			if key, _ := reflect.TypeAssert[K](it.Key()); !yield(key, int(it.Value().Index(0).Int())) {
				return
			}
		}
	}
}

type concurrent[K comparable] struct{ m sync.Map }

func (c *concurrent[K]) Clear() { c.m.Clear() }
func (c *concurrent[K]) Clone() {}

func (c *concurrent[K]) Store(key K, value int) {
	if value%2 == 0 {
		c.m.Store(key, value)
	} else if old, loaded := c.m.LoadOrStore(key, value); loaded {
		c.m.CompareAndSwap(key, old, value)
	}
	c.m.CompareAndSwap(key, -1, -2) // neither matches
	c.m.CompareAndDelete(key, -1)
}

func (c *concurrent[K]) Remove(key K) {
	old, _ := c.m.Load(key)
	if value, _ := old.(int); value%2 == 0 {
		c.m.Delete(key)
	} else {
		c.m.CompareAndDelete(key, old)
	}
}

func (c *concurrent[K]) All() iter.Seq2[K, int] {
	return func(yield func(K, int) bool) {
		for k, v := range c.m.Range {
			key, _ := k.(K)
			if value, _ := v.(int); !yield(key, value) {
				return
			}
		}
	}
}

// A model applies random operations to a subject and checks its iterations against the language
// specification. The value stored for keys[i] is i modulo len(keys).
type model[K comparable] struct {
	w       *dst.World
	subject subject[K]
	syncMap bool // Range may continue over cleared entries, and never repeats a key
	keys    []K
	values  map[int]int  // by index of the key
	pending map[int]bool // entries that the current iteration still has to visit
	visited map[int]bool
	order   []int // of all visits
}

func (m *model[K]) mutate() {
	i := m.w.Rand().IntN(len(m.keys))
	key := m.keys[i]
	if _, present := m.values[i]; present && key != m.keys[i] {
		return // a NaN key can be neither replaced nor deleted
	}
	if m.w.Rand().IntN(3) > 0 {
		m.values[i] = i + len(m.keys)*m.w.Rand().IntN(1000)
		m.subject.Store(key, m.values[i])
		return
	}
	m.subject.Remove(key)
	delete(m.values, i)
	delete(m.pending, i)
	if !m.syncMap {
		delete(m.visited, i)
	}
}

func (m *model[K]) Clear() {
	m.subject.Clear()
	clear(m.values)
	clear(m.pending)
	clear(m.visited)
}

// iterate visits all entries, with the given number of mutations after each.
func (m *model[K]) iterate(mutations int) {
	m.pending, m.visited = map[int]bool{}, map[int]bool{}
	for i := range m.values {
		m.pending[i] = true
	}
	for key, value := range m.subject.All() {
		i := value % len(m.keys)
		if want, present := m.values[i]; !present || value != want || m.visited[i] {
			m.w.Fatalf("entry %d: value %d, want %d; present %t, already visited %t", i, value, want, present, m.visited[i])
		}
		if want := m.keys[i]; key != want && want == m.keys[i] {
			m.w.Fatalf("entry %d: key %v, want %v", i, key, want)
		}
		m.visited[i] = true
		delete(m.pending, i)
		m.order = append(m.order, i)
		for range mutations {
			m.mutate()
		}
		if !m.syncMap && m.w.Rand().IntN(4*len(m.keys)) == 0 {
			m.Clear()
			m.mutate()
		}
	}
	if len(m.pending) > 0 {
		m.w.Fatalf("%d entries were not visited", len(m.pending))
	}
}

func (m *model[K]) run() {
	for range 6 {
		for range m.w.Rand().IntN(len(m.keys)) {
			m.mutate()
		}
		m.iterate(m.w.Rand().IntN(4))
		switch m.w.Rand().IntN(6) {
		case 0:
			m.Clear()
		case 1, 2:
			m.subject.Clone()
		}
	}
}

// cells has enough elements for a map to split its table.
var cells [2501]int

// checkKeys tests each kind of map with the keys that newKey makes from an index and a pointer.
func checkKeys[K comparable](newKey func(i int, p *int) K) func(*testing.T) {
	return func(t *testing.T) {
		seeds := 3
		if testing.Short() {
			seeds = 1
		}
		replay(t, seeds, func(w *dst.World, mirrored bool) string {
			objects := cells[:]
			if mirrored {
				objects = make([]int, len(cells))
			}
			keys := make([]K, len(objects))
			for i := range keys {
				keys[i] = newKey(i, &objects[i])
			}
			var order []int
			for _, size := range []int{7, 15, 101, len(keys)} {
				hinted := reflect.ValueOf(make(map[K]large, size/2))
				for _, s := range []subject[K]{&builtin[K]{map[K]int{}}, reflected[K]{hinted}, &concurrent[K]{}} {
					_, syncMap := s.(*concurrent[K])
					m := model[K]{w: w, subject: s, syncMap: syncMap, keys: keys[:size], values: map[int]int{}}
					m.run()
					order = append(order, m.order...)
				}
			}
			return fmt.Sprint(w.Fingerprint(), order)
		})
	}
}

func TestMapsAgainstModel(t *testing.T) {
	type nested struct {
		name     string
		pointers [20]*int
	}
	type weighted struct {
		weight float64
		p      *int
	}
	t.Run("pointer", checkKeys(func(_ int, p *int) *int { return p }))
	t.Run("unsafe", checkKeys(func(_ int, p *int) unsafe.Pointer { return unsafe.Pointer(p) }))
	t.Run("channel", checkKeys(func(int, *int) chan int { return make(chan int) }))
	t.Run("nested", checkKeys(func(_ int, p *int) nested { return nested{"key", [20]*int{3: p}} }))
	t.Run("NaN", checkKeys(func(i int, p *int) weighted { return weighted{[]float64{math.NaN(), 0, 1}[i%3], p} }))
	t.Run("mixed", checkKeys(func(i int, p *int) any {
		return []any{i, p, [1]any{p}, reflect.ArrayOf(i, reflect.TypeFor[byte]())}[i%4]
	}))
}

// These maps are filled outside of any world.
var initMap, initSyncMap = fill(12)

func fill(n int) (map[*int]int, *concurrent[*int]) {
	plain, synced := map[*int]int{}, new(concurrent[*int])
	for i := range n {
		plain[&i] = i
		synced.Store(&i, i)
	}
	return plain, synced
}

func values(all iter.Seq2[*int, int]) (list []int) {
	for _, value := range all {
		list = append(list, value)
	}
	return list
}

func TestOrderVariesWithSeed(t *testing.T) {
	for name, order := range map[string]func() []int{
		"map":           func() []int { m, _ := fill(12); return values(maps.All(m)) },
		"sync.Map":      func() []int { _, m := fill(4); return values(m.All()) },
		"init map":      func() []int { return values(maps.All(initMap)) },
		"init sync.Map": func() []int { return values(initSyncMap.All()) },
		"stack map": func() (list []int) {
			m := map[*int]int{}
			for i := range 8 {
				m[&i] = i
			}
			for _, i := range m {
				list = append(list, i)
			}
			return list
		},
	} {
		t.Run(name, func(t *testing.T) {
			if n := replay(t, 20, func(*dst.World, bool) string { return fmt.Sprint(order()) }); n < 4 {
				t.Errorf("20 seeds gave %d orders, want at least 4", n)
			}
		})
	}
}

// A bug that needs two particular entries to come first must be within reach.
func TestEveryPairCanComeFirst(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		const size = 12
		m, _ := fill(size)
		pairs := map[[2]int]bool{}
		for range 5000 {
			pairs[[2]int(values(maps.All(m)))] = true
		}
		if len(pairs) != size*(size-1) {
			w.Failf("%d pairs came first, want %d", len(pairs), size*(size-1))
		}
	}, dst.Seeds(1))
}

// Outside of worlds, goroutines use a sync.Map in parallel.
func TestSyncMapInParallel(t *testing.T) {
	const workers, increments, counters = 4, 2000, 20
	var c concurrent[*int]
	var wg sync.WaitGroup
	for range workers {
		wg.Go(func() {
			for i := 0; i < increments; {
				key, scratch := &cells[i%counters], new(int)
				c.m.Store(scratch, 0)
				old, _ := c.m.LoadOrStore(key, 0)
				if n, _ := old.(int); c.m.CompareAndSwap(key, old, n+1) {
					i++
				}
				c.m.Delete(scratch)
			}
		})
	}
	wg.Wait()
	if got, want := values(c.All()), slices.Repeat([]int{workers * increments / counters}, counters); !slices.Equal(got, want) {
		t.Errorf("counters are %v, want %v", got, want)
	}
}
