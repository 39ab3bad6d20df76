//go:build dst

package recipes_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/tidwall/buntdb"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
)

func TestStoreWithSync(t *testing.T) { dst.Run(t, store(buntdb.Always, 0)) }

// A crash can cancel the next sync. The data then waits for Linux, which takes up to 35 seconds.
func TestStoreWithoutSync(t *testing.T) { dst.Run(t, store(buntdb.EverySecond, 36*time.Second)) }

// store tests a policy under which a power loss may take the writes of the last window.
func store(policy buntdb.SyncPolicy, window time.Duration) func(*dst.World) {
	return func(w *dst.World) {
		db := dst.Embed(w.Host("app"), func() (*buntdb.DB, error) {
			db, err := buntdb.Open("/data.db")
			if err == nil {
				err = db.SetConfig(buntdb.Config{SyncPolicy: policy, AutoShrinkDisabled: true})
			}
			return db, err
		}, (*buntdb.DB).Close)

		stored := oracle.NewEffects[string](oracle.ExactlyOnce)
		if window > 0 {
			stored.MayLose("app", window)
		}
		clients := w.Host("app").Clients(dst.Workload{Checks: dst.AllChecks},
			db.Op("set", func(_ context.Context, c dst.Call, db *buntdb.DB) error {
				key := fmt.Sprint(c.ID)
				return stored.Request(key, func() error {
					return db.Update(func(tx *buntdb.Tx) error { _, _, err := tx.Set(key, "value", nil); return err })
				})
			}))
		w.Chaos(dst.Chaos{Kinds: dst.Restarts | dst.Crashes | dst.PowerLosses})
		clients.Wait()

		var keys []string
		err := db.Do(func(db *buntdb.DB) error {
			return db.View(func(tx *buntdb.Tx) error {
				return tx.Ascend("", func(key, _ string) bool { keys = append(keys, key); return true })
			})
		})
		if err == nil {
			err = stored.Compare(keys)
		}
		if err != nil {
			w.Failf("%v", err)
		}
	}
}
