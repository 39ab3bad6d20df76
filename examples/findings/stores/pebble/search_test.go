//go:build dst

package pebble

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

var workload = finding.KV{Clients: 3, Durable: true, Open: openStore}

func TestSearchCheckpoint(t *testing.T) {
	// Pebble retries a failed flush without a pause, for as long as the disk is full.
	spins := dst.KnownFailure(`livelock: host db is busy in pebble\.`)
	finding.Search(t, `maintain: open the checkpoint: .*malformed manifest`, workload.Run, spins)
}

func openStore() (finding.Store, error) {
	db, err := pebble.Open(finding.Dir+"/db", &pebble.Options{Logger: silent{}})
	if err != nil {
		return finding.Store{}, err
	}
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				return db.Delete([]byte(key), pebble.Sync)
			}
			return db.Set([]byte(key), []byte(value), pebble.Sync)
		},
		Read: func([]string) (map[string]string, error) { return scan(db) },
		Maintain: func() error {
			switch rand.IntN(3) {
			case 0:
				return db.Flush()
			case 1:
				return db.Compact(context.Background(), []byte("a"), []byte("z"), false)
			}
			return backUp(db)
		},
		Close: db.Close,
	}, nil
}

// scan reads all keys, in a random direction.
func scan(db *pebble.DB) (map[string]string, error) {
	it, err := db.NewIter(nil)
	if err != nil {
		return nil, err
	}
	first, next := it.First, it.Next
	if rand.IntN(2) == 0 {
		first, next = it.Last, it.Prev
	}
	values := make(map[string]string)
	for ok := first(); ok; ok = next() {
		values[string(it.Key())] = string(it.Value())
	}
	return values, it.Close()
}

// backUp makes a checkpoint and checks that it opens.
func backUp(db *pebble.DB) error {
	const dir = finding.Dir + "/backup"
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := db.Checkpoint(dir); err != nil {
		return err
	}
	backup, err := pebble.Open(dir, &pebble.Options{Logger: silent{}})
	if err != nil {
		return fmt.Errorf("open the checkpoint: %w", err)
	}
	return backup.Close()
}
