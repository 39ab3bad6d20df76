package cluster

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/internal/base/notice"
)

// An outage is a way to take a node out of service until the world heals.
type outage struct {
	kind  dst.Kinds
	state string
	begin func(*dst.Host)
}

// outages returns those that are among the kinds.
func (c *Cluster[C]) outages() []outage {
	all := []outage{
		{dst.Crashes, "down", (*dst.Host).Crash},
		{dst.PowerLosses, "without power", (*dst.Host).PowerLoss},
		{dst.Restarts, "stopped", (*dst.Host).Stop},
		{dst.Pauses, "paused", (*dst.Host).Pause},
		{dst.Partitions, "partitioned", func(h *dst.Host) { c.w.Net().Partition([]string{h.Name()}) }},
	}
	return slices.DeleteFunc(all, func(o outage) bool { return o.kind&c.kinds() == 0 })
}

func (c *Cluster[C]) minority() int { return (len(c.members()) - 1) / 2 }

// spareNodes returns without how many nodes checkFailover expects progress.
func (c *Cluster[C]) spareNodes() int {
	limit := min(cmp.Or(c.spec.Chaos.Down, maxSize), len(c.targets()))
	if c.spec.Chaos.CountZones && limit > 0 { // see outageGroups
		limit = maxSize
	}
	mayBeDamaged := c.faults.Load().Count(dst.RottingDisks|dst.LyingDisks) > 0
	switch {
	case mayBeDamaged:
		return 0
	case c.spec.Quorum:
		return min(limit, c.minority())
	case len(c.unproven()) > 0:
		return min(limit, 1)
	}
	return 0
}

// checkFailover checks, in a third of the seeds, that the cluster works without a minority of its
// nodes. If followers refuse all calls, nothing else shows that they have the data. If they get no
// packets either, every seed checks that they can replace the leader.
func (c *Cluster[C]) checkFailover() {
	hasStrangers := slices.ContainsFunc(c.unproven(), c.isIsolated)
	if !c.profile.failsOver && !hasStrangers {
		return
	}
	random := c.w.Stream("cluster failover")
	spare := c.spareNodes()
	outages := c.outages()
	if spare <= 0 || len(outages) == 0 {
		return
	}
	if c.reconfigured { // a new or evicted member may have to be stable for a while before it votes
		sleep(max(c.spec.Load.Until, usualUntil))
	}
	how := outages[random.IntN(len(outages))]
	nodes := c.targets()
	random.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	if random.IntN(2) == 1 || hasStrangers { // the node that has served last is probably the leader
		slices.SortStableFunc(nodes, byLastCall)
		slices.Reverse(nodes)
	}
	groups := c.outageGroups(nodes, spare)
	absent := groups[0]
	stall := c.tryWithout(absent, how, c.patience())
	if stall == nil {
		return
	}
	if slices.ContainsFunc(c.unproven(), c.isIsolated) {
		c.w.Fatalf("some nodes have never joined the cluster: they refuse all calls, and get no packet from it\nwith %s %s: %v",
			names(absent), how.state, stall)
	}
	if c.spec.Quorum {
		if reason := c.ruleOutFixedLeader(absent, groups[1:], how); reason != "" {
			c.w.Fatalf("failover violated: a majority makes no progress\nwith %s %s: %v\n%s", names(absent), how.state, stall, reason)
		}
	}
	c.notice(notice.NoFailover, "no progress without "+names(absent))
}

// outageGroups divides nodes into those that may be absent together. If Chaos counts zones, each group is
// within one.
func (c *Cluster[C]) outageGroups(nodes []*member[C], size int) (groups [][]*member[C]) {
	for _, m := range nodes {
		i := slices.IndexFunc(groups, func(group []*member[C]) bool {
			return len(group) < size && (!c.spec.Chaos.CountZones || m.sharesZone(group[0].Node))
		})
		if i < 0 {
			groups = append(groups, []*member[C]{m})
		} else {
			groups[i] = append(groups[i], m)
		}
	}
	return groups
}

// ruleOutFixedLeader returns why a fixed leader cannot explain that the cluster has stopped without some
// nodes, or "". Such a service works without the others, and never without these.
func (c *Cluster[C]) ruleOutFixedLeader(absent []*member[C], others [][]*member[C], how outage) string {
	const advice = "; one of the remaining nodes may not take part, or the service needs a lower Chaos.Down"
	mayBeLeader := func(m *member[C]) bool { return !m.beganAsFollower }
	if c.spec.Chaos.Degraded {
		return "Degraded demands that of any majority" + advice
	}
	if !slices.ContainsFunc(absent, mayBeLeader) {
		return "no fixed leader is absent, since only former followers are" + advice
	}
	for _, group := range others {
		if c.tryWithout(group, how, c.patience()) != nil {
			return "the cluster also stops without " + names(group) + advice
		}
	}
	if c.tryWithout(absent, how, c.spec.Load.Until) == nil {
		return "the same majority does in a second outage"
	}
	return ""
}

// tryWithout returns nil if the cluster works during an outage of some nodes. It has to work afterward.
func (c *Cluster[C]) tryWithout(absent []*member[C], how outage, patience time.Duration) (stall error) {
	c.awaitReady()
	c.w.Logf("cluster: expecting progress with %s %s", names(absent), how.state)
	for _, m := range absent {
		m.absent.Store(true)
		how.begin(m.Host)
	}
	start := c.w.Elapsed()
	rest := c.others(absent...)
	for _, l := range c.judges {
		stall = c.poll(rest, patience, c.checking(l.Settle(nodesOf(rest))))
		if stall != nil {
			break
		}
	}
	for _, m := range absent {
		m.absent.Store(false)
	}
	c.backoff = max(c.backoff, min(c.w.Elapsed()-start, tcpGivesUp).Round(time.Second))
	c.w.HealAll()
	c.settle("after an outage of some nodes, ", c.members())
	return stall
}

// vouchFor notes that a node has applied a command.
func (c *Cluster[C]) vouchFor(n *Node) { c.everyNode()[n.Index].applies.Store(true) }

// unproven returns the members that have never served a call or applied a command.
func (c *Cluster[C]) unproven() []*member[C] {
	isProven := func(m *member[C]) bool { return m.servedAt.Load() != 0 || m.applies.Load() }
	return slices.DeleteFunc(slices.Clone(c.members()), isProven)
}

// isIsolated reports whether a node has received packets from no host but that of the clients.
func (c *Cluster[C]) isIsolated(m *member[C]) bool {
	network := c.w.Net()
	return !slices.ContainsFunc(network.Hosts(), func(host string) bool {
		if host == m.Name() || host == c.client.Name() {
			return false
		}
		return network.Counters(host, m.Name()).Delivered > 0
	})
}

// names returns a phrase such as "nodes a, c".
func names[C any](nodes []*member[C]) string {
	var list []string
	for _, m := range nodes {
		list = append(list, m.Name())
	}
	if len(list) == 1 {
		return "node " + list[0]
	}
	slices.Sort(list)
	return "nodes " + strings.Join(list, ", ")
}
