package cluster

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
)

// A Cluster is a service on several hosts, with a host named "client" for its clients.
type Cluster[C any] struct {
	w       *dst.World
	spec    Spec[C] // with its defaults
	config  configurator
	client  *dst.Host
	pacer   pacer
	profile profile
	disks   diskLosses[C]

	declared atomic.Pointer[[]*member[C]] // including former members; replaced as a whole
	current  atomic.Pointer[[]*member[C]] // likewise
	values   atomic.Int64                 // of Probe, so far

	// Run sets these.
	plans  []Plan
	ops    []dst.Op
	judges []judge
	faults atomic.Pointer[dst.Faults]
	healed atomic.Bool // the faults and the clients have ended

	judgeCount atomic.Int64            // including those of AfterFaults
	needsVotes atomic.Bool             // an upgrade or an outage is waiting for nodes to catch up
	revived    atomic.Pointer[revival] // the last one, until the cluster works

	reconfigured bool          // members may have changed their roles
	backoff      time.Duration // that TCP and the service may have reached in an outage of checkFailover

	// These are times since the world began, or 0.
	loadStart    atomic.Int64
	loadEnd      atomic.Int64 // at the latest; minimization may move it
	failingSince atomic.Int64 // all operations have failed
}

// A member is a node with the means to call it.
type member[C any] struct {
	*Node
	w       *dst.World
	library *dst.Embedded[C] // nil with a Main
	client  C

	beganAsFollower bool // it refused a write before the faults

	supervised   atomic.Bool  // it is joining or leaving
	excusedUntil atomic.Int64 // see supervise
	absent       atomic.Bool  // an experiment has taken it out of service
	retired      atomic.Bool  // see Cluster.retired
	applies      atomic.Bool  // it has reported a command to the model of Machine
	servedAt     atomic.Int64 // when a call to it last succeeded, or 0

	restarts atomic.Int64 // how often its process has ended
	readyAt  atomic.Int64 // the value of restarts when it last caught up
	revivals atomic.Int64 // how often revive has restarted it
}

// New declares the hosts and boots the nodes. It returns when [Spec.Open] has succeeded for each.
//
// New must be called from the test's body. It panics if spec is invalid.
func New[C any](w *dst.World, spec Spec[C]) *Cluster[C] {
	if err := spec.check(); err != nil {
		panic("cluster: New: " + err.Error())
	}
	sizes := spec.Sizes
	if len(sizes) == 0 {
		sizes = []int{3, 3, 5}
	}
	profile := drawProfile(w, sizes)
	c := &Cluster[C]{w: w, spec: spec, profile: profile, config: configurator{w, spec.Args, spec.Files, map[string]int{}}}
	c.declared.Store(new([]*member[C]))
	var members []*member[C]
	for range profile.size {
		members = append(members, c.declare())
	}
	c.current.Store(&members)
	c.client = w.Host("client")
	if profile.dense && spec.leavesTimes() {
		c.spec.condense(profile.size)
		w.Logf("cluster: a dense workload, with %d clients for %v", c.spec.Load.Clients, c.spec.Load.Until)
	}
	c.pacer = pacer{adapts: spec.Quorum && c.spec.leavesTimes(), booted: w.Elapsed()}
	c.spec.setDefaults(profile.size)

	for _, m := range members {
		c.prepare(m, c.Nodes())
	}
	// A library may not open until its peers do.
	var booting sync.WaitGroup
	for _, m := range members {
		booting.Go(func() { c.boot(m) })
	}
	booting.Wait()
	for _, m := range members {
		c.connect(m)
	}
	return c
}

// Nodes returns the current members.
func (c *Cluster[C]) Nodes() []*Node { return nodesOf(c.members()) }

// Spec returns the cluster's description, with the defaults of its load. The load's times are final once
// the cluster has formed.
func (c *Cluster[C]) Spec() Spec[C] { return c.spec }

// Healed reports whether the faults of [Cluster.Run] and the load during them have ended.
func (c *Cluster[C]) Healed() bool { return c.healed.Load() }

func nodesOf[C any](members []*member[C]) []*Node {
	var nodes []*Node
	for _, m := range members {
		nodes = append(nodes, m.Node)
	}
	return nodes
}

// members returns a slice that must not be changed.
func (c *Cluster[C]) members() []*member[C] { return *c.current.Load() }

// others returns the members except some.
func (c *Cluster[C]) others(except ...*member[C]) []*member[C] {
	return slices.DeleteFunc(slices.Clone(c.members()), func(m *member[C]) bool { return slices.Contains(except, m) })
}

func (c *Cluster[C]) declare() *member[C] {
	index := len(c.everyNode())
	n := &Node{Host: c.w.Host(string(rune('a' + index))), Index: index}
	m := &member[C]{Node: n, w: c.w}
	if c.spec.Chaos.LostDisks {
		n.simulator().GuardDisk(diskGuard[C]{c, m})
	}
	c.declared.Store(new(append(slices.Clone(c.everyNode()), m)))
	return m
}

// everyNode is like members, and includes the nodes that are joining or have left.
func (c *Cluster[C]) everyNode() []*member[C] { return *c.declared.Load() }

// lastExit returns when the process of any node last ended, or 0.
func (c *Cluster[C]) lastExit() (at time.Duration) {
	for _, m := range c.everyNode() {
		at = max(at, m.simulator().LastExit().At)
	}
	return at
}

func (c *Cluster[C]) prepare(m *member[C], peers []*Node) {
	m.Peers = slices.Clone(peers)
	if err := c.config.configure(m.Node); err != nil {
		panic("cluster: " + err.Error())
	}
	if c.spec.Prepare != nil {
		c.spec.Prepare(m.Node)
	}
}

func (c *Cluster[C]) boot(m *member[C]) {
	if c.spec.Main != nil {
		c.w.Host(m.Name(), c.spec.Main)
	} else {
		m.library = dst.Embed(m.Host, func() (C, error) { return c.spec.Open(m.Node) }, closeLibrary)
	}
}

func closeLibrary[C any](library C) error {
	if closer, ok := any(library).(io.Closer); ok {
		return closer.Close()
	}
	return nil
}

// connect opens the client of a node that runs a Main.
func (c *Cluster[C]) connect(m *member[C]) {
	switch {
	case c.spec.Main == nil:
	case c.spec.Open == nil:
		m.client, _ = any(m.Name()).(C) // Spec.check has tested this
	default:
		c.await("a client of each node opens", c.members(), func() (err error) {
			c.client.Do(func() { m.client, err = c.spec.Open(m.Node) })
			return m.wrap(err)
		})
	}
}

// wrap adds the node's name to an error, which may be nil.
func (n *Node) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("node %s: %w", n.Name(), err)
}
