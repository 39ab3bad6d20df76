package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

// protocol lists the methods of a [Cluster] that the ready workloads use.
type protocol[C any] interface {
	Call(ctx context.Context, client int, f request[C]) error
	CallNode(ctx context.Context, n *Node, f request[C]) error
	Do(n *Node, f request[C]) error
	Probe(write writer) (string, error)
	Nodes() []*Node
	Healed() bool
	Spec() Spec[C]

	// These methods only refine reports and waits, so a test's own workload can do without them.
	notice(kind *notice.Kind, detail string, args ...any)
	followerGrace() time.Duration
	hasSeveralJudges() bool
	lastExit() time.Duration
	vouchFor(n *Node)
}

// A driver is a ready workload's only access to its cluster.
type driver[C any] struct {
	protocol[C]
	w       *dst.World
	client  *dst.Host
	timeout time.Duration // of an operation
}

func (c *Cluster[C]) driver() driver[C] {
	return driver[C]{protocol: c, w: c.w, client: c.client, timeout: c.spec.Load.Timeout}
}

func (d driver[C]) longTimeout() time.Duration { return longFactor * d.timeout }

// attempt runs f like an operation.
func (d driver[C]) attempt(f func(context.Context) error) error {
	return attempt(d.client, d.timeout, f)
}

// attempt runs f on a host. Like an operation, it is abandoned after twice its timeout.
func attempt(h *dst.Host, timeout time.Duration, f func(context.Context) error) error {
	result := make(chan error, 1)
	h.Go(func() {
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

// A route is the way of a request to a node, with the name of its client in a violation.
type route[C any] struct {
	client string
	send   func(request[C]) error
}

// from returns the route of a client's operation.
func (d driver[C]) from(ctx context.Context, client int) route[C] {
	return route[C]{clientName(client), func(f request[C]) error { return d.Call(ctx, client, f) }}
}

// to returns the route on which a wait reads a node.
func (d driver[C]) to(n *Node) route[C] {
	return route[C]{readerName(n), func(f request[C]) error {
		return d.attempt(func(ctx context.Context) error { return d.CallNode(ctx, n, f) })
	}}
}

// patientlyTo is like to, for a request that may take longer than an operation.
func (d driver[C]) patientlyTo(n *Node) route[C] {
	return route[C]{readerName(n), func(f request[C]) error { return d.Do(n, f) }}
}

// through returns the route of an operation to a given node.
func (d driver[C]) through(ctx context.Context, n *Node) route[C] {
	return route[C]{"node " + n.Name(), func(f request[C]) error { return d.CallNode(ctx, n, f) }}
}

// fetch sends a request that has a result.
func fetch[C, T any](via route[C], f func(context.Context, C) (T, error)) (T, error) {
	var result T
	err := via.send(func(ctx context.Context, c C) (err error) {
		result, err = f(ctx, c)
		return err
	})
	if err != nil {
		var zero T // the call may still be running
		return zero, err
	}
	return result, nil
}

// oneIn reports whether the seed is among the 1/n that have a feature.
func (d driver[C]) oneIn(n int, feature string) bool {
	return d.w.Stream("cluster "+feature).IntN(n) == 1
}

// choose returns a random element of a list.
func choose[T any](w *dst.World, list []T) T { return list[w.Rand().IntN(len(list))] }
