package cluster

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

// Run tests the cluster with the workloads, in these phases:
//
//  1. It waits until the cluster has formed: a write has to reach every node.
//  2. Clients run the operations, while [dst.World.Chaos] injects faults.
//  3. The faults heal. Another write has to reach every node, and the oracles judge the history.
//  4. It makes the checks of [dst.Workload.Checks] that precede the end of the body.
//  5. With [Spec.Quorum], a third of the seeds repeat phase 3 without a minority of the nodes.
//  6. With [Spec.Durable], a third of the seeds restart all nodes, and repeat phase 3.
//
// Each wait lasts for [dst.Workload.Patience], and 20 minutes more after a black hole, on which TCP
// gives up late. A node that has had a disk error, and keeps the cluster from recovering, is restarted
// with a notice.
//
// Run must be called from the test's body, once. It uses [dst.Host.OnDown] unless the service is
// durable. It panics if the workloads have no operation.
func (c *Cluster[C]) Run(workloads ...Workload[C]) {
	if c.loads != nil {
		panic("cluster: Run was called twice; pass all workloads to one call")
	}
	c.ops = c.startLoads(workloads)
	c.settle("the cluster forms, so that ", c.members())
	c.learnWrites()
	if c.profile.unaided { // without faults, a retry has no excuse
		c.changeMembers()
	}

	clients := c.client.Clients(c.spec.Load, c.ops...)
	start := c.w.Elapsed()
	c.loadStart.Store(int64(start))
	c.loadEnd.Store(int64(c.simulator().TakeChaos()))
	chaos := c.chooseChaos()
	faults := c.w.Chaos(chaos)
	c.faults.Store(faults)
	if !c.profile.unaided {
		c.changeMembers()
	}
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
	clients.Wait()
	c.checkWrites() // it may restart a node, which would hide a hung call from Returns
	c.checkFailover()
	if c.restartAll(chaos.Kinds) {
		c.verify("after a restart of all nodes, ")
	}
	for _, l := range c.loads {
		if l.end != nil {
			l.end()
		}
	}
	c.check()
	c.noticeStrangers()
}

// changeMembers runs the workloads that add and remove nodes.
func (c *Cluster[C]) changeMembers() {
	for _, l := range c.loads {
		if l.change != nil {
			l.change()
		}
	}
}

// settleWithout settles the nodes that Degraded has not left broken, and then heals the others.
func (c *Cluster[C]) settleWithout(broken []string) {
	var working []*member[C]
	for _, m := range c.members() {
		if !slices.Contains(broken, m.Name()) {
			working = append(working, m)
		} else if !c.former { // the error of a call to it would hide that of a working node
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
}

// startLoads sets loads and judges, and returns their operations.
func (c *Cluster[C]) startLoads(workloads []Workload[C]) (ops []dst.Op) {
	for _, workload := range workloads {
		if workload.start == nil {
			panic("cluster: Run: expected workloads such as cluster.Map(put, get, nil), found the zero value")
		}
		l := workload.start(c)
		c.loads = append(c.loads, l)
		for _, op := range l.ops {
			if slices.ContainsFunc(ops, func(other dst.Op) bool { return other.Name == op.Name }) {
				panic(fmt.Sprintf("cluster: Run: two workloads have an operation %q; pass each kind of workload once, and give each Op a name of its own", op.Name))
			}
			ops = append(ops, c.reviving(op))
		}
		if l.catchUp != nil {
			c.judges = append(c.judges, l)
		}
	}
	if len(ops) == 0 {
		panic("cluster: Run: expected a workload with operations, such as cluster.Map or cluster.Op, found none")
	}
	if len(c.judges) == 0 {
		l := c.loads[slices.IndexFunc(c.loads, func(l load[C]) bool { return l.health != nil })]
		l.catchUp = l.health
		c.judges = append(c.judges, l)
	}
	return ops
}

// settle waits until the nodes have caught up in each workload. It starts over if one is abandoned.
func (c *Cluster[C]) settle(when string, nodes []*member[C]) {
	for _, l := range c.judges {
		c.await(when+l.goal, nodes, c.checking(l.catchUp(nodes)))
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

// verify settles all nodes. An unaided seed first reads them, since a write can repair a loss. Some
// correct services need one, though, so that is only a notice. After a black hole, time may explain it.
func (c *Cluster[C]) verify(when string) {
	var lag error
	if c.profile.unaided && c.faults.Load().Count(dst.BlackHoles) == 0 {
		for _, l := range c.judges {
			if l.inspect != nil && lag == nil {
				lag = c.poll(c.members(), c.patience(), c.checking(l.inspect(c.members())))
			}
		}
	}
	c.settle(when, c.members())
	if lag != nil && !errors.Is(lag, errSlow) {
		c.notice(notice.IdleLag, lag.Error(), when)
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

// check ends the seed if an oracle is violated.
func (c *Cluster[C]) check() {
	for _, l := range c.loads {
		if l.check == nil {
			continue
		}
		if err := l.check(); err != nil {
			c.w.Fatalf("%v", err)
		}
	}
}
