//go:build dst

package workload

import (
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
)

// TestWrites checks that the store reopens with every acknowledged write.
func TestWrites(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var acknowledged atomic.Int64
		w.Host("store", func() error {
			db, err := leveldb.OpenFile("/var/lib/store", &opt.Options{WriteBuffer: 64 << 10})
			if err != nil {
				return fmt.Errorf("open: %w", err)
			}
			for i := range acknowledged.Load() {
				if _, err := db.Get(fmt.Append(nil, i), nil); err != nil {
					return fmt.Errorf("acknowledged write %d: %w", i, err)
				}
			}
			for {
				key := fmt.Append(nil, acknowledged.Load())
				if err := db.Put(key, make([]byte, 200), &opt.WriteOptions{Sync: true}); err != nil {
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
