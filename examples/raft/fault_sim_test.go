//go:build dst

package raft

import (
	"fmt"
	"time"

	"github.com/dstkit/dst"
	"github.com/hashicorp/raft"
)

// A change is one of the cluster, which goes on while there are faults.
type change int

const (
	remove change = iota // a server
	add                  // one that is none
	transfer
	numChanges
)

func (f change) String() string { return [...]string{"remove", "add", "transfer"}[f] }

// disturb lets the network and the hosts fail, all of them at once too, and the cluster change.
func (c *cluster) disturb(lasts time.Duration) {
	rng := c.w.Rand()
	// What raft makes of a disk that fails is to panic.
	chaos := c.w.Chaos(dst.Chaos{Down: len(c.names), Split: true, Until: lasts, Kinds: dst.DefaultKinds &^ (dst.FullDisks | dst.FailingDisks)})
	for end := c.w.Elapsed() + lasts - 3*time.Second; c.w.Elapsed() < end; {
		time.Sleep(time.Duration(rng.Int64N(int64(3 * time.Second))))
		if leader := c.leader(); leader >= 0 {
			f := change(rng.IntN(int(numChanges)))
			c.change(f, leader, rng.IntN(len(c.names)))
			c.tally.asked[f]++
		}
	}
	chaos.Wait()
	c.tally.faults += chaos.Count(^dst.Kinds(0))
}

// change asks the leader for a change of the cluster, and does not wait for it.
func (c *cluster) change(f change, leader, of int) {
	n, s := c.nodes[leader].Load(), c.servers[of]
	c.w.Host(c.names[leader]).Go(func() {
		var err error
		switch f {
		case remove:
			cf := n.GetConfiguration()
			if have := len(cf.Configuration().Servers); have <= len(c.names)/2+1 {
				err = fmt.Errorf("there are only %d servers", have)
				break
			}
			err = n.RemoveServer(s.ID, cf.Index(), time.Second).Error()
		case add:
			err = n.AddVoter(s.ID, s.Address, 0, time.Second).Error()
		case transfer:
			if raft.ServerID(c.names[leader]) == s.ID {
				err = n.LeadershipTransfer().Error()
			} else {
				err = n.LeadershipTransferToServer(s.ID, s.Address).Error()
			}
		}
		c.w.Logf("%v of %s by %s: error %v", f, s.ID, c.names[leader], err)
		c.mu.Lock()
		defer c.mu.Unlock()
		if err == nil {
			c.tally.changed[f]++
		}
	})
}
