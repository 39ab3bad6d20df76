package cluster

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst"
)

// powerKinds are the kinds of faults that can cut a host's power.
const powerKinds = dst.PowerLosses | dst.RestartStorm | dst.AllAtOnce

// chooseChaos returns the faults that the service promises to survive.
func (c *Cluster[C]) chooseChaos() dst.Chaos {
	chaos := c.spec.Chaos
	if chaos.Kinds == 0 {
		chaos.Kinds = dst.DefaultKinds
		if !c.spec.Durable { // a node may exit at a disk error, regardless of Down
			chaos.Kinds &^= powerKinds | dst.FullDisks | dst.FailingDisks
		}
	}
	if chaos.Down == 0 && !chaos.Split && !chaos.Degraded {
		chaos.Down, chaos.Split = c.chooseLimits()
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
	return chaos
}

// chooseLimits returns Down and Split. Half of the seeds keep a majority working, since most bugs need
// progress. The others go as far as the promises allow.
func (c *Cluster[C]) chooseLimits() (down int, split bool) {
	size := len(c.members())
	minority := (size - 1) / 2
	most := size - 1
	if c.spec.Durable {
		most = size
	} else if c.spec.Quorum {
		most = minority
	}
	most = min(most, len(c.targets()))

	random := c.w.Stream("cluster limits")
	severe := random.IntN(2) == 1
	down = min(max(minority, 1), most)
	if severe && most > down {
		down += 1 + random.IntN(most-down)
	}
	c.w.Logf("cluster: at most %d of %d nodes go down at once", down, size)
	if down == 0 {
		down = -1 // zero would select the default
	}
	return down, severe || !c.spec.Quorum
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

func (c *Cluster[C]) followsRestarts() bool { return c.spec.Chaos.Ready == nil && !c.spec.Durable }

// ready implements [dst.Chaos.Ready]. A node without durable state comes back empty, and the service
// cannot afford to lose another one until it has caught up.
func (c *Cluster[C]) ready() error {
	for _, m := range c.members() {
		if m.readyAt.Load() != m.restarts.Load() {
			return m.wrap(errors.New("it has not caught up"))
		}
	}
	return nil
}

const (
	readyPoll = 500 * time.Millisecond

	// A node that forwards its calls serves them before it has caught up. It gets this long to do so.
	readyDelay = time.Second
)

// followRestarts notes, until the faults have healed, when a node has caught up after a restart.
func (c *Cluster[C]) followRestarts(m *member[C]) {
	m.OnDown(func() { m.restarts.Add(1) })
	following := func() bool { return !c.healed.Load() && slices.Contains(c.members(), m) }
	catchUp := func() {
		caughtUp := c.judges[0].catchUp([]*member[C]{m})
		for following() && (!m.Running() || caughtUp() != nil) {
			sleep(readyPoll)
		}
	}
	go func() {
		for ; following(); sleep(readyPoll) {
			restarts := m.restarts.Load()
			if restarts == m.readyAt.Load() {
				continue
			}
			catchUp()
			sleep(readyDelay)
			catchUp()
			if following() {
				m.readyAt.Store(restarts)
			}
		}
	}()
}

// revivalDelay is how long a node gets to recover from a disk error by itself.
const revivalDelay = 20 * time.Second

// revive restarts a node that has had a disk error, as its operator would. Some services stop working
// then, but do not exit. Such nodes take turns, because one with damaged files always qualifies.
func (c *Cluster[C]) revive() {
	suspects := c.suspects()
	if len(suspects) == 0 {
		return
	}
	m := slices.MinFunc(suspects, func(a, b *member[C]) int { return cmp.Compare(a.revivals.Load(), b.revivals.Load()) })
	m.revivals.Add(1)
	c.w.Logf("cluster: restarting node %s, which may have given up after a disk error", m.Name())
	m.Restart()
}

// suspects returns the running nodes that may have given up after a disk error.
func (c *Cluster[C]) suspects() []*member[C] {
	faults := c.faults.Load()
	return slices.DeleteFunc(slices.Clone(c.members()), func(m *member[C]) bool {
		return faults == nil || !m.Running() || !faults.Excuses(m.Host)
	})
}

// reviving returns op with a call of revive whenever all operations have failed for a while. That
// happens during the faults, so only a durable service can afford it.
func (c *Cluster[C]) reviving(op dst.Op) dst.Op {
	if !c.spec.Durable {
		return op
	}
	do := op.Do
	op.Do = func(ctx context.Context, call dst.Call) error {
		err := do(ctx, call)
		now := c.w.Elapsed()
		switch since := time.Duration(c.failingSince.Load()); {
		case err == nil:
			c.failingSince.Store(0)
		case since == 0:
			c.failingSince.Store(int64(now))
		case now-since >= revivalDelay:
			c.failingSince.Store(0)
			c.revive()
		}
		return err
	}
	return op
}

// restartAll restarts all nodes in some seeds, and reports whether it has. Damage on disk
// often shows only then.
func (c *Cluster[C]) restartAll(kinds dst.Kinds) bool {
	const kills = dst.Crashes | dst.PowerLosses
	limited := c.spec.Chaos.Down != 0 && c.spec.Chaos.Down < len(c.targets())
	allowed := c.spec.Durable && !limited && kinds&kills != 0
	random := c.w.Stream("cluster restart")
	if !allowed || random.IntN(3) != 1 {
		return false
	}
	faults := c.faults.Load()
	onlyCrashes := faults.Count(dst.Crashes) > 0 && faults.Count(dst.PowerLosses) == 0 // a power loss could hide their bug
	powerLoss := kinds&dst.PowerLosses != 0 && !onlyCrashes && random.IntN(2) == 1
	var aftermath time.Duration
	for _, l := range c.loads {
		if l.beforeCrash != nil && !powerLoss { // the delay would let a late sync save the last writes
			aftermath = max(aftermath, l.beforeCrash())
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
