package cluster

import (
	"errors"
	"slices"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

const (
	readyPoll = 500 * time.Millisecond

	// A node that forwards its calls serves them before it has caught up. It gets this long to do so.
	readyDelay = time.Second
)

var errBehind = errors.New("it has not caught up")

func (c *Cluster[C]) followsRestarts() bool {
	comesBackEmpty := !c.spec.Durable || c.spec.Chaos.LostDisks && !c.replacesNodes()
	return c.spec.Chaos.Ready == nil && comesBackEmpty
}

func (m *member[C]) isReady() bool { return m.readyAt.Load() == m.restarts.Load() }

// ready implements [dst.Chaos.Ready]. A node without durable state comes back empty, and the service
// cannot afford to lose another one until it has caught up.
func (c *Cluster[C]) ready() error {
	for _, m := range c.members() {
		if !m.isReady() {
			return m.wrap(errBehind)
		}
	}
	return nil
}

// followRestarts notes, until the faults have healed, when a node has caught up after a restart.
func (c *Cluster[C]) followRestarts(m *member[C]) {
	if !c.spec.Durable { // otherwise only a lost disk counts
		m.OnDown(func() { m.restarts.Add(1) })
	}
	if c.profile.unaided && c.spec.Upgrade == nil { // the probe's writes could repair what the node has lost
		return
	}
	following := func() bool { return !c.healed.Load() && slices.Contains(c.members(), m) }
	catchUp := func() {
		caughtUp := c.probe(m)
		for following() && !caughtUp() {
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

// probe returns a function that reports whether a node has caught up.
func (c *Cluster[C]) probe(m *member[C]) func() bool {
	caughtUp := c.judges[0].Settle([]*Node{m.Node})
	refusals := 0
	nextVote := 1
	return func() bool {
		if !m.Running() {
			return false
		}
		err := caughtUp()
		if !oracle.IsNotDone(err) || !c.needsVotes.Load() {
			return err == nil
		}
		refusals++
		if refusals < nextVote {
			return false
		}
		nextVote += 1 + refusals/2 // the experiment must leave the node time to recover
		return c.votes(m)
	}
}

// votes reports whether a follower that refuses reads takes part in a write. It pauses a minority of the
// other nodes, so that no majority is left without this one. A pause loses no state.
func (c *Cluster[C]) votes(follower *member[C]) bool {
	write := c.judges[0].Write
	mayPause := c.kinds()&dst.Pauses != 0 && c.spec.Chaos.Down >= 0
	if write == nil || !c.spec.Quorum || !mayPause {
		return false
	}
	unfit := func(m *member[C]) bool { return !m.isReady() || !m.Running() || m.Paused() }
	paused := slices.DeleteFunc(c.targets(), unfit)
	if len(paused) < c.minority() {
		return false
	}
	slices.SortStableFunc(paused, byLastCall) // this spares the leader
	paused = paused[:c.minority()]
	c.w.Logf("cluster: checking whether node %s takes part in a write", follower.Name())
	for _, m := range paused {
		m.absent.Store(true)
		m.Pause()
	}
	_, err := c.Probe(write)
	hasVoted := err == nil
	for _, m := range paused {
		hasVoted = hasVoted && m.Paused() // the end of Chaos resumes it
		m.absent.Store(false)
		m.Resume()
	}
	return hasVoted
}

// awaitReady waits until a cluster that has settled can afford to lose nodes. A node that cannot show
// that it has caught up gets all the time that it may take.
func (c *Cluster[C]) awaitReady() {
	if ready := c.spec.Chaos.Ready; ready != nil {
		_ = c.poll(c.members(), c.patience(), ready)
		return
	}
	c.needsVotes.Store(true)
	defer c.needsVotes.Store(false)
	for _, m := range c.members() {
		if m.isReady() {
			continue
		}
		sleep(readyDelay)
		caughtUp := c.probe(m)
		_ = c.poll(c.members(), c.patience(), func() error {
			if caughtUp() {
				return nil
			}
			return m.wrap(errBehind)
		})
		m.readyAt.Store(m.restarts.Load())
	}
}
