//go:build dst

package networkdb_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/oracle"
)

// Two nodes create the same key before either hears of the other's entry. No fault is needed.
func TestEqualTimes(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		c := cluster.New(w, cluster.Spec[*node]{Open: settings{managers: 1}.open, Sizes: []int{3}})
		do := func(host *cluster.Node, call func(context.Context, *node) error) {
			if err := c.Do(host, call); err != nil {
				w.Fatalf("%v", err)
			}
		}
		time.Sleep(2 * time.Minute)
		for range 10 {
			do(c.Nodes()[0], create) // the other two nodes set their Lamport clocks from these events
		}
		time.Sleep(time.Second)
		for _, host := range c.Nodes()[1:] {
			do(host, func(_ context.Context, n *node) error {
				return n.db.CreateEntry(table, overlay, "shared", []byte(host.Name()))
			})
		}
		time.Sleep(3 * time.Minute)

		values := map[string]string{}
		for _, host := range c.Nodes() {
			do(host, func(_ context.Context, n *node) error {
				value, err := n.db.GetEntry(table, overlay, "shared")
				values[host.Name()] = string(value)
				return err
			})
		}
		return oracle.Agree(values)
	})
}
