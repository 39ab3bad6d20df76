package cluster

import (
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// powerKinds are the kinds of faults that can cut a host's power.
const powerKinds = dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce

// kinds returns the kinds of faults that the test or the promises select.
func (c *Cluster[C]) kinds() dst.Kinds {
	switch {
	case c.spec.Chaos.Kinds != 0:
		return c.spec.Chaos.Kinds
	case c.spec.Durable:
		return dst.DefaultKinds
	}
	// A node may exit at a disk error, regardless of Down.
	return dst.DefaultKinds &^ (powerKinds | dst.FullDisks | dst.FailingDisks)
}

// beforeFaults reports whether Chaos has yet to begin.
func (c *Cluster[C]) beforeFaults() bool { return c.faults.Load() == nil }

// faultsHaveEnded reports whether the time of Chaos is over.
func (c *Cluster[C]) faultsHaveEnded() bool {
	return c.w.Elapsed() >= c.endAfter(c.spec.Chaos.Until)
}

// endAfter returns when the load or the faults end, given their duration.
func (c *Cluster[C]) endAfter(until time.Duration) time.Duration {
	end := time.Duration(c.loadStart.Load()) + until
	if early := time.Duration(c.loadEnd.Load()); early > 0 {
		return min(end, early)
	}
	return end
}

// chooseChaos returns the faults that the service promises to survive.
func (c *Cluster[C]) chooseChaos() dst.Chaos {
	chaos := c.spec.Chaos
	chaos.Kinds = c.kinds()
	hasLimits := chaos.Down != 0 || chaos.Split || chaos.CountZones
	if !hasLimits && !chaos.Degraded {
		chaos.Down, chaos.Split = c.chooseLimits()
		chaos.LostDisks = chaos.LostDisks && chaos.Down > 0
	}
	if c.spec.Main != nil && !slices.Contains(chaos.Clients, c.client.Name()) {
		chaos.Clients = append(slices.Clone(chaos.Clients), c.client.Name())
	}
	if c.followsRestarts() {
		chaos.Ready = c.ready
		for _, m := range c.members() {
			c.followRestarts(m)
		}
	}
	if c.replacesNodes() {
		chaos.Ready = c.whenReplaced(chaos.Ready)
	}
	return chaos
}

// chooseLimits returns Down and Split. Half of the seeds keep a majority working, since most bugs need
// progress. The others go as far as the promises allow.
func (c *Cluster[C]) chooseLimits() (down int, split bool) {
	size := len(c.members())
	minority := c.minority()
	most := size - 1
	if c.spec.Durable {
		most = size
	} else if c.spec.Quorum {
		most = minority
	}
	most = min(most, len(c.targets()))

	down = min(max(minority, 1), most)
	if c.profile.severe && most > down {
		down += 1 + c.w.Stream("cluster limits").IntN(most-down)
	}
	c.w.Logf("cluster: at most %d of %d nodes go down at once", down, size)
	if down == 0 {
		down = -1 // zero would select the default
	}
	return down, c.profile.severe || !c.spec.Quorum
}

// targets returns the members that faults may take down.
func (c *Cluster[C]) targets() []*member[C] {
	chaos := c.spec.Chaos
	return slices.DeleteFunc(slices.Clone(c.members()), func(m *member[C]) bool {
		if chaos.Hosts != nil {
			return !slices.Contains(chaos.Hosts, m.Name())
		}
		return slices.Contains(chaos.NetworkOnly, m.Name()) || slices.Contains(chaos.Clients, m.Name())
	})
}

// restartAll restarts all nodes in some seeds, and reports whether it has. Damage on disk
// often shows only then.
func (c *Cluster[C]) restartAll(kinds dst.Kinds) bool {
	const kills = dst.Crashes | dst.PowerLosses
	limited := c.spec.Chaos.Down != 0 && c.spec.Chaos.Down < len(c.targets())
	allowed := c.spec.Durable && !limited && kinds&kills != 0
	if !allowed || !c.profile.restartsAll {
		return false
	}
	random := c.w.Stream("cluster restart")
	faults := c.faults.Load()
	onlyCrashes := faults.Count(dst.Crashes) > 0 && faults.Count(dst.PowerLosses) == 0 // a power loss could hide their bug
	powerLoss := kinds&dst.PowerLosses != 0 && !onlyCrashes && random.IntN(2) == 1
	var aftermath time.Duration
	for _, l := range c.plans {
		if l.BeforeCrash != nil && !powerLoss { // the delay would let a late sync save the last writes
			aftermath = max(aftermath, l.BeforeCrash())
		}
	}
	c.w.Logf("cluster: restarting all nodes")
	nodes := c.targets()
	for _, m := range nodes {
		if aftermath > 0 {
			sleep(time.Duration(random.Int64N(int64(aftermath))) / time.Duration(len(nodes)))
		}
		if powerLoss {
			m.PowerLoss()
		} else {
			m.Crash()
		}
	}
	c.w.HealAll()
	return true
}
