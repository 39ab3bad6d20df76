package cluster

import (
	"errors"
	"slices"
	"sync/atomic"
)

// diskLosses is a cluster's state for [dst.Chaos.LostDisks].
type diskLosses[C any] struct {
	membership *membership[C] // replaces the nodes that have lost their disks; nil if they just restart
	allowed    atomic.Bool
	latest     atomic.Pointer[member[C]]
}

// A diskGuard supervises the loss of a node's disk. The simulator calls its methods, which must not block.
type diskGuard[C any] struct {
	*Cluster[C]
	node *member[C]
}

// MayLose reports whether the other nodes are known to have all data. A node that responds may only be
// forwarding its calls, so that takes the test's Ready function, or a majority that has replaced it.
func (g diskGuard[C]) MayLose() bool {
	hasCopies := len(g.members()) > 1 && (!g.spec.Quorum || g.minority() > 0)
	if !g.disks.allowed.Load() || !hasCopies || !slices.Contains(g.members(), g.node) {
		return false
	}
	latest := g.disks.latest.Load()
	isCovered := latest == nil || latest == g.node || g.spec.Chaos.Ready != nil
	if g.disks.membership == nil {
		return isCovered || g.spec.Chaos.CountZones && latest.sharesZone(g.node.Node)
	}
	mayReplace := len(g.retired()) == 0 && len(g.everyNode()) < maxSize
	return mayReplace && (isCovered || g.spec.Quorum)
}

// Lost takes the node out of service if it has to be replaced. With its old identity, it could vote twice.
func (g diskGuard[C]) Lost() (retires bool) {
	g.disks.latest.Store(g.node)
	if g.disks.membership == nil {
		if g.followsRestarts() {
			g.node.restarts.Add(1)
		}
		return false
	}
	g.node.retired.Store(true)
	g.current.Store(new(g.others(g.node)))
	return true
}

// retired returns the nodes that have lost their disks, and whose replacements have yet to catch up.
func (c *Cluster[C]) retired() []*member[C] {
	return slices.DeleteFunc(slices.Clone(c.everyNode()), func(m *member[C]) bool { return !m.retired.Load() })
}

func (c *Cluster[C]) replacesNodes() bool { return c.spec.Chaos.LostDisks && c.disks.membership != nil }

// whenReplaced extends a function for [dst.Chaos.Ready], which may be nil.
func (c *Cluster[C]) whenReplaced(ready func() error) func() error {
	return func() error {
		if len(c.retired()) > 0 {
			return errors.New("a node is being replaced")
		}
		if ready == nil {
			return nil
		}
		return ready()
	}
}

// allowLostDisks is called when no planned change of the members is left. If nodes have to be replaced,
// it does that until the faults end.
func (c *Cluster[C]) allowLostDisks() {
	c.disks.allowed.Store(true)
	for c.replacesNodes() && c.disks.allowed.Load() {
		c.disks.allowed.Store(!c.faultsHaveEnded())
		sleep(readyPoll)
		if len(c.retired()) > 0 {
			sleep(readyPoll) // another loss may have been under way
			c.replace(c.retired())
		}
	}
}

// replace removes nodes before it adds others, since a larger cluster could be left without a majority.
func (c *Cluster[C]) replace(nodes []*member[C]) {
	for _, m := range nodes {
		c.w.Logf("cluster: removing node %s, which has lost its disk", m.Name())
		c.awaitChange("a node that has lost its disk leaves", m, c.disks.membership.leave)
	}
	for _, m := range nodes {
		c.add(c.disks.membership.join)
		m.retired.Store(false)
	}
}
