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

// Do makes one call to a node, for a test that scripts its own steps. The call's context has a
// deadline, and Do returns an error if the call ignores that for long.
//
// Do panics if n is not a member.
func (c *Cluster[C]) Do(n *Node, f func(context.Context, C) error) error {
	members := c.members()
	i := slices.IndexFunc(members, func(m *member[C]) bool { return m.Node == n })
	if i < 0 {
		panic("cluster: Do: expected one of the cluster's Nodes, found another or a former member")
	}
	return c.do(members[i], f)
}

// longTimeout is for calls that may take longer than an operation, such as reading a whole log.
func (c *Cluster[C]) longTimeout() time.Duration { return 10 * c.spec.Load.Timeout }

func (c *Cluster[C]) do(m *member[C], f request[C]) error {
	return c.attempt(c.longTimeout(), func(ctx context.Context) error { return m.call(ctx, f) })
}

// attempt runs f on the clients' host. Like an operation, it is abandoned after twice its timeout.
func (c *Cluster[C]) attempt(timeout time.Duration, f func(context.Context) error) error {
	result := make(chan error, 1)
	c.client.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), timeout) //dst:ignore wallclock virtual: it runs in a world
		defer cancel()
		result <- f(ctx)
	})
	giveUp := time.NewTimer(2 * timeout) //dst:ignore wallclock virtual: it runs in a world
	defer giveUp.Stop()
	select {
	case err := <-result:
		return err
	case <-giveUp.C:
		return fmt.Errorf("a call is still running after %v", 2*timeout)
	}
}

// call makes a call to the node, from the clients' host.
func (m *member[C]) call(ctx context.Context, f request[C]) error {
	m.calls.Add(1)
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

// callAny makes a call to the node that a client prefers, and to the following ones while they refuse
// it. In most seeds it passes over nodes that are down, which would leave the client idle.
func (c *Cluster[C]) callAny(ctx context.Context, client int, f request[C]) error {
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

// lateWrite makes a write of the package's own, each time with a new value and through another node.
func (c *Cluster[C]) lateWrite(write writer) (string, error) {
	n := c.values.Add(1)
	value := fmt.Sprint("late", n) // never assigned again, since the call may outlive its attempt
	err := c.attempt(c.spec.Load.Timeout, func(ctx context.Context) error { return write(ctx, int(n), value) })
	if err != nil {
		return "", fmt.Errorf("a write fails: %w", err)
	}
	c.notePace()
	return value, nil
}
