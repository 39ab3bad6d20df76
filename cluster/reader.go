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
	c *Cluster[C]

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
func (r *quorumReader[C]) each(nodes []*member[C], read func(*member[C]) error) func() error {
	reads := r.c.newRound()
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

func (r *quorumReader[C]) learn(refused bool) {
	now := r.c.w.Elapsed()
	switch {
	case !refused:
		r.formed = true
	case r.refusedSince == 0:
		r.refusedSince = now
	case now-r.refusedSince >= r.c.followerGrace():
		r.formed = true
		r.leaderOnly = true
	}
}
