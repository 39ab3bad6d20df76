package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/dstkit/dst"
)

// A Workload is a set of operations for [Cluster.Run], usually with an oracle. This one checks
// that each node lists every acknowledged order once:
//
//	var orders = cluster.Workload[*shop.Client]{Start: func(_ *dst.World, c *cluster.Cluster[*shop.Client]) cluster.Plan {
//		model := oracle.NewEffects[string](oracle.ExactlyOnce)
//		write := func(ctx context.Context, client int, id string) error {
//			return model.Request(id, func() error {
//				return c.Call(ctx, client, func(ctx context.Context, s *shop.Client) error { return s.Order(ctx, id) })
//			})
//		}
//		compare := func(ctx context.Context, s *shop.Client) error {
//			ids, err := s.Orders(ctx)
//			if err != nil || !c.Healed() { // clients are still adding orders
//				return err
//			}
//			return model.Compare(ids)
//		}
//		catchUp := func(nodes []*cluster.Node) func() error {
//			return func() (err error) {
//				for _, n := range nodes {
//					err = errors.Join(err, c.Do(n, compare))
//				}
//				return err
//			}
//		}
//		order := func(ctx context.Context, call dst.Call) error { return write(ctx, call.Client, fmt.Sprint(call.ID)) }
//		return cluster.Plan{Ops: []dst.Op{{Name: "order", Weight: 100, Do: order}}, Write: write, CatchUp: catchUp}
//	}}
type Workload[C any] struct {
	// Start is called once in each run, before the cluster has formed. It creates the workload's
	// state, so that seeds may share a Workload.
	Start func(*dst.World, *Cluster[C]) Plan
}

// A Plan is a workload in one run. Most workloads set Ops, Check and CatchUp. Any field may be
// missing, and the functions may run at the same time as the operations.
type Plan struct {
	// Ops are the operations of the clients, which make their calls with [Cluster.Call] or
	// [Cluster.CallNode]. The weights of a ready workload add up to about 100.
	Ops []dst.Op

	// Check judges the history so far. It is called many times, and an error fails the seed at once,
	// unless it wraps [ErrUndecided].
	Check func() error

	// CatchUp begins a wait for some nodes. Its result reads them with [Cluster.Do], and returns nil if
	// they have the writes that were acknowledged before the wait. It is polled, and its error fails
	// the seed only if it outlasts [dst.Workload.Patience].
	//
	// Run waits when the cluster forms and after the faults. It also waits for a node that has restarted
	// or joined during the faults, so only compare nodes with each other if [Cluster.Healed].
	CatchUp func(nodes []*Node) (poll func() error)

	// Goal names such a wait in a failure, as in "every node has all orders".
	Goal string

	// Write makes a write for [Cluster.Probe]. One has to succeed before each wait, since replicas also
	// agree while all are stale. Each node has to handle it after the faults as well as before them.
	Write func(ctx context.Context, client int, value string) error

	// Settle replaces the sequence of Write and CatchUp, for a wait that makes its own writes.
	// Some seeds still call CatchUp first: the nodes have to catch up without a write.
	Settle func(nodes []*Node) (poll func() error)

	// Begin is called when the clients start, and End after the last wait.
	Begin, End func()

	// BeforeCrash makes the last calls before all nodes crash. It returns for how long the nodes
	// may go on working on them. Each node goes down at another moment of that time.
	BeforeCrash func() (aftermath time.Duration)

	// Op, Membership and AfterFaults have no oracle, and add steps to Run.
	health func(nodes []*Node) func() error // stands in if no plan can settle the nodes
	change func()                           // runs during the faults, or in an unaided seed before them
	linger func()                           // see Cluster.linger
	stable func()                           // runs once the cluster has recovered
}

// ErrUndecided is the verdict of a [Plan.Check] that could not tell whether the history is right. Wrap
// it with the reason. If it is the last verdict of a run, the seed passes with a notice. An
// [*oracle.Undecided] has the same effect.
var ErrUndecided = errors.New("undecided")

// Constructors with closures are not inlined. Those would get the caller's name, and reports would take them
// for lines of the test.

// Of returns the ready workload for one of the types [MapCalls], [StoreCalls], [LogCalls],
// [QueueCalls], [CounterCalls], [IDCalls], [LeaseCalls] and [TransactionCalls]:
//
//	c.Run(cluster.Of(cluster.QueueCalls[*mq.Client]{Send: send, Receive: receive}))
//
// Name the fields, since later releases may add some. [Cluster.Run] panics if a required one is nil.
//
//go:noinline
func Of[C any](calls readyCalls[C]) Workload[C] {
	start := func(_ *dst.World, c *Cluster[C]) Plan { return calls.start(c.driver()) }
	return Workload[C]{Start: start}
}

// readyCalls describes a ready workload.
type readyCalls[C any] interface{ start(driver[C]) Plan }

// require panics if a workload lacks a function.
func require(workload, parameter string, present bool) {
	if !present {
		panic(fmt.Sprintf("cluster: %s: expected a function for %s, found nil", workload, parameter))
	}
}

// clientName returns the name of a client in a violation.
func clientName(client int) string { return fmt.Sprint("client ", client) }

// readerName returns the name of the client that reads a node during a wait.
func readerName(n *Node) string { return "reader of " + n.Name() }

// valueOf returns the value that an operation writes. No other operation has it.
func valueOf(call dst.Call) string { return fmt.Sprint("v", call.ID) }
