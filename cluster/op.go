package cluster

import (
	"context"
	"fmt"
	"path"
	"reflect"
	"runtime"
	"slices"

	"github.com/dstkit/dst"
)

// Op is an operation without an oracle, such as a snapshot, a defragmentation or a transfer of
// leadership. Each of the other workloads has a total weight of 100. A quarter of the seeds raise
// a smaller weight to 30, so that a rare operation meets the short steps of recovery. Some seeds
// also call it after the faults.
//
// If [Cluster.Run] gets no other workload, the first Op also shows whether the cluster works: every
// node has to serve it, before and after the faults. A leader is enough if all other nodes respond with
// [oracle.NotDone] from the start.
//
//go:noinline
func Op[C any](name string, weight int, do func(context.Context, C) error) Workload[C] {
	require("Op", "do", do != nil)
	return Workload[C]{Start: func(_ *dst.World, c *Cluster[C]) Plan {
		call := func(ctx context.Context, call dst.Call) error { return c.Call(ctx, call.Client, do) }
		reader := &quorumReader[C]{driver: c.driver()}
		serve := func(n *Node) error { return reader.to(n).send(do) }
		return Plan{
			Ops:    []dst.Op{{Name: name, Weight: c.varyWeight(name, weight), Do: call}},
			Goal:   "every node serves " + name,
			health: func(nodes []*Node) func() error { return reader.each(nodes, serve) },
			linger: func() { c.callLate(name, do) },
		}
	}}
}

// NodeOp is like [Op] for an administrator's command that names a node, such as one that evicts it or
// makes it the leader. The call goes to a member, and n is any node. Nodes that are down or have left
// get at least half of the calls. After the faults, some seeds name each node once more.
//
//go:noinline
func NodeOp[C any](name string, weight int, do func(ctx context.Context, via C, n *Node) error) Workload[C] {
	require("NodeOp", "do", do != nil)
	about := func(m *member[C]) request[C] {
		return func(ctx context.Context, via C) error { return do(ctx, via, m.Node) }
	}
	return Workload[C]{Start: func(w *dst.World, c *Cluster[C]) Plan {
		c.reconfigured = true
		call := func(ctx context.Context, call dst.Call) error {
			nodes := c.everyNode()
			absent := slices.DeleteFunc(slices.Clone(nodes), (*member[C]).Running)
			if len(absent) > 0 && w.Rand().IntN(2) == 0 {
				nodes = absent
			}
			return c.Call(ctx, call.Client, about(choose(w, nodes)))
		}
		linger := func() {
			for _, m := range c.everyNode() {
				c.callLate(name+" of node "+m.Name(), about(m))
			}
		}
		return Plan{Ops: []dst.Op{{Name: name, Weight: c.varyWeight(name, weight), Do: call}}, linger: linger}
	}}
}

func (c *Cluster[C]) varyWeight(name string, weight int) int {
	const raised = 30
	if weight >= 0 && c.w.Stream("cluster weight of "+name).IntN(4) == 0 {
		return max(weight, raised)
	}
	return weight
}

// callLate makes a call after the faults. As for any operation, an error is only logged.
func (c *Cluster[C]) callLate(name string, do request[C]) {
	client := c.w.Stream("cluster late " + name).IntN(len(c.members()))
	c.w.Logf("cluster: calling %s after the faults", name)
	err := c.driver().attempt(func(ctx context.Context) error { return c.Call(ctx, client, do) })
	if err != nil {
		c.w.Logf("cluster: %s: %v", name, err)
	}
}

// Getters is an [Op] that makes read-only calls, which can race or deadlock with the service's work:
//
//	cluster.Getters[*kv.Client]((*kv.Client).Stats, (*kv.Client).Members)
//
// A getter is any function of a C, and optionally a context, in either order. It gets no variadic
// arguments, and its results other than an error are ignored. Getters panics on any other value.
// After the faults, each getter has to return in time on each node.
//
//go:noinline
func Getters[C any](getters ...any) Workload[C] {
	require("Getters", "at least one getter", len(getters) > 0)
	var calls []request[C]
	for _, getter := range getters {
		calls = append(calls, adaptGetter[C](getter))
	}
	const weight = 20
	return Workload[C]{Start: func(w *dst.World, c *Cluster[C]) Plan {
		do := func(ctx context.Context, c C) error { return choose(w, calls)(ctx, c) }
		plan := Op("getters", weight, do).Start(w, c)
		plan.stable = func() { c.awaitReturns(calls) }
		return plan
	}}
}

// awaitReturns waits until each getter has returned on each node, even with an error other than a timeout.
func (c *Cluster[C]) awaitReturns(getters []request[C]) {
	d := c.driver()
	nodes := c.Nodes()
	calls := new(round)
	call := func(i int) error {
		return d.patientlyTo(nodes[i%len(nodes)]).send(func(ctx context.Context, c C) error {
			err := getters[i/len(nodes)](ctx, c)
			if ctx.Err() == nil {
				return nil
			}
			return err
		})
	}
	c.await("after the faults, every getter returns", c.members(), func() error { return calls.run(len(getters)*len(nodes), call) })
}

func adaptGetter[C any](getter any) request[C] {
	f := reflect.ValueOf(getter)
	var parameters []reflect.Type
	if f.Kind() == reflect.Func && !f.IsNil() {
		parameters = slices.Collect(f.Type().Ins())
		if f.Type().IsVariadic() {
			parameters = parameters[:len(parameters)-1]
		}
	}
	contextAt := slices.Index(parameters, reflect.TypeFor[context.Context]())
	if contextAt >= 0 {
		parameters = slices.Delete(parameters, contextAt, contextAt+1)
	}
	if len(parameters) != 1 || !reflect.TypeFor[C]().AssignableTo(parameters[0]) {
		panic(fmt.Sprintf("cluster: Getters: expected a function of %v and optionally a context, found %T; wrap it in one", reflect.TypeFor[C](), getter))
	}

	name := path.Base(runtime.FuncForPC(f.Pointer()).Name())
	return func(ctx context.Context, c C) error {
		arguments := []reflect.Value{reflect.ValueOf(&c).Elem()}
		if contextAt >= 0 {
			arguments = slices.Insert(arguments, contextAt, reflect.ValueOf(ctx))
		}
		for _, result := range f.Call(arguments) {
			if result.Type() != reflect.TypeFor[error]() {
				continue
			}
			if err, failed := reflect.TypeAssert[error](result); failed {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
		return nil
	}
}
