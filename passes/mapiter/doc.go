// Package mapiter defines an Analyzer that reports map iterations whose order
// has an effect outside of the loop.
//
// # Analyzer mapiter
//
// mapiter: report map iterations whose order can be seen
//
// Go iterates over a map in random order. That is harmless if the result does not depend
// on the order: the loop sums integers, fills another map, or collects keys that are sorted
// afterwards. It is not harmless if the loop sends, writes,
// logs, draws random numbers, starts goroutines, takes the first match, keeps the
// last value, adds floats, concatenates strings or appends to a slice that
// is not sorted later; or if it calls a function that does one of these. The finding
// then has the chain of calls:
//
//	for name, child := range dir.children { // draws randomness: rand.Rand.IntN
//		if rng.IntN(2) == 0 {
//			keep(name, child)
//		}
//	}
//
// The same applies to maps.Keys, maps.Values and maps.All, sync.Map.Range, and
// reflect's MapKeys and MapRange. For plain loops over keys that can be sorted, the
// suggested fix is
//
//	for _, name := range slices.Sorted(maps.Keys(dir.children)) {
//		child := dir.children[name]
//
// Not reported on purpose: closing, stopping or cancelling everything in the map;
// a panic in the loop; entries put into another map under a key that
// may repeat; predicates and callbacks of which only the result counts.
//
// The finding is serious if the order reaches data: a list, a string, a hash or a chosen entry that is
// not only logged, and that no sort without ties cures. All other findings are warnings.
//
// In a simulation the order follows from the seed, so with -sim nothing is reported.
// Maps keyed by pointers cannot be sorted by key; the escape analyzer reports those.
package mapiter
