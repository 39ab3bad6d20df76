//go:build dst

package stores_test

import (
	"testing"
	"time"

	"github.com/syndtr/goleveldb/leveldb"
	"github.com/syndtr/goleveldb/leveldb/opt"
	"github.com/syndtr/goleveldb/leveldb/util"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
)

type level struct{ db *leveldb.DB }

func openLevel() (store, error) {
	// The sizes are small, so that tables are written and merged all the time.
	db, err := leveldb.OpenFile("/level", &opt.Options{WriteBuffer: 20 << 10, CompactionTableSize: 8 << 10, CompactionTotalSize: 24 << 10})
	return level{db}, err
}

func (l level) Write(keys []string, value []byte) error {
	var b leveldb.Batch
	for _, key := range keys {
		b.Put([]byte(key), value)
	}
	return l.db.Write(&b, &opt.WriteOptions{Sync: true})
}

func (l level) Keys() (keys []string, err error) {
	it := l.db.NewIterator(nil, nil)
	defer it.Release()
	for it.Next() {
		keys = append(keys, string(it.Key()))
	}
	return keys, it.Error()
}

func (l level) Maintain() error { return l.db.CompactRange(util.Range{}) }
func (l level) Close() error    { return l.db.Close() }

func TestLevelDB(t *testing.T) { dst.Run(t, keepsBatches(simfs.Ordered, openLevel)) }

func TestLevelDBOnPOSIX(t *testing.T) {
	dst.Run(t, keepsBatches(simfs.Any, openLevel), dst.Seeds(50), dst.ExpectFailure(lostData))
}

func TestLevelDBCreation(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		w.At(w.Host("db").AfterFile(dst.FileSync, "MANIFEST*")).Crash().For(time.Second)
		dst.Embed(w.Host("db"), openLevel, store.Close)
		time.Sleep(2 * time.Second)
	}, dst.ExpectFailure("entry point either missing or corrupted|file missing"))
}
