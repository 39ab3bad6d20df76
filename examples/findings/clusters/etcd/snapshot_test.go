//go:build dst

package etcd_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/cluster"
	"github.com/dstkit/dst/examples/internal/finding"
)

const flags = `--name={{.Name}} --data-dir=/var/lib/etcd --initial-cluster={{peers "%s=http://%s:2380"}}
	--listen-client-urls=http://0.0.0.0:2379 --advertise-client-urls=http://{{.Name}}:2379
	--listen-peer-urls=http://0.0.0.0:2380 --initial-advertise-peer-urls=http://{{.Name}}:2380
	--snapshot-count=10 --snapshot-catchup-entries=1`

func connect(n *cluster.Node) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{Endpoints: []string{n.Name() + ":2379"}, Logger: zap.NewNop()})
}

// A member that loses power just after it has installed a snapshot lacks the snapshot's keys.
func TestSnapshotRename(t *testing.T) {
	const keys = 30
	finding.Shows(t, 20, func(w *dst.World) error {
		c := cluster.New(w, cluster.Spec[*clientv3.Client]{
			Main:  dst.Main("go.etcd.io/etcd/server/v3"),
			Args:  flags,
			Open:  connect,
			Sizes: []int{3},
		})
		count := func(n *cluster.Node) (found int) {
			w.Eventually("a linearizable read succeeds", time.Minute, func() error {
				return c.Do(n, func(ctx context.Context, client *clientv3.Client) error {
					listed, err := list(ctx, client)
					found = len(listed)
					return err
				})
			})
			return found
		}
		healthy, lagging := c.Nodes()[0], c.Nodes()[2]
		count(lagging)
		time.Sleep(time.Second) // for its first commits

		lagging.Crash()
		for i := range keys {
			w.Eventually("a put succeeds", time.Minute, func() error {
				return c.Do(healthy, func(ctx context.Context, client *clientv3.Client) error {
					return put(ctx, client, fmt.Sprint("key", i))
				})
			})
		}
		loss := w.At(lagging.AfterFile(dst.FileRename, "snap/db")).PowerLoss().Later(50 * time.Millisecond).For(time.Second)
		lagging.Restart()
		loss.Wait()

		if found := count(lagging); found != keys {
			return fmt.Errorf("a linearizable read on %s returns %d of %d acknowledged keys", lagging.Name(), found, keys)
		}
		return nil
	})
}
