package cluster

import (
	"context"
	"math"
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// Membership replaces one node in half of the seeds, usually during the faults. It boots a new node,
// whose [Node.Joining] is set, and calls join. When the new node has caught up, it calls leave for
// another one, and then stops that gracefully.
//
// Both calls may go to any member. They are retried until they succeed, so they must return nil if
// the change has already taken place. The new node may exit until it has joined, and is restarted. The
// old one may exit once leave has been called.
//
// With [dst.Chaos.LostDisks], a node that has lost its disk never runs again. Membership calls leave for
// it, and then adds a new node.
func Membership[C any](join, leave func(ctx context.Context, via C, n *Node) error) Workload[C] {
	require("Membership", "join", join != nil)
	require("Membership", "leave", leave != nil)
	return Workload[C]{Start: membership[C]{join, leave}.start}
}

type membership[C any] struct {
	join, leave func(context.Context, C, *Node) error
}

func (ms membership[C]) start(_ *dst.World, c *Cluster[C]) Plan {
	if c.spec.Chaos.Degraded {
		panic("cluster: Membership needs all nodes, but Chaos.Degraded leaves some broken; use them in separate tests")
	}
	if c.spec.Chaos.Kinds&dst.RottingDisks != 0 {
		panic("cluster: Membership needs all nodes, but one may refuse to start after RottingDisks; use them in separate tests")
	}
	if c.spec.Chaos.LostDisks && c.spec.Upgrade != nil {
		panic("cluster: Membership replaces nodes after Chaos.LostDisks, but Upgrade needs fixed members; use them in separate tests")
	}
	if c.beforeFaults() {
		c.disks.membership = &ms
	}
	return Plan{change: func() {
		random := c.w.Stream("cluster membership")
		if random.IntN(2) == 0 {
			return
		}
		old := c.members()[random.IntN(len(c.members()))]
		if !c.beforeFaults() {
			sleep(time.Duration(random.Float64() * float64(c.spec.Chaos.Until) / 2))
		}
		c.add(ms.join)
		c.remove(old, ms.leave)
	}}
}

func (c *Cluster[C]) add(join func(context.Context, C, *Node) error) {
	m := c.declare()
	m.Joining = true
	c.reconfigured = true
	c.w.Logf("cluster: adding node %s", m.Name())
	c.admit(m, join)

	// The wait for the node may have ended while it was down. Its restart policy applies only to
	// later exits, so nothing else would bring it back.
	m.restartIfFailed()
}

// admit boots a new node, and supervises it until it has joined and caught up.
func (c *Cluster[C]) admit(m *member[C], join func(context.Context, C, *Node) error) {
	defer c.supervise(m)()
	c.prepare(m, append(c.Nodes(), m.Node))

	booted := make(chan struct{})
	go func() { // a library may not open until it has joined
		defer close(booted)
		c.boot(m)
	}()
	c.awaitChange("a new node joins", m, join)
	m.endExcuse()
	<-booted
	c.connect(m)

	members := append(slices.Clone(c.members()), m)
	c.current.Store(&members)
	if c.followsRestarts() && !c.beforeFaults() { // otherwise chooseChaos will follow it
		m.restarts.Add(1) // it is empty
		c.followRestarts(m)
	}
	c.settle("after a node has joined, ", members)
}

func (c *Cluster[C]) remove(m *member[C], leave func(context.Context, C, *Node) error) {
	c.w.Logf("cluster: removing node %s", m.Name())
	defer c.supervise(m)() // it may exit when it learns of that
	c.awaitChange("a node leaves", m, leave)
	others := c.others(m)
	c.current.Store(&others)

	sleep(c.spec.Load.Timeout) // for the calls that have already chosen it
	if m.Running() {
		m.supervised.Store(false)
		m.Stop()
	} else {
		m.acceptExit()
	}
	m.Boot(nil)
}

// supervise restarts the node whenever it fails, until end is called. It also accepts the exits, unless
// endExcuse has been called: a program may refuse to run while it is not a member.
func (c *Cluster[C]) supervise(m *member[C]) (end func()) {
	m.RestartPolicy(dst.RestartNever) // RestartAlways would not accept a crash loop
	m.excusedUntil.Store(math.MaxInt64)
	m.supervised.Store(true)
	go func() {
		for pause := time.Second; m.supervised.Load(); sleep(pause) {
			if m.restartIfFailed() {
				pause = min(pause+time.Second, revivalDelay)
			}
		}
	}()
	return func() {
		m.acceptExit() // a failure may have ended the seed
		m.endExcuse()
		m.supervised.Store(false)
	}
}

// endExcuse leaves the node's further exits to the rules for every host.
func (m *member[C]) endExcuse() {
	m.excusedUntil.CompareAndSwap(math.MaxInt64, int64(m.w.Elapsed()))
	m.RestartPolicy(dst.RestartOnFailure)
}

// acceptExit accepts the node's last exit if supervise excuses it.
func (m *member[C]) acceptExit() {
	if m.simulator().LastExit().At <= time.Duration(m.excusedUntil.Load()) {
		_ = m.Err()
	}
}

func (m *member[C]) restartIfFailed() (restarted bool) {
	if m.Running() || !m.simulator().LastExit().Failed {
		return false
	}
	m.acceptExit()
	m.Restart()
	return true
}

// awaitChange calls change for a node, through each of the members in turn, until it succeeds.
func (c *Cluster[C]) awaitChange(goal string, m *member[C], change func(context.Context, C, *Node) error) {
	attempts := 0
	c.await(goal, c.others(m), func() error {
		attempts++
		first := attempts
		return c.driver().attempt(func(ctx context.Context) error {
			return c.Call(ctx, first, func(ctx context.Context, via C) error { return change(ctx, via, m.Node) })
		})
	})
}

// upgrade makes a rolling upgrade, which takes until the end of the faults.
func (c *Cluster[C]) upgrade(until time.Duration) {
	if c.spec.Upgrade == nil {
		return
	}
	members := c.members()
	pause := (until - c.w.Elapsed()) / time.Duration(len(members)+1)
	c.needsVotes.Store(true)
	defer c.needsVotes.Store(false)
	due := c.w.Elapsed()
	for done, i := range c.w.Stream("cluster upgrade").Perm(len(members)) {
		due += pause
		sleep(max(due-c.w.Elapsed(), time.Second))
		isLast := done == len(members)-1
		if isLast && c.profile.unaided && c.hasAllNodes() { // its upgrade would hide that the versions do not mix
			sleep(until - c.w.Elapsed())
			c.settle("during the upgrade, ", members)
		}
		members[i].Upgrade(c.spec.Upgrade)
		c.makeUpForLoad()
	}
}

// hasAllNodes reports whether each node has to work as soon as the faults have ended.
func (c *Cluster[C]) hasAllNodes() bool {
	return !c.spec.Chaos.Degraded && c.kinds()&dst.RottingDisks == 0
}

// makeUpForLoad runs the operations on a mix of versions that has come too late for the clients.
func (c *Cluster[C]) makeUpForLoad() {
	late := c.w.Elapsed() - time.Duration(c.loadStart.Load()) - c.spec.Load.Until
	if late < 0 || !c.hasAllNodes() {
		return
	}
	c.settle("during the upgrade, ", c.members())
	load := c.spec.Load
	load.Checks = 0
	load.Until /= 10
	c.client.Clients(load, c.ops...).Wait()
}
