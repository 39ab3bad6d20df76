//go:build dst

package etcd_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

// firstResponse requests progress for an idle watch, and then watches the whole history on the same
// stream. It returns the first response of that second watch.
func firstResponse(ctx context.Context, c *clientv3.Client) (clientv3.WatchResponse, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	c.Watch(ctx, "idle")
	for range 5 { // so that the server's notifications queue up
		if err := c.RequestProgress(ctx); err != nil {
			return clientv3.WatchResponse{}, err
		}
	}
	first := <-c.Watch(ctx, "key", clientv3.WithRev(1))
	return first, ctx.Err()
}

// A new watch gets a progress notification that was meant for the older ones, before its own events.
func TestEarlyProgress(t *testing.T) {
	finding.Shows(t, 20, func(w *dst.World) error {
		c := cluster.New(w, cluster.Spec[*clientv3.Client]{
			Main:  dst.Main("go.etcd.io/etcd/server/v3"),
			Args:  flags,
			Open:  connect,
			Sizes: []int{1},
		})
		node := c.Nodes()[0]
		w.Eventually("a put succeeds", time.Minute, func() error {
			return c.Do(node, func(ctx context.Context, client *clientv3.Client) error { return put(ctx, client, "key") })
		})
		for range 100 {
			var first clientv3.WatchResponse
			err := c.Do(node, func(ctx context.Context, client *clientv3.Client) (err error) {
				first, err = firstResponse(ctx, client)
				return err
			})
			if err != nil {
				w.Fatalf("%v", err)
			}
			if first.IsProgressNotify() {
				return fmt.Errorf("a watch from revision 1 reports progress at revision %d, before any event", first.Header.Revision)
			}
		}
		return nil
	})
}
