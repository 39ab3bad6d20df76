//go:build dst

package dskit_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/grafana/dskit/ring"
)

// announce puts the value into the address of the node's own instance.
func announce(ctx context.Context, n *node, name, value string) error {
	return n.store.CAS(ctx, instancesKey, func(in any) (any, bool, error) {
		desc := ring.GetOrCreateRingDesc(in)
		instance, ok := desc.Ingesters[name]
		if !ok {
			return nil, false, nil // it was forgotten, and returns with its next heartbeat
		}
		instance.Addr = value
		instance.Timestamp = time.Now().Unix()
		desc.Ingesters[name] = instance
		return desc, true, nil
	})
}

func setReadOnly(ctx context.Context, n *node) error {
	return n.instance.ChangeReadOnlyState(ctx, rand.N(2) == 0)
}

// forget removes an instance, like the button on the ring's status page.
func forget(ctx context.Context, n *node) error {
	name := n.names[rand.N(len(n.names))]
	return n.store.CAS(ctx, instancesKey, func(in any) (any, bool, error) {
		desc := ring.GetOrCreateRingDesc(in)
		if _, ok := desc.Ingesters[name]; !ok {
			return nil, false, nil
		}
		desc.RemoveIngester(name)
		return desc, true, nil
	})
}

// setPartitionState prepares or cancels a scale-down of the node's partition.
func setPartitionState(ctx context.Context, n *node) error {
	states := []ring.PartitionState{ring.PartitionActive, ring.PartitionInactive}
	return n.owner.ChangePartitionState(ctx, states[rand.N(len(states))])
}

// view returns the announced values, and everything else on which the nodes have to agree.
func view(_ context.Context, n *node) (map[string]string, error) {
	values := map[string]string{}
	for _, name := range n.names {
		instance, err := n.instances.GetInstance(name)
		if errors.Is(err, ring.ErrInstanceNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		values[name] = instance.Addr
		values["instance "+name] = fmt.Sprint(instance.State, instance.ReadOnly, instance.Tokens)
	}
	partitions := n.partitions.PartitionRing()
	for _, p := range partitions.Partitions() {
		values[fmt.Sprint("state ", p.Id)] = p.State.CleanName()
		values[fmt.Sprint("since ", p.Id)] = fmt.Sprint(p.StateTimestamp)
		values[fmt.Sprint("owners ", p.Id)] = fmt.Sprint(partitions.PartitionOwnerIDs(p.Id))
	}
	return values, nil
}
