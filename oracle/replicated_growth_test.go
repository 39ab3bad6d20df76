package oracle_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/dstkit/dst/oracle"
)

// The histories have five clients, and one call in ten fails.
const (
	growthClients = 5
	growthRarity  = 30
)

// Each prepare function records about n operations of a correct service, and returns their check.
var growingChecks = []struct {
	name    string
	prepare func(r *rand.Rand, n int) (check func() error)
}{
	{"feed", prepareFeed},
	{"machine", prepareMachine},
	{"replicas", prepareReplicas},
	{"map", prepareMap},
	{"store", prepareStore},
	{"trims", prepareTrims},
	{"deliveries", prepareDeliveries},
	{"counters", sampler(sampleCounters).prepare},
	{"lease", sampler(sampleLease).prepare},
	{"strict serializable", sampleTransactions(oracle.StrictSerializable).prepare},
	{"snapshot isolation", sampleTransactions(oracle.SnapshotIsolation).prepare},
}

func prepareFeed(r *rand.Rand, n int) func() error {
	h := drawFeed(r, feedShape{calls: n, clients: growthClients, rarity: growthRarity})
	h.watch(r, 0, len(h.changes)/2)
	for first := 0; first+10 < len(h.changes); first += 20 {
		h.watch(r, first, first+10)
	}
	return h.record().Check
}

// A machine checks as it records, so all of that counts.
func prepareMachine(_ *rand.Rand, n int) func() error {
	return func() error {
		m := oracle.NewMachine()
		for _, name := range []string{"a", "b", "c"} {
			node := m.As(name)
			for index := range uint64(n) {
				node.Apply(index, "command")
			}
			m.Applied(name)
		}
		return m.Check()
	}
}

func prepareReplicas(r *rand.Rand, n int) func() error {
	e := oracle.NewEffects[int](oracle.ExactlyOnce | oracle.InOrder)
	var calls []timedCall
	var log []int
	for id := range n {
		t := drawTiming(r, id, growthClients, growthRarity)
		if t.fate.takesPlace() {
			log = append(log, id)
		}
		calls = append(calls, timedCall{t, func(wait func() error) { _ = e.Request(id, wait) }})
	}
	perform(calls)
	return func() error {
		if err := e.CompareReplica("a", log); err != nil {
			return err
		}
		return e.CompareReplica("b", log[:len(log)/2])
	}
}

// prepareMap has the keys and the mix of cluster.Map: two keys are in use at a time.
func prepareMap(r *rand.Rand, n int) func() error {
	m := oracle.NewMap[int, int]()
	values := map[int]int{}
	sent := map[int]int{}
	var calls []timedCall
	for id := 1; id <= n; id++ {
		c := timedCall{timing: drawTiming(r, id, growthClients, growthRarity)}
		key := id/30 + r.IntN(2)
		current := values[key]
		old := sent[key]
		changes := false
		switch choice := r.IntN(100); {
		case choice < 35:
			changes = true
			sent[key] = id
			c.call = func(wait func() error) { _ = m.Put(key, id, wait) }
		case choice < 80:
			sent[key] = current
			c.call = func(wait func() error) { _, _ = m.Get(key, func() (int, error) { return current, wait() }) }
		default:
			changes = current == old
			c.call = func(wait func() error) { _, _ = m.PutIf(key, old, id, func() (bool, error) { return changes, wait() }) }
		}
		if changes && c.fate.takesPlace() {
			values[key] = id
		}
		calls = append(calls, c)
	}
	perform(calls)
	return m.Check
}

// Allocated bytes stand in for time, which a busy machine would distort.
func TestTenTimesTheOperations(t *testing.T) {
	const n = 1000
	const limit = 15
	for _, c := range growingChecks {
		t.Run(c.name, func(t *testing.T) {
			cost := func(n int) float64 {
				check := c.prepare(rand.New(rand.NewPCG(1, 0)), n)
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				err := check()
				runtime.ReadMemStats(&after)
				if err != nil {
					t.Fatal(err)
				}
				return float64(after.TotalAlloc - before.TotalAlloc)
			}
			ratio := cost(10*n) / cost(n)
			t.Logf("ten times the operations allocate %.1f times as much", ratio)
			if ratio > limit {
				t.Errorf("want at most %d times", limit)
			}
		})
	}
}

func BenchmarkTenTimesTheOperations(b *testing.B) {
	for _, c := range growingChecks {
		for _, n := range []int{200, 2000, 20000} {
			b.Run(fmt.Sprintf("%s/n=%d", c.name, n), func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					b.StopTimer() // a check may remember its verdict, so each needs a new record
					check := c.prepare(rand.New(rand.NewPCG(1, 0)), n)
					runtime.GC()
					b.StartTimer()
					if err := check(); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
