//go:build dst

// Package bbolt shows bugs of go.etcd.io/bbolt.
package bbolt

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
)

// update writes to the database without an end.
func update(w *dst.World) {
	db, err := bbolt.Open("/db", 0o600, nil)
	for err == nil {
		err = db.Update(func(tx *bbolt.Tx) error {
			b, err := tx.CreateBucketIfNotExists([]byte("b"))
			for i := 0; i < 20 && err == nil; i++ {
				err = b.Put(fmt.Append(nil, "key", i), fmt.Append(make([]byte, 1000), tx.ID()))
			}
			return err
		})
	}
	w.Fatalf("%v", err)
}

// A process is killed, the next one goes on, and the power fails: the database has pages of two transactions.
func TestRestart(t *testing.T) {
	finding.Shows(t, 200, func(w *dst.World) (err error) {
		h := w.Host("db")
		h.Disk().SetFaults(simfs.Faults{SyncLatency: simnet.Constant(time.Millisecond)})
		h.Go(func() { update(w) })
		time.Sleep(time.Duration(10+w.Rand().IntN(10)) * time.Millisecond) // when an fdatasync ends, and another is about to begin
		h.Crash()
		h.Boot(nil)
		h.Go(func() { update(w) })
		time.Sleep(time.Duration(w.Rand().IntN(1000)) * time.Microsecond)
		h.PowerLoss()
		h.Boot(nil)
		h.Do(func() {
			defer func() {
				if p := recover(); p != nil {
					err = fmt.Errorf("%v", p)
				}
			}()
			db, e := bbolt.Open("/db", 0o600, nil)
			if err = e; err != nil {
				return
			}
			err = db.View(func(tx *bbolt.Tx) (err error) {
				for e := range tx.Check() {
					err = e
				}
				b := tx.Bucket([]byte("b"))
				if b == nil || err != nil {
					return err
				}
				_, first := b.Cursor().First()
				return b.ForEach(func(k, v []byte) error {
					if !bytes.Equal(v, first) {
						return fmt.Errorf("each transaction sets all keys; now one is of transaction %s, and %s is of %s", first[1000:], k, v[1000:])
					}
					return nil
				})
			})
		})
		return err
	}, dst.AllowPanics())
}
