//go:build dst

package cometbft

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// commits returns an error unless a new entry gets into a block of the node.
func commits(c *cluster.Cluster[string], n *cluster.Node) error {
	err := c.Do(n, func(ctx context.Context, node string) error { return broadcast(ctx, node, "entry") })
	if err != nil {
		return fmt.Errorf("all validators are up, but a transaction is not committed: %w", err)
	}
	return nil
}

// A connection whose writes block never gets its pong timeout, and keeps the peer from reconnecting.
func TestBlockedPing(t *testing.T) {
	finding.Shows(t, 2, func(w *dst.World) error {
		c := cluster.New(w, spec("true"))
		time.Sleep(5 * time.Second)
		for _, peer := range []string{"b", "c", "d"} {
			for _, conn := range w.Net().Connections("a", peer) {
				conn.BlackHole()
			}
		}
		time.Sleep(3 * time.Minute) // the ping interval and the pong timeout add up to 105 s
		return commits(c, c.Nodes()[0])
	})
}

// After a crash between saving a block and ending its height in the WAL, a validator cannot replay
// the next height. A second crash then loses votes that it may not sign again.
func TestEndHeight(t *testing.T) {
	finding.Shows(t, 2, func(w *dst.World) error {
		const stall = 500 * time.Millisecond // lets the last votes reach the others
		c := cluster.New(w, spec("true"))
		time.Sleep(5 * time.Second)
		for _, n := range c.Nodes() {
			w.At(n.AfterFile(dst.FileSync, "blockstore.db/*.log")).Stall(stall).Crash().For(time.Second).
				Then(n.BeforeLine("state.go:enterCommit+*")).Stall(stall).Crash().For(time.Second)
		}
		time.Sleep(40 * time.Second)
		return commits(c, c.Nodes()[0])
	})
}
