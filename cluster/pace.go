package cluster

import (
	"cmp"
	"time"
)

// Heartbeats make idle time expensive, and more so the faster they are. A service with fast elections
// therefore gets as many operations and faults in less time.
const (
	usualUntil    = 30 * time.Second
	shortestUntil = 10 * time.Second
	elections     = 30 // that fit into a workload

	// A usual workload has 120 rounds. Clients of a short one miss more of theirs while they wait.
	scaledRounds = 180
)

// condense makes the workload short and dense, so that more calls overlap each other and each fault.
func (s *Spec[C]) condense(size int) {
	s.Load.Clients = cmp.Or(s.Load.Clients, 2*max(size, 3))
	s.Load.Until = 5 * time.Second
	s.Load.Interval = 50 * time.Millisecond
}

// A pacer measures how long the first election of a cluster takes.
type pacer struct {
	adapts bool // the test has left the times to the defaults
	scaled bool
	booted time.Duration
}

// notePace is called when a write has succeeded. The first call scales the workload to the time that
// the cluster has needed for it. That is only an estimate, so a quarter of the seeds ignore it.
func (c *Cluster[C]) notePace() {
	if !c.pacer.adapts {
		return
	}
	c.pacer.adapts = false
	election := c.w.Elapsed() - c.pacer.booted
	hadElection := election >= firstPause
	if !hadElection || c.profile.usualPace {
		return
	}
	until := min(max(elections*election, shortestUntil), usualUntil).Round(time.Second)
	if until == usualUntil {
		return
	}
	c.w.Logf("cluster: the first write took %v, so the workload lasts %v", election.Round(time.Millisecond), until)
	c.pacer.scaled = true
	c.spec.Load.Until = until
	c.spec.Chaos.Until = until
	c.spec.Load.Interval = until / scaledRounds
}
