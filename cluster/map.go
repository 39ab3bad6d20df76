package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// Map is the workload of a linearizable key-value store, with [oracle.Map] as its model.
// [MapCalls] has more operations.
//
// Get returns "" for a missing key. Swap, which may be nil, is compare-and-swap: it sets the key to
// value if it holds old, and reports whether it did. Old is never "".
//
// After the faults, each node has to serve a get of every key. If the followers refused gets with
// [oracle.NotDone] before the faults, they may do so afterward too.
func Map[C any](
	put func(ctx context.Context, c C, key, value string) error,
	get func(ctx context.Context, c C, key string) (string, error),
	swap func(ctx context.Context, c C, key, old, value string) (bool, error),
) Workload[C] {
	require("Map", "put", put != nil)
	require("Map", "get", get != nil)
	return Of(MapCalls[C]{Put: put, Get: get, Swap: swap})
}

// MapCalls describes, for [Of], a linearizable store with more operations than that of [Map].
type MapCalls[C any] struct {
	// Put, Get and the optional Swap are the functions of [Map].
	Put  func(ctx context.Context, c C, key, value string) error
	Get  func(ctx context.Context, c C, key string) (string, error)
	Swap func(ctx context.Context, c C, key, old, value string) (bool, error)

	// Delete is optional, and returns nil for a missing key too.
	Delete func(ctx context.Context, c C, key string) error

	// Scan is optional, and returns all keys with their values. It counts as a get of each key, so it
	// need not be a snapshot. It may include other workloads' keys.
	Scan func(ctx context.Context, c C) (map[string]string, error)
}

type mapLoad[C any] struct {
	driver[C]
	calls  MapCalls[C]
	model  *oracle.Map[string, string]
	reader quorumReader[C]

	mu     sync.Mutex
	latest map[string]string // the last value that a client has sent or seen, for each key in use
}

func (calls MapCalls[C]) start(d driver[C]) Plan {
	require("MapCalls", "Put", calls.Put != nil)
	require("MapCalls", "Get", calls.Get != nil)
	l := &mapLoad[C]{driver: d, calls: calls, model: oracle.NewMap[string, string](), reader: quorumReader[C]{driver: d}, latest: map[string]string{}}
	ops := []dst.Op{{Name: "put", Weight: 35, Do: l.putOp}, {Name: "get", Weight: 45, Do: l.getOp}, {Name: "swap", Weight: 20, Do: l.swapOp}}
	if calls.Swap == nil {
		ops = []dst.Op{{Name: "put", Weight: 50, Do: l.putOp}, {Name: "get", Weight: 50, Do: l.getOp}}
	}
	if calls.Delete != nil {
		ops = append(ops, dst.Op{Name: "map delete", Weight: 12, Do: l.deleteOp})
	}
	if calls.Scan != nil {
		ops = append(ops, dst.Op{Name: "map scan", Weight: 8, Do: l.scanOp})
	}
	return Plan{Ops: ops, Goal: "the nodes serve every key", Settle: l.catchUp, CatchUp: l.inspect, Write: l.putLate, Check: l.check}
}

// Clients contend for a few keys, and move on to others over time. A lost write would vanish under
// later ones if the keys stayed the same, and the check would slow down with each unanswered write.
const (
	hotKeys     = 2
	callsPerKey = 30
)

func (l *mapLoad[C]) key(call dst.Call) string {
	return fmt.Sprint("k", call.ID/callsPerKey+l.w.Rand().IntN(hotKeys))
}

func (l *mapLoad[C]) note(key, value string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.latest[key] = value
}

func (l *mapLoad[C]) putOp(ctx context.Context, call dst.Call) error {
	return l.put(ctx, call.Client, l.key(call), valueOf(call))
}

func (l *mapLoad[C]) put(ctx context.Context, client int, key, value string) error {
	l.note(key, value)
	return l.model.As(clientName(client)).Put(key, value, func() error {
		return l.Call(ctx, client, func(ctx context.Context, c C) error { return l.calls.Put(ctx, c, key, value) })
	})
}

func (l *mapLoad[C]) getOp(ctx context.Context, call dst.Call) error {
	return l.get(l.from(ctx, call.Client), l.key(call))
}

func (l *mapLoad[C]) get(via route[C], key string) error {
	value, err := l.model.As(via.client).Get(key, func() (string, error) {
		return fetch(via, func(ctx context.Context, c C) (string, error) { return l.calls.Get(ctx, c, key) })
	})
	if err == nil {
		l.note(key, value)
	}
	return err
}

// oldKey returns a key that clients have stopped writing.
func (l *mapLoad[C]) oldKey(call dst.Call) string {
	const span = 6
	return fmt.Sprint("k", max(call.ID/callsPerKey-1-l.w.Rand().IntN(span), 0))
}

// deleteOp now and then deletes an old key, so that no put hides its return.
func (l *mapLoad[C]) deleteOp(ctx context.Context, call dst.Call) error {
	key := l.key(call)
	if l.w.Rand().IntN(6) == 0 {
		key = l.oldKey(call)
	}
	l.note(key, "")
	return l.delete(ctx, call.Client, key)
}

func (l *mapLoad[C]) delete(ctx context.Context, client int, key string) error {
	return l.model.As(clientName(client)).Delete(key, func() error {
		return l.Call(ctx, client, func(ctx context.Context, c C) error { return l.calls.Delete(ctx, c, key) })
	})
}

// scanOp judges only a few keys, so that the history grows in proportion to the operations.
func (l *mapLoad[C]) scanOp(ctx context.Context, call dst.Call) error {
	_, err := l.scan(l.from(ctx, call.Client), []string{l.key(call), l.key(call), l.oldKey(call), l.oldKey(call)})
	return err
}

// scan records one scan as overlapping gets of some keys.
func (l *mapLoad[C]) scan(via route[C], keys []string) (values map[string]string, err error) {
	if len(keys) == 0 {
		return fetch(via, l.calls.Scan)
	}
	_, err = l.model.As(via.client+", in a scan").Get(keys[0], func() (string, error) {
		values, err = l.scan(via, keys[1:])
		return values[keys[0]], err
	})
	return values, err
}

func (l *mapLoad[C]) swapOp(ctx context.Context, call dst.Call) error {
	return l.swap(ctx, call.Client, l.key(call), valueOf(call))
}

// swap replaces the latest value of a key. It is a put if there is none.
func (l *mapLoad[C]) swap(ctx context.Context, client int, key, value string) error {
	l.mu.Lock()
	old := l.latest[key]
	l.mu.Unlock()
	if old == "" {
		return l.put(ctx, client, key, value)
	}

	swapped, err := l.model.As(clientName(client)).PutIf(key, old, value, func() (swapped bool, err error) {
		err = l.Call(ctx, client, func(ctx context.Context, c C) (err error) {
			swapped, err = l.calls.Swap(ctx, c, key, old, value)
			return err
		})
		return swapped, err
	})
	if swapped {
		l.note(key, value)
	}
	return err
}

const lateKey = "late"

func (l *mapLoad[C]) putLate(ctx context.Context, client int, value string) error {
	if l.calls.Delete != nil {
		if err := l.delete(ctx, client, "k"); err != nil { // all other keys start with it
			return fmt.Errorf("delete: %w", err)
		}
	}
	return l.put(ctx, client, lateKey, value)
}

func (l *mapLoad[C]) catchUp(nodes []*Node) func() error {
	write := func(ctx context.Context, client int, value string) error {
		err := l.putLate(ctx, client, value)
		if err != nil || l.calls.Swap == nil {
			return err
		}
		if err := l.swap(ctx, client, lateKey, value+"-swapped"); err != nil {
			return fmt.Errorf("swap: %w", err)
		}
		return nil
	}
	read := l.inspect(nodes)
	return func() error {
		if _, err := l.Probe(write); err != nil {
			return err
		}
		return read()
	}
}

func (l *mapLoad[C]) inspect(nodes []*Node) func() error {
	gets := newRounds(nodes)
	return l.reader.each(nodes, func(m *Node) error { return l.readNode(m, gets[m]) })
}

// readNode reads all keys once the faults have healed. Until then, a read might repair a loss.
func (l *mapLoad[C]) readNode(m *Node, gets *round) error {
	keys := []string{lateKey}
	if l.Healed() {
		l.mu.Lock()
		keys = slices.Sorted(maps.Keys(l.latest))
		l.mu.Unlock()
	}
	calls := len(keys)
	if l.calls.Scan != nil {
		calls++
	}
	return gets.run(calls, func(i int) error {
		if i == len(keys) {
			return l.scanNode(m, keys)
		}
		return l.attempt(func(ctx context.Context) error {
			via := l.through(ctx, m)
			via.client = readerName(m)
			return l.get(via, keys[i])
		})
	})
}

func (l *mapLoad[C]) scanNode(n *Node, keys []string) error {
	values, err := l.scan(l.patientlyTo(n), keys)
	for _, key := range keys {
		if value, listed := values[key]; listed && value == "" {
			return violated("scan agreement", "a scan lists a key without a value: %q on node %s", key, n.Name())
		}
	}
	return err
}

func (l *mapLoad[C]) check() error { return nameViolation("linearizability", l.model.Check()) }

// nameViolation adds the name of a guarantee to a violation, and returns any other result as it is.
func nameViolation(guarantee string, err error) error {
	if _, ok := errors.AsType[*oracle.Violation](err); ok {
		return fmt.Errorf("%s violated: %w", guarantee, err)
	}
	return err
}
