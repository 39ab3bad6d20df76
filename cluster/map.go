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
	return Workload[C]{mapCalls[C]{put, get, swap}.start}
}

type mapCalls[C any] struct {
	put  func(context.Context, C, string, string) error
	get  func(context.Context, C, string) (string, error)
	swap func(context.Context, C, string, string, string) (bool, error)
}

type mapLoad[C any] struct {
	*Cluster[C]
	calls  mapCalls[C]
	model  *oracle.Map[string, string]
	reader quorumReader[C]

	mu     sync.Mutex
	latest map[string]string // the last value that a client has sent or seen, for each key in use
}

func (calls mapCalls[C]) start(c *Cluster[C]) load[C] {
	l := &mapLoad[C]{Cluster: c, calls: calls, model: oracle.NewMap[string, string](), reader: quorumReader[C]{c: c}, latest: map[string]string{}}
	ops := []dst.Op{{Name: "put", Weight: 35, Do: l.putOp}, {Name: "get", Weight: 45, Do: l.getOp}, {Name: "swap", Weight: 20, Do: l.swapOp}}
	if calls.swap == nil {
		ops = []dst.Op{{Name: "put", Weight: 50, Do: l.putOp}, {Name: "get", Weight: 50, Do: l.getOp}}
	}
	return load[C]{ops: ops, goal: "the nodes serve every key", catchUp: l.catchUp, inspect: l.inspect, write: l.putLate, check: l.check}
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
		return l.callAny(ctx, client, func(ctx context.Context, c C) error { return l.calls.put(ctx, c, key, value) })
	})
}

func (l *mapLoad[C]) getOp(ctx context.Context, call dst.Call) error {
	return l.get(clientName(call.Client), l.key(call), func(get request[C]) error { return l.callAny(ctx, call.Client, get) })
}

// get reads a key through the node that via chooses.
func (l *mapLoad[C]) get(client, key string, via func(request[C]) error) error {
	value, err := l.model.As(client).Get(key, func() (value string, err error) {
		err = via(func(ctx context.Context, c C) (err error) {
			value, err = l.calls.get(ctx, c, key)
			return err
		})
		return value, err
	})
	if err == nil {
		l.note(key, value)
	}
	return err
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
		err = l.callAny(ctx, client, func(ctx context.Context, c C) (err error) {
			swapped, err = l.calls.swap(ctx, c, key, old, value)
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
	return l.put(ctx, client, lateKey, value)
}

func (l *mapLoad[C]) catchUp(nodes []*member[C]) func() error {
	write := func(ctx context.Context, client int, value string) error {
		err := l.putLate(ctx, client, value)
		if err != nil || l.calls.swap == nil {
			return err
		}
		if err := l.swap(ctx, client, lateKey, value+"-swapped"); err != nil {
			return fmt.Errorf("swap: %w", err)
		}
		return nil
	}
	read := l.inspect(nodes)
	return func() error {
		if _, err := l.lateWrite(write); err != nil {
			return err
		}
		return read()
	}
}

func (l *mapLoad[C]) inspect(nodes []*member[C]) func() error {
	gets := l.newRounds(nodes)
	return l.reader.each(nodes, func(m *member[C]) error { return l.readNode(m, gets[m]) })
}

// readNode reads all keys once the faults have healed. Until then, a read might repair a loss.
func (l *mapLoad[C]) readNode(m *member[C], gets *round) error {
	keys := []string{lateKey}
	if l.healed.Load() {
		l.mu.Lock()
		keys = slices.Sorted(maps.Keys(l.latest))
		l.mu.Unlock()
	}
	return gets.run(len(keys), func(i int) error {
		return l.attempt(l.spec.Load.Timeout, func(ctx context.Context) error {
			return l.get("reader of "+m.Name(), keys[i], func(get request[C]) error { return m.call(ctx, get) })
		})
	})
}

func (l *mapLoad[C]) check() error {
	err := l.model.Check()
	if _, violated := errors.AsType[*oracle.Violation](err); violated {
		return fmt.Errorf("linearizability violated: %w", err)
	}
	return err
}
