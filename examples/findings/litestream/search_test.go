//go:build dst

package litestream_test

import (
	"context"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/sims3"
)

func start(w *dst.World) *dst.Embedded[*app] {
	store := sims3.Start(w, "s3", sims3.Options{Buckets: []string{"backups"}})
	host := w.Host("app").Env(store.ClientEnv()...)
	return dst.Embed(host, func() (*app, error) { return open("/data/app.db", store.URL()) }, (*app).close)
}

func TestSearchSyncedRows(t *testing.T) {
	finding.Shows(t, 1000, func(w *dst.World) error {
		db := start(w)
		insert := db.Op("insert", func(ctx context.Context, c dst.Call, a *app) error { return a.insert(ctx, c.ID) })
		insert.Weight = 4
		verify := db.Op("verify", func(ctx context.Context, _ dst.Call, a *app) error {
			n, err := a.missing(ctx)
			if n > 0 {
				w.Fatalf("finding: the backup lacks %d of the synced rows", n)
			}
			return err
		})
		clients := w.Host("client").Clients(dst.Workload{Clients: 2, Interval: 700 * time.Millisecond}, insert, verify)
		w.Chaos(dst.Chaos{LostDisks: true, Kinds: dst.DefaultKinds &^ dst.FailingDisks}).Wait()
		clients.Wait()
		return nil
	})
}
