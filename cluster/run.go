package cluster

import (
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// Run tests the cluster with the workloads, in these phases:
//
//  1. It waits until the cluster has formed: a write has to reach every node.
//  2. Clients run the operations, while [dst.World.Chaos] injects faults.
//  3. The faults heal. Another write has to reach every node, and the oracles judge the history.
//  4. In a third of the seeds, the cluster has to become quiet: see [Spec.Noisy].
//  5. It makes the checks of [dst.Workload.Checks] that precede the end of the body, and runs
//     the workloads of [AfterFaults].
//  6. With [Spec.Quorum], a third of the seeds repeat phase 3 without a minority of the nodes.
//  7. With [Spec.Durable], a third of the seeds restart all nodes, and repeat phase 3.
//
// Each wait lasts for [dst.Workload.Patience], and 20 minutes more after a black hole, on which TCP
// gives up late. A node that has had a disk error, and keeps the cluster from recovering, is restarted:
// it may give up on that error, as it may exit.
//
// Run must be called from the test's body, once. It uses [dst.Host.OnDown] unless the service is
// durable. It panics if the workloads have no operation.
func (c *Cluster[C]) Run(workloads ...Workload[C]) {
	if c.plans != nil {
		panic("cluster: Run was called twice; pass all workloads to one call")
	}
	_, c.ops = c.startPlans(workloads)
	c.judges = judgesOf(c.plans)
	if len(c.judges) == 0 {
		c.judges = []judge{standIn(c.plans)}
	}
	c.judgeCount.Store(int64(len(c.judges)))
	c.settle("the cluster forms, so that ", c.members())
	c.learnWrites()
	quiet := c.measureLimit()
	if c.profile.unaided {
		c.changeMembers()
	}

	clients := c.client.Clients(c.spec.Load, c.ops...)
	start := c.w.Elapsed()
	c.loadStart.Store(int64(start))
	callEach(c.plans, func(p Plan) func() { return p.Begin })
	c.loadEnd.Store(int64(c.simulator().TakeChaos()))
	chaos := c.chooseChaos()
	faults := c.w.Chaos(chaos)
	c.faults.Store(faults)
	if !c.profile.unaided {
		c.changeMembers()
	}
	c.allowLostDisks()
	c.upgrade(start + chaos.Until)
	sleep(c.endAfter(c.spec.Load.Until) - c.w.Elapsed())
	c.awaitEnd(faults, c.endAfter(chaos.Until))
	c.healed.Store(true)

	c.check()
	if chaos.Degraded {
		c.settleWithout(faults.Broken())
	}
	// This precedes the operations of Recovers, which could repair what the faults have broken.
	c.verify("after the faults, ")
	c.linger(quiet)
	clients.Wait()
	c.checkWrites() // it may restart a node, which would hide a hung call from Returns
	callEach(c.plans, func(p Plan) func() { return p.stable })
	c.checkFailover()
	if c.restartAll(chaos.Kinds) {
		c.verify("after a restart of all nodes, ")
	}
	c.conclude()
}

// changeMembers runs the workloads that add and remove nodes.
func (c *Cluster[C]) changeMembers() {
	if !c.surveysTraffic() { // like a fault, a change may cause what the control run is compared with
		callEach(c.plans, func(p Plan) func() { return p.change })
	}
}

// settleWithout settles the nodes that Degraded has not left broken, and then heals the others.
func (c *Cluster[C]) settleWithout(broken []string) {
	var working []*member[C]
	for _, m := range c.members() {
		if !slices.Contains(broken, m.Name()) {
			working = append(working, m)
		} else { // the error of a call to it would hide that of a working node
			m.absent.Store(true)
			defer m.absent.Store(false)
		}
	}
	c.settle("without the broken nodes, ", working)
	c.w.HealAll()
}

// awaitEnd waits until the faults have healed. [dst.Faults.Wait] then lets programs idle for 10
// seconds, in which one may still exit. Most seeds leave that out, since settle shows that they work.
func (c *Cluster[C]) awaitEnd(faults *dst.Faults, end time.Duration) {
	mustWait := c.spec.Chaos.Degraded || c.spec.Upgrade != nil // the last node has only just been upgraded
	if mustWait || c.profile.idles {
		faults.Wait()
		return
	}
	sleep(end + firstPause - c.w.Elapsed())
	for c.simulator().Healing() {
		sleep(firstPause)
	}
}

// settle waits until the nodes have caught up in each workload. It starts over if one is abandoned.
func (c *Cluster[C]) settle(when string, nodes []*member[C]) {
	for _, l := range c.judges {
		c.await(when+l.Goal, nodes, c.checking(l.Settle(nodesOf(nodes))))
		abandoned := func(m *member[C]) bool { return !slices.Contains(c.members(), m) }
		if rest := slices.DeleteFunc(slices.Clone(nodes), abandoned); len(rest) < len(nodes) {
			if len(rest) == 0 {
				c.w.Fatalf("stopped node: %s does not stay up: %s", nodes[0].Name(), c.lastWords(nodes[0]))
			}
			c.settle(when, rest)
			return
		}
	}
}

// verify settles all nodes. In an unaided seed they first have to catch up without a write, which could
// repair a loss. After a black hole, time may explain that they have not.
func (c *Cluster[C]) verify(when string) {
	var lag error
	if c.profile.unaided && c.faults.Load().Count(dst.BlackHoles) == 0 {
		for _, l := range c.judges {
			if l.CatchUp != nil && lag == nil {
				lag = c.poll(c.members(), c.patience(), c.checking(l.CatchUp(c.Nodes())))
			}
		}
	}
	c.settle(when, c.members())
	if lag != nil && !errors.Is(lag, errSlow) {
		c.w.Failf("%sthe nodes catch up only after a new write; until then: %v", when, lag)
	}
}

// checking returns attempt with a check of the oracles. A violation is a better report than the timeout
// that it may cause.
func (c *Cluster[C]) checking(attempt func() error) func() error {
	return func() error {
		err := attempt()
		c.check()
		return err
	}
}
