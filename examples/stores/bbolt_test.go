//go:build dst

package stores_test

import (
	"errors"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/durable"
	"github.com/dstkit/dst/simfs"
)

type bolt struct{ *bbolt.DB }

func openBolt(o bbolt.Options) func() (store, error) {
	return func() (store, error) {
		if err := durable.Sync("/bolt.db"); err != nil {
			return nil, err
		}
		db, err := bbolt.Open("/bolt.db", 0o600, &o)
		return bolt{db}, errors.Join(err, durable.Sync("/"))
	}
}

func (b bolt) Write(keys []string, value []byte) error {
	return b.Batch(func(tx *bbolt.Tx) error {
		bucket, err := tx.CreateBucketIfNotExists([]byte("data"))
		for i := 0; err == nil && i < len(keys); i++ {
			err = bucket.Put([]byte(keys[i]), value)
		}
		return err
	})
}

func (b bolt) Keys() (keys []string, err error) {
	err = b.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(_ []byte, bucket *bbolt.Bucket) error {
			return bucket.ForEach(func(k, _ []byte) error { keys = append(keys, string(k)); return nil })
		})
	})
	return keys, err
}

// Maintain makes a backup, which keeps a read transaction open.
func (b bolt) Maintain() error {
	return b.View(func(tx *bbolt.Tx) error { return tx.CopyFile("/backup.db", 0o600) })
}

func TestBolt(t *testing.T) { dst.Run(t, keepsBatches(simfs.Any, openBolt(bbolt.Options{}))) }

func TestBoltWithoutSync(t *testing.T) {
	dst.Run(t, keepsBatches(simfs.Ordered, openBolt(bbolt.Options{NoSync: true})), dst.Seeds(50), dst.ExpectFailure(lostData))
}
