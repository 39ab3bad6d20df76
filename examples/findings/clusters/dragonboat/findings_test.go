//go:build dst

package dragonboat

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/lni/dragonboat/v4"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/oracle"
)

// A crash during the first start leaves an empty file, with which no later start succeeds.
func TestFlagFile(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		n := &cluster.Node{Host: w.Host("a")}
		crash := w.At(n.BeforeFile(dst.FileWrite, "NODEHOST.ID*")).Crash().For(time.Second)
		result := errors.New("NewNodeHost has not returned")
		n.Boot(func() error {
			host, err := dragonboat.NewNodeHost(settings{}.hostConfig(n))
			result = err
			if host == nil && err == nil {
				result = errNoHost
			}
			return nil
		})
		crash.Wait()
		time.Sleep(time.Second)
		return result
	})
}

// lead makes a node the leader, and waits until the shard is idle.
func lead(w *dst.World, c *cluster.Cluster[*node], host *cluster.Node) {
	w.Eventually(host.Name()+" leads", time.Minute, func() error {
		return c.Do(host, func(ctx context.Context, n *node) error {
			time.Sleep(time.Second)
			leader, _, _, err := n.host.GetLeaderID(shard)
			if leader == n.id {
				return nil
			}
			return errors.Join(fmt.Errorf("replica %d leads", leader), err, transfer(ctx, n))
		})
	})
	time.Sleep(time.Second)
}

// Tan indexes a record that it has not synced. After a power loss the replica has term 0, and lets a
// deposed leader overwrite committed entries.
func TestTanIndex(t *testing.T) {
	finding.Shows(t, 40, func(w *dst.World) error {
		nodes := cluster.New(w, cluster.Spec[*node]{
			Open: func(n *cluster.Node) (*node, error) {
				return open(n, oracle.NewMachine(), settings{tan: true, preVote: true})
			},
			Sizes: []int{3},
		})
		a, b, c := nodes.Nodes()[0], nodes.Nodes()[1], nodes.Nodes()[2]
		lead(w, nodes, a)
		a.Pause()
		w.Net().Partition([]string{"a"})
		lead(w, nodes, b)

		crashes := make(chan struct{}, 100)
		c.OnDown(func() { crashes <- struct{}{} })
		// The first record has the entry, and the second the new commit index. The first crash moves
		// that record to the start of a new file, where ext4 loses it without leaving zeros.
		w.At(c.BeforeFile(dst.FileWrite, "*.log").Nth(2)).Crash().For(10 * time.Millisecond).
			Then(c.AfterFile(dst.FileWrite, "*.log")).Crash().For(10 * time.Millisecond)
		err := nodes.Do(b, func(ctx context.Context, n *node) error { return put(ctx, n, "key", "value") })
		if err != nil {
			w.Fatalf("put: %v", err)
		}
		w.Within("c crashes twice", time.Minute, func() {
			<-crashes
			<-crashes
		})
		time.Sleep(20 * time.Millisecond) // c has started, and saved the index
		b.PowerLoss()
		c.PowerLoss()
		c.Restart()
		w.Net().Heal()
		for _, conn := range w.Net().Connections("a", "c") {
			conn.Reset()
		}
		a.Resume()

		for range 50 {
			err = nodes.Do(a, func(ctx context.Context, n *node) error { return put(ctx, n, "other", "value") })
			if err == nil {
				return nodes.Do(a, hasKey)
			}
			time.Sleep(200 * time.Millisecond)
		}
		return fmt.Errorf("two of three replicas commit nothing: %w", err)
	}, dst.AllowPanics())
}

func hasKey(ctx context.Context, n *node) error {
	value, err := get(ctx, n, "key")
	if err == nil && value == "" {
		return errors.New("SyncRead does not see an acknowledged write")
	}
	return err
}
