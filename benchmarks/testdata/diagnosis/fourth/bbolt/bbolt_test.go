//go:build dst

package bbolt_test

import (
	"context"
	"os"
	"testing"
	"time"

	"github.com/dstkit/dst"
	bolt "go.etcd.io/bbolt"
)

var control = os.Getenv("CONTROL") != ""

func open() (*bolt.DB, error) {
	db, err := bolt.Open("/var/lib/links.db", 0o600, nil)
	if err != nil {
		return nil, err
	}
	return db, db.Update(func(tx *bolt.Tx) error {
		links, err := tx.CreateBucketIfNotExists([]byte("links"))
		if err != nil {
			return err
		}
		return links.Put([]byte("docs"), []byte("https://example.com/docs"))
	})
}

// expand returns the target of a short link, or "" if there is none.
func expand(db *bolt.DB, name string) (string, error) {
	tx, err := db.Begin(false)
	if err != nil {
		return "", err
	}
	if control {
		defer tx.Rollback()
	}
	value := tx.Bucket([]byte("links")).Get([]byte(name))
	if value == nil {
		return "", nil
	}
	target := string(value)
	return target, tx.Rollback()
}

func TestShortLinks(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		app := dst.Embed(w.Host("shortener"), open, (*bolt.DB).Close)
		visit := func(name string) dst.Op {
			return app.Op("visit "+name, func(_ context.Context, _ dst.Call, db *bolt.DB) error {
				_, err := expand(db, name)
				return err
			})
		}
		w.Host("browser").Clients(dst.Workload{Until: 3 * time.Second, Checks: dst.AllChecks}, visit("docs"), visit("typo")).Wait()
	})
}
