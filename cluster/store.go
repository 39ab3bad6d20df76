package cluster

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

// StoreCalls describes, for [Of], a key-value store that is eventually consistent. Clients write the
// same keys through any node. After the faults, all nodes have to agree on values that [oracle.Store]
// allows, and scans have to agree with gets.
//
// Without [Spec.Durable] and [Spec.Quorum], a node that goes down excuses the loss of the load's earlier
// writes. For what the store promises while it is stable, add [AfterFaults].
type StoreCalls[C any] struct {
	Put func(ctx context.Context, c C, key, value string) error

	// Get returns "" for a missing key. Every node has to serve it.
	Get func(ctx context.Context, c C, key string) (string, error)

	// Delete is optional, and returns nil for a missing key too.
	Delete func(ctx context.Context, c C, key string) error

	// Scan is optional, and returns all keys with their values. It may include other workloads' keys.
	Scan func(ctx context.Context, c C) (map[string]string, error)

	// Causal says that the store does not rely on wall clocks. Otherwise, of two writes within 300 ms,
	// the earlier may win even on the same node.
	Causal bool
}

// clockError bounds the difference that dst.DefaultKinds cause between two clocks.
const clockError = 300 * time.Millisecond

const storePrefix = "store-"

type storeLoad[C any] struct {
	convergence[C, string]
	calls StoreCalls[C]
	model *oracle.Store
}

func (calls StoreCalls[C]) start(d driver[C]) Plan {
	require("StoreCalls", "Put", calls.Put != nil)
	require("StoreCalls", "Get", calls.Get != nil)
	skew := clockError
	if calls.Causal {
		skew = 0
	}
	l := &storeLoad[C]{calls: calls, model: oracle.NewStore(skew)}
	read := func(n *Node, key string) (string, error) { return l.get(d.to(n), key) }
	l.convergence = convergence[C, string]{driver: d, read: read, compare: l.compareValues, forget: l.model.Forget}

	ops := []dst.Op{{Name: "store put", Weight: 65, Do: l.putOp}}
	if calls.Delete != nil {
		ops = append(ops, dst.Op{Name: "store delete", Weight: 30, Do: l.deleteOp})
	}
	if calls.Scan != nil {
		ops = append(ops, dst.Op{Name: "store scan", Weight: 5, Do: l.scanOp})
	}
	return Plan{Ops: ops, Goal: "the replicas converge", Write: l.probe, CatchUp: l.catchUp, Check: l.model.Check, Begin: l.begin}
}

// newKey returns one of the few keys for which clients contend at the time. Each gets only a few writes,
// since only the last ones can be judged.
func (l *storeLoad[C]) newKey(call dst.Call) string {
	const callsPerKey = 8
	return fmt.Sprint(storePrefix, call.ID/callsPerKey+l.w.Rand().IntN(hotKeys))
}

// oldKey returns a key of up to some seconds ago, which a node that is now cut off may have.
func (l *storeLoad[C]) oldKey(call dst.Call) string {
	const span = 120
	call.ID = max(call.ID-l.w.Rand().IntN(span), 0)
	return l.newKey(call)
}

func (l *storeLoad[C]) putOp(ctx context.Context, call dst.Call) error {
	key := l.newKey(call)
	if l.w.Rand().IntN(4) == 0 {
		key = l.oldKey(call)
	}
	return l.write(ctx, call.Client, key, valueOf(call))
}

func (l *storeLoad[C]) deleteOp(ctx context.Context, call dst.Call) error {
	key := l.oldKey(call)
	if l.w.Rand().IntN(4) == 0 {
		key = l.newKey(call)
	}
	return l.write(ctx, call.Client, key, "")
}

func (l *storeLoad[C]) probe(ctx context.Context, client int, value string) error {
	if l.calls.Delete != nil {
		remove := func(ctx context.Context, c C) error { return l.calls.Delete(ctx, c, storePrefix) }
		if err := l.Call(ctx, client, remove); err != nil {
			return fmt.Errorf("delete: %w", err)
		}
	}
	key := storePrefix + value
	l.excuseLosses()
	err := l.model.Put(clientName(client), key, value, func() (string, error) {
		return "", l.Call(ctx, client, func(ctx context.Context, c C) error { return l.calls.Put(ctx, c, key, value) })
	})
	if err == nil {
		l.keys.add(key)
		l.noteProbe(key, value)
	}
	return err
}

// write is like [Cluster.Call], but the model has to know the node.
func (l *storeLoad[C]) write(ctx context.Context, client int, key, value string) (err error) {
	l.keys.add(key)
	nodes := l.Nodes()
	for i := range nodes {
		err = l.writeTo(ctx, nodes[(client+i)%len(nodes)], key, value)
		if !oracle.IsNotDone(err) || ctx.Err() != nil {
			break
		}
	}
	return err
}

// writeTo reads the key first, so that the write has to replace what it has read.
func (l *storeLoad[C]) writeTo(ctx context.Context, n *Node, key, value string) error {
	via := l.through(ctx, n)
	exit := l.lastExit()
	replaced, err := l.get(via, key)
	if err != nil {
		return oracle.NotDone(err)
	}
	l.excuseLosses()
	return l.model.Put(via.client, key, value, func() (string, error) {
		err := via.send(func(ctx context.Context, c C) error {
			if value == "" {
				return l.calls.Delete(ctx, c, key)
			}
			return l.calls.Put(ctx, c, key, value)
		})
		if l.lastExit() != exit { // the node may have forgotten that value
			return "", err
		}
		return replaced, err
	})
}

func (l *storeLoad[C]) get(via route[C], key string) (string, error) {
	value, err := fetch(via, func(ctx context.Context, c C) (string, error) { return l.calls.Get(ctx, c, key) })
	if value != "" {
		l.model.Observe(via.client, key, value)
	}
	return value, err
}

func (l *storeLoad[C]) scanOp(ctx context.Context, call dst.Call) error {
	values, err := fetch(l.from(ctx, call.Client), l.calls.Scan)
	for _, key := range slices.Sorted(maps.Keys(values)) {
		if strings.HasPrefix(key, storePrefix) {
			l.model.Observe(clientName(call.Client)+", in a scan", key, values[key])
		}
	}
	return err
}

func (l *storeLoad[C]) compareValues(nodes []*Node, values map[string]string) error {
	if err := l.model.Compare(values); err != nil || l.calls.Scan == nil {
		return err
	}
	for _, n := range nodes {
		if err := l.compareScan(n, values); err != nil {
			return err
		}
	}
	return nil
}

// compareScan returns nil if a scan of a node agrees with the results of gets.
func (l *storeLoad[C]) compareScan(n *Node, gets map[string]string) error {
	scanned, err := fetch(l.patientlyTo(n), l.calls.Scan)
	if err != nil {
		return err
	}
	for _, key := range slices.Sorted(maps.Keys(gets)) {
		switch value, listed := scanned[key]; {
		case listed && gets[key] == "":
			return violated("scan agreement", "a scan lists a key that a get does not find: %q on node %s", key, n.Name())
		case !listed && gets[key] != "":
			return violated("scan agreement", "a scan misses a key that a get finds: %q on node %s", key, n.Name())
		case value != gets[key]:
			return violated("scan agreement", "a scan returns %q and a get %q: %q on node %s", value, gets[key], key, n.Name())
		}
	}
	return nil
}
