package cluster

import (
	"context"
	"errors"
	"fmt"
)

// Clients and probes move on to another node if a write fails, which would hide a node that can no
// longer write. So each node has to handle a write after the faults as well as all did before.

// A writeSupport says how well nodes handle a write.
type writeSupport int

const (
	writeFails   writeSupport = iota // as when the test does not mark a follower's response
	writeRefused                     // and another node has accepted it
	writeAccepted
)

// writeThrough sends a write to the member at an index. The error says why that has not accepted it.
func (c *Cluster[C]) writeThrough(l judge, index int) (writeSupport, error) {
	m := c.members()[index]
	start := int64(c.w.Elapsed())
	_, err := c.Probe(func(ctx context.Context, _ int, value string) error { return l.Write(ctx, index, value) })
	switch {
	case err != nil:
		return writeFails, err
	case m.servedAt.Load() < start:
		return writeRefused, errors.New("it refuses writes, which all nodes accepted before the faults")
	}
	return writeAccepted, nil
}

// learnWrites notes the support that all nodes of a new cluster have for each workload.
func (c *Cluster[C]) learnWrites() {
	for i, l := range c.judges {
		if l.Write == nil {
			continue
		}
		least := writeAccepted
		for index := 0; index < len(c.members()) && least > writeFails; index++ {
			support, _ := c.writeThrough(l, index)
			c.members()[index].beganAsFollower = support == writeRefused
			least = min(least, support)
		}
		c.judges[i].support = least
	}
}

// checkWrites waits until each node has that support again. A node that has joined may have another role.
func (c *Cluster[C]) checkWrites() {
	for _, l := range c.judges {
		if l.support == writeFails {
			continue
		}
		members := c.members()
		writes := new(round)
		write := func(index int) error {
			support, err := c.writeThrough(l, index)
			if support >= l.support || members[index].Joining {
				return nil
			}
			return fmt.Errorf("through node %s: %w", members[index].Name(), err)
		}
		c.await("after the faults, every node handles a write", members, func() error { return writes.run(len(members), write) })
	}
}
