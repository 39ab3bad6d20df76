//go:build dst

package workload

import (
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/tidwall/buntdb"
)

// TestWrites checks that the store reopens with every acknowledged write.
func TestWrites(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var acknowledged atomic.Int64
		w.Host("store", func() error {
			db, err := buntdb.Open("/var/lib/store.db")
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			if err := db.SetConfig(buntdb.Config{SyncPolicy: buntdb.Always, AutoShrinkDisabled: true}); err != nil {
				return err
			}
			for i := range acknowledged.Load() {
				if err := db.View(func(tx *buntdb.Tx) error {
					_, err := tx.Get(fmt.Sprint(i))
					return err
				}); err != nil {
					return fmt.Errorf("acknowledged write %d: %w", i, err)
				}
			}
			for {
				if err := db.Update(func(tx *buntdb.Tx) error {
					_, _, err := tx.Set(fmt.Sprint(acknowledged.Load()), strings.Repeat("v", 200), nil)
					return err
				}); err != nil {
					return err
				}
				acknowledged.Add(1)
				time.Sleep(100 * time.Millisecond)
			}
		})
		time.Sleep(time.Second) // faults begin once the store exists
		w.Chaos(dst.Chaos{}).Wait()
		before := acknowledged.Load()
		w.Eventually("writes resume", time.Minute, func() error {
			if acknowledged.Load() == before {
				return errors.New("no write was acknowledged")
			}
			return nil
		})
	})
}
