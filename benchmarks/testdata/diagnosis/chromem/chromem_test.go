//go:build dst

package chromem_test

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/simfs"
	"github.com/dstkit/dst/simnet"
	"github.com/philippgille/chromem-go"
)

var control = os.Getenv("CONTROL") != ""

const dir = "/var/lib/vectors"

func add(db *chromem.DB, collection string, id int) error {
	c, err := db.GetOrCreateCollection(collection, nil, nil)
	if err != nil {
		return err
	}
	return c.AddDocument(context.Background(), chromem.Document{ID: fmt.Sprint(id), Content: "text", Embedding: []float32{1, 0}})
}

func TestReindex(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		search := w.Host("search", func() error {
			db, err := chromem.NewPersistentDB(dir, false)
			if err != nil {
				return err
			}
			for {
				for i := range 5 {
					if err := add(db, "pages", i); err != nil {
						return err
					}
				}
				time.Sleep(200 * time.Millisecond)
				if err := db.DeleteCollection("pages"); err != nil {
					return err
				}
			}
		})
		search.Disk().SetFaults(simfs.Faults{MetadataLatency: simnet.Uniform(time.Millisecond, 3*time.Millisecond)})
		time.Sleep(time.Duration(300+w.Rand().IntN(600)) * time.Millisecond)
		if control {
			time.Sleep(100 * time.Millisecond)
		}
		search.Crash()
		search.Boot(nil)
		search.Do(func() {
			if _, err := chromem.NewPersistentDB(dir, false); err != nil {
				w.Failf("%v", err)
			}
		})
	})
}

func TestIndexer(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		var next atomic.Int64
		w.Host("search", func() error {
			db, err := chromem.NewPersistentDB(dir, false)
			if err != nil {
				return err
			}
			for {
				if err := add(db, "articles", int(next.Add(1))); err != nil {
					return err
				}
				time.Sleep(time.Second)
			}
		})
		config := dst.Chaos{Until: 10 * time.Second}
		if control {
			config.Kinds = dst.Survivable &^ dst.PowerLosses
		}
		w.Chaos(config).Wait()
		time.Sleep(time.Second)
	})
}
