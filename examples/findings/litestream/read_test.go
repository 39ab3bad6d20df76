//go:build dst

package litestream_test

import (
	"context"
	"fmt"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// One read of the WAL fails during a snapshot.
func TestReadError(t *testing.T) {
	const rows = 10
	finding.Shows(t, 20, func(w *dst.World) error {
		ctx := context.Background()
		must := func(err error) {
			if err != nil {
				w.Fatalf("%v", err)
			}
		}
		return start(w).Do(func(a *app) error {
			for id := range rows {
				must(a.insert(ctx, id))
			}
			must(a.db.SyncAndWait(ctx))

			// A snapshot reads the WAL's header, and then each frame in two parts.
			w.At(w.Host("app").BeforeFile(dst.FileRead, "app.db-wal").Nth(20)).Fail(syscall.EIO)
			_, err := a.db.Snapshot(ctx)
			w.Logf("the snapshot returned %v", err)

			n, err := a.missing(ctx)
			must(err)
			if n > 0 {
				return fmt.Errorf("the backup lacks %d of %d synced rows", n, rows)
			}
			return nil
		})
	})
}
