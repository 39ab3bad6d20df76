//go:build dst

package seaweedraft

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/oracle"
)

// A trio is a cluster of three nodes, whose first leader is a.
type trio struct {
	*cluster.Cluster[*node]
	w *dst.World
}

func newTrio(w *dst.World) trio {
	c := cluster.New(w, cluster.Spec[*node]{
		// Each process has a model of its own, since the scenarios make their own checks.
		Open:  func(n *cluster.Node) (*node, error) { return open(n, oracle.NewMachine()) },
		Sizes: []int{3},
	})
	time.Sleep(3 * time.Second)
	return trio{c, w}
}

// set commits a key through the leader.
func (c trio) set(key string) {
	write := func(ctx context.Context, n *node) error { return put(ctx, n, key, "set") }
	c.w.Eventually("a leader commits "+key, time.Minute, func() error {
		for _, host := range c.Nodes() {
			if host.Running() && c.Do(host, write) == nil {
				return nil
			}
		}
		return errors.New("no node does")
	})
}

// has returns an error unless a node's own state has the key.
func (c trio) has(host *cluster.Node, key string) error {
	return c.Do(host, func(_ context.Context, n *node) error {
		status := n.server.GetState()
		n.mu.Lock()
		defer n.mu.Unlock()
		if n.state.Values[key] == "" {
			return fmt.Errorf("the committed key %q is not in %v (%s)", key, n.state.Values, status)
		}
		return nil
	})
}

// A node that needs a snapshot never rejoins once its election timeout has expired.
func TestCandidateSnapshot(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		c := newTrio(w)
		follower := c.Nodes()[2]
		follower.Crash()
		for range 450 { // the leader compacts a log of more than 400 entries
			c.set("missed")
		}
		time.Sleep(20 * time.Second) // gRPC's backoff grows beyond the election timeout
		follower.Restart()
		time.Sleep(time.Minute)
		return c.has(follower, "missed")
	})
}

// A node appends after a partial record, and drops all of those entries at its next start.
func TestPartialRecord(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		nodes := newTrio(w)
		a, b, c := nodes.Nodes()[0], nodes.Nodes()[1], nodes.Nodes()[2]
		// The leader writes a record's length and its body separately.
		crash := w.At(a.AfterFile(dst.FileWrite, "log")).Crash().For(time.Second)
		nodes.set("first")
		crash.Wait()

		c.Crash()
		nodes.set("second") // synced on a and b
		a.Crash()
		b.Crash()
		a.Restart()
		c.Restart()
		nodes.set("third")
		time.Sleep(time.Second)
		return nodes.has(a, "second")
	})
}
