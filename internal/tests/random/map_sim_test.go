//go:build dst

package random

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/dstkit/dst"
)

// worstPair returns the share of seeds that is furthest from a half, among the shares in which one of
// the first keys precedes another. Order returns the keys 0 to size-1 of a map.
func worstPair(t *testing.T, order func() []int) float64 {
	t.Helper()
	const seeds, keys = 300, 9
	var precedes [keys][keys]float64
	for seed := range uint64(seeds) {
		run(t, seed+1, func(*dst.World) {
			visited := slices.DeleteFunc(order(), func(key int) bool { return key >= keys })
			for i, a := range visited {
				for _, b := range visited[i+1:] {
					precedes[a][b]++
				}
			}
		})
	}
	worst := 0.5
	for a := range keys {
		for b := range a {
			if share := precedes[a][b] / seeds; math.Abs(share-0.5) > math.Abs(worst-0.5) {
				worst = share
			}
		}
	}
	return worst
}

func orderOfMap(size int) func() []int {
	m := map[int]bool{}
	for key := range size {
		m[key] = true
	}
	return func() []int { return slices.Collect(maps.Keys(m)) }
}

func orderOfSyncMap() (order []int) {
	var m sync.Map
	for key := range 50 {
		m.Store(key, key)
	}
	for key := range m.Range {
		n, _ := key.(int)
		order = append(order, n)
	}
	return order
}

// In ordinary Go each map has a hash seed of its own, so either of two keys comes first half the time.
func TestEitherKeyComesFirst(t *testing.T) {
	const tolerance = 0.15 // five standard deviations
	for name, order := range map[string]func() []int{
		"9": orderOfMap(9), "100": orderOfMap(100), "3000": orderOfMap(3000), "sync.Map": orderOfSyncMap,
	} {
		if share := worstPair(t, order); math.Abs(share-0.5) > tolerance {
			t.Errorf("map %s: one key precedes another under %.0f%% of the seeds", name, 100*share)
		}
	}
	rotated := worstPair(t, func() []int {
		keys, start := slices.Sorted(slices.Values(orderOfMap(100)())), rand.IntN(100)
		return slices.Concat(keys[start:], keys[:start])
	})
	if math.Abs(rotated-0.5) <= tolerance {
		t.Errorf("a fixed order with a random start passes, with %.0f%%", 100*rotated)
	}
}

// An entry that exists throughout is visited once, with its current value, and a deleted one is not.
func TestMapChangesDuringIteration(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		size := []int{9, 14, 100, 890, 1800, 5000}[w.Seed()%6]
		m := map[string]int{}
		unvisited := map[string]bool{}
		for i := range size {
			m[fmt.Sprint(i)] = i
			unvisited[fmt.Sprint(i)] = true
		}
		visited := map[string]bool{}
		next := size
		for key, value := range m {
			if current, ok := m[key]; !ok || current != value || visited[key] {
				w.Fatalf("key %s has the value %d, not %d; present: %v, visited before: %v", key, value, current, ok, visited[key])
			}
			visited[key] = true
			delete(unvisited, key)
			other := fmt.Sprint(w.Rand().IntN(size))
			if _, ok := m[other]; ok && w.Rand().IntN(2) == 0 {
				m[other]++
			} else {
				delete(m, other)
				delete(unvisited, other)
			}
			for range w.Rand().IntN(4) {
				if next < 4*size {
					m[fmt.Sprint(next)] = next
					next++
				}
			}
		}
		if len(unvisited) > 0 {
			w.Failf("%d of %d keys were not visited", len(unvisited), size)
		}
	}, dst.Seeds(36))
}

func TestNaNKeysAndClear(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		m := map[float64]int{}
		for i := range 20 {
			m[math.NaN()] = i
		}
		grow := func() {
			for i := range 2000 {
				m[float64(i)] = -1
			}
		}
		nans := 0
		for key := range m {
			grow()
			if math.IsNaN(key) {
				nans++
			}
		}
		if nans != 20 {
			w.Failf("visited %d of 20 NaNs in a growing map", nans)
		}
		visits := 0
		for range m {
			visits++
			clear(m)
		}
		if visits != 1 {
			w.Failf("visited %d entries of a map that is cleared at the first", visits)
		}
	})
}

// As in Go, a sync.Map keeps its order, and another with the same keys has its own.
func TestEachSyncMapHasItsOrder(t *testing.T) {
	run(t, 1, func(w *dst.World) {
		var m sync.Map
		for key := range 50 {
			m.Store(key, key)
		}
		var orders [2][]any
		for i := range orders {
			for key := range m.Range {
				orders[i] = append(orders[i], key)
			}
		}
		if !slices.Equal(orders[0], orders[1]) {
			w.Failf("one map has the orders %v and %v", orders[0], orders[1])
		}
		first := orderOfSyncMap()
		if slices.Equal(first, orderOfSyncMap()) {
			w.Failf("two maps have the order %v", first)
		}
	})
}
