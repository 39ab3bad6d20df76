//go:build dst

package stores_test

import (
	"context"
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

type peb struct{ *pebble.DB }

func openPebble() (store, error) {
	// The sizes are small, so that tables are written and merged all the time.
	db, err := pebble.Open("/pebble", &pebble.Options{MemTableSize: 32 << 10, L0CompactionThreshold: 2, LBaseMaxBytes: 32 << 10})
	return peb{db}, err
}

func (p peb) Write(keys []string, value []byte) (err error) {
	b := p.NewBatch()
	for _, key := range keys {
		err = errors.Join(err, b.Set([]byte(key), value, nil))
	}
	return errors.Join(err, b.Commit(pebble.Sync), b.Close())
}

func (p peb) Keys() (keys []string, err error) {
	it, err := p.NewIter(nil)
	if err != nil {
		return nil, err
	}
	for it.First(); it.Valid(); it.Next() {
		keys = append(keys, string(it.Key()))
	}
	return keys, it.Close()
}

func (p peb) Maintain() error {
	return p.Compact(context.Background(), []byte("a"), []byte("zz"), true)
}

func TestPebble(t *testing.T) { dst.Run(t, keepsBatches(simfs.Ordered, openPebble)) }

func TestPebbleOnPOSIX(t *testing.T) {
	dst.Run(t, keepsBatches(simfs.Any, openPebble), dst.Seeds(200), dst.ExpectFailure(lostData))
}
