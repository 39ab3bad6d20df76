//go:build dst

package buntdb_test

import (
	"context"
	"os"
	"strconv"
	"syscall"
	"testing"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/oracle"
	"github.com/tidwall/buntdb"
)

var control = os.Getenv("CONTROL") != ""

func open() (*buntdb.DB, error) {
	db, err := buntdb.Open("/var/lib/bookings.db")
	if err != nil || !control {
		return db, err
	}
	var config buntdb.Config
	db.ReadConfig(&config)
	config.SyncPolicy = buntdb.Always
	return db, db.SetConfig(config)
}

func TestBookings(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.Host("hotel").Do(func() {
			os.WriteFile("/var/lib/bookings.db", nil, 0o666)
			syscall.Sync()
		})
		store := dst.Embed(w.Host("hotel"), open, (*buntdb.DB).Close)
		bookings := oracle.NewEffects[string](oracle.ExactlyOnce)
		book := func(_ context.Context, c dst.Call) error {
			key := "booking:" + strconv.Itoa(c.ID)
			return bookings.Request(key, func() error {
				return store.Do(func(db *buntdb.DB) error {
					return db.Update(func(tx *buntdb.Tx) error {
						_, _, err := tx.Set(key, "confirmed", nil)
						return err
					})
				})
			})
		}
		clients := w.Host("guests").Clients(dst.Workload{Checks: dst.AllChecks}, dst.Op{Name: "book", Do: book})
		w.Chaos(dst.Chaos{})
		clients.Wait()
		var keys []string
		err := store.Do(func(db *buntdb.DB) error {
			return db.View(func(tx *buntdb.Tx) error {
				return tx.Ascend("", func(key, _ string) bool { keys = append(keys, key); return true })
			})
		})
		if err == nil {
			err = bookings.Compare(keys)
		}
		if err != nil {
			w.Failf("%v", err)
		}
	})
}
