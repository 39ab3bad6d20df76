package cluster

import (
	"errors"
	"fmt"
	"net"
	"time"

	"github.com/dstkit/dst/oracle"
)

// A quorumReader checks the nodes of a service in which either all of them serve a call, or the
// followers refuse it. It learns which while the cluster forms, and then expects the same.
type quorumReader[C any] struct {
	driver[C]

	formed       bool
	leaderOnly   bool
	refusedSince time.Duration // of the first round in which all nodes but one have refused, or 0
}

// followerGrace returns how long after the leader the followers may begin to serve.
func (c *Cluster[C]) followerGrace() time.Duration {
	const usual = 5 * time.Second
	if c.pacer.scaled {
		return c.spec.Load.Until / (usualUntil / usual)
	}
	return usual
}

// each returns a function that is polled until the nodes serve read as they should.
func (r *quorumReader[C]) each(nodes []*Node, read func(*Node) error) func() error {
	reads := new(round)
	var refusal error
	serving := 0
	readNode := func(i int) error {
		if i == 0 {
			refusal = nil
			serving = 0
		}
		err := read(nodes[i])
		_, unreachable := errors.AsType[*net.OpError](err)
		switch {
		case err == nil:
			serving++
		case unreachable: // a failed dial has no effect either, but it is no follower's response
		case oracle.IsNotDone(err):
			refusal = err
			return nil
		case serving > 0 && !r.formed:
			return fmt.Errorf("%w (if only the leader serves this call, wrap the response of a follower with oracle.NotDone)", err)
		}
		return err
	}
	return func() error {
		if err := reads.run(len(nodes), readNode); err != nil {
			return err
		}
		if !r.formed && (refusal == nil || serving == 1) {
			r.learn(refusal != nil)
		}
		if serving > 0 && r.leaderOnly {
			return nil
		}
		return refusal
	}
}

// eachKey is like each, for a read of every key. Until the faults have healed it reads only the last,
// since a read might repair a loss.
func (r *quorumReader[C]) eachKey(nodes []*Node, keys []string, read func(route[C], string) error) func() error {
	if !r.Healed() {
		keys = keys[len(keys)-1:]
	}
	rounds := newRounds(nodes)
	return r.each(nodes, func(n *Node) error {
		return rounds[n].run(len(keys), func(i int) error { return read(r.to(n), keys[i]) })
	})
}

func (r *quorumReader[C]) learn(refused bool) {
	now := r.w.Elapsed()
	switch {
	case !refused:
		r.formed = true
	case r.refusedSince == 0:
		r.refusedSince = now
	case now-r.refusedSince >= r.followerGrace():
		r.formed = true
		r.leaderOnly = true
	}
}
