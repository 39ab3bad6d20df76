package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// CounterCalls describes, for [Of], a service with a counter for each key. The counters have to be
// linearizable: see [oracle.Counters].
type CounterCalls[C any] struct {
	// Add adds a positive number. It may retry only if the service drops duplicates.
	Add func(ctx context.Context, c C, key string, delta int) error

	// Read returns 0 for a missing key.
	Read func(ctx context.Context, c C, key string) (int, error)

	// Eventual allows stale reads. After the faults, all nodes have to agree on a value between the sums
	// of the acknowledged and of the attempted additions. Losses are excused as for [StoreCalls].
	Eventual bool
}

func (calls CounterCalls[C]) start(d driver[C]) Plan {
	require("CounterCalls", "Add", calls.Add != nil)
	require("CounterCalls", "Read", calls.Read != nil)
	if calls.Eventual {
		return calls.startEventual(d)
	}
	model := oracle.NewCounters()
	var keys keySet
	add := func(via route[C], key string, delta int) error {
		keys.add(key)
		return model.Add(via.client, key, delta, func() error { return calls.add(via, key, delta) })
	}
	read := func(via route[C], key string) error {
		return model.Read(via.client, key, func() (int, error) { return calls.read(via, key) })
	}
	reader := &quorumReader[C]{driver: d}
	return Plan{
		Ops:  counterOps(d, add, read),
		Goal: "the nodes serve every counter",
		Write: func(ctx context.Context, client int, value string) error {
			return add(d.from(ctx, client), "counter-"+value, 1)
		},
		CatchUp: func(nodes []*Node) func() error { return reader.eachKey(nodes, keys.sorted(), read) },
		Check:   func() error { return nameViolation("counter linearizability", model.Check()) },
	}
}

func (calls CounterCalls[C]) add(via route[C], key string, delta int) error {
	return via.send(func(ctx context.Context, c C) error { return calls.Add(ctx, c, key, delta) })
}

func (calls CounterCalls[C]) read(via route[C], key string) (int, error) {
	return fetch(via, func(ctx context.Context, c C) (int, error) { return calls.Read(ctx, c, key) })
}

// counterOps moves on to new counters, and varies the deltas, so that an addition with an unknown outcome
// rarely explains a lost or repeated one.
func counterOps[C any](d driver[C], add func(route[C], string, int) error, read func(route[C], string) error) []dst.Op {
	const callsPerKey = 20
	const maxDelta = 100
	key := func(call dst.Call) string { return fmt.Sprint("counter-", call.ID/callsPerKey) }
	addOp := func(ctx context.Context, call dst.Call) error {
		return add(d.from(ctx, call.Client), key(call), 1+d.w.Rand().IntN(maxDelta))
	}
	readOp := func(ctx context.Context, call dst.Call) error { return read(d.from(ctx, call.Client), key(call)) }
	return []dst.Op{{Name: "counter add", Weight: 60, Do: addOp}, {Name: "counter read", Weight: 40, Do: readOp}}
}

// sums holds the bounds of counters that are eventually consistent.
type sums struct {
	mu           sync.Mutex
	acknowledged map[string]int // since the last excused loss
	attempted    map[string]int
}

func (s *sums) forget() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.acknowledged = map[string]int{}
}

func (s *sums) add(key string, delta int, do func() error) error {
	s.mu.Lock()
	s.attempted[key] += delta
	acknowledged := s.acknowledged // a loss during the call excuses it too
	s.mu.Unlock()

	err := do()

	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		acknowledged[key] += delta
	} else if oracle.IsNotDone(err) {
		s.attempted[key] -= delta
	}
	return err
}

func (s *sums) compare(_ []*Node, values map[string]int) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, key := range slices.Sorted(maps.Keys(values)) {
		switch value := values[key]; {
		case value < s.acknowledged[key]:
			return violated("durability", "%q is %d, but the acknowledged additions amount to %d", key, value, s.acknowledged[key])
		case value > s.attempted[key]:
			return violated("at most once", "%q is %d, but all additions amount to %d", key, value, s.attempted[key])
		}
	}
	return nil
}

func (calls CounterCalls[C]) startEventual(d driver[C]) Plan {
	model := &sums{acknowledged: map[string]int{}, attempted: map[string]int{}}
	replicas := &convergence[C, int]{driver: d, compare: model.compare, forget: model.forget}
	replicas.read = func(n *Node, key string) (int, error) { return calls.read(d.to(n), key) }
	add := func(via route[C], key string, delta int) error {
		replicas.keys.add(key)
		replicas.excuseLosses()
		return model.add(key, delta, func() error { return calls.add(via, key, delta) })
	}
	read := func(via route[C], key string) error {
		_, err := calls.read(via, key)
		return err
	}
	probe := func(ctx context.Context, client int, value string) error {
		key := "counter-" + value
		err := add(d.from(ctx, client), key, 1)
		if err == nil {
			replicas.noteProbe(key, 1)
		}
		return err
	}
	return Plan{Ops: counterOps(d, add, read), Goal: "the counters converge", Write: probe, CatchUp: replicas.catchUp, Begin: replicas.begin}
}
