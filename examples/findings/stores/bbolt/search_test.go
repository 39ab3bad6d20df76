//go:build dst

package bbolt

import (
	"fmt"
	"testing"

	"go.etcd.io/bbolt"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchRestart(t *testing.T) {
	finding.Slow(t)
	finding.SearchSeeds(t, 4000, `^after a power loss: `, workload)
}

// workload marks the failures that precede the first commit, since bbolt's README says that a power
// loss during the initialization of a database can corrupt it.
func workload(w *dst.World) error {
	committed := false
	err := finding.KV{Clients: 3, Durable: true, Open: func() (finding.Store, error) {
		db, err := bbolt.Open(finding.Dir+"/db", 0o600, nil)
		return finding.Store{
			Set: func(key, value string) error {
				err := db.Update(func(tx *bbolt.Tx) error { return set(tx, key, value) })
				committed = committed || err == nil
				return err
			},
			Read: finding.Each(func(key string) (value string, err error) {
				err = db.View(func(tx *bbolt.Tx) error { value = get(tx, key); return nil })
				return value, err
			}),
			Close: db.Close,
		}, err
	}}.Run(w)
	if err != nil && !committed {
		return fmt.Errorf("before the first commit: %w", err)
	}
	return err
}

const bucket = "values"

func set(tx *bbolt.Tx, key, value string) error {
	b, err := tx.CreateBucketIfNotExists([]byte(bucket))
	for i := 0; i < finding.Parts && err == nil; i++ {
		if value == "" {
			err = b.Delete(fmt.Append(nil, key, i))
		} else {
			err = b.Put(fmt.Append(nil, key, i), []byte(finding.Part(value, i)))
		}
	}
	return err
}

func get(tx *bbolt.Tx, key string) (value string) {
	if b := tx.Bucket([]byte(bucket)); b != nil {
		for i := range finding.Parts {
			value += string(b.Get(fmt.Append(nil, key, i)))
		}
	}
	return value
}
