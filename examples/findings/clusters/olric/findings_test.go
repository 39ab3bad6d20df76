//go:build dst

package olric_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/olric-data/olric"
	"github.com/olric-data/olric/config"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// untilCompacted is enough time for a node's next compaction.
const untilCompacted = config.DefaultTriggerCompactionInterval + time.Second

// Old versions of a key fill half of a table, which is then compacted into itself.
func TestCompaction(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := startDefault(w, 1, 1)
		a := c.Nodes()[0]
		must(w, c.Do(a, overwrite("k", 500)))
		must(w, c.Do(a, expect("k", version(500))))
		time.Sleep(untilCompacted)
		return c.Do(a, expect("k", version(500)))
	})
}

// The versions of a key fill one table, and continue in a second one.
func TestOldValue(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := startDefault(w, 1, 1)
		a := c.Nodes()[0]
		must(w, c.Do(a, overwrite("deleted", 1100)))
		must(w, c.Do(a, func(ctx context.Context, n *node) error { return deleteWith()(ctx, n, "deleted") }))
		afterDelete := c.Do(a, expect("deleted", ""))

		must(w, c.Do(a, overwrite("kept", 1100)))
		must(w, c.Do(a, expect("kept", version(1100))))
		time.Sleep(untilCompacted)
		return errors.Join(afterDelete, c.Do(a, expect("kept", version(1100))))
	})
}

// Each of two nodes sets a timeout on a key that one of them owns.
func TestExpire(t *testing.T) {
	for _, replicas := range []int{1, 2} {
		t.Run(fmt.Sprint("replicas=", replicas), func(t *testing.T) {
			finding.Shows(t, 5, func(w *dst.World) error {
				c := startDefault(w, 2, replicas)
				var errs []error
				for _, host := range c.Nodes() {
					must(w, c.Do(host, overwrite("k", 1)))
					must(w, c.Do(host, func(ctx context.Context, n *node) error {
						return n.with(func(m olric.DMap) error { return m.Expire(ctx, "k", time.Hour) })
					}))
					errs = append(errs, c.Do(host, expect("k", version(1))))
				}
				return errors.Join(errs...)
			})
		})
	}
}

// startDefault starts nodes that have olric's default settings, apart from the number of replicas.
func startDefault(w *dst.World, size, replicas int) *cluster.Cluster[*node] {
	open := func(n *cluster.Node) (*node, error) {
		c := config.New("lan")
		c.BindAddr = n.Addr().String()
		c.MemberlistConfig.BindAddr = c.BindAddr
		c.ReplicaCount = replicas
		if n.Index > 0 {
			time.Sleep(time.Second) // the first node has to be the oldest
			c.Peers = []string{n.Peers[0].Addr().String() + ":3322"}
		}
		return serve(w, n, c)
	}
	c := cluster.New(w, cluster.Spec[*node]{Open: open, Sizes: []int{size}})
	time.Sleep(5 * time.Second) // all nodes have the routing table
	return c
}

// version returns a value of 1,000 bytes that starts with its number.
func version(i int) string { return fmt.Sprintf("%04d", i) + strings.Repeat(".", 996) }

// overwrite returns a call that puts the versions from 1 to last.
func overwrite(key string, last int) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		for i := 1; i <= last; i++ {
			if err := put(ctx, n, key, version(i)); err != nil {
				return err
			}
		}
		return nil
	}
}

// expect returns a call that checks a key's value. An empty value stands for a missing key too.
func expect(key, want string) func(context.Context, *node) error {
	return func(ctx context.Context, n *node) error {
		got, err := get(ctx, n, key)
		if err == nil && got != want {
			return fmt.Errorf("key %q has the value %.4q, expected %.4q", key, got, want)
		}
		return err
	}
}

func must(w *dst.World, err error) {
	if err != nil {
		w.Fatalf("%v", err)
	}
}
