package autocall

import (
	"context"
	"fmt"
	"reflect"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/internal/base/calls"
	"github.com/dstkit/dst/internal/world"
)

// An API describes the Go client of a server. C is what a call needs to reach one node, as in
// [cluster.Spec]. Only Ready is required.
type API[C any] struct {
	// Ready makes a harmless call, and returns nil if the node serves it. Generated calls begin once it
	// has succeeded, and after the faults it has to succeed again.
	Ready func(context.Context, C) error

	// Client returns the value whose methods one operation calls. If Client is nil, that is the C.
	//
	// If release is nil, concurrent operations share the value and the objects that it returns. Otherwise
	// the operation calls release at its end, or earlier to interrupt a call that blocks. Use that for a
	// client that does not reconnect, or is not safe for concurrent use.
	Client func(context.Context, C) (client any, release func(), err error)

	// Skip lists the methods that are never called, by their names in the calibration file: "Shutdown"
	// for the client, or "kv.Tx.Prepare" for an object that a call returns.
	Skip []string

	// Examples are values for arguments, such as valid names or whole requests. Their parts are also
	// used alone, and varied. A function with one result, such as the constructor of an option, is called
	// to make values of that type.
	Examples []any

	// Invariant is called after each operation, and on each node after the faults. Errors are expected
	// under faults, so one fails the seed only if it persists. To fail at once, call [dst.World.Failf].
	Invariant func(context.Context, C) error
}

// The weights of the operations.
const (
	callsWeight = 100
	readyWeight = 5
)

// Ops returns the operations for [dst.Host.Clients] that call a client. They turn on the checks
// [dst.Returns] and [dst.Recovers]. Ops must be called from the test's body, once. It panics if Ready is nil.
func (a API[C]) Ops(w *dst.World, client C) []dst.Op {
	r := a.start(w)
	node := a.node("", client)
	return []dst.Op{
		{Name: calls.CallsOp, Weight: callsWeight, Do: func(ctx context.Context, call dst.Call) error {
			return r.operate(ctx, node, call.ID)
		}},
		{Name: calls.ReadyOp, Weight: readyWeight, Do: func(ctx context.Context, _ dst.Call) error {
			return r.checkRecovery(ctx, node)
		}},
	}
}

// Workload returns the workload for [cluster.Cluster.Run], which panics if Ready is nil.
//
//go:noinline
func (a API[C]) Workload() cluster.Workload[C] {
	return cluster.Workload[C]{Start: func(w *dst.World, c *cluster.Cluster[C]) cluster.Plan {
		p := &clusterPlan[C]{api: a, run: a.start(w), cluster: c}
		p.run.HasCluster = true
		p.run.mayStop = func() bool { return !c.Healed() }
		ops := []dst.Op{
			{Name: calls.CallsOp, Weight: callsWeight, Do: p.operate},
			{Name: calls.ReadyOp, Weight: readyWeight, Do: p.checkReady},
		}
		return cluster.Plan{Ops: ops, CatchUp: p.catchUp, Goal: "every node is ready"}
	}}
}

func (a API[C]) start(w *dst.World) *run {
	if a.Ready == nil {
		panic("autocall: expected a function for API.Ready, found nil; make it a harmless call, such as a ping")
	}
	attached := world.AttachCalls()
	return newRun(attached, w.Seed(), a.Skip, a.Examples)
}

// A node is an API with its C.
type node struct {
	name      string // or "" without a cluster
	ready     func(context.Context) error
	invariant func(context.Context) error
	client    func(context.Context) (client reflect.Value, release func(), err error)
}

func (a API[C]) node(name string, c C) node {
	return node{
		name:  name,
		ready: func(ctx context.Context) error { return a.Ready(ctx, c) },
		invariant: func(ctx context.Context) error {
			if a.Invariant == nil {
				return nil
			}
			if err := a.Invariant(ctx, c); err != nil {
				return fmt.Errorf("API.Invariant: %w", err)
			}
			return nil
		},
		client: func(ctx context.Context) (reflect.Value, func(), error) {
			if a.Client == nil {
				return reflect.ValueOf(&c).Elem(), nil, nil // an interface keeps its type
			}
			client, release, err := a.Client(ctx, c)
			if err != nil {
				return reflect.Value{}, nil, fmt.Errorf("API.Client: %w", err)
			}
			return reflect.ValueOf(client), release, nil
		},
	}
}

func (n node) tryClient(ctx context.Context) error {
	_, release, err := n.client(ctx)
	if release != nil {
		release()
	}
	return err
}
