//go:build dst

package litestream_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

// A snapshot gets ahead of level 0, and then the disk is lost.
func TestSyncedRows(t *testing.T) {
	finding.Shows(t, 5, func(w *dst.World) error {
		db := start(w)
		insert := func(id int) error {
			return db.Do(func(a *app) error { return a.insert(context.Background(), id) })
		}
		w.At(w.Host("s3").InRequest("PutObject /backups/db/0000/*").Nth(2)).Inject("s3 error").For(10 * time.Second)
		for id := range 10 {
			_ = insert(id) // these rows are not synced, and may be lost
			time.Sleep(time.Second)
		}
		w.Host("app").LoseDisk()
		w.HealAll()
		w.Eventually("an insert succeeds", time.Minute, func() error { return insert(100) })
		return db.Do(func(a *app) error {
			n, err := a.missing(context.Background())
			if err != nil {
				w.Fatalf("%v", err)
			} else if n > 0 {
				return fmt.Errorf("the backup lacks %d of the synced rows", n)
			}
			return nil
		})
	})
}
