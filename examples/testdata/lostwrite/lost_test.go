//go:build dst

// Package lostwrite is the example of docs/failures.md, a test that fails: the store under test
// tells a client that it has a value, and forgets about replicas that did not hear of it. The
// folder's name keeps it out of ./...
package lostwrite

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/udpservice/client"
	"github.com/dstkit/dst/examples/udpservice/naive"
	"github.com/dstkit/dst/examples/udpservice/wire"
	"github.com/dstkit/dst/simnet"
)

func TestNewestValueArrives(t *testing.T) {
	dst.Run(t, func(w *dst.World) { // once for each seed
		nodes := []string{"a:7000", "b:7000", "c:7000"}
		for id, name := range []string{"a", "b", "c"} {
			w.Host(name, func() error { // a machine, and the service that it runs
				return naive.Run(context.Background(), naive.Config{Nodes: nodes, ID: id})
			})
		}
		w.Net().SetDefault(simnet.Link{Latency: simnet.Uniform(time.Millisecond, 100*time.Millisecond), Loss: 0.05})
		w.Net().Describe(7000, wire.Describe) // names for the messages, in the report of a failure

		user, c, ctx := w.Host("user"), client.New("a:7000"), context.Background()
		user.Do(func() { c.Put(ctx, "x", "1"); c.Put(ctx, "x", "2") })

		w.Eventually("b has the newest x", time.Minute, func() (err error) { // of virtual time
			user.Do(func() {
				if x, _, _, e := c.Get(ctx, "b:7000", "x"); x != "2" {
					err = fmt.Errorf("x is %q, %v", x, e)
				}
			})
			return err
		})
	}, dst.Seeds(200))
}
