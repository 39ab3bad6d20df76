//go:build dst

package main_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/udpservice/client"
	"github.com/dstkit/dst/examples/udpservice/naive"
	"github.com/dstkit/dst/examples/udpservice/reliable"
	"github.com/dstkit/dst/examples/udpservice/wire"
)

// This is the first command of the README's quick start.

func TestPartitions(t *testing.T) {
	ctx := context.Background()
	t.Run("naive", func(t *testing.T) {
		node := func(id int) error { return naive.Run(ctx, naive.Config{Nodes: addrs, ID: id}) }
		dst.Run(t, writeUnderPartitions(node), dst.Seeds(100), dst.ExpectFailure("lost write"))
	})
	t.Run("reliable", func(t *testing.T) {
		node := func(id int) error { return reliable.Run(ctx, reliable.Config{Nodes: addrs, ID: id}) }
		dst.Run(t, writeUnderPartitions(node), dst.Seeds(100))
	})
}

func writeUnderPartitions(node func(id int) error) func(*dst.World) {
	return func(w *dst.World) { // runs once for each seed
		for id, name := range []string{"a", "b", "c"} {
			w.Host(name, func() error { return node(id) }) // a machine and its service
		}
		w.Net().Describe(7000, wire.Describe) // names the messages in reports

		// Start your own test with dst.Chaos{}, which injects all default kinds of faults. This store
		// has no disk, and survives a restart only while its other nodes are ready: see TestReliable.
		restarts := dst.Crashes | dst.PowerLosses | dst.Restarts | dst.RestartStorm | dst.AllAtOnce
		faults := w.Chaos(dst.Chaos{Kinds: dst.DefaultKinds &^ restarts, Until: 10 * time.Second})

		w.Host("user").Do(func() {
			c, ctx := client.New("a:7000"), context.Background()
			time.Sleep(5 * time.Second) // virtual time
			if _, err := c.Put(ctx, "x", "v1"); err != nil {
				w.Fatalf("put: %v", err)
			}
			faults.Wait()
			time.Sleep(5 * time.Second) // for replicas to catch up
			for _, addr := range addrs {
				if x, _, _, err := c.Get(ctx, addr, "x"); err != nil {
					w.Fatalf("get: %v", err)
				} else if x != "v1" {
					w.Fatalf("lost write: x=v1 was acknowledged, but %s has %q", addr, x)
				}
			}
		})
	}
}
