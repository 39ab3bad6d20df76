package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst/oracle"
)

// A request is a function of the test, with its arguments and results bound.
type request[C any] = func(context.Context, C) error

// Do makes one call to a node, for [Plan.CatchUp] or a test that scripts its own steps. The call's
// context has a deadline, and Do returns an error if the call ignores that for long, or if n has left.
//
// Do panics if n is not a node of the cluster.
func (c *Cluster[C]) Do(n *Node, f func(context.Context, C) error) error {
	if !slices.Contains(nodesOf(c.everyNode()), n) {
		panic("cluster: Do: expected one of the cluster's Nodes, found another")
	}
	return attempt(c.client, c.longTimeout(), func(ctx context.Context) error { return c.CallNode(ctx, n, f) })
}

// Some calls may take longer than an operation, such as reading a whole log.
const longFactor = 10

func (c *Cluster[C]) longTimeout() time.Duration { return longFactor * c.spec.Load.Timeout }

// CallNode makes a call to one node, from an operation or [Plan.Write]. If n is not a member, it returns
// an error of [oracle.NotDone].
func (c *Cluster[C]) CallNode(ctx context.Context, n *Node, f func(context.Context, C) error) error {
	m := c.memberOf(n)
	if m == nil {
		return oracle.NotDone(errors.New("the node is not a member"))
	}
	return m.call(ctx, f)
}

// memberOf returns nil if n is not a member.
func (c *Cluster[C]) memberOf(n *Node) *member[C] {
	for _, m := range c.members() {
		if m.Node == n {
			return m
		}
	}
	return nil
}

// call makes a call to the node, from the clients' host.
func (m *member[C]) call(ctx context.Context, f request[C]) error {
	err := m.send(ctx, f)
	if err == nil {
		m.servedAt.Store(int64(m.w.Elapsed()))
	}
	return m.wrap(err)
}

// byLastCall orders nodes by when they last served a call.
func byLastCall[C any](a, b *member[C]) int { return cmp.Compare(a.servedAt.Load(), b.servedAt.Load()) }

func (m *member[C]) send(ctx context.Context, f request[C]) error {
	if m.library == nil {
		return f(ctx, m.client)
	}
	var began atomic.Bool
	err := m.library.Do(func(library C) error {
		began.Store(true)
		return f(ctx, library)
	})
	if !began.Load() {
		err = oracle.NotDone(err)
	}
	return err
}

// Call makes the call of an operation or of [Plan.Write]. It goes to the node that a client prefers, and
// to the following ones while they respond with [oracle.NotDone]. In most seeds it passes over nodes
// that are down, which would leave the client idle.
func (c *Cluster[C]) Call(ctx context.Context, client int, f func(context.Context, C) error) error {
	members := c.members()
	err := oracle.NotDone(errors.New("all nodes are down"))
	for i := range members {
		m := members[(client+i)%len(members)]
		if m.absent.Load() || !m.Running() && !c.profile.unaided {
			continue
		}
		err = m.call(ctx, f)
		if !oracle.IsNotDone(err) || ctx.Err() != nil {
			break
		}
	}
	return err
}

// A writer makes a write of a workload, through the node that a client prefers.
type writer = func(ctx context.Context, client int, value string) error

// Probe makes a write for [Plan.Settle], and returns its value. Each time, write gets a new value and
// another client, which it passes to [Cluster.Call].
func (c *Cluster[C]) Probe(write func(ctx context.Context, client int, value string) error) (string, error) {
	n := c.values.Add(1)
	value := fmt.Sprint("late", n) // never assigned again, since the call may outlive its attempt
	err := c.driver().attempt(func(ctx context.Context) error { return write(ctx, int(n), value) })
	if err != nil {
		return "", fmt.Errorf("a write fails: %w", err)
	}
	c.notePace()
	return value, nil
}
