package cluster

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
	"github.com/dstkit/dst/oracle"
)

// A judge is a plan that can tell whether a node has caught up.
type judge struct {
	Plan
	support writeSupport // that all nodes had for Write before the faults
}

// startPlans starts workloads, adds their plans to those of the run, and returns these and their operations.
func (c *Cluster[C]) startPlans(workloads []Workload[C]) (plans []Plan, ops []dst.Op) {
	for _, workload := range workloads {
		if workload.Start == nil {
			panic("cluster: Run: expected workloads such as cluster.Map(put, get, nil), found the zero value")
		}
		p := workload.Start(c.w, c)
		p.Goal = cmp.Or(p.Goal, "the nodes catch up")
		if p.Settle == nil && (p.CatchUp != nil || p.Write != nil) {
			p.Settle = func(nodes []*Node) func() error { return c.writeAndCatchUp(p, nodes) }
		}
		plans = append(plans, p)
		for _, op := range p.Ops {
			require("Run", fmt.Sprintf("the operation %q", op.Name), op.Do != nil)
			if slices.ContainsFunc(ops, func(other dst.Op) bool { return other.Name == op.Name }) {
				panic(fmt.Sprintf("cluster: Run: two workloads have an operation %q; pass each kind of workload once, and give each Op a name of its own", op.Name))
			}
			ops = append(ops, c.reviving(op))
		}
	}
	if len(ops) == 0 {
		panic("cluster: Run: expected a workload with operations, such as cluster.Map or cluster.Op, found none")
	}
	c.plans = append(c.plans, plans...)
	return plans, ops
}

func judgesOf(plans []Plan) (judges []judge) {
	for _, p := range plans {
		if p.Settle != nil {
			judges = append(judges, judge{Plan: p})
		}
	}
	return judges
}

// standIn returns a judge for a run that has no other.
func standIn(plans []Plan) judge {
	for _, p := range plans {
		if p.health != nil {
			p.Settle = p.health
			return judge{Plan: p}
		}
	}
	panic("cluster: Run: expected a workload that shows whether the cluster works, found none; set Plan.CatchUp or Plan.Write, or add a cluster.Op")
}

func (c *Cluster[C]) hasSeveralJudges() bool { return c.judgeCount.Load() > 1 }

// writeAndCatchUp is the default for [Plan.Settle]. It starts over when a node goes down, which may take
// the write with it.
func (c *Cluster[C]) writeAndCatchUp(p Plan, nodes []*Node) func() error {
	var poll func() error
	var exit time.Duration
	return func() error {
		if poll != nil && exit == c.lastExit() {
			return poll()
		}
		poll = nil
		exit = c.lastExit()
		if p.Write != nil {
			if _, err := c.Probe(p.Write); err != nil {
				return err
			}
		}
		if p.CatchUp == nil {
			return nil
		}
		poll = p.CatchUp(nodes)
		require("Run", "the result of Plan.CatchUp", poll != nil)
		return poll()
	}
}

// callEach calls a hook of each plan that has it.
func callEach(plans []Plan, hook func(Plan) func()) {
	for _, p := range plans {
		if f := hook(p); f != nil {
			f()
		}
	}
}

// check ends the seed if an oracle is violated. It returns the verdicts of those that could not tell.
func (c *Cluster[C]) check() (undecided []error) {
	for _, p := range c.plans {
		if p.Check == nil {
			continue
		}
		err := p.Check()
		_, gaveUp := errors.AsType[*oracle.Undecided](err)
		switch {
		case gaveUp || errors.Is(err, ErrUndecided):
			undecided = append(undecided, err)
		case err != nil:
			c.w.Fatalf("%v", err)
		}
	}
	return undecided
}

// conclude ends the plans, and gets their last verdicts.
func (c *Cluster[C]) conclude() {
	callEach(c.plans, func(p Plan) func() { return p.End })
	for _, err := range c.check() {
		c.notice(notice.WorkloadUndecided, err.Error())
	}
}

// AfterFaults runs workloads only once the cluster has recovered from the faults. It is for what a
// service promises while it is stable:
//
//	c.Run(cluster.Of(store), cluster.AfterFaults(cluster.Map(put, get, nil), cluster.Of(counter)))
//
// The clients then run for a sixth of [dst.Workload.Until]. A kind of workload may be both inside and
// outside only if its calls use other keys in each.
//
//go:noinline
func AfterFaults[C any](workloads ...Workload[C]) Workload[C] {
	return Workload[C]{Start: func(_ *dst.World, c *Cluster[C]) Plan {
		return Plan{stable: func() { c.runStable(workloads) }}
	}}
}

func (c *Cluster[C]) runStable(workloads []Workload[C]) {
	c.w.Logf("cluster: starting the workloads of AfterFaults")
	plans, ops := c.startPlans(workloads)
	judges := judgesOf(plans)
	c.judgeCount.Add(int64(len(judges)))
	settle := func() {
		for _, j := range judges {
			c.await("in a stable cluster, "+j.Goal, c.members(), c.checking(j.Settle(c.Nodes())))
		}
	}
	settle()

	load := c.spec.Load
	load.Checks = 0
	load.Until /= 6
	clients := c.client.Clients(load, ops...)
	callEach(plans, func(p Plan) func() { return p.Begin })
	callEach(plans, func(p Plan) func() { return p.change })
	clients.Wait()
	c.check()
	settle()
	callEach(plans, func(p Plan) func() { return p.stable })
}
