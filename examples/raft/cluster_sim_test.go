//go:build dst

package raft

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/hashicorp/raft"
)

// A cluster is a number of hosts with a node each, clients, and what the oracle knows.
type cluster struct {
	w       *dst.World
	names   []string
	servers []raft.Server
	nodes   []atomic.Pointer[node] // nil while the host is down

	leaders map[uint64]string           // by term; the check's own
	seen    *oracle.Map[string, string] // what clients did and were told

	mu     sync.Mutex        // never held while waiting
	chains map[uint64]uint64 // of the state after the command at an index
	broken error             // what must not be
	stop   bool
	left   int // clients that are not done
	tally  *tally
}

// newCluster declares n hosts, of which the first few are the cluster to begin with,
// and boots them.
func newCluster(w *dst.World, n, members int, st storage, f flaw, s *tally) *cluster {
	c := &cluster{
		w: w, nodes: make([]atomic.Pointer[node], n), tally: s,
		leaders: map[uint64]string{}, chains: map[uint64]uint64{}, seen: oracle.NewMap[string, string](),
	}
	for i := range n {
		name := fmt.Sprint("n", i)
		c.names = append(c.names, name)
		c.servers = append(c.servers, raft.Server{
			ID:      raft.ServerID(name),
			Address: raft.ServerAddress(net.JoinHostPort(w.Host(name).Addr().String(), raftPort)),
		})
	}
	for i, name := range c.names {
		h := w.Host(name)
		if st == file || w.Seed()%2 == 0 { // a store of ours must not need what ext4 does beyond fsync(2)
			h.Disk().SetModel(simfs.Any)
		}
		addr := h.Addr().String()
		var first []raft.Server // of members; others wait to be added
		if i < members {
			first = c.servers[:members]
		}
		h.OnDown(func() { c.nodes[i].Store(nil) })
		h.Boot(func() error {
			if f != none {
				defer c.recover()
			}
			n, err := openNode(name, addr, first, st, f, c)
			if err != nil && f != none {
				panic(err)
			}
			if err != nil {
				return err
			}
			c.nodes[i].Store(n)
			return n.serve(addr)
		})
	}
	w.Always("one leader in a term, one state after a command", func() error {
		if err := c.check(); f == none {
			return err
		}
		return nil
	})
	return c
}

// recover keeps the panic of a node that has a flaw, which would fail the seed.
func (c *cluster) recover() {
	if r := recover(); r != nil {
		c.breaks("panic: %v", r)
		select {} // down, in a way
	}
}

// breaks keeps the first thing that must not be.
func (c *cluster) breaks(format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.broken == nil {
		c.broken = fmt.Errorf(format, args...)
	}
}

// within waits until f returns nil, as World.Eventually does, and returns the error
// of its last call, or what must not be and is.
func (c *cluster) within(what string, bound time.Duration, f func() error) error {
	for from := c.w.Elapsed(); ; time.Sleep(bound / 100) {
		err, took := f(), c.w.Elapsed()-from
		if broken := c.violation(); broken != nil {
			return broken
		}
		if err == nil {
			c.tally.longest[what] = max(c.tally.longest[what], took)
			return nil
		}
		if took > bound {
			return fmt.Errorf("not within %v: %q: %w", bound, what, err)
		}
	}
}

// violation returns what must not be and is.
func (c *cluster) violation() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.broken
}

// reached is told of each state that a machine reaches: whatever led there, it is
// the only one after that command.
func (c *cluster) reached(s state) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if chain, ok := c.chains[s.Index]; ok && chain != s.Chain && c.broken == nil {
		c.broken = fmt.Errorf("machines differ: after command %d", s.Index)
	}
	c.chains[s.Index] = s.Chain
}

// restored is told that a machine goes from one state to another by a snapshot. It
// does not return if that must not be: the node would panic soon.
func (c *cluster) restored(was, now state) {
	c.reached(now)
	if now.Index < was.Index {
		c.breaks("a machine goes back: from command %d to %d", was.Index, now.Index)
		select {}
	}
}

// voted logs a host's vote, so that a report shows how there came to be two leaders.
func (c *cluster) voted(term uint64, candidate string) {
	for _, s := range c.servers {
		if string(s.Address) == candidate {
			c.w.Logf("votes for %s in term %d", s.ID, term)
		}
	}
}

// check is what must hold after every step.
func (c *cluster) check() error {
	for i := range c.nodes {
		n := c.nodes[i].Load()
		if n == nil || n.State() != raft.Leader {
			continue
		}
		term := n.CurrentTerm()
		switch was := c.leaders[term]; was {
		case "":
			c.leaders[term] = c.names[i]
		case c.names[i]:
		default:
			c.breaks("two leaders: %s and %s in term %d", was, c.names[i], term)
		}
	}
	return c.violation()
}

// leader returns the index of a host that runs and holds itself for the leader, or -1.
func (c *cluster) leader() int {
	for i := range c.nodes {
		if n := c.nodes[i].Load(); n != nil && !c.w.Host(c.names[i]).Paused() && n.State() == raft.Leader {
			return i
		}
	}
	return -1
}

// client is a user of the store, who reads and puts until told to stop.
func (c *cluster) client(id, keys int) {
	rng := c.w.Rand()
	cl := client{hosts: slices.Clone(c.names), next: rng.IntN(len(c.names))}
	for i := 0; ; i++ {
		c.mu.Lock()
		stop := c.stop
		if stop {
			c.left--
		}
		c.mu.Unlock()
		if stop {
			return
		}
		q := request{Put: rng.IntN(2) == 0, Key: fmt.Sprint("k", rng.IntN(keys))}
		if q.Put {
			q.Value = fmt.Sprintf("%d-%d", id, i)
		}
		c.use(&cl, q)
		time.Sleep(time.Duration(rng.IntN(300)) * time.Millisecond)
	}
}

// use carries out one request and keeps what came of it.
func (c *cluster) use(cl *client, q request) (err error) {
	do := func() (string, error) { return cl.do(q, 3*time.Second) }
	succeeded := &c.tally.gets
	if q.Put {
		succeeded = &c.tally.puts
		err = c.seen.Put(q.Key, q.Value, func() error {
			_, err := do()
			return err
		})
	} else {
		_, err = c.seen.Get(q.Key, do)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err == nil:
		*succeeded++
	case errors.Is(err, errUnknown):
		c.tally.unknown++
	default:
		c.tally.refused++
	}
	return err
}

// done reports whether clients have stopped.
func (c *cluster) done() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.left > 0 {
		return fmt.Errorf("%d clients are not done", c.left)
	}
	return nil
}

// settle makes all hosts voters again. It is called until it succeeds. The library's
// time-outs end with the wait for a place in the queue, so a leader that nobody follows
// would let it wait for ever.
func (c *cluster) settle() error {
	i := c.leader()
	if i < 0 {
		return errors.New("there is no leader")
	}
	n := c.nodes[i].Load()
	done := make(chan error, 1)
	c.w.Host(c.names[i]).Go(func() { done <- c.join(n) })
	select {
	case err := <-done:
		return err
	case <-time.After(caughtUp / 2):
		return fmt.Errorf("%s, which leads, does not answer", c.names[i])
	}
}

// join has a leader add the hosts that are not voters.
func (c *cluster) join(leader *node) error {
	f := leader.GetConfiguration()
	if err := f.Error(); err != nil {
		return err
	}
	for _, s := range c.servers {
		if !slices.Contains(f.Configuration().Servers, s) {
			if err := leader.AddVoter(s.ID, s.Address, 0, time.Second).Error(); err != nil {
				return err
			}
		}
	}
	return nil
}

// same reports whether all machines are in one state.
func (c *cluster) same() error {
	var first state
	for i := range c.nodes {
		n := c.nodes[i].Load()
		if n == nil {
			return fmt.Errorf("%s has not begun", c.names[i])
		}
		s := n.machine.copy()
		if i == 0 {
			first = s
		}
		if s.Index != first.Index || s.Chain != first.Chain || !maps.Equal(s.Values, first.Values) {
			return fmt.Errorf("%s is in state %v, %s in %v", c.names[0], first, c.names[i], s)
		}
	}
	return nil
}

var (
	calm  = simnet.Link{Latency: simnet.Uniform(time.Millisecond, 5*time.Millisecond)}
	rough = simnet.Link{
		Latency:   simnet.Uniform(time.Millisecond, 30*time.Millisecond),
		Loss:      0.02,
		Duplicate: 0.02,
		Reorder:   0.05,
	}
)
