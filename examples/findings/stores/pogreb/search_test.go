//go:build dst

package pogreb

import (
	"testing"

	"github.com/akrylysov/pogreb"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/examples/internal/finding"
)

var workload = finding.KV{Clients: 3, Durable: true, Open: openStore}

// After a full disk, recovery may take a part of a record for a header, and allocate its 31-bit size.
var memory = dst.LimitResources(dst.Resources{Memory: 5 << 30})

func TestSearchClose(t *testing.T) {
	finding.Slow(t)
	finding.Search(t, `^after a power loss: open: opening .*EOF`, workload.Run, memory)
}

func TestSearchRecover(t *testing.T) {
	finding.Search(t, `^after [^:]*: open: read: lost`, workload.Run, memory)
}

func openStore() (finding.Store, error) {
	db, err := pogreb.Open(finding.Dir, &pogreb.Options{BackgroundSyncInterval: -1}) // sync each write
	if err != nil {
		return finding.Store{}, err
	}
	return finding.Store{
		Set: func(key, value string) error {
			if value == "" {
				return db.Delete([]byte(key))
			}
			return db.Put([]byte(key), []byte(value))
		},
		Read: finding.Each(func(key string) (string, error) {
			value, err := db.Get([]byte(key))
			return string(value), err
		}),
		Maintain: func() error {
			_, err := db.Compact()
			return err
		},
		Close: db.Close,
	}, nil
}
