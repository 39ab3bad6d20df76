package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/dstkit/dst"
)

// A Workload is a set of operations for [Cluster.Run], usually with an oracle. It has no state, so
// seeds may share it.
type Workload[C any] struct {
	start func(*Cluster[C]) load[C]
}

// A load is a workload in one run. Any of its fields may be missing.
type load[C any] struct {
	ops []dst.Op

	// catchUp returns a function that is polled until the nodes have all writes that precede its
	// first call. Goal says the same in a failure.
	catchUp func(nodes []*member[C]) func() error
	goal    string

	// inspect is like catchUp, for the writes that were acknowledged. It makes no write of its own.
	inspect func(nodes []*member[C]) func() error

	write   writer
	support writeSupport // that all nodes had for write before the faults

	health func(nodes []*member[C]) func() error // stands in if no load has a catchUp
	check  func() error                          // judges the history so far
	change func()                                // runs during the faults, or in an unaided seed before them
	end    func()                                // stops its background work

	// beforeCrash makes the last calls before all nodes crash. It returns for how long the nodes
	// may go on working on them. Each node goes down at another moment of that time.
	beforeCrash func() (aftermath time.Duration)
}

// Op is an operation without an oracle, such as a snapshot, a defragmentation or a transfer of
// leadership. Each of the other workloads has a total weight of 100. A quarter of the seeds raise
// a smaller weight to 30, so that a rare operation meets the short steps of recovery.
//
// If [Cluster.Run] gets no other workload, the first Op also shows whether the cluster works: every
// node has to serve it, before and after the faults. A leader is enough if all other nodes respond with
// [oracle.NotDone] from the start.
func Op[C any](name string, weight int, do func(context.Context, C) error) Workload[C] {
	require("Op", "do", do != nil)
	return Workload[C]{op[C]{name, weight, do}.start}
}

const raisedWeight = 30

type op[C any] struct {
	name   string
	weight int
	do     request[C]
}

func (o op[C]) start(c *Cluster[C]) load[C] {
	reader := &quorumReader[C]{c: c}
	do := func(ctx context.Context, call dst.Call) error { return c.callAny(ctx, call.Client, o.do) }
	serve := func(m *member[C]) error {
		return c.attempt(c.spec.Load.Timeout, func(ctx context.Context) error { return m.call(ctx, o.do) })
	}
	weight := o.weight
	if weight >= 0 && c.w.Stream("cluster weight of "+o.name).IntN(4) == 0 {
		weight = max(weight, raisedWeight)
	}
	return load[C]{
		ops:    []dst.Op{{Name: o.name, Weight: weight, Do: do}},
		goal:   "every node serves " + o.name,
		health: func(nodes []*member[C]) func() error { return reader.each(nodes, serve) },
	}
}

// require panics if a workload lacks a function.
func require(workload, parameter string, present bool) {
	if !present {
		panic(fmt.Sprintf("cluster: %s: expected a function for %s, found nil", workload, parameter))
	}
}

// clientName returns the name of a client in a violation.
func clientName(client int) string { return fmt.Sprint("client ", client) }

// valueOf returns the value that an operation writes. No other operation has it.
func valueOf(call dst.Call) string { return fmt.Sprint("v", call.ID) }
