//go:build dst

package buntdb

import (
	"errors"
	"fmt"
	"testing"

	"github.com/tidwall/buntdb"

	"github.com/dstkit/dst/examples/internal/finding"
)

func TestSearchTransaction(t *testing.T) {
	finding.Search(t, `^after a power loss: open: read: corrupt value`,
		finding.KV{Clients: 3, Durable: true, Open: openStore}.Run)
}

func openStore() (finding.Store, error) {
	db, err := buntdb.Open(finding.Dir + "/db")
	if err != nil {
		return finding.Store{}, err
	}
	var config buntdb.Config
	if err := db.ReadConfig(&config); err != nil {
		return finding.Store{}, err
	}
	config.SyncPolicy = buntdb.Always
	return finding.Store{
		Set: func(key, value string) error {
			return db.Update(func(tx *buntdb.Tx) (err error) {
				for i := range finding.Parts {
					if value == "" {
						_, err = tx.Delete(fmt.Sprint(key, i))
					} else {
						_, _, err = tx.Set(fmt.Sprint(key, i), finding.Part(value, i), nil)
					}
					if err != nil && !errors.Is(err, buntdb.ErrNotFound) {
						return err
					}
				}
				return nil
			})
		},
		Read: finding.Each(func(key string) (value string, err error) {
			err = db.View(func(tx *buntdb.Tx) error {
				for i := range finding.Parts {
					part, err := tx.Get(fmt.Sprint(key, i))
					if err != nil && !errors.Is(err, buntdb.ErrNotFound) {
						return err
					}
					value += part
				}
				return nil
			})
			return value, err
		}),
		Maintain: db.Shrink,
		Close:    db.Close,
	}, db.SetConfig(config)
}
